package cluster

import (
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
)

// How a copied data dir is kept from voting.
//
// Suppose the machine of a stopped node is copied and both machines are started. Two processes then have
// the same id, key and log. If some members accepted the first process and others the second, there
// could be two majorities. So the log decides for all members: the start that the state records for a
// node is the genuine one. A later start is accepted only if its data dir has been through the recorded
// start (package lineage). If two starts qualify, the first to be committed wins.
//
// When a node comes back with another address, the leader's raft talks to it only once its new start is
// in the log. The exception is when the node is needed to commit that entry, because the other voters
// are not a majority or because replicas differ. Without a leader a new start takes part at once, unless
// gossip has seen a copy.

// refuseIfCopy refuses a node whose data dir is a copy, and reports whether it was refused. While
// replicas differ, the leader's replica may be wrong, so no refusal is permanent.
func (l *leader) refuseIfCopy(s *session) bool {
	why, verdict := l.detectCopy(s)
	if why == "" {
		l.n.starts.recordGenuine(s.hello.Node.ID, s.start)
		return false
	}
	forGood := verdict != mayBeGenuine && l.replicas.halted.Load() == nil
	if forGood && verdict == wasPutBack {
		l.n.starts.recordPutBack(s.hello.Node.ID)
	}
	s.updateOutbox(func(o *outbox) { o.refused, o.left, o.copied = why, forGood, forGood && verdict == isCopy })
	return true
}

// copyVerdict says what a refused data dir is.
type copyVerdict int

const (
	mayBeGenuine copyVerdict = iota // the node may try again
	isCopy                          // another machine has the name, so this one must join under a new name
	wasPutBack                      // the node's own machine has an older data dir, and may join again under its name
)

// recordPutBack notes that a node was refused because its machine was put back to a snapshot. The node then exits, possibly
// before it is declared lost, so no later handshake would show the reason.
func (s *startTracker) recordPutBack(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wentBack[node] = true
}

// detectCopy returns the reason to treat the node of a session as a copy, or "" if there is none.
func (l *leader) detectCopy(s *session) (why string, verdict copyVerdict) {
	now := s.hello.Node
	if self := l.n.cfg.Self; now.ID == self.ID && now.Boot != self.Boot {
		return fmt.Sprintf("this data dir is a copy: node %s runs at %s", self.Name, self.Address), isCopy
	}
	known, ok := nodeRecord(l.n.rep.m, now.ID)
	if ok && known.Boot != "" && known.Boot != now.Boot && known.State != fsm.NodeGone {
		if !s.hello.Lineage.Has(known.BootSeq, known.Boot) {
			return describeOutdatedDir(known, now.Address)
		}
		// If the machine was copied while it was running, the copy is a valid successor of the current
		// start. But a node that was really restarted elsewhere has closed its old session, or sends
		// nothing in it.
		c := l.contacts[now.ID]
		if c != nil && c.session != nil && known.Address != now.Address && time.Since(c.lastSeen) < 3*l.n.times.Ping {
			return fmt.Sprintf("node %s still runs at %s; if this data dir is a copy, give this machine one of its own", known.Name, known.Address), mayBeGenuine
		}
	}
	if err := l.n.starts.Check(now.ID, s.start); err != nil {
		return fmt.Sprintf("%v; join as a new node", err), mayBeGenuine
	}
	return "", mayBeGenuine
}

// describeOutdatedDir explains the refusal of a data dir at an address, which has not been through the recorded start of its
// node.
func describeOutdatedDir(known fsm.Node, address string) (why string, verdict copyVerdict) {
	switch {
	case address == known.Address:
		return fmt.Sprintf("this data dir was put back to a snapshot or a backup: it is older than the last start of node %s", known.Name), wasPutBack
	case known.State != fsm.NodeAlive:
		return fmt.Sprintf("this data dir is a copy: node %s has last run at %s", known.Name, known.Address), isCopy
	}
	return fmt.Sprintf("this data dir is a copy: node %s runs at %s", known.Name, known.Address), isCopy
}

// notifyAccepted calls Config.Accepted, at most once.
func (n *Node) notifyAccepted() {
	if n.cfg.Accepted != nil {
		n.acceptedOnce.Do(n.cfg.Accepted)
	}
}

// checkRaftPeer checks a new raft connection: the other end must be the genuine start of its node.
func (n *Node) checkRaftPeer(conn net.Conn) error {
	if err := n.checkNotCopy(conn); err != nil {
		return err
	}
	c := conn.(*mux.Conn)
	known, ok := nodeRecord(n.rep.m, c.Peer())
	named := !ok || known.Boot == "" || c.Start().Boot == bootNumber(known.Boot)
	if named || sameHost(c.RemoteAddr().String(), known.Address) {
		return nil
	}
	if l := n.leading.Load(); l != nil && l.replicas.halted.Load() == nil && n.hasMajorityWithout(known.ID) {
		return fmt.Errorf("cannot use raft with node %s yet: its new start is not in the log", known.ID)
	}
	return nil
}

func sameHost(a, b string) bool {
	hostA, _, _ := net.SplitHostPort(a)
	hostB, _, _ := net.SplitHostPort(b)
	return hostA == hostB
}

// checkNotCopy returns an error if the other end of a raft connection is known to be a copy of a node.
func (n *Node) checkNotCopy(conn net.Conn) error {
	c := conn.(*mux.Conn)
	known, ok := nodeRecord(n.rep.m, c.Peer())
	start := c.Start()
	if !ok || known.Boot == "" || start.Boot == 0 || start.Boot == bootNumber(known.Boot) {
		return nil
	}
	if start.Seq == known.BootSeq || n.starts.isKnownCopy(&known, start.Boot) {
		return fmt.Errorf("cannot use raft with a copy of node %s, which runs at %s", known.ID, known.Address)
	}
	if slices.ContainsFunc(n.cfg.Gossip.Members(), func(m gossip.Member) bool { return m.NodeID == known.ID && m.Conflict }) {
		return fmt.Errorf("cannot use raft with node %s: a copy of its data dir runs as well; stop one of them", known.ID)
	}
	return nil
}

// hasMajorityWithout reports whether this leader and its recent followers are a majority of the voters
// without the node id.
func (n *Node) hasMajorityWithout(id string) bool {
	voters, follow := n.voters(), 0
	since := time.Now().Add(-n.times.Lease)
	for _, s := range voters {
		if string(s.ID) != id && (string(s.ID) == n.cfg.Self.ID || n.transport.FollowedSince(s.ID, n.raft.CurrentTerm(), since)) {
			follow++
		}
	}
	return follow > len(voters)/2
}

// addressOf returns the current address of a node's cluster port: from gossip, or else from the state.
// It returns "" if neither has one. The address of a copy of the node is ignored.
func (n *Node) addressOf(id string) string {
	known, _ := nodeRecord(n.rep.m, id)
	members := n.cfg.Gossip.Members()
	i := slices.IndexFunc(members, func(m gossip.Member) bool { return m.NodeID == id && m.ClusterAddr != "" })
	if i < 0 {
		return known.Address
	}
	m := members[i]
	follows := !m.Conflict && m.BootSeq > known.BootSeq && !m.Lineage.Lacks(known.BootSeq, known.Boot)
	if known.Address == "" || known.Boot == "" || m.BootID == known.Boot || follows {
		return m.ClusterAddr
	}
	return known.Address
}
