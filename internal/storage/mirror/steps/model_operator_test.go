package steps_test

import (
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file adds an operator to the model, who runs the promotion that status offers.

// isPromotionOffered reports whether the report of a node would let an operator promote it.
func (w *world) isPromotionOffered(i int) bool {
	n := &w.nodes[i]
	hasTask := n.known.hasStandby || n.known.home == i
	report := steps.Report{Disk: n.Disk, Pair: uint64(n.Pair), IsKept: !hasTask && !n.IsPartial}
	return !n.isDown && report.HasCompleteCopy(new(w.log.toRecord()), nodeIDs[i], record.InPlace)
}

// promote makes the copy of a node the one that has all writes that still count.
func (w *world) promote(i int) {
	w.log.setRecord(w.log.toRecord().AfterForce())
	w.log.home, w.log.isMoving, w.isFenced, w.nodes[i].HasAll, w.nodes[1-i].HasAll = i, false, false, true, false
}

// takeWholeStep lets a node read its plan, and take one step without an interruption.
func (w *world) takeWholeStep(r rules, i int) {
	w.readPlan(i)
	w.advanceNode(r, i)
	for w.nodes[i].proposed.op != "" || w.nodes[i].commands[0] != "" {
		w.advanceNode(r, i)
	}
}

// settleAlone runs a node whose peer is lost until nothing changes, and reports whether it then serves the volume.
func (w *world) settleAlone(r rules, i int) bool {
	for range 20 {
		before := *w
		w.isFenced = w.log.home != i
		w.normalize()
		w.log.isFailoverDue = w.log.isFailoverDue && w.isFenced // a lost standby cannot take over
		w.takeWholeStep(r, i)
		if *w == before {
			break
		}
	}
	n := &w.nodes[i]
	return w.log.home == i && n.IsMounted && !n.IsFrozen && n.Disk == steps.UpToDate
}

// servesAlone takes the peer of a node away for good. It reports whether the node then serves the volume, by itself or after a
// promotion. A promotion must be offered exactly if the node's copy is complete. known has the worlds that were checked before.
func (w world) servesAlone(r rules, i int, known map[key]bool) bool {
	w.nodes[1-i].RemoveDevice(&w.nodes[i].Copy)
	w.nodes[1-i] = modelNode{isDown: true}
	w.faults, w.diskErrors, w.isFenced, w.log.isMoving, w.nodes[i].late = 0, 0, false, false, proposal{}
	if known[w.toKey()] {
		return true
	}
	known[w.toKey()] = true
	switch {
	case w.settleAlone(r, i):
		return true
	case w.nodes[i].IsPartial:
		return !w.isPromotionOffered(i)
	case !w.isPromotionOffered(i):
		return false
	}
	w.promote(i)
	return w.settleAlone(r, i)
}
