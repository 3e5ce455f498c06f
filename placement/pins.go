package placement

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file is about tree.Request.Pinned: the children that get no other node than those that they name.

// isRuledOutByPin reports whether the child is pinned to other nodes. A node that an operator has named, or on which the
// child must stay, takes priority over the pin.
func (q *query) isRuledOutByPin(n *Node) bool {
	return q.Pinned && q.Only == "" && !slices.Contains(q.Placement.Nodes, n.Name) && !slices.Contains(q.Placement.Nodes, n.ID)
}

// explainWaitForPinnedNodes says why none of the nodes of a pinned child fits. refusals has an entry for each node.
func (p *planner) explainWaitForPinnedNodes(req tree.Request, refusals []Refusal) string {
	var parts []string
	for _, name := range req.Placement.Nodes[:min(len(req.Placement.Nodes), shownRefusals)] {
		parts = append(parts, p.describeRefusingNode(name, refusals))
	}
	if len(req.Placement.Nodes) > shownRefusals {
		parts = append(parts, "another of its nodes")
	}
	return "it has move_after: never, and waits for " + strings.Join(parts, ", or for ")
}
