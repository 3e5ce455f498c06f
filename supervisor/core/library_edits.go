package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has the inputs behind Handle.Add and Handle.Remove. They change the nodes in place, at a cost that does
// not depend on the number of other children, and leave the spec as it was built. They are no deploys: they begin
// no rollout, and do not start a supervisor that has given up. No cluster gets these inputs.
//
// An Edit detaches a removed child at once, and stops all its workers together. A removal here has two steps
// instead. The child first stops in its place, so the stop order holds and its id stays taken. It is dropped
// when its goroutines have returned.

// library handles the inputs of this file.
type library struct {
	*updater

	// plainSpecs has a spec for each restart type. The added workers that have no other setting share it.
	plainSpecs []*tree.ChildSpec
	// freeSlots are the values of node.ord that dropped nodes had.
	freeSlots []int
}

// LocalAdd appends a copy of child to the supervisor at Path.
type LocalAdd struct {
	tree.Start
	Child *tree.ChildSpec
}

// LocalRetire stops a child so that nothing can start it again.
type LocalRetire struct{ tree.Stop }

// LocalDrop takes a child out of the tree. None of its workers may be starting, running or stopping.
type LocalDrop struct{ tree.Stop }

func (lb *library) onAdd(in *LocalAdd) error {
	s, err := lb.nodes.findBelowRunningSupervisors(in.Path)
	if err != nil {
		return err
	}
	if s.down != "" {
		return refusalError("supervisor-down", text(s.path), text(s.down))
	}
	path := s.path + "/" + in.Child.ID
	if lb.nodes.byPath[path] != nil {
		return specError("spec.id.twice", text(path), plainText(in.Child.ID))
	}
	c, size, err := lb.specForAddedChild(s, in.Child)
	if err != nil {
		return err
	}
	if lb.nodes.size-1+size > tree.MaxChildren {
		return specError("spec.children", text(path), numberText(tree.MaxChildren))
	}
	top := lb.buildSubtree(path, s, c, c.Children)
	top.pos, s.children = len(s.children), append(s.children, top)
	lb.addToCounters(s, 0, 0, top.notUp)
	top.walk(func(n *node) {
		n.isAdded, n.ord, n.startedIn = true, lb.takeSlot(), lb.epoch
		n.renumberChildren()
		if n.isWorker() {
			lb.startWorker(n, operatorCause(in.By))
		}
	})
	return nil
}

// specForAddedChild validates the new child c of the supervisor s. It returns the spec for the child's node, and the
// number of nodes that the child needs.
func (lb *library) specForAddedChild(s *node, c *tree.ChildSpec) (spec *tree.ChildSpec, size int, err error) {
	isPlain := isPlainWorkerSpec(c)
	if isPlain && tree.ValidID(c.ID) && s.countAncestors() < tree.MaxDepth {
		for _, shared := range lb.plainSpecs {
			if shared.RestartType == c.RestartType {
				return shared, 1, nil
			}
		}
	}
	own := tree.Spec{Name: s.path, RestartPolicy: s.policy, Children: []tree.ChildSpec{*c}}
	if err := lb.specWithOnlyChildren(s, own.Children).Validate(); err != nil {
		return nil, 0, err
	}
	spec = &tree.Shape{}.Outline(own).Children[0]
	if isPlain {
		lb.plainSpecs = append(lb.plainSpecs, spec)
	}
	return spec, own.Size(), nil
}

// isPlainWorkerSpec reports whether c is an in-process worker that has no setting but its restart type.
func isPlainWorkerSpec(c *tree.ChildSpec) bool {
	return c.Program == LocalProgram && c.MaxRestarts == nil && c.OnExhausted == nil && !c.Significant && c.Replicas == 0
}

// specWithOnlyChildren returns a spec that has only s, the supervisors above s, and the given children of s.
func (lb *library) specWithOnlyChildren(s *node, children []tree.ChildSpec) tree.Spec {
	for ; s.parent != nil; s = s.parent {
		above := *s.spec
		above.Children = children
		children = []tree.ChildSpec{above}
	}
	spec := lb.nodes.spec
	spec.Children = children
	return spec
}

// takeSlot returns the ord for an added node: the ord of a dropped node, or else a new one.
func (lb *library) takeSlot() (ord int) {
	lb.nodes.size++
	if free := lb.freeSlots; len(free) > 0 {
		ord, lb.freeSlots = free[len(free)-1], free[:len(free)-1]
		return ord
	}
	lb.journal.addCompactHistory()
	return lb.nodes.size - 1
}

func (lb *library) onRetire(in LocalRetire) error {
	n, err := lb.nodes.findInSpec(in.Path)
	if err != nil {
		return err
	}
	lb.stopNodes(n, operatorCause(in.By))
	n.walk(func(x *node) {
		if x.isWorker() && !x.retired {
			lb.retiredUnsettled += x.unsettled
		}
		x.retired = true
	})
	return nil
}

func (lb *library) onDrop(in *LocalDrop) error {
	n, err := lb.nodes.findNode(in.Path)
	if err != nil {
		return err
	}
	lb.addToCounters(n.parent, 0, 0, -n.notUp)
	n.parent.removeChildAt(n.pos)
	lb.dropSubtree(n, operatorCause(in.By))
	return nil
}

// dropSubtree forgets n and everything below it, the last child first.
func (lb *library) dropSubtree(n *node, cause tree.Cause) {
	for _, c := range slices.Backward(n.withoutGaps(n.children)) {
		lb.dropSubtree(c, cause)
	}
	lb.retries.setRetry(n, nil)
	n.parent, n.children = nil, nil
	if n.isWorker() && !lb.journal.rootDecisionsOnly { // the history goes with the node, so the decision is only for readers
		lb.journal.recordDecision(n, tree.VerdictRemove, cause, newMessage("leaves"))
	}
	lb.journal.dropCompactHistory(n)
	delete(lb.nodes.byPath, n.path)
	lb.nodes.size--
	lb.freeSlots = append(lb.freeSlots, n.ord)
}
