package cluster

import "time"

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
