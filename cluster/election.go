package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
)

// adjustElectionTimeout gives a candidate as much time as the disks need. A voter writes to disk twice
// before it answers, and the candidate once before it asks. With a fixed timeout and writes that take
// half of it, all answers would come too late in every round, and no leader would ever be elected.
func (n *Node) adjustElectionTimeout() {
	want := n.times.Election
	if n.raft.State() == raft.Candidate {
		want = electionTimeout(n.cfg.Profile, n.transport.VoteTook())
	}
	if err := n.changeRaftConfig(func(c *raft.ReloadableConfig) { c.ElectionTimeout = want }); err != nil {
		n.log.Error("cannot change the election timeout", "why", err)
	}
}

// electionTimeout returns how long a candidate waits for votes, given how long the last vote took. The
// upper limit comes from Times.Stall: a node whose disk takes longer for a write exits.
func electionTimeout(profile gossip.Profile, took time.Duration) time.Duration {
	if profiles.Base(profile) == gossip.Cloud { // one vote during a stall or a pause must not make the next election outlast the leases
		profile = gossip.LAN
	}
	t := decide.TimesOf(profile)
	return max(t.Election, 2*min(took, 2*t.Stall))
}

// manyNodes is the cluster size from which the search for a new leader causes noticeable load. A node
// without a leader dials five times a second, and each handshake costs a voter a millisecond.
const manyNodes = 32

// awaitElection delays the answer to a node that opens a session during an election, until the election
// is decided. The node then needs at most two handshakes, or one if this voter wins. The delay ends well
// before the node gives up (Times.Hush). A voter that has had no leader for a long time may be cut off,
// so it answers at once.
func (n *Node) awaitElection(ctx context.Context) {
	if n.Leads() || n.rep.m.Roster().Alive() < manyNodes || !n.selfIsVoter() {
		return
	}
	for began := time.Now(); ctx.Err() == nil && !n.Leads() && time.Since(began) < 3*n.times.Ping; {
		_, leader := n.raft.LeaderWithID()
		heard := n.raft.LastContact()
		follows := n.raft.State() == raft.Follower && leader != "" && heard.After(began)
		if follows || time.Since(heard) > n.times.Alone {
			return
		}
		wait.Sleep(ctx, n.times.Tick/2)
	}
}
