package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/keys"
)

// manyNodes is the size from which the search for a new leader is a load: a node without one dials five times
// a second, and each handshake costs a voter a millisecond.
const manyNodes = 32

// awaitElection holds back the answer to a node that opens a session during an election, until that is
// decided. So the node needs two handshakes at most, or one if this voter wins. It ends well before the node
// gives up (Times.Hush). A voter that has long been without a leader may be cut off, and holds nobody.
func (n *Node) awaitElection(ctx context.Context) {
	if n.Leads() || n.rep.m.Roster().Alive() < manyNodes || !n.votes() {
		return
	}
	for began := time.Now(); ctx.Err() == nil && !n.Leads() && time.Since(began) < 3*n.times.Ping; {
		_, leader := n.raft.LeaderWithID()
		heard := n.raft.LastContact()
		follows := n.raft.State() == raft.Follower && leader != "" && heard.After(began)
		if follows || time.Since(heard) > n.times.Alone {
			return
		}
		sleep(ctx, n.times.Tick/2)
	}
}

// dialPatience limits the handshake of the next session. A node that accepts the connection and then says
// nothing must not delay the search for the leader. But worker nodes may come to a new leader by the thousand;
// one that was just sent there and gave up would only add to its work.
func (n *Node) dialPatience() time.Duration {
	if hint := n.hint.Load(); hint != nil && *hint != "" && keys.IsWorker(n.cfg.Self.ID) {
		return 2 * n.times.Hush()
	}
	return 3 * n.times.Ping
}
