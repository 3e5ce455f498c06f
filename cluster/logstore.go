package cluster

import "time"

// ObserveLogWrites has f called with the duration of each write of this node's raft log, including
// its sync. Raft waits for f. It replaces the function of an earlier call.
func (n *Node) ObserveLogWrites(f func(took time.Duration)) { n.cfg.Store.ObserveWrites(f) }

// LogWritten returns how often this node has synced its raft log since it started, and how many bytes it
// has written to the log.
func (n *Node) LogWritten() (syncs, bytes uint64) { return n.cfg.Store.Written() }
