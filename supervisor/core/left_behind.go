package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file lets a rollout go on without a worker that was failing before it (failing.go). The worker gets its new program, but
// takes no place among the Parallel workers, and is no canary.
//
//   - No rollback waits for it, and none is undone by it. A worker that was merely down before the update is failing too, once
//     the revert of that update has tried it in vain.
//   - In a deploy, its failure counts only if others wait for it, or if nothing works with the new revision. The fault may then
//     lie outside, as when a database is down, and only the previous revision is known to recover by itself.

// goesBack reports whether the rollout restores an earlier revision, after a failure or for an operator.
func (t *Tree) goesBack() bool {
	return t.rollout.isActive() && !t.rollout.onlySecretsChanged() && !t.deploysRevision()
}

// isIgnoredByRollback reports whether a rollback is under way for which it does not matter whether the worker n serves.
func (t *Tree) isIgnoredByRollback(n *node) bool { return t.wasFailing(n) && t.goesBack() }

// hasFailedAsExpected reports whether a rollback has tried in vain to start the extra instance n of a child that was failing. The
// other instances then go back without it.
func (p *schedule) hasFailedAsExpected(n *node) bool {
	_, policy := p.t.plannedPolicy(n, tree.CauseUpdate)
	return p.t.isIgnoredByRollback(n) && (n.life.Restarts > 0 || p.hasReached(n.life.Since+policy.Deadline))
}

// holdsUpNobody reports whether n was failing before the rollout, and the other workers can have their turns without it.
func (t *Tree) holdsUpNobody(n *node) bool {
	if !t.wasFailing(n) || t.goesBack() {
		return t.wasFailing(n)
	}
	hasReached := func(at time.Duration) bool { return at <= t.at.Time }
	holdsUpInstances := n.hasStandIns() && t.hasWorkingInstanceWaiting(n.parent, hasReached)
	return !holdsUpInstances && !t.mustFinish(n) && !t.isNamedByUpdate(n)
}

// hasWorkingInstanceWaiting reports whether an instance of child works, and waits for its update. It gets no turn while another
// instance is down (admission.go).
func (t *Tree) hasWorkingInstanceWaiting(child *node, hasReached func(time.Duration) bool) bool {
	return slices.ContainsFunc(child.children, func(y *node) bool {
		return y.nextSpec != nil && y.life.isServing() && (!t.wasFailing(y) || hasReached(t.steadyAt(y)))
	})
}

// isNamedByUpdate reports whether the StartsAfter of a worker makes its update wait until n is ready or has finished.
func (t *Tree) isNamedByUpdate(n *node) bool {
	child := n.childInSpec()
	namesChild := func(on tree.StartCondition) bool { return on.ID == child.spec.ID && on.Until != tree.UntilStarted }
	return t.startOrder.isUsed && t.anyInUpdate(func(y *node) bool {
		return (y.nextSpec != nil || y.hasHeldStart()) && y.childInSpec().parent == child.parent && slices.ContainsFunc(y.startConditions(), namesChild)
	})
}

// anyInUpdate reports whether test is true for a worker that waits for its update or is being updated.
func (t *Tree) anyInUpdate(test func(*node) bool) bool {
	return slices.ContainsFunc(t.rolloutGroups, func(w *rolloutGroup) bool {
		return slices.ContainsFunc(w.waiting, test) || slices.ContainsFunc(w.updating, test)
	})
}

// isExcusedFromRollback reports whether the rollback of the worker n is done as soon as its newer program has exited. Even a
// failing worker gets one trial if its extra instance serves, or if the start order of an operator's rollback needs it.
func (t *Tree) isExcusedFromRollback(n *node) bool {
	if t.oldRulesLackFailing() {
		return t.isExcusedByOldRules(n)
	}
	if !t.isIgnoredByRollback(n) || n.life.Phase == tree.PhaseStopping {
		return false
	}
	extras := n.parent.children[len(n.parent.children)-t.extras[n.parent.path]:]
	hasServingExtra := slices.ContainsFunc(extras, func(y *node) bool { return y.life.isServing() })
	return !hasServingExtra && (t.rollout.Phase == tree.RolloutReverting || !t.isNamedByUpdate(n))
}

// canFailTrial reports whether a failure of n, which is being updated, ends its trial. A revert waits until a worker that worked
// before works again, because the next worker might fail for the same reason. It does not wait for a named instance.
func (t *Tree) canFailTrial(n *node) bool {
	phase := t.rollout.Phase
	isExpendable := func() bool { return n.isNamed() || t.wasFailing(n) || t.rollout.listsAsDown(n) }
	return phase == tree.RolloutUpdating || phase == tree.RolloutReverting && isExpendable() || n.watch.OutlastsHalt
}

// isFailureExcused reports whether the rollout goes on although n has failed its trial.
func (t *Tree) isFailureExcused(n *node) bool {
	if t.oldRulesLackFailing() {
		return false
	}
	mayStillPass := func(y *node) bool { return y != n && !y.isUpdateBlocked() && !y.life.isStoppedByOperator() }
	switch {
	case t.rollout.Phase == tree.RolloutReverting: // see canFailTrial
		return true
	case t.goesBack():
		return t.wasFailing(n) || t.newAdditionTest()(n)
	case !t.holdsUpNobody(n):
		return false
	}
	return t.rollout.onlySecretsChanged() || t.anyInUpdate(mayStillPass) || t.worksWithNewRevision()
}

// worksWithNewRevision reports whether a worker that the rollout has changed or added has passed its trial, and still works.
func (t *Tree) worksWithNewRevision() bool {
	base := t.currentShape().Outline(*t.rollout.Base)
	return slices.ContainsFunc(t.root.workersInSubtree(), func(n *node) bool {
		_, policy := t.plannedPolicy(n, tree.CauseUpdate)
		works := n.life.hasFinished() || t.hasRunMinReady(n, policy)
		return works && n.job == nil && !n.isInUpdate() && !t.hasSameWorker(base, n.pathInSpec(), n.spec)
	})
}

// leaveBehind ends the trial of n, which has not passed it. The decision in its history tells the next rollout that n is failing.
func (t *Tree) leaveBehind(n *node, why text) {
	if r := t.rollout; r.Phase == tree.RolloutReverting && !t.wasFailing(n) {
		r.Failing = slices.Sorted(slices.Values(append([]string{n.path}, r.Failing...)))
	}
	w := t.rolloutGroupOf(n)
	w.updating = slices.DeleteFunc(w.updating, func(y *node) bool { return y == n })
	t.completeChildUpdate(n)
	t.recordDecision(n, tree.VerdictUpdate, updateCause(t.rollout.By), why)
}

// leaveExcusedBehind ends the trials that a rollback does not need.
func (t *Tree) leaveExcusedBehind(w *rolloutGroup) {
	if t.oldRulesLackFailing() {
		return
	}
	for _, n := range slices.Clone(w.updating) {
		if t.rollout.isProgressing() && !n.isUpdateBlocked() && t.isExcusedFromRollback(n) {
			t.leaveBehind(n, newMessage("left.failing"))
		}
	}
}

// needsNoTrial reports whether the update of n is done although no process has run with it. An instance whose node is away
// relies on the trial of another instance, so a deploy waits if there is none.
func (t *Tree) needsNoTrial(n *node) bool {
	if t.oldRulesLackFailing() {
		return n.needsNoUpdateCheck()
	}
	if n.life.Away && t.deploysRevision() {
		return slices.ContainsFunc(n.parent.children, func(y *node) bool { return !y.life.Away && !y.life.isStoppedByOperator() })
	}
	return n.needsNoUpdateCheck()
}
