package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file postpones a change of form (forms.go) in the deploy of a Compose project. Until the
// StartsAfter of a service is met, the tree supervises the service's old form in place of the form in the spec. The old
// workers wait like any workers before their turn: they restart, move and keep their volumes, and a rollback does not
// touch them. But instead of taking turns, they all give way to the new form at once.

// withOldForms returns spec with the old forms in place of their services.
func (c *composeState) withOldForms(spec tree.Spec) tree.Spec {
	if len(c.OldForms) == 0 {
		return spec
	}
	spec.Children = slices.Clone(spec.Children)
	for i, child := range spec.Children {
		if k := c.indexOfOldForm(child.ID); k >= 0 {
			spec.Children[i] = c.OldForms[k]
		}
	}
	return spec
}

func (c *composeState) indexOfOldForm(id string) int {
	return slices.IndexFunc(c.OldForms, func(old tree.ChildSpec) bool { return old.ID == id })
}

// hasOldForm reports whether n is a service that keeps its old form, or an instance of such a service.
func (cp *composeProject) hasOldForm(n *node) bool {
	child := n.childInSpec()
	return child.parent == cp.nodes.root && cp.indexOfOldForm(child.spec.ID) >= 0
}

// chooseOldForms sets compose.OldForms for a new spec. Call it after the rollout has been replaced.
func (ur *updater) chooseOldForms(spec tree.Spec) {
	var forms []tree.ChildSpec
	if ur.compose.hasDeployRules() && ur.updates.deploysRevision() && spec.Update != nil {
		for _, next := range spec.Children {
			if old, mustStay := ur.describeOldForm(&next); mustStay {
				forms = append(forms, old)
			}
		}
	}
	ur.compose.OldForms = forms
}

// describeOldForm returns the spec of a service as it runs now, if next gives it another form and may have to wait.
func (ur *updater) describeOldForm(next *tree.ChildSpec) (old tree.ChildSpec, mustStay bool) {
	n := ur.nodes.byPath[ur.nodes.root.path+"/"+next.ID]
	if n == nil || n.parent == nil || len(next.StartsAfter) == 0 || n.spec.Many() == next.Many() {
		return old, false
	}
	for _, y := range slices.Backward(ur.brokenFirst(n.workersInSubtree())) {
		if y.childInSpec() != n || y.job != nil || !y.shouldServe() || y.hasHeldStart() {
			continue
		}
		old = *y.spec
		old.ID, old.StartsAfter = next.ID, next.StartsAfter
		if !n.isWorker() {
			old.EachNode, old.Update = n.spec.EachNode, n.spec.Supervisor.Update
		}
		if !n.isWorker() && !old.EachNode {
			old.Replicas = max(1, len(n.children)-ur.extras.counts[n.path])
		}
		return old, true
	}
	return old, false
}

// specAfterUpdate returns the spec that the worker n waits for, or nil. That of an old form is not in n.nextSpec.
func (ps *pools) specAfterUpdate(n *node) *tree.ChildSpec {
	if n.nextSpec == nil || !ps.compose.hasOldForm(n) {
		return n.nextSpec
	}
	next, _ := childAt(ps.currentShape().Outline(ps.nodes.spec), n.pathInSpec())
	if next.Many() {
		return &next.Children[0]
	}
	return next
}

// instanceNameAfterUpdate is like instanceName, for the first worker that will run specAfterUpdate in place of n.
func (cp *composeProject) instanceNameAfterUpdate(n *node) string {
	switch {
	case !cp.hasOldForm(n):
		return n.instanceName()
	case n.instanceName() == "":
		return "1"
	}
	return ""
}

// changeForms gives a service its new form if nothing holds back the update of its workers.
func (p *schedule) changeForms() {
	mustWait := func(n *node) bool {
		return p.isHeldBySibling(n) || p.compose.isProtected(n) || p.isBlocked(n) || p.inStep && p.isRenewedInThisStep(n)
	}
	for _, old := range p.compose.OldForms {
		workers := p.nodes.byPath[p.nodes.root.path+"/"+old.ID].workersInSubtree()
		if p.updates.rollout.isProgressing() && !slices.ContainsFunc(workers, mustWait) {
			p.add(func() { p.replaceOldForm(old.ID) })
		}
	}
}

func (ur *updater) replaceOldForm(id string) {
	ur.compose.forgetOldForm(id)
	cause := updateCause(ur.updates.rollout.By)
	e := ur.rebuildNodes(ur.nodes.spec, ur.pools.shapeForSpec(&ur.nodes.spec), cause, nil)
	e.keepsSpec = true
	e.startAddedAndChanged(false)
	for _, n := range e.added {
		if n.shouldServe() && !ur.isHeldBySibling(n) { // it has its turn now, so it waits for no sibling
			ur.startOrder.setHeldStart(n, "")
		}
	}
	ur.updates.recountRollout()
}

func (cp *composeProject) forgetOldForm(id string) {
	i := cp.indexOfOldForm(id)
	cp.OldForms = slices.Concat(cp.OldForms[:i], cp.OldForms[i+1:])
}
