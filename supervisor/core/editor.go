package core

import (
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// editor builds the nodes of a tree, and rebuilds them for another spec or other instances (edit.go).
type editor struct {
	*basics
	named        *namedPools
	queue        *orderQueue
	reservations *reservations
	retries      *retries
	plans        *plans
	otherTrees   *otherTrees
	startOrder   *startOrder
	extras       *extraInstances
	forms        *forms
	updates      *updates
	compose      *composeProject
	pools        *pools
	lives        *lives
	jobs         *jobs
	supervision  *supervision

	// preallocated are nodes that were allocated together, which is cheaper. Each of them keeps all
	// others in memory, so this is only for the first children of an in-process supervisor.
	preallocated []node
}

// setRoot gives an empty tree its nodes.
func (ed *editor) setRoot(root *node) {
	spec := &ed.nodes.spec
	ed.nodes.root = root
	ed.nodes.root.supervisorRules = &supervisorRules{strategy: spec.Strategy, policy: spec.RestartPolicy, autoShutdown: spec.AutoShutdown}
	ed.nodes.root.inheritExclusive(spec.Exclusive)
	ed.renumberNodes()
	ed.otherTrees.updateStartsBlocked()
	ed.otherTrees.markWaiting()
}

// newNode returns a preallocated node if one is left, and otherwise allocates one.
func (ed *editor) newNode() *node {
	if len(ed.preallocated) == 0 {
		return new(node)
	}
	n := &ed.preallocated[0]
	ed.preallocated = ed.preallocated[1:]
	return n
}

// buildSubtree makes the nodes of a subtree. All are stopped.
func (ed *editor) buildSubtree(path string, parent *node, spec *tree.ChildSpec, children []tree.ChildSpec) *node {
	n := ed.newNode()
	n.path, n.parent, n.spec = path, parent, spec
	n.life.Phase = tree.PhaseStopped
	ed.nodes.byPath[path] = n
	ed.changes.invalidateDigest(n)
	if spec != nil && spec.Supervisor != nil {
		n.supervisorRules = &supervisorRules{strategy: spec.Supervisor.Strategy, policy: spec.Supervisor.RestartPolicy, autoShutdown: spec.Supervisor.AutoShutdown}
	}
	if len(children) > 0 {
		n.children = make([]*node, 0, len(children))
		ed.pools.eachChild(n, children, func(path, home string, c *tree.ChildSpec) { ed.buildChild(n, path, c).home = home })
	}
	if n.isWorker() {
		n.notUp = 1
		if spec.Job != nil {
			n.job = ed.newJob()
		}
	}
	return n
}

// buildChild adds a subtree to s.
func (ed *editor) buildChild(s *node, path string, c *tree.ChildSpec) *node {
	n := ed.buildSubtree(path, s, c, c.Children)
	s.children = append(s.children, n)
	s.notUp += n.notUp
	return n
}

// renumberNodes sets every node's index among its siblings and in start order, and recomputes the fields
// of the tree that depend on the shape.
func (ed *editor) renumberNodes() {
	ord := 0
	ed.nodes.jobs, *ed.named = nil, namedPools{}
	ed.startOrder.clearStartOrder()
	ed.nodes.root.walk(func(n *node) {
		if n.isNamed() {
			n.pos, n.ord = 0, n.parent.ord
			ed.named.addPlaced(n, n.life.Node, +1)
			return
		}
		n.ord = ord
		ord++
		ed.startOrder.addToStartOrder(n)
		if n.spec.IsNamedPool() {
			ed.named.addPool(n)
			ed.startOrder.addToStartOrder(&node{parent: n, spec: &n.spec.Children[0]}) // for all instances that it has or will get
		}
		if n.job != nil {
			ed.nodes.jobs = append(ed.nodes.jobs, n)
		}
		n.renumberChildren()
	})
	ed.nodes.size = ord + ed.named.countInstances()
	ed.pools.recountSizes()
	ed.nodes.addresses, ed.nodes.routes = ed.nodes.spec.Addresses(), ed.nodes.spec.Routes()
}

func (ed *editor) newEdit(cause tree.Cause) *edit {
	return &edit{editor: ed, old: ed.nodes.byPath, cause: cause}
}

// rebuildNodes makes the nodes of the tree match a spec and a shape. It starts nothing: call
// startAddedAndChanged on the result for that.
func (ed *editor) rebuildNodes(spec tree.Spec, sh tree.Shape, cause tree.Cause, failed *node) *edit {
	e := ed.newEdit(cause)
	e.failed = failed
	ed.nodes.spec = spec
	ed.pools.setShape(sh)
	ed.nodes.byPath, ed.nodes.leaving = make(map[string]*node, len(e.old)), nil
	ed.nodes.root.strategy, ed.nodes.root.exclusive, ed.nodes.root.autoShutdown = spec.Strategy, spec.Exclusive, spec.AutoShutdown
	ed.nodes.root.setRestartPolicy(spec.RestartPolicy)
	ed.nodes.byPath[ed.nodes.root.path] = ed.nodes.root
	ed.nodes.root.children = e.rebuildChildren(ed.nodes.root, sh.Outline(ed.compose.withOldForms(spec)).Children)
	ed.renumberNodes()
	e.removeDroppedChildren()
	e.removeOldForms()
	ed.plans.forgetPlansOfRemoved()
	ed.lives.recomputeCounters()
	ed.changes.markChanged(ed.nodes.root)
	for _, n := range e.touched {
		ed.changes.markChanged(n)
	}
	return e
}

// validateEdit returns an error if the tree cannot take the spec s. It changes nothing.
func (ed *editor) validateEdit(s tree.Spec, sh tree.Shape) error {
	switch err := s.Validate(); {
	case ed.nodes.deleting:
		return refusalError("deleting", text(ed.nodes.spec.Name))
	case err != nil:
		return refusalError("spec", message.Of(err))
	case s.Name != ed.nodes.spec.Name:
		return refusalError("other-name", text(ed.nodes.spec.Name), text(s.Name))
	}
	if err := checkSizeOnNodes(&s, len(sh.Members)); err != nil {
		return refusalError("spec", message.Of(err))
	}
	if err := ed.pools.validateKeepsNames(&s, len(sh.Members)); err != nil {
		return err
	}
	return ed.forms.validateFormChanges(s.Name, sh.Expand(s).Children)
}
