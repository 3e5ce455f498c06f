package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has the updates and moves of old levels (old_rules.go). Below admissionLevel there are no turns: a rollout updates
// Parallel workers at a time in start order, whether they serve or not, and a drain moves all workers at once.

// oldRulesHaveUpdateDue reports whether updateInStartOrder has something to do.
func (t *Tree) oldRulesHaveUpdateDue(w *rolloutGroup) bool {
	return t.level < admissionLevel && t.nextToUpdate(w) >= 0
}

// updateInStartOrder begins the updates of a group for which there is room.
func (t *Tree) updateInStartOrder(w *rolloutGroup) {
	for i := t.nextToUpdate(w); i >= 0; i = t.nextToUpdate(w) {
		t.updateChild(w, i)
	}
}

// nextToUpdate returns the index in w.waiting of the child to update next. It returns -1 if Parallel
// children are being updated, or if no child can be updated now. While no child of the tree may start,
// it chooses no running child.
func (t *Tree) nextToUpdate(w *rolloutGroup) int {
	if w.countOnTrial() >= w.policy.Parallel {
		return -1
	}
	return slices.IndexFunc(w.waiting, func(n *node) bool { return !n.isUpdateBlocked() && !(t.startsBlocked && n.life.isActive()) })
}

// forgetProgress makes a new rollout begin from the start, even if it replaces a halted rollout.
func (r *rollout) forgetProgress() {
	r.BaseRevision, r.Begun, r.Approved, r.Done = 0, nil, false, 0
	if r.Phase == tree.RolloutHalted {
		r.Phase, r.Why = tree.RolloutUpdating, ""
	}
}

// moveAllAtOnce takes the place of planMoves.
func (t *Tree) moveAllAtOnce(workers []*node, cause tree.Cause) {
	t.restartDisplaced(workers, startOptions{reason: string(cause.Kind)}, cause)
}

// sameProgramByOldRules is sameProgram below admissionLevel. Level 1 lets only the stop signal and the grace period differ,
// and level 0 nothing.
func (t *Tree) sameProgramByOldRules(before, after *tree.Program) bool {
	if t.level < messagesLevel {
		return equalJSON(before, after)
	}
	rest := *after
	rest.StopSignal, rest.Grace = before.StopSignal, before.Grace
	return equalJSON(before, &rest)
}

// refuseAnyNewForm returns the error of level 0 for an edit that gives n the form of c.
func (n *node) refuseAnyNewForm(c *tree.ChildSpec) error {
	switch {
	case !n.isWorker() && c.Program == nil:
		return refusalError("kind.supervisor", text(n.path))
	case c.Many() || n.spec.Many():
		return refusalError("kind.instances", text(n.path))
	}
	return refusalError("kind.worker", text(n.path))
}

// dropUnknownVersionFields removes from the revision that was just saved what the tree's level does not store.
func (t *Tree) dropUnknownVersionFields() {
	saved := &t.versions[len(t.versions)-1]
	if t.level < admissionLevel {
		saved.Unfinished = false
	}
	if t.level < finishedLevel {
		saved.Finished = nil
	}
}
