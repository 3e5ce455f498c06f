package core

import (
	"github.com/selfware/selfware/tree"
)

// orders decides when a life gets its order to start or to stop. life.go has the rules for groups.
type orders struct {
	*basics
	hosts      *hostIndex
	queue      *orderQueue
	otherTrees *otherTrees
	startOrder *startOrder
	forms      *forms
	updates    *updates
	compose    *composeProject
	waits      *deployWaits
}

// releaseOrders gives the start and stop orders that no longer have to wait. It runs once per Step.
// Children that must still wait go to orderQueue.blocked.
func (od *orders) releaseOrders() {
	od.queue.unblockWaiters(byNextStep, batch{})
	if od.queue.blockedEntries > 2*len(od.nodes.byPath) {
		od.queue.unblockAll() // this also drops the outdated entries
	}
	od.holdBackAdded()
	od.updateClientWaits()
	conditions, predecessors := od.waits.newSearch(), predecessorSearch{orders: od}
	for _, n := range od.queue.due {
		n.inOrderQueue = false
		switch l := &n.life; {
		case !n.awaitsOrder():
		case l.Phase == tree.PhaseStarting && (n.hasHeldStart() && conditions.holdsBack(n) || predecessors.holdsBack(n)):
			od.queue.blockOn(n, byNextStep, batch{})
		case l.Phase == tree.PhaseStarting && od.waits.holdsBackMigration(n), l.Spared && od.compose.isProtected(n), l.waitsForClient():
			od.queue.blockOn(n, byNextStep, batch{})
		case l.Phase == tree.PhaseStarting && od.mayStart(n):
			od.startOrder.releaseHeldStart(n)
			l.Released, l.Generation = true, max(od.at.Generation, od.fenceTime)
			od.hosts.addToLeaseCount(l, +1)
			od.updates.recordStart(n)
			od.changes.markChanged(n)
		case l.Phase == tree.PhaseStopping && od.mayStop(n):
			l.Halted = true
			od.changes.markChanged(n)
		}
	}
	clear(od.queue.due)
	od.queue.due = od.queue.due[:0]
}

// mayStart reports whether n may start now. If not, it lists n under its blocker. These conditions must
// hold:
//
//   - The paths that the tree comes after are up, and the trees that come after n have stopped.
//   - The workers of n's old form have stopped, unless they linger.
//   - If a supervisor above n restarted in this batch, all its children have stopped.
//   - In each supervisor above n that orders its children, every earlier sibling is settled, and no life
//     of n's batch below another sibling is still stopping.
func (od *orders) mayStart(n *node) bool {
	if od.otherTrees.startsBlocked || od.otherTrees.waitsForDependents(n, n.life.Epoch) {
		return od.queue.blockOn(n, byTree, batch{})
	}
	if od.forms.waitsForOldForm(n) {
		return od.queue.blockOn(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		s, e := x.parent, n.life.Epoch
		if s.readRestartState().begun == e && od.queue.stopping[batch{s, e}] > 0 {
			return od.queue.blockOn(n, byBatch, batch{s, e})
		}
		if !s.strategy.Ordered() {
			continue
		}
		if y := x.unsettledSiblingBefore(); y != nil {
			return od.queue.blockOn(n, byUnsettled, batch{under: y})
		}
		switch all, own := od.queue.stopping[batch{s, e}], od.queue.stopping[batch{x, e}]; {
		case all > own && own > 0:
			return od.queue.blockOn(n, byNextStep, batch{})
		case all > own:
			return od.queue.blockOn(n, byBatch, batch{s, e})
		}
	}
	return true
}

// mayStop reports whether n may stop now. If not, it lists n under its blocker. In each supervisor above
// n that orders its children, all later siblings must have finished stopping. So must the trees that
// come after a path which restarts together with n. A worker that lingers does not stop at all.
func (od *orders) mayStop(n *node) bool {
	if n.life.Lingers {
		return od.queue.blockOn(n, byTree, batch{})
	}
	if od.otherTrees.waitsForDependents(n, n.life.Next) {
		return od.queue.blockOn(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		if !x.parent.strategy.Ordered() {
			continue
		}
		if y := x.endingSiblingAfter(); y != nil {
			return od.queue.blockOn(n, byEnding, batch{under: y})
		}
	}
	return true
}
