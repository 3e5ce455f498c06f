package tree

import (
	"slices"
)

// Member is a node of the cluster. Names and ids are unique.
type Member struct {
	ID     string            `json:"id"`
	Name   string            `json:"name"`
	Labels map[string]string `json:"labels,omitempty"`
	// Here says that children can run on the node now. A node that is lost or drained is still a member.
	Here bool `json:"here,omitempty"`
	// Untrusted is true for a worker node that is not trusted; see MayHoldPrivateData.
	Untrusted bool `json:"untrusted,omitempty" level:"9"`
}

// Nodes lists all nodes of the cluster. A child with each_node gets an instance on each new node
// that fits. When a node leaves, its instance leaves the tree. When a node is lost or drained,
// its instance waits for it.
type Nodes struct {
	Members []Member `json:"members"`
}

func (Nodes) isInput() {}

// getsInstance reports whether the each_node child c has an instance on the node. If c lists nodes, it has
// instances only on these nodes.
func (m *Member) getsInstance(c *ChildSpec) bool {
	p := &c.Placement
	if c.Program.HasPrivateData() && !m.MayHoldPrivateData(p) {
		return false
	}
	return p.NeedsAreMet(m.Labels) && (len(p.Nodes) == 0 || slices.Contains(p.Nodes, m.Name) || slices.Contains(p.Nodes, m.ID))
}

// NeedsAreMet reports whether a node with these labels has all the labels in p.Needs.
func (p *Placement) NeedsAreMet(labels map[string]string) bool {
	for key, want := range p.Needs { // order-free: all must hold
		if have, ok := labels[key]; !ok || have != want {
			return false
		}
	}
	return true
}

// EachNode reports whether any child of the spec uses each_node.
func (s *Spec) EachNode() bool { return usesEachNode(s.Children) }

func usesEachNode(children []ChildSpec) bool {
	for i := range children {
		if children[i].EachNode || usesEachNode(children[i].Children) {
			return true
		}
	}
	return false
}
