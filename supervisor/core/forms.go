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
// worker now belongs to a supervisor, nodeIndex.byPath has the supervisor, so the worker is kept in
// nodeIndex.outgoing until it has stopped.

// forms makes the new form of a child wait for its old form.
type forms struct {
	*bookkeeping

	oldFormWorkers map[string]int // how many workers of the old form are stopping, by path; derived
}

// validateFormChanges returns an error if a child would change its form and that is not allowed.
func (fm *forms) validateFormChanges(parent string, children []tree.ChildSpec) error {
	for i := range children {
		c := &children[i]
		path := parent + "/" + c.ID
		if err := fm.validateFormChange(fm.nodes.byPath[path], c); err != nil {
			return err
		}
		if err := fm.validateFormChanges(path, c.Children); err != nil {
			return err
		}
	}
	return nil
}

// validateFormChange refuses to give the child n, which may be nil, another form while one of its processes runs during a
// pause, since that process must keep running.
func (fm *forms) validateFormChange(n *node, c *tree.ChildSpec) error {
	if n == nil || n.isWorker() == (c.Program != nil) && n.spec.Many() == c.Many() && (n.job != nil) == (c.Job != nil) {
		return nil
	}
	if fm.oldRulesLackFormChanges() {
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
	path := old.path
	if old.isWorker() {
		e.nodes.markOutgoing(old)
		return nil
	}
	n := e.nodes.outgoing[path]
	delete(e.nodes.outgoing, path)
	if n != nil && n.life.Lingers {
		e.reinstateLingering(n, old)
	}
	return n
}

// inheritFromOldForm copies the history, the pause and an operator's stop from the old form of a child
// to its new form n.
func (e *edit) inheritFromOldForm(n, old *node) {
	e.changes.unmarkChanged(old) // the changes list each path once
	n.pause = old.pause
	n.history = old.history
	stopped := old.down == tree.PhaseStopped || old.isWorker() && old.life.isStoppedByOperator()
	if stopped {
		e.keepStopped = append(e.keepStopped, n)
	}
	if !n.isWorker() {
		n.life.Epoch = e.epoch // the epochs of a path never go back (P1)
		if stopped {
			n.down = tree.PhaseStopped // its children inherit this
		}
	}
	e.newForms = append(e.newForms, n)
}

// removeOldForms stops the workers whose path now belongs to a supervisor.
func (e *edit) removeOldForms() {
	for _, n := range e.nodes.leavingNodes() {
		if n.life.Lingers && !e.forms.mayOverlapWithInstances(n) {
			e.stopLingering(n)
		}
		switch {
		case e.nodes.outgoing[n.path] == nil:
		case e.nodes.byPath[n.path] == nil: // the supervisor has left, too
			delete(e.nodes.outgoing, n.path)
			e.nodes.keepUntilStopped(n)
			e.changes.markChanged(n)
		case n.parent != nil:
			lingers := e.needsTakeover(n)
			n.detachFromTree()
			e.stopLife(n, phaseRemoved, startOptions{})
			n.life.Lingers = lingers
		}
	}
}

// restartInNewForm restarts a child whose form has changed. It returns false and does nothing if n has
// no new form, is paused, is a job, or already restarts with the whole tree.
func (e *edit) restartInNewForm(n *node) bool {
	if !slices.Contains(e.newForms, n) || n.effectivePause() != nil || e.isRenewedInThisStep(n) || n.job != nil {
		return false
	}
	as := newMessage("form.supervisor")
	switch {
	case n.isWorker():
		as = newMessage("form.worker")
		e.startNextLife(n, startOptions{stay: true, reason: string(e.cause.Kind)})
	case n.spec.Many():
		as = newMessage("form.instances", numberText(len(n.children)))
	}
	what := "turns"
	if e.nodes.lingeringAt(n.path) != nil {
		what = "turns.lingers"
	}
	e.journal.recordDecision(n, tree.VerdictRestart, e.cause, newMessage(what, as))
	return true
}

// forgetRemovedWorker drops a worker that was removed from the spec, now that its life is over.
func (fm *forms) forgetRemovedWorker(n *node) {
	if h := fm.successorPath(n.path); fm.oldFormWorkers[h] > 0 {
		fm.oldFormWorkers[h]--
		if fm.oldFormWorkers[h] == 0 {
			fm.queue.unblockAll()
		}
	}
	if fm.nodes.outgoing[n.path] == n {
		delete(fm.nodes.outgoing, n.path)
		return
	}
	delete(fm.nodes.byPath, n.path)
	delete(fm.nodes.leaving, n)
}

// successorPath returns the path of the child that the leaving worker at path was part of, if that child
// has a new form now. Otherwise it returns "".
func (fm *forms) successorPath(path string) string {
	if fm.nodes.outgoing[path] != nil {
		return path
	}
	for i, c := range slices.Backward([]byte(path)) {
		if n := fm.nodes.byPath[path[:i]]; c == '/' && n != nil && n.isWorker() && n.parent != nil && !n.isNamed() {
			return n.path
		}
	}
	return ""
}

// countOldFormWorkers recomputes fm.oldFormWorkers.
func (fm *forms) countOldFormWorkers() {
	fm.oldFormWorkers = make(map[string]int)
	for _, n := range fm.nodes.leavingNodes() {
		if h := fm.successorPath(n.path); h != "" {
			fm.oldFormWorkers[h]++
		}
	}
}

// waitsForOldForm reports whether n, or a supervisor above n, still has workers of its old form that are
// stopping.
func (fm *forms) waitsForOldForm(n *node) bool {
	if fm.oldRulesLackFormChanges() {
		return false
	}
	if len(fm.oldFormWorkers) == 0 {
		return false
	}
	for x := n; x != nil; x = x.parent {
		if fm.oldFormWorkers[x.path] > 0 && fm.nodes.lingeringAt(x.path) == nil {
			return true
		}
	}
	return false
}
