package decide

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file finds the moves that would spread single workers, which have no other instance beside them. Such a move
// causes downtime, so only an operator asks for it.

// ListAllRebalances returns the moves of ListRebalances, and the further moves that would spread the exclusive
// instances, the named instances and the single workers at and below the path.
//
// A single worker moves to a healthy node that has at least two fewer children, counted over all
// trees. Pinned and paused workers stay. The worker must also be permanent, and no other child may restart with it.
func ListAllRebalances(v fsm.View, path string) (instances, withDowntime []Rebalance) {
	p := newRebalancerForAll(v)
	instances = p.spreadInstances(path)
	p.withDowntime = true
	withDowntime = p.spreadInstances(path)
	var workers []core.Inspected
	for _, name := range treeNamesFor(v, path) {
		if t := v.Tree(name); t != nil && len(t.WaitsFor()) == 0 { // otherwise its workers could not start again
			workers = append(workers, listMovableSingles(t, t.Root(), t.Spec().Strategy)...)
		}
	}
	workers = slices.DeleteFunc(workers, func(w core.Inspected) bool { return !paths.Selects(path, w.Path()) })
	return instances, append(withDowntime, p.spreadSingles(workers)...)
}

// newRebalancerForAll returns a rebalancer that knows the moves which are under way on any node.
func newRebalancerForAll(v fsm.View) *rebalancer {
	p := newRebalancer(v, v.Clock())
	var nodes []string
	for _, n := range v.Roster().All() {
		nodes = append(nodes, n.ID)
	}
	p.prepareInput(nodes) // the single workers of an earlier command may still be stopping
	p.movingTo = make(map[string]string)
	for _, r := range p.expected {
		p.movingTo[r.Path] = r.Only
	}
	return p
}

// listMovableSingles returns the single workers below a supervisor that may move for balance.
func listMovableSingles(t *core.Tree, parent core.Inspected, strategy tree.Strategy) (workers []core.Inspected) {
	for i := range parent.Len() {
		c := parent.Child(i)
		switch spec := c.Spec(); {
		case spec.Supervisor != nil && !spec.Many():
			workers = append(workers, listMovableSingles(t, c, spec.Supervisor.Strategy)...)
		case strategy == tree.OneForAll && parent.Len() > 1, strategy == tree.RestForOne && i < parent.Len()-1:
			// Its siblings expect to restart with it.
		case isMovableSingle(t, c):
			workers = append(workers, c)
		case c.Len() == 1 && isMovableSingle(t, c.Child(0)):
			workers = append(workers, c.Child(0))
		}
		if strategy.Ordered() && !t.Dependency(c.Path()).Up {
			break // the later children might have to wait for it
		}
	}
	return workers
}

func isMovableSingle(t *core.Tree, c core.Inspected) bool {
	if !mayMoveForBalance(c) || c.PerNode() || c.Spec().RestartType != tree.Permanent {
		return false
	}
	restartsOtherTrees := slices.ContainsFunc(t.Follows(), func(f tree.Followed) bool { return f.Path == c.Path() || f.Path == c.Pool() })
	return !restartsOtherTrees && isWorkerCalm(t, c)
}

// spreadSingles plans the moves of single workers, and tries each worker at most once. Which worker should go next depends
// on whether the previous worker has found a node. So it tries one at a time, unless there are too many for that.
func (p *rebalancer) spreadSingles(workers []core.Inspected) (moves []Rebalance) {
	if len(workers) == 0 || len(p.healthy) == 0 {
		return nil
	}
	set := instanceSet{instances: workers, onNode: p.countChildrenAfterMoves()}
	for {
		reqs := p.surplusRequests(set, p.healthy)
		if len(reqs) == 0 {
			return moves
		}
		reqs = reqs[:min(len(reqs), 1+len(set.instances)/32)]
		isTried := make(map[string]bool)
		for _, r := range reqs {
			isTried[r.Path] = true
		}
		set.instances = slices.DeleteFunc(set.instances, func(w core.Inspected) bool { return isTried[w.Path()] })
		for _, move := range p.placeSurplus(reqs, set.onNode, p.healthy) {
			from := slices.IndexFunc(p.in.Nodes, func(n placement.Node) bool { return n.ID == move.From })
			p.in.Nodes[from].Used.Children--
			move.Sharing = 1
			moves = append(moves, move)
		}
	}
}

// countChildrenAfterMoves returns the number of children that each node will have after the moves that are planned or
// under way. It also takes the departing children out of the counts by which placement finds the emptiest node.
func (p *rebalancer) countChildrenAfterMoves() map[string]int {
	counts, departing := make(map[string]int), make(map[string]int)
	for _, r := range p.expected {
		if r.Only != "" {
			counts[r.Only]++
			departing[p.in.Where[r.Path]]++
		}
	}
	for i := range p.in.Nodes {
		n := &p.in.Nodes[i]
		n.Used.Children -= departing[n.ID]
		counts[n.ID] += n.Used.Children
	}
	return counts
}
