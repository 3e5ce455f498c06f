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

// revisions keeps the previous specs, and numbers them.
type revisions struct {
	*basics

	// versions are the previous specs that are kept, and edits counts all previous specs.
	versions []Version
	edits    int
	origin   *Origin // of the current spec
}

// These limit the previous specs that are kept for one tree. Beyond them, the oldest spec is dropped.
const (
	MaxVersions     = 10
	maxVersionBytes = 4 << 20 // as JSON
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
func (t *Tree) Origin() *Origin { return t.revisions.origin }

// SetCreator records who created the tree, and with which message. Call it after the tree's first Step.
func (t *Tree) SetCreator(by, message string) {
	t.revisions.setOrigin(Origin{By: by, Message: message})
	t.changes.invalidateRest()
}

// setOrigin records that the current step has created the current revision.
func (rv *revisions) setOrigin(o Origin) {
	if rv.oldRulesLackOrigins() {
		return
	}
	o.Index, o.At = rv.at.Index, rv.wall
	rv.origin = &o
}

// findVersion returns a previous revision, or nil if it is not kept.
func (rv *revisions) findVersion(number int) *Version {
	if i := slices.IndexFunc(rv.versions, func(v Version) bool { return v.Number == number }); i >= 0 {
		return &rv.versions[i]
	}
	return nil
}

// isRollback reports whether the current revision restores an earlier one.
func (rv *revisions) isRollback() bool { return rv.origin != nil && rv.origin.Rollback }

// Version returns the number of the current spec.
func (t *Tree) Version() int { return t.revisions.currentNumber() }

func (rv *revisions) currentNumber() int { return rv.edits + 1 }

// Versions returns the previous specs that are kept, oldest first. Do not change them.
func (t *Tree) Versions() []Version { return t.revisions.versions }

// RollbackSpec returns the spec that a revert of the current rollout would restore, or nil. Do not change it.
func (t *Tree) RollbackSpec() *tree.Spec { return t.updates.rollbackSpec() }

// saveVersionForEdit starts a new revision for an Edit, unless the Edit changes neither the spec nor the code that workers
// keep. Call it before the spec and the rollout change.
func (ur *updater) saveVersionForEdit(in *tree.Edit) {
	if ur.updates.hasKeptCode() || !equalJSON(&ur.nodes.spec, &in.Spec) {
		ur.saveVersion(in.By, Origin{By: authorInStoredBy(in), Message: in.Message, Rollback: in.Restores > 0, Restores: in.Restores})
	}
	if in.Restores == 0 { // also if the spec is the same, so that no deploy needs a change for its record
		ur.compose.Variables = in.Variables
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
func (ur *updater) saveVersionForRevert(base *tree.Spec, by string, cause tree.Cause) {
	origin := Origin{By: by, Rollback: true, Restores: ur.updates.rollout.BaseRevision}
	if cause.Path != "" {
		origin.Failure = ur.textToStore(newMessage("revision.failed", text(cause.Path), text(cause.Detail)))
	}
	if len(ur.updates.codeRecords) > 0 || !equalJSON(&ur.nodes.spec, base) {
		ur.saveVersion(by, origin)
	}
}

// saveVersion adds the current spec to the previous revisions. by names who replaces it, and origin describes the next
// revision.
func (ur *updater) saveVersion(by string, origin Origin) {
	if ur.oldRulesLackRevisions() {
		return
	}
	if ur.host != "" {
		return
	}
	data, _ := json.Marshal(ur.nodes.spec) // plain data, so there is no error
	ur.revisions.addVersion(Version{
		Spec: ur.nodes.spec, Until: ur.at.Time, By: by, Size: len(data),
		Unfinished: ur.updates.isRollingOutSpec(), Finished: ur.compose.collectFinished(), Variables: ur.compose.Variables,
	})
	ur.revisions.setOrigin(origin)
	ur.compose.Variables = ur.compose.variablesOfRevision(origin.Restores)
	ur.revisions.dropOldVersions()
}

// addVersion keeps v as the current revision, and begins the next one.
func (rv *revisions) addVersion(v Version) {
	rv.edits++
	v.Number, v.Origin = rv.edits, rv.origin
	rv.versions = append(slices.Clip(rv.versions), v)
	if rv.oldRulesApply() {
		rv.dropUnknownVersionFields()
	}
}

// dropOldVersions drops the revisions beyond MaxVersions and maxVersionBytes.
func (rv *revisions) dropOldVersions() {
	total := 0
	for i, v := range slices.Backward(rv.versions) {
		total += v.Size
		if total > maxVersionBytes || len(rv.versions)-i > MaxVersions {
			rv.versions = slices.Clone(rv.versions[i+1:])
			break
		}
	}
}

// DropVersions forgets the previous specs with these numbers, and returns the numbers that it has found. A rollout keeps
// its own copy of RollbackSpec.
func (t *Tree) DropVersions(numbers []int) (dropped []int) {
	var kept []Version
	for _, v := range t.revisions.versions {
		if slices.Contains(numbers, v.Number) {
			dropped = append(dropped, v.Number)
		} else {
			kept = append(kept, v)
		}
	}
	t.revisions.versions = kept
	t.changes.invalidateSpecs()
	t.changes.invalidateRest()
	return dropped
}

// RevertTarget returns the revision that a revert goes back to if the operator names none. It returns 0 if
// a rollout is active, which a tree.Rollout input reverts instead. It returns an error if the previous
// revision may be a bad one, or if there is none. If workers have kept newer code, the revert completes the last
// rollback, even one that is still active, and the result may be the current revision.
func (t *Tree) RevertTarget() (int, error) {
	name, current := text(t.nodes.spec.Name), numberText(t.revisions.currentNumber())
	isRollback := t.revisions.isRollback()
	switch {
	case isRollback && t.updates.isRollingOutSpec() && t.updates.rollout.Phase == tree.RolloutUpdating:
		return 0, refusalError("revert.rolling-back", name, numberText(t.revisions.origin.Restores))
	case t.HasKeptCode() && t.revisions.findVersion(t.revisions.origin.Restores) != nil:
		return t.revisions.origin.Restores, nil
	case t.HasKeptCode():
		return t.Version(), nil
	case t.updates.rollout.isActive():
		return 0, nil
	case len(t.revisions.versions) == 0:
		return 0, refusalError("revert.first", name)
	}
	previous := t.revisions.versions[len(t.revisions.versions)-1]
	switch {
	case t.revisions.origin == nil:
		return 0, refusalError("revert.unknown", name, current)
	case isRollback:
		return 0, refusalError("revert.twice", name, current, numberText(previous.Number))
	case previous.Unfinished:
		return 0, refusalError("revert.unfinished", name, numberText(previous.Number))
	}
	return previous.Number, nil
}
