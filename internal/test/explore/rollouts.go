package main

import (
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file is what a rollout promises.

// judgeRollout: no more children have their turn than may at a time (who is new takes
// nobody's), and none gets one
// that is paused, below a supervisor that does not run, or while the rollout is halted;
// the way back is to the spec before the first edit that has not come to its end (P5).
func (w *world) judgeRollout(e *event) {
	r, was := w.st.Rollout, e.before.Rollout
	if r == nil {
		return
	}
	turns := make([]int, len(w.family()))
	w.workers(func(k int, n *core.NodeState) {
		if n.Watch == nil || n.Watch.New || !w.family()[k].in {
			return
		}
		p, s := w.governor(k)
		if turns[s]++; turns[s] > p.Parallel {
			w.violate("P5", "%d children of %s have their turn, %d may", turns[s], w.family()[s].path, p.Parallel)
		}
		old := w.nodeOf(e.before, e.variant, k)
		if old == nil || old.Watch != nil {
			return
		}
		switch halted := was != nil && was.Phase == tree.RolloutHalted && r.Phase == tree.RolloutHalted; {
		case halted:
			w.violate("P5", "%s gets its turn, and the rollout is halted", n.Path)
		case w.paused(k):
			w.violate("P5", "%s gets its turn, and is paused", n.Path)
		case w.rootless(k):
			w.violate("P5", "%s gets its turn, and a supervisor above does not run", n.Path)
		}
	})
	_, byOperator := e.in.(tree.Rollout)
	halts := was != nil && was.Phase == tree.RolloutUpdating && r.Phase == tree.RolloutHalted
	if p := w.spec().Update; halts && !byOperator && p != nil && p.AutoRevert {
		w.violate("P5", "the rollout halts after a failure, although it has auto_revert")
	}
	if now := w.specOf(w.st.Spec); r.Phase == tree.RolloutReverting && now != w.base {
		w.violate("P5", "the way back is to spec %d, should be to %d", now, w.base)
	}
}

// followRollout keeps the spec before the first edit that has not come to its end.
func (w *world) followRollout(e *event) {
	was := e.before.Rollout
	_, edited := e.in.(tree.Edit)
	if edited && (was == nil || was.Phase == tree.RolloutReverting || was.Phase == tree.RolloutReverted || w.acceptsRevision(e)) {
		w.base = w.specOf(e.before.Spec)
	}
}

// acceptsRevision reports whether an edit has made the revision of the rollout that it replaces the one to go back to, and was
// allowed to. It is allowed if that rollout was only waiting for workers that were failing before.
func (w *world) acceptsRevision(e *event) bool {
	r, was := w.st.Rollout, e.before.Rollout
	isAwaited := func(n core.NodeState) bool {
		return (n.Held != nil || n.Watch != nil) && !slices.Contains(was.Failing, n.Path)
	}
	if was.Phase != tree.RolloutUpdating || slices.ContainsFunc(e.before.Nodes, isAwaited) {
		return false
	}
	return r != nil && r.Base != nil && w.specOf(*r.Base) == w.specOf(e.before.Spec)
}

// rootless: a supervisor above k does not run.
func (w *world) rootless(k int) bool {
	for s := w.family()[k].parent; s >= 0; s = w.family()[s].parent {
		if w.downIn(&w.st, w.variant, s) {
			return true
		}
	}
	return false
}
