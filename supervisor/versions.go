package supervisor

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file keeps the previous specs of a tree, so that an operator can roll back to them. Nothing is
// kept at level 0, or for a tree that was never edited.

// These limit the previous specs that are kept for one tree. Beyond them, the oldest spec is dropped.
const (
	MaxVersions     = 10
	MaxVersionBytes = 4 << 20 // as JSON
)

// Version is a previous spec of a tree. Specs are numbered from 1.
type Version struct {
	Number int       `json:"number"`
	Spec   tree.Spec `json:"spec"`
	// Until is the cluster time at which By replaced it.
	Until time.Duration `json:"until"`
	By    string        `json:"by,omitempty"`
	Size  int           `json:"size"`
}

// Version returns the number of the current spec.
func (t *Tree) Version() int { return t.edits + 1 }

// Versions returns the previous specs that are kept, oldest first. Do not change them.
func (t *Tree) Versions() []Version { return t.versions }

// saveVersion adds the current spec to t.versions, unless next is equal to it. by names who replaces it.
func (t *Tree) saveVersion(next *tree.Spec, by string) {
	if t.level == 0 || t.host != "" || equalJSON(&t.spec, next) {
		return
	}
	data, _ := json.Marshal(t.spec) // plain data, so there is no error
	t.edits++
	t.versions = append(slices.Clip(t.versions), Version{Number: t.edits, Spec: t.spec, Until: t.at.Time, By: by, Size: len(data)})
	total := 0
	for i, v := range slices.Backward(t.versions) {
		total += v.Size
		if total > MaxVersionBytes || len(t.versions)-i > MaxVersions {
			t.versions = slices.Clone(t.versions[i+1:])
			break
		}
	}
}
