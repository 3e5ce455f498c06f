package placement

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about tree.Request.With: the children that must run on the same node as the child of a request.

// companionQueries returns the queries for the companions of a request.
func (p *planner) companionQueries(req tree.Request) (queries []query) {
	for _, other := range req.With {
		other.Pinned = other.Pinned && req.Only == "" // an operator moves the whole group
		q := p.newQuery(other)
		q.needs = slices.Sorted(maps.Keys(other.Placement.Needs))
		queries = append(queries, q)
	}
	return queries
}

// companionRefusalReason returns why node i does not fit the companions of q once it has q, or "" if it does.
func (q *query) companionRefusalReason(i int, n *Node) string {
	if len(q.companions) == 0 {
		return ""
	}
	filled := *n
	filled.Used.add(&q.Placement)
	for k := range q.companions {
		other := &q.companions[k]
		if reason := other.refusalReason(i, &filled); reason != "" {
			return other.Path + ", which must run on the same node: " + reason
		}
		filled.Used.add(&other.Placement)
	}
	return ""
}

// add counts one more child with these reservations.
func (u *Used) add(p *tree.Placement) {
	u.CPU = addSaturating(u.CPU, nonNegative(p.CPU))
	u.Memory = addSaturating(u.Memory, nonNegative(p.Memory))
	u.Children++
}

// withCompanions returns the requests, followed by their companions.
func withCompanions(reqs []tree.Request) []tree.Request {
	all := slices.Clip(reqs)
	for i := range reqs {
		all = append(all, reqs[i].With...)
	}
	return all
}
