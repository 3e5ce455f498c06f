package core

import (
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file builds the nodes of a tree. edit.go rebuilds them for another spec or other instances.

// setRoot gives an empty tree its nodes.
func (ur *updater) setRoot(root *node) {
	spec := &ur.nodes.spec
	ur.nodes.root = root
	ur.nodes.root.supervisorRules = &supervisorRules{strategy: spec.Strategy, policy: spec.RestartPolicy, autoShutdown: spec.AutoShutdown}
	ur.nodes.root.inheritExclusive(spec.Exclusive)
	ur.renumberNodes()
	ur.otherTrees.updateStartsBlocked()
	ur.otherTrees.markWaiting()
}

// newNode returns a preallocated node if one is left, and otherwise allocates one.
func (ur *updater) newNode() *node {
	if len(ur.preallocated) == 0 {
		return new(node)
	}
	n := &ur.preallocated[0]
	ur.preallocated = ur.preallocated[1:]
	return n
}

// buildSubtree makes the nodes of a subtree. All are stopped.
func (ur *updater) buildSubtree(path string, parent *node, spec *tree.ChildSpec, children []tree.ChildSpec) *node {
	n := ur.newNode()
	n.path, n.parent, n.spec = path, parent, spec
	n.life.Phase = tree.PhaseStopped
	ur.nodes.byPath[path] = n
	ur.changes.invalidateDigest(n)
	if spec != nil && spec.Supervisor != nil {
		n.supervisorRules = &supervisorRules{strategy: spec.Supervisor.Strategy, policy: spec.Supervisor.RestartPolicy, autoShutdown: spec.Supervisor.AutoShutdown}
	}
	if len(children) > 0 {
		n.children = make([]*node, 0, len(children))
		ur.pools.eachChild(n, children, func(path, home string, c *tree.ChildSpec) { ur.buildChild(n, path, c).home = home })
	}
	if n.isWorker() {
		n.notUp = 1
		if spec.Job != nil {
			n.job = ur.newJob()
		}
	}
	return n
}

// buildChild adds a subtree to s.
func (ur *updater) buildChild(s *node, path string, c *tree.ChildSpec) *node {
	n := ur.buildSubtree(path, s, c, c.Children)
	s.children = append(s.children, n)
	s.notUp += n.notUp
	return n
}

// renumberNodes sets every node's index among its siblings and in start order, and recomputes the fields
// of the tree that depend on the shape.
func (ur *updater) renumberNodes() {
	ord := 0
	ur.nodes.jobs, ur.named = nil, namedPools{}
	ur.startOrder.clearStartOrder()
	ur.nodes.root.walk(func(n *node) {
		if n.isNamed() {
			n.pos, n.ord = 0, n.parent.ord
			ur.named.addPlaced(n, n.life.Node, +1)
			return
		}
		n.ord = ord
		ord++
		ur.startOrder.addToStartOrder(n)
		if n.spec.IsNamedPool() {
			ur.named.addPool(n)
			ur.startOrder.addToStartOrder(&node{parent: n, spec: &n.spec.Children[0]}) // for all instances that it has or will get
		}
		if n.job != nil {
			ur.nodes.jobs = append(ur.nodes.jobs, n)
		}
		n.renumberChildren()
	})
	ur.nodes.size = ord + ur.named.countInstances()
	ur.pools.recountSizes()
	ur.nodes.addresses, ur.nodes.routes = ur.nodes.spec.Addresses(), ur.nodes.spec.Routes()
}

func (ur *updater) newEdit(cause tree.Cause) *edit {
	return &edit{updater: ur, old: ur.nodes.byPath, cause: cause}
}

// rebuildNodes makes the nodes of the tree match a spec and a shape. It starts nothing: call
// startAddedAndChanged on the result for that.
func (ur *updater) rebuildNodes(spec tree.Spec, sh tree.Shape, cause tree.Cause, failed *node) *edit {
	e := ur.newEdit(cause)
	e.failed = failed
	ur.nodes.spec = spec
	ur.pools.setShape(sh)
	ur.nodes.byPath, ur.nodes.leaving = make(map[string]*node, len(e.old)), nil
	ur.nodes.root.strategy, ur.nodes.root.exclusive, ur.nodes.root.autoShutdown = spec.Strategy, spec.Exclusive, spec.AutoShutdown
	ur.nodes.root.setRestartPolicy(spec.RestartPolicy)
	ur.nodes.byPath[ur.nodes.root.path] = ur.nodes.root
	ur.nodes.root.children = e.rebuildChildren(ur.nodes.root, sh.Outline(ur.compose.withOldForms(spec)).Children)
	ur.renumberNodes()
	e.removeDroppedChildren()
	e.removeOldForms()
	ur.plans.forgetPlansOfRemoved()
	ur.recomputeCounters()
	ur.changes.markChanged(ur.nodes.root)
	for _, n := range e.touched {
		ur.changes.markChanged(n)
	}
	return e
}

// validateEdit returns an error if the tree cannot take the spec s. It changes nothing.
func (ur *updater) validateEdit(s tree.Spec, sh tree.Shape) error {
	switch err := s.Validate(); {
	case ur.nodes.deleting:
		return refusalError("deleting", text(ur.nodes.spec.Name))
	case err != nil:
		return refusalError("spec", message.Of(err))
	case s.Name != ur.nodes.spec.Name:
		return refusalError("other-name", text(ur.nodes.spec.Name), text(s.Name))
	}
	if err := checkSizeOnNodes(&s, len(sh.Members)); err != nil {
		return refusalError("spec", message.Of(err))
	}
	if err := ur.pools.validateKeepsNames(&s, len(sh.Members)); err != nil {
		return err
	}
	return ur.forms.validateFormChanges(s.Name, sh.Expand(s).Children)
}
