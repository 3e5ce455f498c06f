package core

import (
	"cmp"

	"github.com/selfware/selfware/tree"
)

// This file says which revision of the spec a worker runs, and which revision a new instance gets.

// revisionOf returns the revision that the worker n runs or will start with. A worker that an Edit did not change runs
// the newest revision. The result is 0 if no revisions are kept, and for a worker that is leaving.
func (rv *revisions) revisionOf(n *node) int {
	switch {
	case rv.host != "" || n.parent == nil:
		return 0
	case n.nextSpec != nil:
		return cmp.Or(int(n.previousRevision), rv.edits) // a stored rollout may lack the number
	}
	return rv.currentNumber()
}

// keepProvenRevision gives the new instance n the revision from before the rollout. n then waits for
// its update like the other instances, so adding instances does not spread a change that may fail (P24).
func (e *edit) keepProvenRevision(n *node) {
	if e.oldRulesLackTurns() {
		return
	}
	if e.triesUpdate || n.instanceParentPath() == "" || !e.updates.isInRollout(n) || e.updates.rollout.Base == nil {
		return
	}
	if e.updates.isProvenFor(n) || !e.hasProvenRevision(n) {
		return
	}
	if e.compose.hasOldForm(n) {
		n.keepPreviousSpec(former{n.spec.Program, n.spec.Placement, n.exclusive, e.updates.rollout.BaseRevision})
		return
	}
	if e.keepRecordedCode(n) {
		return
	}
	if e.provenSpec == nil {
		e.provenSpec = new(e.pools.currentShape().Outline(*e.updates.rollout.Base))
	}
	set, exclusive := childAt(*e.provenSpec, n.parent.path)
	if e.compose.hasDeployRules() && (set == nil || !set.Many() || e.compose.isCorrecting()) {
		n.joinWaitingInstances()
		return
	}
	if set == nil || !set.Many() || set.Children[0].Job != nil || n.job != nil {
		return
	}
	proven := &set.Children[0]
	if e.sameProgram(proven.Program, n.spec.Program) {
		return
	}
	previous := former{Program: proven.Program, Placement: proven.Placement, Exclusive: exclusive, Revision: e.updates.rollout.BaseRevision}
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
func (dp *deploys) continuesRollout(next tree.Spec) bool {
	outline := dp.pools.currentShape().Outline(next)
	seen := make(map[string]bool)
	for _, w := range dp.updates.groups {
		for _, workers := range [][]*node{w.waiting, w.updating} {
			for _, n := range workers {
				path := n.pathInSpec()
				if !seen[path] && dp.hasSameWorker(outline, path, cmp.Or(dp.pools.specAfterUpdate(n), n.spec)) {
					return true
				}
				seen[path] = true
			}
		}
	}
	return false
}

// hasSameWorker reports whether the child at path in an outline has the program and the placement of want.
func (env *stepEnv) hasSameWorker(outline tree.Spec, path string, want *tree.ChildSpec) bool {
	c, _ := childAt(outline, path)
	if c != nil && c.Many() {
		c = &c.Children[0]
	}
	return c != nil && c.Program != nil && env.sameProgram(want.Program, c.Program) && samePlacement(want, c)
}
