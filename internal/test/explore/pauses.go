package main

import (
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file is what a pause promises: nothing begins, moves or ends below it, and after
// its resume all goes on.

// paused tells whether k is under a pause, its own, that of one above or that of its node.
func (w *world) paused(k int) bool {
	n := w.node(k)
	return w.under(&w.rests, k) || n != nil && n.Life.Bound != nil
}

func (w *world) under(rests *[most]bool, k int) bool {
	for x := k; x >= 0; x = w.family()[x].parent {
		if rests[x] {
			return true
		}
	}
	return false
}

// followPauses keeps the pauses that there are.
func (w *world) followPauses(e *event) {
	switch in := e.in.(type) {
	case tree.Pause:
		w.rests[w.by[in.Path]] = true
	case tree.Resume:
		w.rests[w.by[in.Path]] = false
	}
	for k := range w.family() {
		w.rests[k] = w.rests[k] && w.family()[k].in
	}
}

// judgePauses: what is paused before an input and after it goes on as it was, and nobody
// waits for the end of a pause that is over (P11).
func (w *world) judgePauses(e *event) {
	w.workers(func(k int, n *core.NodeState) {
		l := &n.Life
		waits := l.Phase == tree.PhasePaused || l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused
		old := w.nodeOf(e.before, e.variant, k)
		begins := held(n) && l.Phase != tree.PhaseStopping && (old == nil || old.Life.Epoch != l.Epoch || old.Life.Node != l.Node)
		switch {
		case !w.family()[k].in:
		case begins && w.hosts[hostOf(l.Node)].resting:
			w.violate("P11", "%s begins on %s, which is paused", n.Path, l.Node)
		case !w.paused(k) && waits:
			w.violate("P11", "%s waits for a resume, and is not paused", n.Path)
		case w.paused(k) && dueNow(n):
			w.violate("P11", "%s is paused, and is %s, then %q: it is to begin", n.Path, l.Phase, l.Then)
		case n.Life.Bound != nil && !w.hosts[hostOf(n.Life.Bound.Node)].resting:
			w.violate("P11", "%s stays with %s, which is not paused", n.Path, n.Life.Bound.Node)
		case w.paused(k) && old != nil && (w.under(&e.rested, k) || old.Life.Bound != nil):
			w.judgeCalm(e, k, n, old)
		}
	})
}

// dueNow: a life begins as soon as it may.
func dueNow(n *core.NodeState) bool {
	l := &n.Life
	return l.Phase == tree.PhasePending || l.Phase == tree.PhaseStarting && !l.Released ||
		l.Phase == tree.PhaseStopping && l.Then == tree.PhasePending
}

// judgeCalm: k was paused before an input, and still is.
func (w *world) judgeCalm(e *event, k int, n, old *core.NodeState) {
	l, was := &n.Life, &old.Life
	_, o, ordered := w.tree.Order(n.Path)
	switch {
	case held(n) && (!held(old) || l.Epoch != was.Epoch || l.Node != was.Node):
		w.violate("P11", "%s is paused, and began as %v on %s", n.Path, l.Epoch, l.Node)
	case ordered && o.Local != nil:
		w.violate("P3", "%s is paused, and %s is lent %+v", n.Path, l.Node, *o.Local)
	case l.Phase == tree.PhaseStopping && was.Phase != tree.PhaseStopping && !w.mayEnd(e, k):
		w.violate("P11", "%s is paused, and is stopped by %+v", n.Path, e.in)
	case held(old) && !held(n) && was.Phase != tree.PhaseStopping && l.Phase != w.restsAs(e, k) && !w.rootless(k) && !w.startsAnew(e, k):
		w.violate("P11", "%s is paused and ended, and is %s instead of %s", n.Path, l.Phase, w.restsAs(e, k))
	}
}

// mayEnd: an operator stops all that is there, paused or not, or a supervisor above ends:
// because of a failure, or with a group that lost its node.
func (w *world) mayEnd(e *event, k int) (ends bool) {
	switch in := e.in.(type) {
	case tree.Stop:
		w.below(w.by[in.Path], func(x int) { ends = ends || x == k })
	case tree.Delete:
		ends = true
	}
	return ends || e.fates != nil && e.fates[k] == ended || w.rootless(k)
}

// startsAnew: a supervisor above k begins anew, so that even a temporary child is due.
func (w *world) startsAnew(e *event, k int) bool {
	for s := w.family()[k].parent; s > 0; s = w.family()[s].parent {
		if w.node(s).Begun == e.at.Epoch() {
			return true
		}
	}
	return w.st.Begun == e.at.Epoch()
}

// restsAs is where a child comes to rest whose life ended below a pause: what is final is
// final, all else waits.
func (w *world) restsAs(e *event, k int) tree.Phase {
	temporary := w.family()[k].restart == tree.Temporary
	ev, told := end(e.in)
	switch {
	case !told && temporary:
		return tree.PhaseFailed
	case !told:
		return tree.PhasePaused
	case ev.Word == tree.VerdictFinish, ev.Word == "" && !ev.Fatal && ev.Reason == tree.ExitNormal && w.family()[k].restart != tree.Permanent:
		return tree.PhaseFinished
	case ev.Word == tree.VerdictFail, temporary:
		return tree.PhaseFailed
	}
	return tree.PhasePaused
}

// end gives the report of an end by itself.
func end(in tree.Input) (ev tree.ChildEvent, ok bool) {
	ev, ok = in.(tree.ChildEvent)
	if last, gone := in.(tree.LastWord); gone {
		ev, ok = tree.ChildEvent(last), true
	}
	return ev, ok && (ev.Type == tree.EventExited || ev.Type == tree.EventCrashed)
}

// resumed finds the fate of each worker when a pause ends: what waits begins, and whose
// life ended meanwhile takes along whom its supervisor's strategy names.
func (w *world) resumed(e *event, fates []fate) {
	f := w.family()
	waits := func(k int, owed bool) bool {
		n := w.nodeOf(e.before, e.variant, k)
		return f[k].worker && fates[k] == untouched && !w.paused(k) && n.Life.Phase == tree.PhasePaused && (n.Life.Owed || !owed)
	}
	w.below(0, func(s int) { // from the root down: an outer group takes inner ones along
		first := -1
		for _, c := range f[s].children {
			if first < 0 && waits(c, true) {
				first = f[c].pos
			}
		}
		if first < 0 || !f[s].gated() {
			return
		}
		for _, y := range f[s].children {
			switch {
			case f[s].strategy == tree.RestForOne && f[y].pos < first:
			case waits(y, true):
				fates[y] = renewed
			default:
				w.sibling(e, y, fates)
			}
		}
	})
	w.below(0, func(k int) {
		if waits(k, false) {
			fates[k] = renewed
		}
	})
}

// heldBack: an edit waits for the end of a pause.
func (e *event) heldBack() bool {
	return slices.ContainsFunc(e.before.Nodes, func(n core.NodeState) bool { return n.Held != nil })
}
