package cluster

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/decide"
)

// adjustElectionTimeout gives a candidate as much time as the disks need. A voter writes to disk twice
// before it answers, and the candidate once before it asks. With a fixed timeout and writes that take
// half of it, all answers would come too late in every round, and no leader would ever be elected.
func (n *Node) adjustElectionTimeout() {
	want := n.times.Election
	if n.raft.State() == raft.Candidate {
		want = electionTimeout(n.times, n.transport.VoteTook())
	}
	if err := n.changeRaftConfig(func(c *raft.ReloadableConfig) { c.ElectionTimeout = want }); err != nil {
		n.log.Error("cannot change the time that a candidate has", "why", err)
	}
}

// electionTimeout returns how long a candidate waits for votes, given how long the last vote took. The
// upper limit comes from Times.Stall: a node whose disk takes longer for a write exits.
func electionTimeout(t decide.Times, took time.Duration) time.Duration {
	return max(t.Election, 2*min(took, 2*t.Stall))
}
