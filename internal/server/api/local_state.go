package api

import (
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
)

// localState reads what this node knows without asking another: its replica, its leader and its own children. It stores nothing
// itself, so the Server and each of its parts embed a copy.
type localState struct {
	self    link.Node
	cluster Cluster
	node    LocalNode
	relay   Relay // nil on an embedded node
}

// hasReplica reports whether this node receives the log. A node without a vote does not: its copy of the
// state is empty, or dates from when it lost its vote.
func (s *localState) hasReplica() bool {
	return slices.ContainsFunc(s.node.Peers(), func(p RaftServer) bool { return p.ID == s.self.ID })
}

// replicaIndex returns the log index of this node's replica.
func (s *localState) replicaIndex() (index uint64) {
	s.cluster.Machine().View(func(v fsm.View) { index = v.Index() })
	return index
}

// clusterTime returns the cluster time. A node that does not lead adds the time since the last log
// entry.
func (s *localState) clusterTime() time.Duration {
	now := s.lastKnownClusterTime()
	if !s.cluster.Leads() {
		entry, _ := s.cluster.Ages()
		now += entry
	}
	return now
}

func (s *localState) lastKnownClusterTime() (now time.Duration) {
	s.cluster.Machine().View(func(v fsm.View) { now = v.Clock() })
	now = max(now, s.cluster.Now())
	return now
}

// stateWithoutLeader returns the state that a stale read shows while no leader is known. In all other
// cases it returns nil.
func (s *localState) stateWithoutLeader(in Asked) *leaderlessState {
	if leader, _ := s.cluster.Leader(); !in.Stale || leader != "" {
		return nil
	}
	k := &leaderlessState{LastKnown: s.node.LastKnown(), self: s.self.ID, pids: make(map[string]int), asleep: s.listOwnSleepers()}
	for _, p := range s.node.Live() {
		k.pids[p.Name] = p.PID
	}
	return k
}

// machineFor returns the state machine to answer from: the last known state of a node without a leader,
// or the node's replica if leaderless is nil.
func (s *localState) machineFor(leaderless *leaderlessState) *fsm.Machine {
	if leaderless != nil {
		return leaderless.Machine
	}
	return s.cluster.Machine()
}

// leaderOrFirstVoter returns the id of the leader. If there is no leader, it returns the lowest id among
// the reachable voters.
func (s *localState) leaderOrFirstVoter() string {
	f, k := s.gatherFacts(), s.stateWithoutLeader(Asked{Stale: true})
	for _, id := range sortedKeys(f.peers) {
		if f.leader == "" && f.peers[id].Voter && (k == nil || k.Alive[id]) {
			return id
		}
	}
	return f.leader
}
