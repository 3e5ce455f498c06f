package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/keys"
)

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

// sessionDialTimeout returns the time limit for the handshake of the next session. It is short, so that
// a node that accepts the connection and then sends nothing does not delay the search for the leader. A
// worker node that was just redirected waits longer: thousands of them may reach a new leader at once,
// and giving up would only add to the leader's work.
func (n *Node) sessionDialTimeout() time.Duration {
	if hint := n.leaderHint.Load(); hint != nil && *hint != "" && keys.IsWorker(n.cfg.Self.ID) {
		return 2 * n.times.Hush()
	}
	return 3 * n.times.Ping
}
