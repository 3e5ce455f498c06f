package placement

import (
	"maps"
	"slices"
)

// Most requests of one call ask the same of a node. They form a group, for which each node is judged once,
// and again only when it has got a child.

// maxGroups is how many groups a planner remembers.
const maxGroups = 16

// group is a query, and each node's reason to refuse it.
type group struct {
	query
	reasons []string
	fitting int // nodes without one
}

// groupOf returns the group of a query. If it is alone in it, the next call overwrites it.
func (p *planner) groupOf(q *query) *group {
	g := &p.single
	if q.common() {
		if i := slices.IndexFunc(p.groups, func(g *group) bool { return g.asksAs(q) }); i >= 0 {
			return p.groups[i]
		}
		if len(p.groups) == maxGroups {
			g, p.groups = p.groups[0], p.groups[1:]
		} else {
			g = new(group)
		}
		p.groups = append(p.groups, g)
	}
	g.query, g.fitting = *q, len(p.nodes)
	g.needs = slices.Sorted(maps.Keys(q.Placement.Needs))
	g.reasons = append(g.reasons[:0], make([]string, len(p.nodes))...)
	for i := range p.nodes {
		g.judge(i, &p.nodes[i])
	}
	return g
}

func (g *group) judge(i int, n *Node) {
	if g.reasons[i] == "" {
		g.fitting--
	}
	if g.reasons[i] = g.refuse(i, n); g.reasons[i] == "" {
		g.fitting++
	}
}

// common reports whether refuse depends on nothing but the node and what asksAs compares.
func (q *query) common() bool {
	return q.Only == "" && len(q.rules) == 0 && len(q.Listens) == 0 && q.others == nil
}

func (q *query) asksAs(o *query) bool {
	a, b := &q.Placement, &o.Placement
	return q.Func == o.Func && a.CPU == b.CPU && a.Memory == b.Memory && q.Starts == o.Starts &&
		maps.Equal(a.Needs, b.Needs) && slices.Equal(q.Uses, o.Uses)
}
