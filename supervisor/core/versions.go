package core

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file keeps the previous specs of a tree, so that an operator can roll back to them. It also records
// how each revision came about. The manual calls a version of the spec a revision.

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
	// Origin is nil if it is not known how the spec came about.
	Origin *Origin `json:"origin,omitempty"`
	// Unfinished is set if the spec was replaced before its rollout was complete.
	Unfinished bool `json:"unfinished,omitempty"`
	// Finished says, by path, whether a child that can finish had done so when the spec was replaced. It is false for a
	// child that was running or was still to be updated. Other children have no entry.
	Finished map[string]bool `json:"finished,omitempty"`
	// Variables is Tree.Variables at the time when the spec was replaced.
	Variables []string `json:"variables,omitempty" level:"8"`
}

// Origin says how a revision of a spec came about. It never changes.
type Origin struct {
	// Index and At are the index and the time of the log entry that created the revision.
	Index   uint64        `json:"index"`
	At      tree.WallTime `json:"at"`
	By      string        `json:"by,omitempty"`
	Message string        `json:"message,omitempty"`
	// Rollback is set if the revision restores an earlier one. Restores is the number of that revision,
	// or 0 if that is not known.
	Rollback bool `json:"rollback,omitempty"`
	Restores int  `json:"restores,omitempty"`
	// Failure is the stored form of Reason.
	Failure string `json:"failure,omitempty"`
}

// Reason returns the failure that caused an automatic rollback, or "".
func (o *Origin) Reason() string { return renderText(text(o.Failure)) }

// Origin returns how the current spec came about, or nil if that is not known.
func (t *Tree) Origin() *Origin { return t.origin }

// SetCreator records who created the tree, and with which message. Call it after the tree's first Step.
func (t *Tree) SetCreator(by, message string) {
	t.setOrigin(Origin{By: by, Message: message})
	t.invalidateRest()
}

// setOrigin records that the current step has created the current revision.
func (t *Tree) setOrigin(o Origin) {
	if t.oldRulesLackOrigins() {
		return
	}
	o.Index, o.At = t.at.Index, t.wall
	t.origin = &o
}

// findVersion returns a previous revision, or nil if it is not kept.
func (t *Tree) findVersion(number int) *Version {
	if i := slices.IndexFunc(t.versions, func(v Version) bool { return v.Number == number }); i >= 0 {
		return &t.versions[i]
	}
	return nil
}

// isRollback reports whether the current revision restores an earlier one.
func (t *Tree) isRollback() bool { return t.origin != nil && t.origin.Rollback }

// Version returns the number of the current spec.
func (t *Tree) Version() int { return t.currentNumber() }

func (t *Tree) currentNumber() int { return t.edits + 1 }

// Versions returns the previous specs that are kept, oldest first. Do not change them.
func (t *Tree) Versions() []Version { return t.versions }

// RollbackSpec returns the spec that a revert of the current rollout would restore, or nil. Do not change it.
func (t *Tree) RollbackSpec() *tree.Spec { return t.rollbackSpec() }

func (t *Tree) rollbackSpec() *tree.Spec {
	if !t.rollout.isActive() {
		return nil
	}
	return t.rollout.Base
}

// saveVersionForEdit starts a new revision for an Edit. Call it before the spec and the rollout change.
func (t *Tree) saveVersionForEdit(in *tree.Edit) {
	t.saveVersion(&in.Spec, in.By, Origin{By: authorInStoredBy(in), Message: in.Message, Rollback: in.Restores > 0, Restores: in.Restores})
	if in.Restores == 0 { // also if the spec is the same, so that no deploy needs a change for its record
		t.compose.Variables = in.Variables
	}
}

// authorInStoredBy returns Edit.By without the suffix that it has in a rollback. Version.By stores that suffix, so its wording
// cannot change.
func authorInStoredBy(in *tree.Edit) string {
	if in.Restores > 0 {
		return strings.TrimSuffix(in.By, fmt.Sprintf(" (version %d again)", in.Restores))
	}
	return in.By
}

