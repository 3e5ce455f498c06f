package cluster

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/wire/link"
)

// Connect opens this node's own session: with the leader if it is known, else with any node,
// which answers with the leader's address. On the leader the session stays within the process.
func (n *Node) Connect(ctx context.Context) (link.Link, error) {
	if n.Leads() {
		here, there := net.Pipe()
		select {
		case n.localSessions <- there:
			return &uplink{Stream: link.NewStream(here), n: n, to: peer{n.cfg.Self.ID, n.cfg.Self.Address}}, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	patience := n.sessionDialTimeout()
	id, addr, err := n.leaderOrNextPeer()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	conn, err := n.dialNode(ctx, id, addr, mux.Session)
	if ctx.Err() != nil {
		n.hasDialTimedOut.Store(true)
	}
	if err != nil {
		return nil, err
	}
	return &uplink{Stream: link.NewStream(conn), n: n, to: peer{conn.(*mux.Conn).Peer(), addr}}, nil
}

// leaderOrNextPeer returns the leader or, if this node does not know the leader, the next of the other
// nodes in turn.
func (n *Node) leaderOrNextPeer() (id, addr string, err error) {
	if _, sid := n.raft.LeaderWithID(); sid != "" {
		id, addr = n.Leader()
	}
	if addr != "" && id != n.cfg.Self.ID {
		return id, addr, nil
	}
	if hint := n.leaderHint.Swap(nil); hint != nil && *hint != "" {
		return "", *hint, nil
	}
	members := n.cfg.Gossip.Members()
	for range members {
		m := members[int(n.nextPeer.Add(1))%len(members)]
		if m.NodeID != n.cfg.Self.ID && m.ClusterAddr != "" && m.State == gossip.Alive {
			return m.NodeID, m.ClusterAddr, nil
		}
	}
	// Gossip needs the current join token. A node that was away during a rotation has no gossip, so it
	// dials the nodes that it knew before.
	if n.cfg.Known != nil {
		if known := n.cfg.Known(); len(known) > 0 {
			return "", n.nextKnownPeer(known), nil
		}
	}
	return "", "", errors.New("cannot reach the cluster: no leader and no other node is known yet")
}

// nextKnownPeer returns the next of the addresses in turn. The first dial after a session passes over that session's leader.
// If it has fallen silent, the dial would wait for its timeout, and the next leader would take this node for silent too. If it
// still leads, any other node redirects to it.
func (n *Node) nextKnownPeer(known []string) string {
	next := func() string { return known[int(n.nextPeer.Add(1))%len(known)] }
	addr := next()
	if last := n.lastSessionAddr.Swap(nil); last != nil {
		for tries := 1; addr == *last && tries < len(known); tries++ { // an address may be listed twice
			addr = next()
		}
	}
	return addr
}

// uplink is this node's end of its session. It adds what the leader must know about this node's
// replica, and learns who leads.
type uplink struct {
	*link.Stream
	n    *Node
	to   peer
	term atomic.Uint64 // of the leader at the other end

	// What was last reported about this node's replica. Only one goroutine calls Send.
	sentSumIndex uint64 // index of the Sum
	sentSumAt    time.Time
	sentReplica  link.Replica
}

// Send sends one message.
func (u *uplink) Send(up link.Up) error {
	up.Applied, up.Campaigns = u.n.raft.AppliedIndex(), u.n.selfIsVoter()
	if up.Hello != nil {
		up.Hello.Level, up.Hello.Hold, up.Hello.Lineage = u.n.cfg.maxLevel(), u.n.cfg.Hold, u.n.cfg.Lineage
		up.Hello.Node.Profile = recordedProfile(up.Hello.Node.Profile)
		if ring := u.n.cfg.Keys; ring != nil {
			up.Hello.Key, up.Hello.Ephemeral = ring.Own().Public(), u.n.ephemeral.Public()
		}
	}
	if u.n.cfg.Keys != nil {
		up.Keys = u.n.cfg.Keys.Version()
		if up.Pong != 0 {
			up.Envelope = u.n.envelopeForLeader(u.to.id)
		}
	}
	u.addReplicaReport(&up)
	return u.Write(up)
}

// Recv waits for one message.
func (u *uplink) Recv() (link.Down, error) {
	var d link.Down
	err := u.Read(&d)
	switch {
	case err != nil:
		u.n.session.CompareAndSwap(u, nil)
	case d.Keys != nil:
		u.n.installKeys(*d.Keys)
	}
	if len(d.Servers) > 0 && u.n.cfg.NoteServers != nil {
		u.n.cfg.NoteServers(d.Servers)
	}
	if !u.n.Leads() { // the leader learns it from its replica, and waits; see departureCloseDelay
		u.n.disconnectGoneNodes(d.Gone)
	}
	switch {
	case err != nil:
	case d.Left:
		u.n.markDeparted(Departure{Why: d.Refused, Copy: d.Copy, Through: u.to.addr})
	case d.Redirect:
		u.n.leaderHint.Store(&d.Leader)
	case d.Full:
		u.term.Store(d.Term)
		u.n.session.Store(u)
		u.n.lastSessionAddr.Store(&u.to.addr)
		u.n.hasDialTimedOut.Store(false)
		u.n.notifyAccepted()
	}
	return d, err
}

// sessionDialTimeout returns the time limit for the handshake of the next session. It is short, so that
// a node that accepts the connection and then sends nothing does not delay the search for the leader. A
// worker node waits longer after a redirect or a timeout: thousands of them may reach the servers at once,
// and giving up would only add to their work.
func (n *Node) sessionDialTimeout() time.Duration {
	hint := n.leaderHint.Load()
	isRedirected := hint != nil && *hint != ""
	if keys.IsWorker(n.cfg.Self.ID) && (isRedirected || n.hasDialTimedOut.Load()) {
		return 2 * n.times.Hush()
	}
	return 3 * n.times.Ping
}
