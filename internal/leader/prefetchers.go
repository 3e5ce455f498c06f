package leader

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// This file chooses the prefetchers of a worker that has more than maxPrefetchers eligible nodes. A prefetcher stays one for as
// long as it is eligible and does not run the worker. Otherwise every change of the load would cause downloads. Placement
// prefers nodes that have a child's files, so the choice stays a good prediction.

// dropStalePrefetchers forgets the prefetchers that no longer qualify, and returns the programs that have too few.
func (c *treeCache) dropStalePrefetchers(roster *fsm.Roster) (short []program) {
	previous := c.prefetchers
	c.prefetchers = make(map[string][]string)
	for _, p := range c.current {
		if !p.failsOver() || len(p.eligibleNodes(roster, maxPrefetchers+1)) <= maxPrefetchers {
			continue
		}
		c.prefetchers[p.path] = slices.DeleteFunc(previous[p.path], func(id string) bool {
			n := roster.Node(id)
			return n == nil || !p.isEligible(n) || c.hosts[p.path][id] > 0
		})
		if len(c.prefetchers[p.path]) < prefetcherCount {
			short = append(short, p)
		}
	}
	return short
}

// addPrefetchers asks placement for further prefetchers of the programs.
func (c *treeCache) addPrefetchers(programs []program, in placement.Input) {
	for range prefetcherCount {
		programs = slices.DeleteFunc(programs, func(p program) bool { return len(c.prefetchers[p.path]) >= prefetcherCount })
		reqs := make([]tree.Request, len(programs))
		for i, p := range programs {
			// Placement considers files only for a child that has run before, so Last must not be empty.
			reqs[i] = tree.Request{Path: p.path, Placement: p.spec.Placement, Files: p.files(), Last: "elsewhere", Private: p.isPrivate}
			reqs[i].Avoid = slices.AppendSeq(slices.Clone(c.prefetchers[p.path]), maps.Keys(c.hosts[p.path]))
		}
		for i, result := range placement.Choose(reqs, in) {
			if path := reqs[i].Path; result.Node != "" && !slices.Contains(reqs[i].Avoid, result.Node) {
				c.prefetchers[path] = append(c.prefetchers[path], result.Node)
			}
		}
	}
}

// placementNodes describes the nodes for the choice of prefetchers. The result stays valid after the View.
func placementNodes(v fsm.View) []placement.Node {
	var nodes []placement.Node
	for _, n := range v.Roster().All() {
		nodes = append(nodes, placement.Node{
			ID: n.ID, Name: n.Name, Labels: n.Labels, CPU: n.CPU, Memory: n.Memory, Eligible: n.Eligible(),
			Used: placement.Used(v.Used(n.ID)), Untrusted: n.IsUntrusted(),
		})
	}
	return nodes
}
