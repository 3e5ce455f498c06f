package supervisor

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Uproot returns a copy of the state for use in another cluster. Apart from the history, the copy
// mentions no node of the old cluster: it has no reserved restarts, and no node that a child prefers,
// avoids or waits for. All lives that had a node are on host instead. So when host is declared lost,
// they all end at once, and every supervisor acts once. at is the cluster time in the new cluster.
func (s State) Uproot(host string, at time.Duration) State {
	s.Nodes, s.Leaving = slices.Clone(s.Nodes), slices.Clone(s.Leaving)
	for _, nodes := range [][]NodeState{s.Nodes, s.Leaving} {
		for i := range nodes {
			nodes[i].moveToHost(host, at)
		}
	}
	return s
}

func (ns *NodeState) moveToHost(host string, at time.Duration) {
	ns.Loans, ns.Tallies = nil, nil
	l := &ns.Life
	l.Last, l.Avoid, l.Only, l.Away = "", nil, "", false
	if l.Node != "" {
		l.Node = host
	}
	if l.Bound != nil {
		l.Bound = &tree.PauseStatus{Node: host, By: l.Bound.By, Why: l.Bound.Why, Since: l.Bound.Since}
	}
	if ns.Watch != nil { // its update deadline starts again
		w := *ns.Watch
		w.Since = at
		ns.Watch = &w
	}
}
