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

// isIgnoredByRollback reports whether a rollback is under way for which it does not matter whether the worker n serves.
func (dp *deploys) isIgnoredByRollback(n *node) bool {
	return dp.wasFailing(n) && dp.updates.goesBack()
}

// hasFailedAsExpected reports whether a rollback has tried in vain to start the extra instance n of a child that was failing. The
// other instances then go back without it.
func (p *schedule) hasFailedAsExpected(n *node) bool {
	_, policy := p.nodes.plannedPolicy(n, tree.CauseUpdate)
	return p.isIgnoredByRollback(n) && (n.life.Restarts > 0 || !n.life.WaitsForMemory && p.hasReached(n.life.Since+policy.Deadline))
}

// holdsUpNobody reports whether n was failing before the rollout, and the other workers can have their turns without it.
func (dp *deploys) holdsUpNobody(n *node) bool {
	if !dp.wasFailing(n) || dp.updates.goesBack() {
		return dp.wasFailing(n)
	}
	hasReached := func(at time.Duration) bool { return at <= dp.at.Time }
	holdsUpInstances := n.isInterchangeable() && dp.hasWorkingInstanceWaiting(n.parent, hasReached)
	return !holdsUpInstances && !dp.startOrder.mustFinish(n) && !dp.updates.isNamedByUpdate(n)
}

// hasWorkingInstanceWaiting reports whether an instance of child works, and waits for its update. It gets no turn while another
// instance is down (admission.go).
func (dp *deploys) hasWorkingInstanceWaiting(child *node, hasReached func(time.Duration) bool) bool {
	return slices.ContainsFunc(child.children, func(y *node) bool {
		return y.nextSpec != nil && y.life.isServing() && (!dp.wasFailing(y) || hasReached(dp.nodes.steadyAt(y)))
	})
}

// isNamedByUpdate reports whether the StartsAfter of a worker makes its update wait until n is ready or has finished.
func (up *updates) isNamedByUpdate(n *node) bool {
	child := n.childInSpec()
	namesChild := func(on tree.StartCondition) bool { return on.ID == child.spec.ID && on.Until != tree.UntilStarted }
	return up.startOrder.isUsed && up.anyInUpdate(func(y *node) bool {
		return (y.nextSpec != nil || y.hasHeldStart()) && y.childInSpec().parent == child.parent && slices.ContainsFunc(y.startConditions(), namesChild)
	})
}

// isExcusedFromRollback reports whether the rollback of the worker n is done as soon as its newer program has exited. Even a
// failing worker gets one trial if its extra instance serves, or if the start order of an operator's rollback needs it.
func (dp *deploys) isExcusedFromRollback(n *node) bool {
	if dp.oldRulesLackFailing() {
		return dp.updates.isExcusedByOldRules(n)
	}
	if !dp.isIgnoredByRollback(n) || n.life.Phase == tree.PhaseStopping || dp.updates.triesKeptCode(n) {
		return false
	}
	_, extras := dp.extras.splitInstances(n.parent)
	hasServingExtra := slices.ContainsFunc(extras, func(y *node) bool { return y.life.isServing() })
	return !hasServingExtra && (dp.updates.rollout.Phase == tree.RolloutReverting || !dp.updates.isNamedByUpdate(n))
}

// canFailTrial reports whether a failure of n, which is being updated, ends its trial. A revert waits until a worker that worked
// before works again, because the next worker might fail for the same reason. It does not wait for a named instance.
func (dp *deploys) canFailTrial(n *node) bool {
	phase := dp.updates.rollout.Phase
	isExpendable := func() bool {
		return n.isNamed() || dp.wasFailing(n) || dp.updates.rollout.listsAsDown(n) || dp.updates.triesKeptCode(n)
	}
	return phase == tree.RolloutUpdating || phase == tree.RolloutReverting && isExpendable() || n.watch.OutlastsHalt
}

// isFailureExcused reports whether the rollout goes on although n has failed its trial.
func (dp *deploys) isFailureExcused(n *node) bool {
	if dp.oldRulesLackFailing() {
		return false
	}
	mayStillPass := func(y *node) bool { return y != n && !y.isUpdateBlocked() && !y.life.isStoppedByOperator() }
	switch {
	case dp.updates.rollout.Phase == tree.RolloutReverting: // see canFailTrial
		return true
	case dp.updates.goesBack():
		return dp.wasFailing(n) || dp.newAdditionTest()(n)
	case !dp.holdsUpNobody(n):
		return false
	}
	return dp.updates.rollout.onlySecretsChanged() || dp.updates.anyInUpdate(mayStillPass) || dp.worksWithNewRevision()
}

// worksWithNewRevision reports whether a worker that the rollout has changed or added has passed its trial, and still works.
func (dp *deploys) worksWithNewRevision() bool {
	base := dp.pools.currentShape().Outline(*dp.updates.rollout.Base)
	return slices.ContainsFunc(dp.nodes.root.workersInSubtree(), func(n *node) bool {
		_, policy := dp.nodes.plannedPolicy(n, tree.CauseUpdate)
		works := n.life.hasFinished() || dp.startOrder.hasRunMinReady(n, policy)
		return works && n.job == nil && !n.isInUpdate() && !dp.hasSameWorker(base, n.pathInSpec(), n.spec)
	})
}

// leaveBehind ends the trial of n, which has not passed it. The decision in its history tells the next rollout that n is failing.
func (ur *updater) leaveBehind(n *node, why text) {
	if r := ur.updates.rollout; r.Phase == tree.RolloutReverting && !ur.wasFailing(n) {
		r.Failing = slices.Sorted(slices.Values(append([]string{n.path}, r.Failing...)))
	}
	w := ur.updates.rolloutGroupOf(n)
	w.updating = slices.DeleteFunc(w.updating, func(y *node) bool { return y == n })
	ur.updates.completeChildUpdate(n)
	ur.journal.recordDecision(n, tree.VerdictUpdate, updateCause(ur.updates.rollout.By), why)
}

// leaveExcusedBehind ends the trials that a rollback does not need.
func (ur *updater) leaveExcusedBehind(w *rolloutGroup) {
	if ur.oldRulesLackFailing() {
		return
	}
	for _, n := range slices.Clone(w.updating) {
		if ur.updates.rollout.isProgressing() && !n.isUpdateBlocked() && ur.isExcusedFromRollback(n) {
			ur.leaveBehind(n, newMessage("left.failing"))
		}
	}
}

// needsNoTrial reports whether the update of n is done although no process has run with it. An instance whose node is away
// relies on the trial of another instance, so a deploy waits if there is none.
func (up *updates) needsNoTrial(n *node) bool {
	if up.oldRulesLackFailing() {
		return n.needsNoUpdateCheck()
	}
	if n.life.Away && up.deploysRevision() {
		return slices.ContainsFunc(n.parent.children, func(y *node) bool { return !y.life.Away && !y.life.isStoppedByOperator() })
	}
	return n.needsNoUpdateCheck()
}
