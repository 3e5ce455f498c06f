package core

import (
	"iter"
	"slices"

	"github.com/selfware/selfware/tree"
)

// Copy is the State of a tree at one moment, which later Steps do not change. Making a Copy is much
// faster than encoding it.
type Copy struct {
	// Root is the State without its Nodes.
	Root      State
	nodes     []NodeState
	histories []history
}

// Copy returns the current state. The result shares only data that no Step changes in place, such as
// specs.
func (t *Tree) Copy() *Copy {
	c := &Copy{Root: t.stateWithoutNodes(), nodes: make([]NodeState, 0, t.nodes.size-1), histories: make([]history, 0, t.nodes.size-1)}
	c.Root.Rollout, c.Root.Shared = shallowCopy(c.Root.Rollout), slices.Clone(c.Root.Shared)
	for i := range c.Root.Leaving {
		c.Root.Leaving[i].cloneMutableFields()
	}
	t.nodes.root.walk(func(n *node) {
		if n.parent != nil {
			c.nodes, c.histories = append(c.nodes, n.stateWithoutHistory()), append(c.histories, n.history)
			c.nodes[len(c.nodes)-1].cloneMutableFields()
		}
	})
	return c
}

// Len returns the number of children that Nodes yields.
func (c *Copy) Len() int { return len(c.nodes) }

// Nodes yields the elements of State.Nodes. Each element is valid only until the next is yielded.
func (c *Copy) Nodes() iter.Seq[*NodeState] {
	return func(yield func(*NodeState) bool) {
		var ns NodeState
		var ds []tree.Decision
		for i, h := range c.histories {
			ds = h.unpack(c.nodes[i].Path, ds[:0])
			list := appendPointers(ds, ns.History[:0])
			ns = c.nodes[i]
			ns.History = list
			if !yield(&ns) {
				return
			}
		}
	}
}

// cloneMutableFields clones the parts of ns that a Step may change in place.
func (ns *NodeState) cloneMutableFields() {
	ns.Window, ns.Shared, ns.Loans, ns.Tallies = slices.Clone(ns.Window), slices.Clone(ns.Shared), slices.Clone(ns.Loans), slices.Clone(ns.Tallies)
	ns.Watch, ns.Job = shallowCopy(ns.Watch), shallowCopy(ns.Job)
	if j := ns.Job; j != nil {
		j.Timer.Handled, j.Queue, j.Run = slices.Clone(j.Timer.Handled), slices.Clone(j.Queue), shallowCopy(j.Run)
	}
}

// shallowCopy returns a pointer to a copy of *p, or nil if p is nil.
func shallowCopy[T any](p *T) *T {
	if p == nil {
		return nil
	}
	c := *p
	return &c
}
