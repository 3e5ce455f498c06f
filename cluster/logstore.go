package cluster

import "time"

// ObserveLogWrites registers f to be called with the duration of each write to this node's raft log,
// including the sync. Raft waits for f to return. A later call replaces f.
func (n *Node) ObserveLogWrites(f func(took time.Duration)) { n.cfg.Store.ObserveWrites(f) }

// LogWritten returns how often this node has synced its raft log since it started, and how many bytes it
// has written to the log.
func (n *Node) LogWritten() (syncs, bytes uint64) { return n.cfg.Store.Written() }
