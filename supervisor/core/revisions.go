package core

import (
	"cmp"

	"github.com/selfware/selfware/tree"
)

// This file says which revision of the spec a worker runs, and which revision a new instance gets.

// revisionOf returns the revision that the worker n runs or will start with. A worker that an Edit did not change runs
// the newest revision. The result is 0 if no revisions are kept, and for a worker that is leaving.
func (t *Tree) revisionOf(n *node) int {
	switch {
	case t.host != "" || n.parent == nil:
		return 0
	case n.nextSpec != nil:
		return cmp.Or(int(n.previousRevision), t.edits) // a stored rollout may lack the number
	}
	return t.currentNumber()
}

// keepProvenRevision gives the new instance n the revision from before the rollout. n then waits for
// its update like the other instances, so adding instances does not spread a change that may fail (P24).
func (e *edit) keepProvenRevision(n *node) {
	t := e.t
	if t.oldRulesLackTurns() {
		return
	}
	if e.triesUpdate || n.instanceParentPath() == "" || !t.isInRollout(n) || t.rollout.Base == nil {
		return
	}
	if t.isProvenFor(n) || !e.hasProvenRevision(n) {
		return
	}
	if t.hasOldForm(n) {
		n.keepPreviousSpec(former{n.spec.Program, n.spec.Placement, n.exclusive, t.rollout.BaseRevision})
		return
	}
	if e.provenSpec == nil {
		e.provenSpec = new(t.currentShape().Outline(*t.rollout.Base))
	}
	set, exclusive := childAt(*e.provenSpec, n.parent.path)
	if t.hasDeployRules() && (set == nil || !set.Many() || t.isCorrecting()) {
		n.joinWaitingInstances()
		return
	}
	if set == nil || !set.Many() || set.Children[0].Job != nil || n.job != nil {
		return
	}
	proven := &set.Children[0]
	if t.sameProgram(proven.Program, n.spec.Program) {
		return
	}
	previous := former{Program: proven.Program, Placement: proven.Placement, Exclusive: exclusive, Revision: t.rollout.BaseRevision}
	if n.home != "" || set.EachNode { // only the newest placement is known to fit its node
		previous.Placement = n.spec.Placement
	}
	n.keepPreviousSpec(previous)
}

// joinWaitingInstances gives the new instance n the revision of another instance that waits for its update, if there is
// one. So n does not overtake a migration, although no revision of its instances is proven.
func (n *node) joinWaitingInstances() {
	for _, y := range n.parent.children {
		if previous := y.previousSpec(); previous != nil && !y.hasHeldStart() {
			previous.Placement = n.spec.Placement
			n.keepPreviousSpec(*previous)
			return
		}
	}
}

// continuesRollout reports whether next still asks for a change that the active rollout has not finished.
func (t *Tree) continuesRollout(next tree.Spec) bool {
	outline := t.currentShape().Outline(next)
	seen := make(map[string]bool)
	for _, w := range t.rolloutGroups {
		for _, workers := range [][]*node{w.waiting, w.updating} {
			for _, n := range workers {
				path := n.pathInSpec()
				if !seen[path] && t.hasSameWorker(outline, path, cmp.Or(t.specAfterUpdate(n), n.spec)) {
					return true
				}
				seen[path] = true
			}
		}
	}
	return false
}

// hasSameWorker reports whether the child at path in an outline has the program and the placement of want.
func (t *Tree) hasSameWorker(outline tree.Spec, path string, want *tree.ChildSpec) bool {
	c, _ := childAt(outline, path)
	if c != nil && c.Many() {
		c = &c.Children[0]
	}
	return c != nil && c.Program != nil && t.sameProgram(want.Program, c.Program) && samePlacement(want, c)
}
