package fsm

import (
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// nodeHealth handles a health report of a node. While the node is unhealthy, its circuit is open.
// After that, the circuit closes as any other does, by trials.
func (s *state) nodeHealth(in *NodeRef, h link.Health) Result {
	n := s.nodes[in.ID]
	if n == nil || n.Boot != in.Boot || n.State != NodeAlive || n.Health == h {
		return Result{Err: tree.ErrStale}
	}
	next := *n
	next.Health = h
	s.putNode(&next)
	s.nodesChanged = true
	was, is := n.Health.Level, h.Level
	if was != is {
		s.recordHealth(&next)
	}
	switch {
	case is == link.HealthUnhealthy:
		s.open(n.ID, say("node.unhealthy", outside(h.Reason)))
		if was != is {
			s.recordNode(&next, "circuit.unhealthy")
		}
	case was == link.HealthUnhealthy:
		s.open(n.ID, say("node.was-unhealthy", outside(n.Health.Reason)))
		s.recordNode(&next, "circuit.was-unhealthy", span(circuitConfig.ResetTimeout))
	}
	return Result{}
}

func (s *state) recordHealth(n *Node) {
	if n.Health.Level == link.HealthWell {
		s.recordNode(n, "node.healthy")
		return
	}
	s.recordNode(n, "node.health", text(n.Health.Level.String()), outside(n.Health.Reason))
}

// unhealthy reports whether the node is unhealthy. Its circuit then stays open, however much time
// passes.
func (s *state) unhealthy(id string) bool {
	n := s.nodes[id]
	return n != nil && n.Health.Level == link.HealthUnhealthy
}
