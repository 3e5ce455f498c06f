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
// The machine of a stopped node is copied, and both are started: two processes with one id, one
// key and one log. If one member took the first for the true node and another member the second,
// there would be two majorities. So there is one decision for all, made in the log: the start that
// the state has for a node is its true one. Another start can only follow it if its data dir has
// had that start (package lineage); of two that can, the first one that is committed wins.
//
// A leader's raft talks to a node that comes back with another address only once its start is in the
// log, unless the entry needs it: the other voters are no majority, or replicas differ. Without a
// leader a new start takes part at once, unless gossip sees a copy.

// refuseCopy refuses a node that is a copy of another one, and tells whether it did. While replicas
// differ, this one may be wrong, so nobody is refused for good.
func (l *leader) refuseCopy(s *session) bool {
	why, forGood := l.isCopy(s)
	forGood = forGood && l.halted.Load() == nil
	if why == "" {
		l.n.starts.note(s.hello.Node.ID, s.start)
		return false
	}
	s.put(func(o *outbox) { o.refused, o.left, o.copied = why, forGood, forGood })
	return true
}

// isCopy says why the node of a session is a copy of another one; empty if it is not. If it is one
// for good, it must stop.
func (l *leader) isCopy(s *session) (why string, forGood bool) {
	now := s.hello.Node
	if self := l.n.cfg.Self; now.ID == self.ID && now.Boot != self.Boot {
		return fmt.Sprintf("this data dir is a copy: node %s runs at %s", self.Name, self.Address), true
	}
	known, ok := enteredIn(l.n.rep.m, now.ID)
	if ok && known.Boot != "" && known.Boot != now.Boot && known.State != fsm.NodeGone {
		if !s.hello.Lineage.Has(known.BootSeq, known.Boot) {
			return fmt.Sprintf("this data dir is a copy: node %s runs at %s", known.Name, known.Address), true
		}
		// If the machine was copied while it ran, the copy follows the present start. A node that was
		// really restarted elsewhere has ended its last session, or is silent there.
		c := l.contacts[now.ID]
		if c != nil && c.session != nil && known.Address != now.Address && time.Since(c.heard) < 3*l.n.times.Ping {
			return fmt.Sprintf("node %s still runs at %s; if this data dir is a copy, give this machine one of its own", known.Name, known.Address), false
		}
	}
	if err := l.n.starts.Check(now.ID, s.start); err != nil {
		return fmt.Sprintf("%v; join as a new node", err), false
	}
	return "", false
}

// accepted tells the node that the cluster has accepted this start.
func (n *Node) accepted() {
	if n.cfg.Accepted != nil {
		n.acceptedOnce.Do(n.cfg.Accepted)
	}
}

// trueStart checks a new connection of raft: the other end must be the node's true start.
func (n *Node) trueStart(conn net.Conn) error {
	if err := n.noCopy(conn); err != nil {
		return err
	}
	c := conn.(*mux.Conn)
	known, ok := enteredIn(n.rep.m, c.Peer())
	named := !ok || known.Boot == "" || c.Start().Boot == bootNumber(known.Boot)
	if named || sameHost(c.RemoteAddr().String(), known.Address) {
		return nil
	}
	if l := n.leading.Load(); l != nil && l.halted.Load() == nil && n.majorityWithout(known.ID) {
		return fmt.Errorf("cannot use raft with node %s yet: its new start is not in the log", known.ID)
	}
	return nil
}

func sameHost(a, b string) bool {
	hostA, _, _ := net.SplitHostPort(a)
	hostB, _, _ := net.SplitHostPort(b)
	return hostA == hostB
}

// noCopy refuses a connection of raft if the other end is a copy of a node, as far as is known.
func (n *Node) noCopy(conn net.Conn) error {
	c := conn.(*mux.Conn)
	known, ok := enteredIn(n.rep.m, c.Peer())
	start := c.Start()
	if !ok || known.Boot == "" || start.Boot == 0 || start.Boot == bootNumber(known.Boot) {
		return nil
	}
	if start.Seq == known.BootSeq || n.starts.isCopy(&known, start.Boot) {
		return fmt.Errorf("cannot use raft with a copy of node %s, which runs at %s", known.ID, known.Address)
	}
	if slices.ContainsFunc(n.cfg.Gossip.Members(), func(m gossip.Member) bool { return m.NodeID == known.ID && m.Conflict }) {
		return fmt.Errorf("cannot use raft with node %s: a copy of its data dir runs as well; stop one of them", known.ID)
	}
	return nil
}

// majorityWithout reports whether this leader's followers are a majority even without one node.
func (n *Node) majorityWithout(id string) bool {
	voters, follow := n.voters(), 0
	since := time.Now().Add(-n.times.Lease)
	for _, s := range voters {
		if string(s.ID) != id && (string(s.ID) == n.cfg.Self.ID || n.transport.FollowedSince(s.ID, n.raft.CurrentTerm(), since)) {
			follow++
		}
	}
	return follow > len(voters)/2
}

// address is the present address of a node's cluster port: from gossip or, if gossip does not know
// it, from the state. Empty if neither knows it. A copy of the node does not count.
func (n *Node) address(id string) string {
	known, _ := enteredIn(n.rep.m, id)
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
