package problems

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/view"
)

// escalationTime is how long children wait for a lost node before its problem is critical.
const escalationTime = time.Minute

// Group is a problem with its consequences, the worst first. Only a lost node has consequences.
type Group struct {
	view.Problem
	Consequences []view.Problem
}

// IsNodeLoss reports whether p is the problem of a lost or unreachable node. Its kind may change, but its id does not.
func IsNodeLoss(p view.Problem) bool {
	return strings.HasPrefix(p.ID, string(view.NodeLost)+":") && p.Severity != view.Note
}

// GroupByLostNode arranges a list for people; the API and the alerts keep the order of Summarize. It puts the
// consequences of each lost node into the group of that node. A missing leader comes first, and then the lost nodes that keep
// children down. Any other group takes the place of its worst problem. Each problem is in exactly one group.
//
// Consequences lose their advice to restart a program, because that brings no node back.
func GroupByLostNode(o view.Overview) (groups []Group) {
	positions := make(map[int]int) // in groups, by the index of the group's own problem
	for i, p := range o.Problems {
		root := slices.IndexFunc(o.Problems, func(cause view.Problem) bool { return p.CausedBy != "" && cause.ID == p.CausedBy })
		if root < 0 {
			root = i
		}
		if _, exists := positions[root]; !exists {
			positions[root] = len(groups)
			groups = append(groups, Group{Problem: o.Problems[root]})
		}
		if i != root {
			group := &groups[positions[root]]
			p.Remedies = slices.DeleteFunc(slices.Clone(p.Remedies), func(r view.Remedy) bool { return r.Action == "restart" })
			group.Consequences = append(group.Consequences, p)
		}
	}
	slices.SortStableFunc(groups, func(a, b Group) int { return cmp.Compare(a.rank(o.Now), b.rank(o.Now)) })
	return groups
}

// rank returns the key by which groups are sorted. The lowest comes first.
func (g Group) rank(now time.Time) int {
	hasDownChildren := g.Down > 0 && !isTolerated(g.Problem, now) ||
		slices.ContainsFunc(g.Consequences, func(p view.Problem) bool { return p.Down > 0 })
	switch {
	case g.Kind == view.NoQuorum:
		return 0
	case IsNodeLoss(g.Problem) && hasDownChildren:
		return 1
	}
	return 2
}

// isTolerated reports whether a loss has stayed a warning. The children that it counts as down are then only the node's
// instances of each_node children.
func isTolerated(loss view.Problem, now time.Time) bool {
	return loss.Severity != view.Act && !loss.Since.IsZero() && now.Sub(loss.Since) > escalationTime
}
