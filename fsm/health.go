package fsm

import (
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// applyNodeHealth handles a node's health report. While the node is unhealthy, its circuit is open.
// Afterwards the circuit closes through trials, like any other circuit.
func (s *state) applyNodeHealth(in *NodeRef, h link.Health) Result {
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
		s.openCircuit(n.ID, newMessage("node.unhealthy", plainText(h.Reason)))
		if was != is {
			s.appendNodeRecord(&next, "circuit.unhealthy")
		}
	case was == link.HealthUnhealthy:
		s.openCircuit(n.ID, newMessage("node.was-unhealthy", plainText(n.Health.Reason)))
		s.appendNodeRecord(&next, "circuit.was-unhealthy", durationText(circuitConfig.ResetTimeout))
	}
	return Result{}
}

func (s *state) recordHealth(n *Node) {
	if n.Health.Level == link.HealthWell {
		s.appendNodeRecord(n, "node.healthy")
		return
	}
	s.appendNodeRecord(n, "node.health", text(n.Health.Level.String()), plainText(n.Health.Reason))
}

// isNodeUnhealthy reports whether the node's last report says unhealthy. Its circuit then stays open,
// however much time passes.
func (s *state) isNodeUnhealthy(nodeID string) bool {
	n := s.nodes[nodeID]
	return n != nil && n.Health.Level == link.HealthUnhealthy
}
