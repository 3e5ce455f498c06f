package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file gives a finished worker, such as a migration, its place in an update. It is not broken, so
// it takes its turn in start order. In a supervisor that orders its children, no worker overtakes it and it overtakes
// no worker, even if that worker is broken, was added, or has another update policy. So a migration finds the new
// database, and new code finds the new schema. A worker only waits for earlier workers, so none waits forever.

// updateOrder has, for each supervisor that orders its children, the position of the first child at or below which a
// worker waits for its update, and at or below which a finished worker does. It is empty if no finished worker waits.
type updateOrder struct {
	firstWaiting, firstFinished map[*node]int
}

func (up *updates) currentUpdateOrder() (o updateOrder) {
	if up.oldRulesLackUpdateOrder() {
		return o
	}
	if !up.rollout.isProgressing() || !slices.ContainsFunc(up.groups, (*rolloutGroup).hasFinishedWaiting) {
		return o
	}
	o = updateOrder{firstWaiting: make(map[*node]int), firstFinished: make(map[*node]int)}
	for _, w := range up.groups {
		for _, n := range w.waiting {
			if n.isUpdateBlocked() || up.extras.isExtra(n) {
				continue
			}
			lowerFirstPositions(o.firstWaiting, n)
			if n.life.hasFinished() {
				lowerFirstPositions(o.firstFinished, n)
			}
		}
	}
	return o
}

func (w *rolloutGroup) hasFinishedWaiting() bool {
	return slices.ContainsFunc(w.waiting, func(n *node) bool { return n.life.hasFinished() })
}

// lowerFirstPositions adds the worker n to one of the maps of an updateOrder.
func lowerFirstPositions(first map[*node]int, n *node) {
	for x := n; x.parent != nil; x = x.parent {
		if pos, found := first[x.parent]; x.parent.strategy.Ordered() && (!found || x.pos < pos) {
			first[x.parent] = x.pos
		}
	}
}

// holdsBack reports whether the update of n must wait for the update of an earlier worker.
func (o updateOrder) holdsBack(n *node) bool {
	first := o.firstFinished
	if n.life.hasFinished() {
		first = o.firstWaiting
	}
	for x := n; x.parent != nil; x = x.parent {
		if pos, found := first[x.parent]; found && pos < x.pos {
			return true
		}
	}
	return false
}

// holdBackAdded takes the workers that an update has added out of the order queue until the next Step, if they must wait for
// a finished worker.
func (sv *supervision) holdBackAdded() {
	isAdded := func(n *node) bool {
		return n.watch != nil && n.watch.New && n.life.Phase == tree.PhaseStarting && n.awaitsOrder()
	}
	if !slices.ContainsFunc(sv.queue.due, isAdded) {
		return
	}
	order := sv.updates.currentUpdateOrder()
	sv.queue.due = slices.DeleteFunc(sv.queue.due, func(n *node) bool {
		if !isAdded(n) || !order.holdsBack(n) {
			return false
		}
		n.inOrderQueue = false
		sv.queue.blockOn(n, byNextStep, batch{})
		return true
	})
}
