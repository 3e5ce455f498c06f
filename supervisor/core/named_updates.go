package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has what updates of named instances need in addition to failing.go and left_behind.go. Replicas stand in for each
// other, so broken replicas go first and hold up the others. A named instance may be broken for a reason of its own.
//
//   - The instances whose failure would say most about the revision have the first trials.
//   - Once an instance has passed, the revision is *proven* for its pool. Healthy instances still have trials (waves.go). All
//     others get the revision without a trial, and so do new instances. So the update ends, however fast names arrive.
//
// The rules use no time, because a schedule must not lose an action as time passes (turns.go).

// fitness says how much the failure of a named instance on trial would say about the revision. More is better.
type fitness int

const (
	fitnessFailing fitness = iota // it was failing before the rollout
	fitnessDown                   // it does not serve
	fitnessCrashed                // it serves, but has crashed lately
	fitnessHealthy
)

func (dp *deploys) fitnessOf(n *node) fitness {
	switch {
	case dp.wasFailing(n):
		return fitnessFailing
	case !n.life.isServing():
		return fitnessDown
	case len(n.restartWindow()) > 0:
		return fitnessCrashed
	}
	return fitnessHealthy
}

// forgetOldRestarts prunes the restart window of a named instance when a rollout begins, for fitnessOf.
func (ur *updater) forgetOldRestarts(n *node) {
	if n.isNamed() && len(n.restartWindow()) > 0 {
		ur.reservations.pruneWindow(n)
		ur.changes.markChanged(n)
	}
}

// staysFinished reports whether n is a named instance that has done its work. An update gives it the new program, but does not
// run it again.
func (n *node) staysFinished() bool { return n.isNamed() && n.life.hasFinished() }

// markProven is called when the update of n is done. If n is a named instance that serves, it has passed its trial.
func (up *updates) markProven(n *node) {
	if !n.isNamed() || !n.life.isServing() {
		return
	}
	if r := up.rollout; !slices.Contains(r.Proven, n.parent.path) {
		r.Proven = append(slices.Clip(r.Proven), n.parent.path)
	}
	up.countPassed(n)
}

// isProvenFor reports whether n is a named instance that may get the revision of the rollout without a trial.
func (up *updates) isProvenFor(n *node) bool {
	r := up.rollout
	if !n.isNamed() || !r.isProgressing() {
		return false
	}
	needsApproval := r.Policies[r.policyOwner(n).path].Canary > 0 && r.Base != nil && !r.Approved
	return r.Phase == tree.RolloutReverting || slices.Contains(r.Proven, n.parent.path) && !needsApproval
}

// skipNamedTrials updates the instances of the group that are not healthy, if their revision is proven. It reports whether there
// are any.
func (p *schedule) skipNamedTrials(w *rolloutGroup, conditions *conditionSearch) (found bool) {
	if len(p.named.pools) == 0 {
		return false
	}
	for _, n := range w.updating {
		if p.updates.isProvenFor(n) && p.wasFailing(n) && !n.life.isServing() && !p.updates.goesBack() && !n.isUpdateBlocked() {
			found = true
			p.add(func() { p.leaveBehind(n, newMessage("names.untried")) })
		}
	}
	order := p.updates.currentUpdateOrder()
	for _, n := range w.waiting {
		switch {
		case !p.updates.isProvenFor(n) || p.fitnessOf(n) == fitnessHealthy:
		case p.mayUpdateNamedNow(n, order, conditions):
			found = true
			p.add(func() { p.updateWithoutTrial(w, n) })
		}
	}
	return found
}

// mayUpdateNamedNow reports whether nothing but the limit on trials can keep the waiting named instance n from its update.
func (p *schedule) mayUpdateNamedNow(n *node, order updateOrder, conditions *conditionSearch) bool {
	if p.isBlocked(n) || order.holdsBack(n) || conditions.holdsBack(n) || p.compose.isUpdatePostponed(n) || p.updates.waitsForEarlyCopy(n) {
		return false
	}
	return !p.inStep || !p.isRenewedInThisStep(n) // otherwise the next Advance updates it
}

func (ur *updater) updateWithoutTrial(w *rolloutGroup, n *node) {
	ur.updateWaitingChild(n)
	if i, isOnTrial := slices.BinarySearchFunc(w.updating, n, compareStartOrder); isOnTrial {
		w.updating = slices.Delete(w.updating, i, i+1)
		ur.updates.completeChildUpdate(n)
	}
}

// listCandidates returns the waiting workers of the group that may have a turn. In each named pool, these are the instances with
// the best fitness, and those that need no trial because they will not run.
func (dp *deploys) listCandidates(w *rolloutGroup) []*node {
	if len(dp.named.pools) == 0 {
		return w.waiting
	}
	best := make(map[*node]fitness)
	for _, n := range w.updating {
		if n.isNamed() && n.takesPlaceOnTrial() && !n.isUpdateBlocked() {
			best[n.parent] = fitnessHealthy
		}
	}
	needsTrial := func(n *node) bool { return n.isNamed() && !n.life.isStoppedByOperator() && !n.staysFinished() }
	for _, n := range w.waiting {
		if needsTrial(n) && !n.isUpdateBlocked() {
			best[n.parent] = max(best[n.parent], dp.fitnessOf(n))
		}
	}
	return slices.DeleteFunc(slices.Clone(w.waiting), func(n *node) bool { return needsTrial(n) && dp.fitnessOf(n) < best[n.parent] })
}

// hasProvenRevision reports whether the new instance n can start with the revision from before the rollout. It cannot if its
// child still waits for its first start.
func (e *edit) hasProvenRevision(n *node) bool {
	if !n.isNamed() {
		return e.inheritedHold(n) != heldFirstStart
	}
	hasStarted := func(y *node) bool { return y.startedIn != e.epoch && y.heldStart() != heldFirstStart }
	previous, _ := childAt(*e.updates.rollout.Base, n.parent.path)
	return previous.IsNamedPool() && (!n.hasStartConditions() || slices.ContainsFunc(n.parent.children, hasStarted))
}

// restartsWithoutTrial reports whether n is a named instance that is broken already, so that its failure after a planned restart
// must not keep the other instances from theirs.
func (dp *deploys) restartsWithoutTrial(n *node) bool {
	return n.isNamed() && (!n.life.isServing() || dp.isFailing(n))
}
