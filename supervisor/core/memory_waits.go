package core

import (
	"iter"

	"github.com/selfware/selfware/tree"
)

// This file is about starts that their node holds back until it has enough free memory. Only the node can tell when that is, so
// it reports the beginning and the end of the wait. The worker keeps its place among the workers on trial. Its Deadline does not
// run meanwhile, and begins again afterwards. The same holds for the workers that have no order to start yet, because they may
// come after it in the start order.

// onMemoryWait handles EventWaits and EventAdmitted.
func (sv *supervision) onMemoryWait(n *node, ev tree.ChildEvent) error {
	l, waits := n.life, ev.Type == tree.EventWaits
	if l.Phase != tree.PhaseStarting || l.Spawned || l.WaitsForMemory == waits {
		return tree.ErrStale
	}
	l.WaitsForMemory = waits
	sv.setLife(n, l)
	if waits {
		cause := tree.Cause{Kind: tree.CausePlacement, Path: n.path, Detail: string(plainText(ev.Detail))}
		sv.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("waits.memory"))
	}
	return nil
}

// restartAfterMemoryWait is called when n has stopped waiting for memory, for whatever reason.
func (sv *supervision) restartAfterMemoryWait(n *node) {
	n.life.Since = sv.at.Time
	for y := range sv.eachOnTrial() {
		if y == n || y.awaitsStartOrder() {
			sv.plans.restartDeadlines(y)
			sv.changes.markChanged(y)
		}
	}
}

// isHeldUpByMemory reports whether the Deadline of n does not run, because n or an earlier worker waits for memory.
func (dp *deploys) isHeldUpByMemory(n *node) bool {
	if !n.awaitsStartOrder() {
		return n.life.WaitsForMemory
	}
	for y := range dp.eachOnTrial() {
		if y.life.WaitsForMemory {
			return true
		}
	}
	return false
}

func (n *node) awaitsStartOrder() bool { return n.life.Phase == tree.PhaseStarting && !n.life.Released }

// eachOnTrial yields the workers that are being updated, and then those whose planned restart has begun.
func (dp *deploys) eachOnTrial() iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for _, w := range dp.updates.groups {
			for _, n := range w.updating {
				if !yield(n) {
					return
				}
			}
		}
		for _, n := range dp.plans.plannedWorkers() {
			if n.hasBegunRestart() && !yield(n) {
				return
			}
		}
	}
}

// WaitsForMemory reports whether the child's node holds back its start until it has enough free memory.
func (c Inspected) WaitsForMemory() bool { return c.n.life.WaitsForMemory }
