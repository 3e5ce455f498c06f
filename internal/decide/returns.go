package decide

import (
	"math"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
)

// After a restart of all machines, children return to the nodes that they had:
//
//   - A child that a stopping node has handed on goes back there if it needs a node again soon (supervisor/core/departures.go).
//   - While the whole cluster starts, a child waits for its node. That ends as soon as one node that can take children has
//     run for as long as it takes to lose the late node. So the failover in a running cluster never waits.

// returnReason is the reason of the decision that sends a child back.
const returnReason = "it ran here before the nodes stopped"

// clusterStart says how long ago the cluster has started.
type clusterStart struct {
	times Times
	// age is the longest time for which a node that can take children has run. Nodes that may be about to restart do not count.
	age time.Duration
}

func findClusterStart(v fsm.View, t Times, in inputs) clusterStart {
	start := clusterStart{times: t}
	for _, n := range v.Roster().All() {
		switch s := in.seen[n.ID]; {
		case !n.Eligible() || s.Stopping || s.Unconfirmed:
		case n.RestartedAt == 0 || n.RestartedAt > in.now:
			start.age = math.MaxInt64
		default:
			start.age = max(start.age, in.now-n.RestartedAt)
		}
	}
	return start
}

// isRecentFor reports whether n, if it is not back yet, is only late: a running cluster would not have lost it in this time.
func (c clusterStart) isRecentFor(n *fsm.Node) bool {
	if n.Worker {
		return c.age < c.times.WorkerSilence()
	}
	return c.age < c.times.Silence
}

// returnPlan divides the requests of one round of placement.
type returnPlan struct {
	ready   []tree.Request    // the requests to place now
	targets map[string]string // by path: the node to which a child of ready returns
	isHeld  bool              // other requests wait for their nodes
}

// planReturns decides which children return to a node, and which wait for it. now is cluster time.
func planReturns(v fsm.View, now time.Duration, start clusterStart, reqs []tree.Request) returnPlan {
	p := returnPlan{ready: make([]tree.Request, 0, len(reqs)), targets: make(map[string]string)}
	for _, r := range reqs {
		switch n := findFormerNode(v, now, start, r); {
		case n == nil:
		case start.isRecentFor(n) && isExpectedBack(n):
			p.isHeld = true
			continue
		case n.Eligible() && v.Circuit(n.ID, now).State == breaker.Closed:
			r.Last, p.targets[r.Path] = n.ID, n.ID
		default:
			r.Last = n.ID // or the node that took the child over would keep all its guests
		}
		p.ready = append(p.ready, r)
	}
	return p
}

// findFormerNode returns the node that a child had before nodes stopped. It returns nil if there is none, or if
// something else decides where the child goes.
func findFormerNode(v fsm.View, now time.Duration, start clusterStart, r tree.Request) *fsm.Node {
	isTied := r.Stays || r.Pinned || r.Home != "" || r.Only != ""
	if isTied || len(r.Avoid) > 0 || len(v.VolumesByPath()[r.Path]) > 0 {
		return nil
	}
	if id := v.Tree(tree.TreeName(r.Path)).NodeBeforeShutdown(r.Path, now); id != "" {
		return v.Roster().Node(id)
	}
	if last := v.Roster().Node(r.Last); last != nil && start.isRecentFor(last) {
		return last
	}
	return nil
}

// isExpectedBack reports whether a node is away, suspect or stopping, and will take children when it has started again.
func isExpectedBack(n *fsm.Node) bool {
	return (n.State == fsm.NodeDown || n.Suspect || n.Stopping) && !n.Succeeded && !n.Draining && n.Paused == nil
}

// assignAll places the ready requests with choose. A return takes priority over the other rules of placement, which would
// otherwise shuffle the instances of a child. If that places no child, they are all placed by the usual rules.
func (p returnPlan) assignAll(choose func([]tree.Request) []tree.Assign) []tree.Assign {
	if len(p.targets) == 0 {
		return choose(p.ready)
	}
	reqs := make([]tree.Request, len(p.ready))
	for i, r := range p.ready {
		if id, returns := p.targets[r.Path]; returns {
			r.Only = id
		}
		reqs[i] = r
	}
	assigns := choose(reqs)
	for i, a := range assigns {
		if a.Node == p.targets[a.Path] {
			assigns[i].Why = returnReason
		}
	}
	if len(assigns) == 0 {
		return choose(p.ready)
	}
	return assigns
}
