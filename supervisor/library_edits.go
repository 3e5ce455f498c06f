package supervisor

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file has the inputs behind Handle.Add and Handle.Remove. They rebuild the nodes as an Edit does. But
// they are no deploys: they begin no rollout, and do not start a supervisor that has given up. No cluster
// gets these inputs.
//
// An Edit detaches a removed child at once, and stops all its workers together. A removal here has two steps
// instead. The child first stops in its place, so the stop order holds and its id stays taken. It is dropped
// when its goroutines have returned.

// addInput appends a child to the supervisor at the path parent. Spec is the whole spec before the change.
type addInput struct {
	tree.Edit
	parent string
	child  tree.ChildSpec
}

// retireInput stops a child so that nothing can start it again.
type retireInput struct{ tree.Stop }

// dropInput takes a retired child that has stopped out of the tree. Spec is the whole spec before the change.
type dropInput struct {
	tree.Edit
	path string
}

func (t *Tree) onAdd(in *addInput) error {
	s, err := t.findBelowRunningSupervisors(in.parent)
	if err != nil {
		return err
	}
	if s.down != "" {
		return refusalError("supervisor-down", text(s.path), text(s.down))
	}
	spec := withChildren(in.Spec, s.path, func(old []tree.ChildSpec) []tree.ChildSpec {
		return slices.Concat(old, []tree.ChildSpec{in.child})
	})
	if err := spec.Validate(); err != nil {
		return err
	}
	at := s.ordAfterSubtree()
	e := t.rebuildNodes(spec, tree.Shape{}, operatorCause(in.By), nil)
	if t.compactHistories != nil {
		t.compactHistories = slices.Insert(t.compactHistories, at, make([]compactHistory, len(e.added))...)
	}
	e.startAddedAndChanged(false)
	return nil
}

func (t *Tree) onRetire(in retireInput) error {
	if err := t.onStop(in.Stop); err != nil {
		return err
	}
	t.byPath[in.Path].walk(func(n *node) { n.retired = true })
	return nil
}

func (t *Tree) onDrop(in *dropInput) error {
	n, err := t.findNode(in.path)
	if err != nil {
		return err
	}
	spec := withChildren(in.Spec, n.parent.path, func(old []tree.ChildSpec) []tree.ChildSpec {
		return slices.Concat(old[:n.pos], old[n.pos+1:])
	})
	n.spec = shallowCopy(n.spec) // a preallocated node is never freed, and would keep its siblings' old specs in memory
	if t.compactHistories != nil {
		others := slices.Delete(t.compactHistories[:t.size], n.ord, n.ordAfterSubtree())
		t.compactHistories = append(others, compactHistory{}) // detached nodes share the place after the last child
	}
	t.rebuildNodes(spec, tree.Shape{}, operatorCause(in.By), nil)
	return nil
}

// ordAfterSubtree returns the position in start order that follows n and everything below it.
func (n *node) ordAfterSubtree() int {
	for len(n.children) > 0 {
		n = n.children[len(n.children)-1]
	}
	return n.ord + 1
}

// withChildren returns a copy of spec in which the supervisor at path has the children that replace returns.
// replace must not modify its argument.
func withChildren(spec tree.Spec, path string, replace func([]tree.ChildSpec) []tree.ChildSpec) tree.Spec {
	children := &spec.Children
	for _, id := range strings.Split(path, "/")[1:] {
		siblings := slices.Clone(*children)
		*children = siblings
		children = &siblings[slices.IndexFunc(siblings, func(c tree.ChildSpec) bool { return c.ID == id })].Children
	}
	*children = replace(*children)
	return spec
}
