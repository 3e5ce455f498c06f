package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Verify returns nil if this node's replica holds every command that any node acknowledged
// before the call: the node leads, a majority still confirms that, and it had caught up when
// its term began. A read after Verify is linearizable (P6). Otherwise the error is
// ErrNotLeader.
func (n *Node) Verify(ctx context.Context) error {
	l := n.leading.Load()
	if l == nil {
		return n.notLeaderError()
	}
	if why := l.replicas.halted.Load(); why != nil && why.diverged != nil {
		return why
	}
	return n.confirmLeadership(ctx, l)
}

// confirmLeadership proves that, at some moment after the call, no successor of l had been elected: a
// majority of the voters has answered, in l's term, requests that were sent after the call began. Raft's
// VerifyLeader is used only to send the requests at once. Its own result is not enough (see
// raftnet.FollowedSince), and it also counts servers without a vote.
//
// While raft's loop waits for a slow disk, VerifyLeader does not return. The regular heartbeats go on, and their answers
// prove just as much, so leases are still renewed.
func (n *Node) confirmLeadership(ctx context.Context, l *leader) error {
	since := time.Now()
	defer n.transport.HurryHeartbeats()()
	tick := time.NewTicker(n.times.Tick)
	defer tick.Stop()
	done := make(chan error, 1)
	for asking := false; ; {
		if !asking && !n.verifyCalls.tryStart(func() { done <- n.raft.VerifyLeader().Error() }) {
			return n.notLeaderError()
		}
		var err error
		select {
		case err = <-done:
			asking = false
		case <-tick.C:
			asking = true
		case <-ctx.Done():
			return fmt.Errorf("cannot verify the leader: %w", ctx.Err())
		}
		// The term must not have changed. Had this node lost and regained the leadership in
		// between, its replica could lack what the other leader acknowledged.
		if err != nil || n.leading.Load() != l || n.raft.CurrentTerm() != l.term {
			return n.notLeaderError()
		}
		if n.majorityFollowedSince(l.term, since) {
			return nil
		}
	}
}

// verifyCalls tracks the VerifyLeader calls that raft has not answered. Raft answers all of them
// while its loop runs, and none once it is shut down. So Run waits for the answers before it
// shuts raft down.
type verifyCalls struct {
	mu     sync.Mutex
	closed bool
	wg     sync.WaitGroup
}

// tryStart runs call in a goroutine, or returns false if the node is shutting down.
func (a *verifyCalls) tryStart(call func()) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.closed {
		a.wg.Go(call)
	}
	return !a.closed
}

// closeAndWait refuses new calls and waits for the running ones. If raft's loop hangs, the shutdown
// waits for it.
func (a *verifyCalls) closeAndWait() {
	a.mu.Lock()
	a.closed = true
	a.mu.Unlock()
	a.wg.Wait()
}

// majorityFollowedSince reports whether a majority of the voters, counting this node, has followed this
// node in term since the given time.
func (n *Node) majorityFollowedSince(term uint64, since time.Time) bool {
	return n.majorityFollowedWithout("", term, since)
}

// majorityFollowedWithout is like majorityFollowedSince, for the voters that remain if id is removed.
func (n *Node) majorityFollowedWithout(id raft.ServerID, term uint64, since time.Time) bool {
	voters := slices.DeleteFunc(n.voters(), func(s raft.Server) bool { return s.ID == id })
	votes := 0
	for _, s := range voters {
		votes += boolToInt(s.ID == raft.ServerID(n.cfg.Self.ID) || n.transport.FollowedSince(s.ID, term, since))
	}
	return 2*votes > len(voters)
}
