package api

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// LastKnown is the last state that a node knows to be agreed on.
type LastKnown struct {
	Machine *fsm.Machine
	// AsOf is when it was agreed on, as far as the node knows.
	AsOf time.Time
	// Alive has the ids of the nodes that gossip finds alive now.
	Alive map[string]bool
}

// known is a LastKnown with what the answering node itself runs.
type known struct {
	LastKnown
	self string
	pids map[string]int // by path
}

// known returns what a stale answer is to show if no leader is known; otherwise nil.
func (s *Server) known(in Asked) *known {
	if leader, _ := s.cfg.Cluster.Leader(); !in.Stale || leader != "" || s.cfg.LastKnown == nil {
		return nil
	}
	k := &known{LastKnown: s.cfg.LastKnown(), self: s.cfg.Self.ID, pids: make(map[string]int)}
	for _, p := range s.cfg.Live() {
		k.pids[p.Name] = p.PID
	}
	return k
}

// machine returns the state that an answer is about.
func (s *Server) machine(k *known) *fsm.Machine {
	if k != nil {
		return k.Machine
	}
	return s.cfg.Cluster.Machine()
}

// correct replaces what the last known state says of a child on the answering node, which knows
// better: without a leader it restarts some children by itself, and stops others.
func (k *known) correct(st *ChildStatus, c tree.Status) {
	if k == nil || c.Node != k.self || c.PID == 0 {
		return
	}
	if st.PID = k.pids[c.Path]; st.PID == 0 {
		st.Status, st.Reason = string(tree.PhasePending), "it has ended, and only a leader starts it again"
	}
}
