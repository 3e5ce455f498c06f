package supervisor

import (
	"cmp"
	"fmt"

	"github.com/selfware/selfware/supervisor/core"
)

// This file reports which children wait for a stuck component. The next life of the stuck child must not
// run at the same time as the component, and later siblings must wait until that life is up.

// stuckChildren lists the children whose next life is ordered although the component of an earlier life
// has not returned yet.
func (l *eventLoop) stuckChildren() []*localChild {
	if l.stuckCount == 0 {
		return nil
	}
	return l.filterWorkers(func(c *localChild) bool {
		return c.life != nil && c.life.endReported && c.node.Phase() == PhaseStarting
	})
}

// describeWaitForStuck says which of the stuck children n waits for. It returns "" if n waits for none.
func describeWaitForStuck(n *core.Child, stuck []*localChild) string {
	for _, c := range stuck {
		who := c.node.Path()
		switch {
		case c.node == n:
			who = "its previous run"
		case n.Phase() != PhaseStarting || !n.WaitsFor(c.node):
			continue
		}
		return fmt.Sprintf("%s waits until %s has returned, which it did not within its grace of %v", n.Path(), who, c.grace)
	}
	return ""
}

// childStatuses returns the status of every child. If a child waits for a stuck component, its Reason
// says so.
func (l *eventLoop) childStatuses() []Status {
	all, stuck := l.tree.Children(), l.stuckChildren()
	for i := range all {
		all[i].Reason = cmp.Or(describeWaitForStuck(l.tree.Lookup(all[i].Path), stuck), all[i].Reason)
	}
	return all
}

// childStatus is like childStatuses, for one child.
func (l *eventLoop) childStatus(path string) (Status, bool) {
	s, ok := l.tree.Child(path)
	if ok {
		s.Reason = cmp.Or(describeWaitForStuck(l.tree.Lookup(path), l.stuckChildren()), s.Reason)
	}
	return s, ok
}

// childHistory returns the history of a child. If the child waits for a stuck component now, the last
// decision says so.
func (l *eventLoop) childHistory(path string) []Decision {
	ds := l.tree.History(path)
	if n := l.tree.Lookup(path); n != nil {
		if why := describeWaitForStuck(n, l.stuckChildren()); why != "" {
			ds = append(ds, Decision{
				Index: l.index, Time: l.messageTime, Path: path, Verdict: VerdictWait, Epoch: n.Epoch(), Node: core.LocalNode,
				Before: n.Budget(), After: n.Budget(), Sentence: why,
			})
		}
	}
	return ds
}
