package fsm

import (
	"maps"

	"github.com/selfware/selfware/tree"
)

// This file is about nodes that are suspect: the leader has not heard from them for a while, but does not count them as lost yet.
// A suspicion stops no process and counts no restart. It only keeps the cluster from relying on the node.
//
// The trees store nothing about it. They get the set of unheard nodes at the end of each entry, and the leader proposes what
// follows from that (supervisor/core/stand_ins.go).

// setSuspect begins or ends the suspicion of a node.
func (s *state) setSuspect(in *NodeRef) Result {
	n := s.nodes[in.ID]
	if n == nil || n.State != NodeAlive || n.Suspect == in.On {
		return Result{Err: tree.ErrStale}
	}
	next := *n
	next.Suspect = in.On
	s.putNode(&next)
	s.nodesChanged = true
	if in.On {
		s.appendNodeRecord(&next, "node.suspect")
	} else {
		s.appendNodeRecord(&next, "node.heard")
	}
	return Result{}
}

// IsUnheard reports whether the node is suspect or lost, or has left. Nobody knows whether its processes still work.
func (n *Node) IsUnheard() bool { return n.Suspect || n.State != NodeAlive }

// updateUnheard rebuilds the index of unheard nodes. If it has changed, something may be due in any tree.
func (s *state) updateUnheard() {
	unheard := make(map[string]bool)
	for id, n := range s.nodes { // order-free: a set is filled
		if n.IsUnheard() {
			unheard[id] = true
		}
	}
	if maps.Equal(unheard, s.indexes.unheard) {
		return
	}
	s.indexes.unheard = unheard
	for name := range s.trees { // order-free: the index sorts the names
		s.indexes.markTreeTouched(name)
	}
}
