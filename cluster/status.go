package cluster

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/gossip"
)

// Progress is how far a raft server has copied the log, as the leader sees it.
type Progress struct {
	// Behind is the number of entries that the server is not known to have. A healthy server is a few
	// entries behind during writes, and catches up a moment later.
	Behind uint64
	// Known is false if the server has not answered this leader yet. It may then have more entries than
	// Behind suggests.
	Known bool
	// Silent is the time since the server last answered a raft request.
	Silent time.Duration
}

// Progress returns the progress of the other raft servers by node id. Only the leader knows it;
// elsewhere it is nil.
func (n *Node) Progress() map[string]Progress {
	l := n.leading.Load()
	if l == nil {
		return nil
	}
	all, last := make(map[string]Progress), n.raft.LastIndex()
	for _, s := range n.Servers() {
		if s.ID == raft.ServerID(n.cfg.Self.ID) {
			continue
		}
		f := n.transport.Follower(s.ID)
		p := Progress{Behind: last, Silent: time.Since(l.began)}
		if f.Heard.After(l.began) {
			p.Silent = time.Since(f.Heard)
		}
		if f.Term == l.term {
			p.Behind, p.Known = last-min(last, f.Match), true
		}
		all[string(s.ID)] = p
	}
	return all
}

// Ages returns the time since this node's replica last changed, and the time since the node last had
// contact with a leader. Neither depends on the wall clock. Each is 0 if the event never happened.
func (n *Node) Ages() (entry, leader time.Duration) {
	n.rep.mu.Lock()
	changed := n.rep.changed
	n.rep.mu.Unlock()
	if !changed.IsZero() {
		entry = time.Since(changed)
	}
	if heard := n.raft.LastContact(); !heard.IsZero() && !n.Leads() {
		leader = time.Since(heard)
	}
	return entry, leader
}

// Term returns the current raft term.
func (n *Node) Term() uint64 { return n.raft.CurrentTerm() }

// Members returns the members that gossip knows.
func (n *Node) Members() []gossip.Member { return n.cfg.Gossip.Members() }
