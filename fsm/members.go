package fsm

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file passes the list of nodes to the trees that have children with each_node.

// Member describes the node for a tree.
func (n *Node) Member() tree.Member {
	return tree.Member{ID: n.ID, Name: n.Name, Labels: n.Labels, Here: n.Eligible(), Untrusted: n.IsUntrusted()}
}

// clusterMembers returns the nodes of the cluster. Lost nodes are included, because they may come back
// under their name. Only a tree with Spec.HasLevel9Rules learns which nodes are untrusted.
func (s *state) clusterMembers(hasLevel9Rules bool) []tree.Member {
	members := make([]tree.Member, 0, len(s.nodes))
	for _, id := range s.nodeIDs() {
		if n := s.nodes[id]; n.State != NodeGone && !n.Succeeded {
			m := n.Member()
			m.Untrusted = m.Untrusted && hasLevel9Rules
			members = append(members, m)
		}
	}
	return members
}

// sendMembersToTrees sends the current list of nodes to the trees that need it. If there is such a tree,
// it takes one position in the entry, as the command that changed the nodes does.
func (s *state) sendMembersToTrees() (all []tree.Decision) {
	members := make(map[bool][]tree.Member) // by Spec.HasLevel9Rules
	for _, name := range slices.Sorted(maps.Keys(s.trees)) {
		t := s.trees[name]
		if !t.FollowsNodes() {
			continue
		}
		hasRules := t.Spec().HasLevel9Rules
		if members[hasRules] == nil {
			members[hasRules] = s.clusterMembers(hasRules)
		}
		ds, _ := s.stepTreeSamePos(t, tree.Nodes{Members: members[hasRules]}) // ErrStale if nothing changed for this tree
		all = append(all, ds...)
	}
	if len(members) > 0 {
		s.pos++
	}
	return all
}

// checkRoomForNode refuses a new node if its each_node instances would exceed the limit on children. old
// is the node's existing record, or nil if the node is new.
func (s *state) checkRoomForNode(old *Node) error {
	more := 0
	for _, t := range s.trees { // order-free: a sum, and a check of each tree
		more += t.EachNode()
		if old == nil && t.EachNode() > 0 && t.Most()+t.EachNode() > tree.MaxChildren {
			return refusalError("node.instances", numberText(tree.MaxChildren))
		}
	}
	if n := s.countChildrenExcept(nil) + more; old == nil && more > 0 && n > MaxLives {
		return refusalError("node.children", numberText(n), numberText(MaxLives))
	}
	return nil
}
