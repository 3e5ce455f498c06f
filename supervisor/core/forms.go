package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about an Edit that changes the form of a child: a single worker becomes a set of
// instances or a supervisor, or the reverse. The path stays the same, so this is a restart of the child:
// the processes of the old form end first, then the new form starts. If an operator had stopped the
// child, it stays stopped. Such an Edit is refused while a paused process of the child runs.
// takeover.go has the one case in which the two forms overlap, and old_forms.go postpones the change.
//
// The workers of the old form leave the tree, like workers that an Edit removes. If the path of such a
// worker now belongs to a supervisor, Tree.byPath has the supervisor, so the worker is kept in
// Tree.outgoing until it has stopped.

// validateFormChanges returns an error if a child would change its form and that is not allowed.
func (t *Tree) validateFormChanges(parent string, children []tree.ChildSpec) error {
	for i := range children {
		c := &children[i]
		path := parent + "/" + c.ID
		if err := t.validateFormChange(t.byPath[path], c); err != nil {
			return err
		}
		if err := t.validateFormChanges(path, c.Children); err != nil {
			return err
		}
	}
	return nil
}

// validateFormChange refuses to give the child n, which may be nil, another form while one of its processes runs during a
// pause, since that process must keep running.
func (t *Tree) validateFormChange(n *node, c *tree.ChildSpec) error {
	if n == nil || n.isWorker() == (c.Program != nil) && n.spec.Many() == c.Many() && (n.job != nil) == (c.Job != nil) {
		return nil
	}
	if t.oldRulesLackFormChanges() {
		return n.refuseAnyNewForm(c)
	}
	return n.refuseNewFormIfPaused()
}

// refuseNewFormIfPaused returns an error if a paused process runs at or below n.
func (n *node) refuseNewFormIfPaused() error {
	for _, x := range n.workersInSubtree() {
		if p := x.effectivePause(); p != nil && x.life.isActive() {
			return refusalError("paused.form", text(n.path), p.Text(), text(resumeCommand(p)))
		}
	}
	return nil
}

// nodeForNewForm returns the node to reuse for a child that changes from worker to supervisor or back.
// That is nil, unless the child becomes a worker again while its earlier life as a worker is still
// stopping.
func (e *edit) nodeForNewForm(old *node) *node {
	t, path := e.t, old.path
	if old.isWorker() {
		t.markOutgoing(old)
		return nil
	}
	n := t.outgoing[path]
	delete(t.outgoing, path)
	if n != nil && n.life.Lingers {
		t.reinstateLingering(n, old)
	}
	return n
}

// markOutgoing sets aside a worker whose path now belongs to a supervisor.
func (t *Tree) markOutgoing(n *node) {
	if t.outgoing == nil {
		t.outgoing = make(map[string]*node)
	}
	t.outgoing[n.path] = n
}

// inheritFromOldForm copies the history, the pause and an operator's stop from the old form of a child
// to its new form n.
func (e *edit) inheritFromOldForm(n, old *node) {
	e.t.unmarkChanged(old) // the changes list each path once
	n.pause = old.pause
	n.history = old.history
	stopped := old.down == tree.PhaseStopped || old.isWorker() && old.life.isStoppedByOperator()
	if stopped {
		e.keepStopped = append(e.keepStopped, n)
	}
	if !n.isWorker() {
		n.life.Epoch = e.t.epoch // the epochs of a path never go back (P1)
		if stopped {
			n.down = tree.PhaseStopped // its children inherit this
		}
	}
	e.newForms = append(e.newForms, n)
}

// removeOldForms stops the workers whose path now belongs to a supervisor.
func (e *edit) removeOldForms() {
	t := e.t
	for _, n := range t.leavingNodes() {
		if n.life.Lingers && !t.mayOverlapWithInstances(n) {
			t.stopLingering(n)
		}
		switch {
		case t.outgoing[n.path] == nil:
		case t.byPath[n.path] == nil: // the supervisor has left, too
			delete(t.outgoing, n.path)
			t.keepUntilStopped(n)
			t.markChanged(n)
		case n.parent != nil:
			lingers := e.needsTakeover(n)
			n.detachFromTree()
			t.stopLife(n, phaseRemoved, startOptions{})
			n.life.Lingers = lingers
		}
	}
}

// restartInNewForm restarts a child whose form has changed. It returns false and does nothing if n has
// no new form, is paused, is a job, or already restarts with the whole tree.
func (e *edit) restartInNewForm(n *node) bool {
	if !slices.Contains(e.newForms, n) || n.effectivePause() != nil || e.t.isRenewedInThisStep(n) || n.job != nil {
		return false
	}
	as := newMessage("form.supervisor")
	switch {
	case n.isWorker():
		as = newMessage("form.worker")
		e.t.startNextLife(n, startOptions{stay: true, reason: string(e.cause.Kind)})
	case n.spec.Many():
		as = newMessage("form.instances", numberText(len(n.children)))
	}
	what := "turns"
	if e.t.lingeringAt(n.path) != nil {
		what = "turns.lingers"
	}
	e.t.recordDecision(n, tree.VerdictRestart, e.cause, newMessage(what, as))
	return true
}

// nodeWithLife returns the node whose life is at path. An outgoing worker takes precedence over the
// supervisor that has its path now.
func (t *Tree) nodeWithLife(path string) *node {
	if n := t.outgoing[path]; n != nil {
		return n
	}
	return t.byPath[path]
}

// forgetRemovedWorker drops a worker that was removed from the spec, now that its life is over.
func (t *Tree) forgetRemovedWorker(n *node) {
	if h := t.successorPath(n.path); t.oldFormWorkers[h] > 0 {
		t.oldFormWorkers[h]--
		if t.oldFormWorkers[h] == 0 {
			t.unblockAll()
		}
	}
	if t.outgoing[n.path] == n {
		delete(t.outgoing, n.path)
		return
	}
	delete(t.byPath, n.path)
	delete(t.leaving, n)
}

// successorPath returns the path of the child that the leaving worker at path was part of, if that child
// has a new form now. Otherwise it returns "".
func (t *Tree) successorPath(path string) string {
	if t.outgoing[path] != nil {
		return path
	}
	for i, c := range slices.Backward([]byte(path)) {
		if n := t.byPath[path[:i]]; c == '/' && n != nil && n.isWorker() && n.parent != nil && !n.isNamed() {
			return n.path
		}
	}
	return ""
}

// countOldFormWorkers recomputes t.oldFormWorkers.
func (t *Tree) countOldFormWorkers() {
	t.oldFormWorkers = make(map[string]int)
	for _, n := range t.leavingNodes() {
		if h := t.successorPath(n.path); h != "" {
			t.oldFormWorkers[h]++
		}
	}
}

// waitsForOldForm reports whether n, or a supervisor above n, still has workers of its old form that are
// stopping.
func (t *Tree) waitsForOldForm(n *node) bool {
	if t.oldRulesLackFormChanges() {
		return false
	}
	if len(t.oldFormWorkers) == 0 {
		return false
	}
	for x := n; x != nil; x = x.parent {
		if t.oldFormWorkers[x.path] > 0 && t.lingeringAt(x.path) == nil {
			return true
		}
	}
	return false
}
