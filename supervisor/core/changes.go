package core

import (
	"cmp"
	"slices"
)

// changeSet notes which children have changed, for Tree.Changed and for the digest (digest.go).
type changeSet struct {
	*stepEnv
	nodes *nodeIndex

	changed []*node
	digests digests
}

// markChanged notes that n's order, placement request or status may have changed.
func (cs *changeSet) markChanged(n *node) {
	if n.parent == nil && n != cs.nodes.root {
		n = cmp.Or(cs.nodes.byPath[n.path], n) // its path may belong to a supervisor now
	}
	cs.invalidateDigest(n)
	if n.parent != nil && n.parent.policy.Shared() {
		cs.invalidateDigest(n.parent) // the parent has n's restart window
	}
	if !n.dirty {
		n.dirty = true
		cs.changed = append(cs.changed, n)
	}
}

// unmarkChanged takes n off the list of changed children.
func (cs *changeSet) unmarkChanged(n *node) {
	if n.dirty {
		n.dirty = false
		cs.changed = slices.DeleteFunc(cs.changed, func(x *node) bool { return x == n })
	}
}

// takeChanged is like Changed. The next Step overwrites its result.
func (cs *changeSet) takeChanged() []*node {
	changed := cs.changed
	for _, n := range changed {
		n.dirty = false
	}
	cs.changed = changed[:0]
	return changed
}
