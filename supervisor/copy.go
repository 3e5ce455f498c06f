package supervisor

import (
	"iter"
	"slices"

	"github.com/selfware/selfware/tree"
)

// Copy is the State of a tree at one moment, which later Steps do not change. To make it takes a
// small part of the time that it takes to encode it.
type Copy struct {
	// Root is the State without its Nodes.
	Root      State
	nodes     []NodeState
	histories []history
}

// Copy returns the present state. It shares only what no Step changes in place, such as specs.
func (t *Tree) Copy() *Copy {
	c := &Copy{Root: t.stateOfRoot(), nodes: make([]NodeState, 0, t.size-1), histories: make([]history, 0, t.size-1)}
	c.Root.Rollout, c.Root.Shared = copyOf(c.Root.Rollout), slices.Clone(c.Root.Shared)
	for i := range c.Root.Leaving {
		c.Root.Leaving[i].unshare()
	}
	t.root.walk(func(n *node) {
		if n.parent != nil {
			c.nodes, c.histories = append(c.nodes, n.state()), append(c.histories, n.history)
			c.nodes[len(c.nodes)-1].unshare()
		}
	})
	return c
}

// Len returns the number of its Nodes.
func (c *Copy) Len() int { return len(c.nodes) }

// Nodes yields those of the State. Each is valid until the next.
func (c *Copy) Nodes() iter.Seq[*NodeState] {
	return func(yield func(*NodeState) bool) {
		var ns NodeState
		var ds []tree.Decision
		for i, h := range c.histories {
			ds = h.unpack(c.nodes[i].Path, ds[:0])
			list := pointers(ds, ns.History[:0])
			ns = c.nodes[i]
			if ns.History = list; !yield(&ns) {
				return
			}
		}
	}
}

// unshare copies what Steps change in place.
func (ns *NodeState) unshare() {
	ns.Window, ns.Shared, ns.Loans, ns.Tallies = slices.Clone(ns.Window), slices.Clone(ns.Shared), slices.Clone(ns.Loans), slices.Clone(ns.Tallies)
	ns.Watch, ns.Job = copyOf(ns.Watch), copyOf(ns.Job)
	if j := ns.Job; j != nil {
		j.Timer.Handled, j.Queue, j.Run = slices.Clone(j.Timer.Handled), slices.Clone(j.Queue), copyOf(j.Run)
	}
}

// copyOf returns a shallow copy; nil of nil.
func copyOf[T any](p *T) *T {
	if p == nil {
		return nil
	}
	c := *p
	return &c
}