// saveVersionForRevert starts a new revision for the revert of the current rollout to base. cause is the
// failure of a child, or the command of an operator. Call it before the spec and the rollout change.
func (t *Tree) saveVersionForRevert(base *tree.Spec, by string, cause tree.Cause) {
	origin := Origin{By: by, Rollback: true, Restores: t.rollout.BaseRevision}
	if cause.Path != "" {
		origin.Failure = t.textToStore(newMessage("revision.failed", text(cause.Path), text(cause.Detail)))
	}
	t.saveVersion(base, by, origin)
}

// saveVersion adds the current spec to t.versions, unless next is equal to it. by names who replaces it,
// and origin describes the revision that next becomes.
func (t *Tree) saveVersion(next *tree.Spec, by string, origin Origin) {
	if t.oldRulesLackRevisions() {
		return
	}
	if t.host != "" || equalJSON(&t.spec, next) {
		return
	}
	data, _ := json.Marshal(t.spec) // plain data, so there is no error
	t.addVersion(Version{
		Spec: t.spec, Until: t.at.Time, By: by, Size: len(data),
		Unfinished: t.isRollingOutSpec(), Finished: t.collectFinished(), Variables: t.compose.Variables,
	})
	t.setOrigin(origin)
	t.compose.Variables = t.variablesOfRevision(origin.Restores)
	t.dropOldVersions()
}

// addVersion keeps v as the current revision, and begins the next one.
func (t *Tree) addVersion(v Version) {
	t.edits++
	v.Number, v.Origin = t.edits, t.origin
	t.versions = append(slices.Clip(t.versions), v)
	if t.oldRulesApply() {
		t.dropUnknownVersionFields()
	}
}

// dropOldVersions drops the revisions beyond MaxVersions and MaxVersionBytes.
func (t *Tree) dropOldVersions() {
	total := 0
	for i, v := range slices.Backward(t.versions) {
		total += v.Size
		if total > MaxVersionBytes || len(t.versions)-i > MaxVersions {
			t.versions = slices.Clone(t.versions[i+1:])
			break
		}
	}
}

// DropVersions forgets the previous specs with these numbers, and returns the numbers that it has found. A rollout keeps
// its own copy of RollbackSpec.
func (t *Tree) DropVersions(numbers []int) (dropped []int) {
	var kept []Version
	for _, v := range t.versions {
		if slices.Contains(numbers, v.Number) {
			dropped = append(dropped, v.Number)
		} else {
			kept = append(kept, v)
		}
	}
	t.versions = kept
	t.invalidateSpecs()
	t.invalidateRest()
	return dropped
}

// isRollingOutSpec reports whether a rollout from another spec to the current spec is in progress or halted.
func (t *Tree) isRollingOutSpec() bool {
	return t.rollbackSpec() != nil && !equalJSON(t.rollout.Base, &t.spec)
}

// RevertTarget returns the revision that a revert goes back to if the operator names none. It returns 0 if
// a rollout is active, which a tree.Rollout input reverts instead. It returns an error if the previous
// revision may be a bad one, or if there is none.
func (t *Tree) RevertTarget() (int, error) {
	name, current := text(t.spec.Name), numberText(t.currentNumber())
	isRollback := t.isRollback()
	switch {
	case isRollback && t.isRollingOutSpec() && t.rollout.Phase == tree.RolloutUpdating:
		return 0, refusalError("revert.rolling-back", name, numberText(t.origin.Restores))
	case t.rollout.isActive():
		return 0, nil
	case len(t.versions) == 0:
		return 0, refusalError("revert.first", name)
	}
	previous := t.versions[len(t.versions)-1]
	switch {
	case t.origin == nil:
		return 0, refusalError("revert.unknown", name, current)
	case isRollback:
		return 0, refusalError("revert.twice", name, current, numberText(previous.Number))
	case previous.Unfinished:
		return 0, refusalError("revert.unfinished", name, numberText(previous.Number))
	}
	return previous.Number, nil
}
