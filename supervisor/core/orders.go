package core

import (
	"github.com/selfware/selfware/tree"
)

// This file decides when a life gets its order to start or to stop. life.go has the rules for groups.

// releaseOrders gives the start and stop orders that no longer have to wait. It runs once per Step.
// Children that must still wait go to orderQueue.blocked.
func (sv *supervision) releaseOrders() {
	sv.queue.unblockWaiters(byNextStep, batch{})
	if sv.queue.blockedEntries > 2*len(sv.nodes.byPath) {
		sv.queue.unblockAll() // this also drops the outdated entries
	}
	sv.holdBackAdded()
	sv.updateClientWaits()
	conditions, predecessors := sv.newSearch(), predecessorSearch{supervision: sv}
	for _, n := range sv.queue.due {
		n.inOrderQueue = false
		switch l := &n.life; {
		case !n.awaitsOrder():
		case l.Phase == tree.PhaseStarting && (n.hasHeldStart() && conditions.holdsBack(n) || predecessors.holdsBack(n)):
			sv.queue.blockOn(n, byNextStep, batch{})
		case l.Phase == tree.PhaseStarting && sv.holdsBackMigration(n), l.Spared && sv.compose.isProtected(n), l.waitsForClient():
			sv.queue.blockOn(n, byNextStep, batch{})
		case l.Phase == tree.PhaseStarting && sv.mayStart(n):
			sv.startOrder.releaseHeldStart(n)
			l.Released, l.Generation = true, max(sv.at.Generation, sv.fenceTime)
			sv.hosts.addToLeaseCount(l, +1)
			sv.updates.recordStart(n)
			sv.changes.markChanged(n)
		case l.Phase == tree.PhaseStopping && sv.mayStop(n):
			l.Halted = true
			sv.changes.markChanged(n)
		}
	}
	clear(sv.queue.due)
	sv.queue.due = sv.queue.due[:0]
}

// mayStart reports whether n may start now. If not, it lists n under its blocker. These conditions must
// hold:
//
//   - The paths that the tree comes after are up, and the trees that come after n have stopped.
//   - The workers of n's old form have stopped, unless they linger.
//   - If a supervisor above n restarted in this batch, all its children have stopped.
//   - In each supervisor above n that orders its children, every earlier sibling is settled, and no life
//     of n's batch below another sibling is still stopping.
func (sv *supervision) mayStart(n *node) bool {
	if sv.otherTrees.startsBlocked || sv.otherTrees.waitsForDependents(n, n.life.Epoch) {
		return sv.queue.blockOn(n, byTree, batch{})
	}
	if sv.forms.waitsForOldForm(n) {
		return sv.queue.blockOn(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		s, e := x.parent, n.life.Epoch
		if s.readRestartState().begun == e && sv.queue.stopping[batch{s, e}] > 0 {
			return sv.queue.blockOn(n, byBatch, batch{s, e})
		}
		if !s.strategy.Ordered() {
			continue
		}
		if y := x.unsettledSiblingBefore(); y != nil {
			return sv.queue.blockOn(n, byUnsettled, batch{under: y})
		}
		switch all, own := sv.queue.stopping[batch{s, e}], sv.queue.stopping[batch{x, e}]; {
		case all > own && own > 0:
			return sv.queue.blockOn(n, byNextStep, batch{})
		case all > own:
			return sv.queue.blockOn(n, byBatch, batch{s, e})
		}
	}
	return true
}

// mayStop reports whether n may stop now. If not, it lists n under its blocker. In each supervisor above
// n that orders its children, all later siblings must have finished stopping. So must the trees that
// come after a path which restarts together with n. A worker that lingers does not stop at all.
func (sv *supervision) mayStop(n *node) bool {
	if n.life.Lingers {
		return sv.queue.blockOn(n, byTree, batch{})
	}
	if sv.otherTrees.waitsForDependents(n, n.life.Next) {
		return sv.queue.blockOn(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		if !x.parent.strategy.Ordered() {
			continue
		}
		if y := x.endingSiblingAfter(); y != nil {
			return sv.queue.blockOn(n, byEnding, batch{under: y})
		}
	}
	return true
}
