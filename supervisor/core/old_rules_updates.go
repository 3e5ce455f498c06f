package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has the updates and moves of old levels (old_rules.go). Below admissionLevel there are no turns: a rollout updates
// Parallel workers at a time in start order, whether they serve or not, and a drain moves all workers at once.

// oldRulesHaveUpdateDue reports whether updateInStartOrder has something to do.
func (ur *updater) oldRulesHaveUpdateDue(w *rolloutGroup) bool {
	return ur.level < admissionLevel && ur.nextToUpdate(w) >= 0
}

// updateInStartOrder begins the updates of a group for which there is room.
func (ur *updater) updateInStartOrder(w *rolloutGroup) {
	for i := ur.nextToUpdate(w); i >= 0; i = ur.nextToUpdate(w) {
		ur.updateChild(w, i)
	}
}

// nextToUpdate returns the index in w.waiting of the child to update next. It returns -1 if Parallel
// children are being updated, or if no child can be updated now. While no child of the tree may start,
// it chooses no running child.
func (ur *updater) nextToUpdate(w *rolloutGroup) int {
	if w.countOnTrial() >= w.policy.Parallel {
		return -1
	}
	return slices.IndexFunc(w.waiting, func(n *node) bool { return !n.isUpdateBlocked() && !(ur.otherTrees.startsBlocked && n.life.isActive()) })
}

// forgetProgress makes a new rollout begin from the start, even if it replaces a halted rollout.
func (r *rollout) forgetProgress() {
	r.BaseRevision, r.Begun, r.Approved, r.Done = 0, nil, false, 0
	if r.Phase == tree.RolloutHalted {
		r.Phase, r.Why = tree.RolloutUpdating, ""
	}
}

// moveAllAtOnce takes the place of planMoves.
func (sv *supervision) moveAllAtOnce(workers []*node, cause tree.Cause) {
	sv.restartDisplaced(workers, startOptions{reason: string(cause.Kind)}, cause)
}

// sameProgramByOldRules is sameProgram below admissionLevel. Level 1 lets only the stop signal and the grace period differ,
// and level 0 nothing.
func (env *stepEnv) sameProgramByOldRules(before, after *tree.Program) bool {
	if env.level < messagesLevel {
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
func (rv *revisions) dropUnknownVersionFields() {
	saved := &rv.versions[len(rv.versions)-1]
	if rv.level < admissionLevel {
		saved.Unfinished = false
	}
	if rv.level < finishedLevel {
		saved.Finished = nil
	}
}
