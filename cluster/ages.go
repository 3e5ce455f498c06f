package cluster

import "time"

// Ages returns the time since this node's replica has last changed, and since the node has last heard
// from a leader. The wall clock has no part in them. Each is 0 if that never happened.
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
