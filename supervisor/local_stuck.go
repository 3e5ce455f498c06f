package supervisor

import (
	"cmp"
	"fmt"

	"github.com/selfware/selfware/tree"
)

// This file says who waits for a stuck component. The next life of its child must not run beside
// it, and siblings that start after this life must wait until it is up.

// stuck lists the children whose next life is ordered although an earlier one has not returned
// yet.
func (l *local) stuck() (all []*localChild) {
	if l.late == 0 {
		return nil
	}
	for _, c := range l.children {
		if c != nil && c.life != nil && c.life.told && c.node.life.Phase == tree.PhaseStarting {
			all = append(all, c)
		}
	}
	return all
}

// waitsFor says which of the stuck children n waits for; "" if none.
func (n *node) waitsFor(stuck []*localChild) string {
	for _, c := range stuck {
		who := c.node.path
		switch {
		case c.node == n:
			who = "its former life"
		case !n.waits() || n.life.Phase != tree.PhaseStarting || !c.node.precedes(n):
			continue
		}
		return fmt.Sprintf("%s waits until %s has returned, which it did not within its grace of %v", n.path, who, c.grace)
	}
	return ""
}

// precedes reports whether m must wait until n is up.
func (n *node) precedes(m *node) bool {
	for ; m.parent != nil; m = m.parent {
		if m.parent.ord < n.ord { // this supervisor is above both
			return n.ord < m.ord && m.parent.strategy.Ordered()
		}
	}
	return false
}

// statuses returns the status of every child, and says whom it waits for.
func (l *local) statuses() []tree.Status {
	all, stuck := l.tree.Children(), l.stuck()
	for i := range all {
		all[i].Reason = cmp.Or(l.tree.byPath[all[i].Path].waitsFor(stuck), all[i].Reason)
	}
	return all
}

// status returns the status of one child.
func (l *local) status(path string) (tree.Status, bool) {
	s, ok := l.tree.Child(path)
	if ok {
		s.Reason = cmp.Or(l.tree.byPath[path].waitsFor(l.stuck()), s.Reason)
	}
	return s, ok
}

// why returns the history of a child. If the child waits for a stuck component now, the last
// decision says so.
func (l *local) why(path string) []tree.Decision {
	ds := l.tree.History(path)
	if n := l.tree.byPath[path]; n != nil {
		if why := n.waitsFor(l.stuck()); why != "" {
			ds = append(ds, tree.Decision{
				Stamp: tree.Stamp{Index: l.index, Time: l.turn}, Path: path, Verdict: tree.VerdictWait, Epoch: n.life.Epoch, Node: LocalNode,
				Before: n.budget(), After: n.budget(), Sentence: why,
			})
		}
	}
	return ds
}
