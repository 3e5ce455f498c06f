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
	return q.Pinned && q.Only == "" && !isInPin(&q.Request, n)
}

func isInPin(req *tree.Request, n *Node) bool {
	return slices.Contains(req.Placement.Nodes, n.Name) || slices.Contains(req.Placement.Nodes, n.ID)
}

// hasPinLeftLastNode reports whether a job has run on a node that its pin no longer names. A node that is unknown may have
// been replaced under the same name, so the job waits for it.
func (p *planner) hasPinLeftLastNode(req tree.Request) bool {
	if !req.FollowsPin {
		return false
	}
	i := p.findNode(req.Last)
	return i >= 0 && !isInPin(&req, &p.nodes[i])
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
