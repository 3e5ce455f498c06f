package main

import (
	"fmt"

	"github.com/selfware/selfware/tree"
)

// This file is a tree that comes after another one, and that a third one comes after.
// The others are no more here than what package fsm would tell the tree of them.

// neighbour is what the tree comes after: how often it has begun anew, and how it is.
type neighbour struct {
	begun      tree.Epoch
	up, failed bool
}

const elder = "base"

// ofNeighbours is what becomes of the trees before and after this one.
var ofNeighbours = []deed{
	{"elder", listElder, doElder, lineElder},
	{"clear", listClear, doClear, func(*world, move) string { return "followed t/a clear" }},
}

// What the elder tree may do.
const (
	comesUp = iota
	beginsAnew
	fails
)

func listElder(w *world, emit func(who, host, arg int)) {
	if len(w.spec().After) == 0 {
		return
	}
	if !w.elder.up {
		emit(0, 0, comesUp)
	}
	if w.left.others > 0 {
		emit(0, 0, beginsAnew)
		if !w.elder.failed {
			emit(0, 0, fails)
		}
	}
}

// next is how the elder tree is after it.
func (w *world) next(m move) neighbour {
	e := w.elder
	switch m.arg {
	case comesUp:
		e.up, e.failed = true, false
	case beginsAnew:
		e = neighbour{begun: e.begun + 1}
	case fails:
		e.up, e.failed = false, true
	}
	return e
}

func doElder(w *world, m move) error {
	if w.elder = w.next(m); m.arg != comesUp {
		w.left.others--
	}
	return w.step(tree.Depend{On: []tree.Dependency{{Path: elder, Begun: w.elder.begun, Up: w.elder.up, Failed: w.elder.failed}}})
}

func lineElder(w *world, m move) string {
	e := w.next(m)
	line := fmt.Sprintf("dependency %s begun=%d", elder, e.begun)
	if e.up {
		line += " up"
	}
	if e.failed {
		line += " failed"
	}
	return line
}

// listClear: all that comes after the path has ended, as it does when that begins anew.
func listClear(w *world, emit func(who, host, arg int)) {
	for _, f := range w.st.Follows {
		if w.began(w.by[f.Path]) != f.Clear {
			emit(w.by[f.Path], 0, 0)
		}
	}
}

func doClear(w *world, _ move) error {
	var in tree.Follow
	for _, f := range w.st.Follows {
		in.Paths = append(in.Paths, tree.Followed{Path: f.Path, Clear: w.began(w.by[f.Path])})
	}
	return w.step(in)
}

// began is the batch in which k last began anew, or is about to.
func (w *world) began(k int) tree.Epoch {
	switch n := w.node(k); {
	case n == nil:
		return w.st.Born
	case !w.family()[k].worker:
		return n.Born
	case n.Life.Phase == tree.PhaseStopping && n.Life.Then == tree.PhasePending:
		return n.Life.Next
	default:
		return n.Life.Epoch
	}
}

// free: what the tree comes after is up, if a life is to begin; and what comes after a path
// that begins anew in this batch, at or above k, has ended.
func (w *world) free(k int, batch tree.Epoch, begins bool) bool {
	if begins && len(w.spec().After) > 0 && !w.elder.up {
		return false
	}
	for x := k; x >= 0; x = w.family()[x].parent {
		for _, f := range w.st.Follows {
			if f.Path == w.family()[x].path && f.Clear != batch && w.began(w.by[f.Path]) == batch {
				return false
			}
		}
	}
	return true
}

// depended finds the fate of each worker when the elder tree is another than it was: if it
// has begun anew, or failed, this one begins anew, unless nothing of it would have to end
// since it last did, or it is paused.
func (w *world) depended(e *event, fates []fate) bool {
	in, ok := e.in.(tree.Depend)
	if !ok || e.before.Down == tree.PhaseStopped || e.before.Down == tree.PhaseFinished {
		return false
	}
	if len(e.before.Deps) > 0 && (!e.before.Unbegun || w.goneOn(e)) && !e.before.Deleting && !w.rests[0] {
		if was, now := e.before.Deps[0], in.On[0]; now.Begun != was.Begun || now.Failed && !was.Failed {
			w.anewBelow(e, 0, fates)
		}
	}
	return true
}

// goneOn: before e a life went on that no pause held.
func (w *world) goneOn(e *event) bool {
	for k := range w.kin[e.variant] {
		n := w.nodeOf(e.before, e.variant, k)
		if n != nil && held(n) && n.Life.Phase != tree.PhaseStopping && n.Life.Bound == nil && !w.under(&e.rested, k) {
			return true
		}
	}
	return false
}
