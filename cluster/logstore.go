package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/selfware/selfware/cluster/raftstore"
)

const (
	// walLevel is the level from which no node can go back to a version without the write-ahead log.
	walLevel = 1
	// The pauses of moveLog: between two looks at the level, and after a move that failed.
	levelPause, movePause = 100 * time.Millisecond, 10 * time.Minute
)

// moveLog moves this node's log to the write-ahead log as soon as its replica is at walLevel.
func (n *Node) moveLog(ctx context.Context) {
	for n.cfg.Store.CanMoveLog() && ctx.Err() == nil {
		changed, pause := n.Watch(), levelPause
		if n.level() >= walLevel {
			pause = n.tryMoveLog(ctx)
		} else {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

// tryMoveLog returns how long to wait before another attempt.
func (n *Node) tryMoveLog(ctx context.Context) time.Duration {
	err := n.cfg.Store.MoveLog(ctx)
	switch {
	case err == nil || ctx.Err() != nil:
		return 0
	case errors.Is(err, raftstore.ErrMoveAgain):
		return compactEvery
	}
	n.log.Warn("the raft log stays in raft.db for now, where writes take longer", "why", err)
	return movePause
}

// ObserveLogWrites has f called with the duration of each write of this node's raft log, including
// its sync. Raft waits for f. It replaces the function of an earlier call.
func (n *Node) ObserveLogWrites(f func(took time.Duration)) { n.cfg.Store.ObserveWrites(f) }

// LogWritten returns the number of syncs of this node's write-ahead log and the bytes written to it, since
// its start. Both are 0 at level 0.
func (n *Node) LogWritten() (syncs, bytes uint64) { return n.cfg.Store.Written() }
