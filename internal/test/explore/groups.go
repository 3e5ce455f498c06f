package main

import (
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// fate is what a failure means for a worker.
type fate int

const (
	untouched fate = iota
	renewed        // it begins anew with the batch
	ended          // it ends, and nothing follows
	passed         // it is paused, and its group passes it by: judgePauses
	awaits         // it is paused, and would have come back with its group: on resume
)

// judgeGroup: after a failure exactly those begin anew, or end, that the strategy says (P4).
func (w *world) judgeGroup(e *event) {
	fates := make([]fate, len(w.family()))
	switch {
	case e.wakes() && w.st.Rollout == nil && !e.heldBack():
		w.resumed(e, fates)
	case w.depended(e, fates):
	case w.grouped(e, fates):
	case e.due == nil:
		return
	case e.due.downs >= 0:
		w.below(e.due.downs, func(x int) { fates[x] = ended })
	case e.due.restarts >= 0:
		w.group(e, e.due.restarts, fates)
	default:
		return
	}
	e.fates = fates
	w.workers(func(k int, n *core.NodeState) {
		if old := w.nodeOf(e.before, e.variant, k); old != nil && w.family()[k].in {
			w.judgeFate(e, k, n, old, fates[k])
		}
	})
}

// wakes: a pause is over, and no node has to be left with it.
func (e *event) wakes() bool {
	switch in := e.in.(type) {
	case tree.Resume:
		return len(in.Draining) == 0
	case tree.ResumeNode:
		return len(in.Draining) == 0
	}
	return false
}

func (w *world) judgeFate(e *event, k int, n, old *core.NodeState, f fate) {
	l, was := &n.Life, &old.Life
	inBatch := l.Epoch == e.at.Epoch() && l.Phase != tree.PhaseStopping ||
		l.Phase == tree.PhaseStopping && l.Next == e.at.Epoch() && l.Then == tree.PhasePending
	over := settled(n) && l.Phase != tree.PhaseRunning && l.Phase != tree.PhasePaused ||
		l.Phase == tree.PhaseStopping && l.Then != tree.PhasePending && l.Then != tree.PhasePaused
	rests := settled(old) && was.Phase != tree.PhaseRunning || was.Phase == tree.PhaseStopping && was.Then != tree.PhasePending
	switch {
	case w.stopped[k]: // P11 is judged elsewhere
	case f == renewed && was.Skipped:
		if !over {
			w.violate("P4", "%s was skipped by a rollback, so it must not restart with its group, and is %s", n.Path, l.Phase)
		}
	case f == renewed && !inBatch:
		w.violate("P4", "%s is of the group that restarts, and is %s", n.Path, l.Phase)
	case f == ended && !over:
		w.violate("P4", "%s must end with its group, and is %s", n.Path, l.Phase)
	case f == awaits && l.Phase != tree.PhasePaused:
		w.violate("P4", "%s would have come back with its group and is paused, and is %s", n.Path, l.Phase)
	case f == ended && rests && was.Phase != tree.PhaseStopping && was.Phase != tree.PhasePaused && l.Phase != was.Phase:
		w.violate("P4", "%s was %s, and is %s", n.Path, was.Phase, l.Phase)
	case f == untouched && (l.Epoch != was.Epoch || l.Phase != was.Phase || l.Next != was.Next):
		w.violate("P4", "%s is not of the group that restarts, was %s and is %s", n.Path, was.Phase, l.Phase)
	}
}

// grouped: an operator restarts a child with its group. What becomes of the child itself depends on
// what it did before.
func (w *world) grouped(e *event, fates []fate) bool {
	in, ok := e.in.(tree.Restart)
	if ok = ok && in.Group; ok {
		w.group(e, w.by[in.Path], fates)
		w.below(w.by[in.Path], func(x int) { fates[x] = passed })
	}
	return ok
}

// group finds the fate of each worker when k restarts with its group.
func (w *world) group(e *event, k int, fates []fate) {
	f := w.family()
	s := &f[f[k].parent]
	for _, y := range s.children {
		switch {
		case y == k:
			w.anewBelow(e, y, fates)
		case s.strategy == tree.OneForOne, s.strategy == tree.RestForOne && f[y].pos < f[k].pos:
		default:
			w.sibling(e, y, fates)
		}
	}
}

// sibling: y shares the fate of a sibling that restarts.
func (w *world) sibling(e *event, y int, fates []fate) {
	x := &w.family()[y]
	temporary := x.restart == tree.Temporary
	if w.paused(y) {
		w.pass(e, y, false, fates)
		return
	}
	if !x.worker {
		old := w.nodeOf(e.before, e.variant, y)
		switch {
		case old.Down == tree.PhaseStopped, old.Down != "" && temporary, old.Down == tree.PhaseFailed && x.givesUp():
			w.below(y, func(c int) { fates[c] = ended })
		case temporary:
			w.below(y, func(c int) { fates[c] = ended })
		default:
			w.anewBelow(e, y, fates)
		}
		return
	}
	if temporary || w.nodeOf(e.before, e.variant, y).Life.Phase == tree.PhaseFailed { // for good
		fates[y] = ended
		return
	}
	fates[y] = renewed
}

// anewBelow: y begins anew, with all below it that an operator did not stop.
func (w *world) anewBelow(e *event, y int, fates []fate) {
	if w.paused(y) {
		w.pass(e, y, true, fates)
		return
	}
	if w.family()[y].worker {
		fates[y] = renewed
		return
	}
	for _, c := range w.family()[y].children {
		if old := w.nodeOf(e.before, e.variant, c); !w.family()[c].worker && old.Down == tree.PhaseStopped {
			w.below(c, func(z int) { fates[z] = ended })
			continue
		}
		w.anewBelow(e, c, fates)
	}
}

// pass: y is paused, and its group restarts, or with fresh its supervisor begins anew.
func (w *world) pass(e *event, y int, fresh bool, fates []fate) {
	x, old := &w.family()[y], w.nodeOf(e.before, e.variant, y)
	stays := (x.restart == tree.Temporary || old.Down == tree.PhaseFailed && x.givesUp()) && !fresh
	fates[y] = passed
	if !x.worker {
		for _, c := range x.children {
			if old.Down != "" && old.Down != tree.PhaseStopped && !stays {
				w.pass(e, c, true, fates)
			} else {
				w.below(c, func(z int) { fates[z] = passed })
			}
		}
		return
	}
	if p := old.Life.Phase; !stays && (p == tree.PhaseFinished || p == tree.PhaseFailed && fresh) {
		fates[y] = awaits
	}
}

// judgeTurns: an order is given when its turn has come, neither before nor after (P4).
func (w *world) judgeTurns(e *event) {
	w.workers(func(k int, n *core.NodeState) {
		l := &n.Life
		given := false // before
		if old := w.nodeOf(e.before, e.variant, k); old != nil && old.Life.Epoch == l.Epoch {
			given = l.Phase == tree.PhaseStarting && old.Life.Released || l.Phase == tree.PhaseStopping && old.Life.Halted
		}
		if l.Phase == tree.PhaseStopping && l.Halted && !given {
			w.haltedFor[k] = l.Next
		}
		switch {
		case l.Phase == tree.PhaseStarting && l.Released && !given && !(w.turnToStart(k) && w.free(k, l.Epoch, true)):
			w.violate("P4", "%s may start before its turn", n.Path)
		case l.Phase == tree.PhaseStarting && !l.Released && w.turnToStart(k) && w.free(k, l.Epoch, true):
			w.violate("P4", "%s waits to start for nothing", n.Path)
		case l.Phase == tree.PhaseStopping && l.Halted && !given && !(w.turnToStop(k) && w.free(k, l.Next, false)):
			w.violate("P4", "%s is to stop before its turn", n.Path)
		case l.Phase == tree.PhaseStopping && !l.Halted && w.turnToStop(k) && w.free(k, l.Next, false):
			w.violate("P4", "%s waits to stop for nothing", n.Path)
		}
	})
}

// turnToStart: in each supervisor above that orders its children those before are where
// they stay, and nothing of the same batch ends below another child; in one that began
// anew with this batch nothing of it ends at all.
func (w *world) turnToStart(k int) bool {
	e := w.node(k).Life.Epoch
	f := w.family()
	for x := k; x > 0 && f[x].in; x = f[x].parent {
		s := f[x].parent
		begun := w.st.Begun
		if s > 0 {
			begun = w.node(s).Begun
		}
		ok := true
		for _, y := range f[s].children {
			w.below(y, func(z int) {
				if !f[z].worker {
					return
				}
				n := w.node(z)
				ends := n.Life.Phase == tree.PhaseStopping && n.Life.Next == e
				ordered := f[s].gated() && y != x
				if ends && (ordered || begun == e) || ordered && f[y].pos < f[x].pos && !settled(n) && !n.Life.Away {
					ok = false
				}
			})
		}
		if !ok {
			return false
		}
	}
	return true
}

// turnToStop: in each supervisor above that orders its children nothing ends below a later
// child.
func (w *world) turnToStop(k int) bool {
	f := w.family()
	for x := k; x > 0 && f[x].in; x = f[x].parent {
		s := f[x].parent
		if !f[s].gated() {
			continue
		}
		ok := true
		for _, y := range f[s].children[f[x].pos+1:] {
			w.below(y, func(z int) { ok = ok && !(f[z].worker && w.node(z).Life.Phase == tree.PhaseStopping) })
		}
		if !ok {
			return false
		}
	}
	return true
}
