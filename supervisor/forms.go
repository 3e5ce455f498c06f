package supervisor

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about an Edit that gives a child another form: one worker becomes instances or a
// supervisor, or the other way. The path stays, so it is a restart of the child: what runs in its
// former form ends first, then the new one starts. If an operator had stopped the child, it stays
// stopped. Such an Edit is refused at level 0, and while something of the child runs that is paused.
//
// The workers of the former form have left the tree, like those that an Edit removes. A worker
// whose path now belongs to a supervisor is in outgoing while its life is ending, since byPath has
// the supervisor.

// refuseForm refuses another form for n while a process of it runs that is paused.
func (n *node) refuseForm() error {
	for _, x := range n.workers() {
		if p := x.paused(); p != nil && x.life.lasts() {
			return refuse("paused.form", text(n.path), p.Text(), text(resumeCommand(p)))
		}
	}
	return nil
}

// newForm returns the node with the life of a child whose kind the Edit changes: nil, unless the
// child has its former form again while the life of that is still ending.
func (e *edit) newForm(old *node) *node {
	t, path := e.t, old.path
	if old.worker() {
		t.replace(old)
		return nil
	}
	n := t.outgoing[path]
	delete(t.outgoing, path)
	return n
}

// replace puts a worker aside whose path belongs to a supervisor now.
func (t *Tree) replace(n *node) {
	if t.outgoing == nil {
		t.outgoing = make(map[string]*node)
	}
	t.outgoing[n.path] = n
}

// takeOver gives a child in its new form what an operator said about the former one, and its
// history.
func (e *edit) takeOver(n, old *node) {
	if old.dirty { // a path is listed once
		old.dirty = false
		e.t.changed = slices.DeleteFunc(e.t.changed, func(x *node) bool { return x == old })
	}
	n.pause = old.pause
	n.history = old.history
	stopped := old.down == tree.PhaseStopped || old.worker() && old.life.stopped()
	if stopped {
		e.rests = append(e.rests, n)
	}
	if !n.worker() {
		n.life.Epoch = e.t.epoch // what is said of a path never names an older one (P1)
		if stopped {
			n.down = tree.PhaseStopped // and so is all below it
		}
	}
	e.turned = append(e.turned, n)
}

// dismissFormer ends the workers whose path belongs to a supervisor now.
func (e *edit) dismissFormer() {
	t := e.t
	for _, n := range t.leaving() {
		if n.parent == nil {
			n.ord = t.size // still behind all others, as in a tree that is restored
		}
		switch {
		case t.outgoing[n.path] == nil:
		case t.byPath[n.path] == nil: // the supervisor has left, too
			delete(t.outgoing, n.path)
			t.byPath[n.path] = n
			t.touch(n)
		case n.parent != nil:
			n.detach(t.size)
			t.end(n, phaseRemoved, renewal{})
		}
	}
}

// turn restarts a child in its new form. It reports false if n has none, if a pause keeps it from
// starting, or if the whole tree restarts.
func (e *edit) turn(n *node) bool {
	if !slices.Contains(e.turned, n) || n.paused() != nil || e.t.renewed(n) || n.job != nil {
		return false
	}
	as := say("form.supervisor")
	switch {
	case n.worker():
		as = say("form.worker")
		e.t.renew(n, renewal{stay: true, start: string(e.cause.Kind)})
	case n.spec.Many():
		as = say("form.instances", num(len(n.children)))
	}
	e.t.decide(n, tree.VerdictRestart, e.cause, say("turns", as))
	return true
}

// holder returns the node with the life at a path.
func (t *Tree) holder(path string) *node {
	if n := t.outgoing[path]; n != nil {
		return n
	}
	return t.byPath[path]
}

// left forgets a worker that has left the tree, now that its life is over.
func (t *Tree) left(n *node) {
	if h := t.heir(n.path); t.former[h] > 0 {
		if t.former[h]--; t.former[h] == 0 {
			t.unblockAll()
		}
	}
	if t.outgoing[n.path] == n {
		delete(t.outgoing, n.path)
		return
	}
	delete(t.byPath, n.path)
}

// heir returns the path of the child that a leaving worker was part of, if that has another form
// now; otherwise "".
func (t *Tree) heir(path string) string {
	if t.outgoing[path] != nil {
		return path
	}
	for i, c := range slices.Backward([]byte(path)) {
		if n := t.byPath[path[:i]]; c == '/' && n != nil && n.worker() && n.parent != nil {
			return n.path
		}
	}
	return ""
}

// countFormer counts the leaving workers by their heirs.
func (t *Tree) countFormer() {
	t.former = make(map[string]int)
	for _, n := range t.leaving() {
		if h := t.heir(n.path); h != "" {
			t.former[h]++
		}
	}
}

// formerEnds reports whether n must wait for lives that it, or a supervisor above, had in its former
// form.
func (t *Tree) formerEnds(n *node) bool {
	if len(t.former) == 0 || t.level == 0 {
		return false
	}
	for x := n; x != nil; x = x.parent {
		if t.former[x.path] > 0 {
			return true
		}
	}
	return false
}
