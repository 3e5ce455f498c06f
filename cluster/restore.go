package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
)

// restoreTime is how long the followers may take to receive a restored state.
const restoreTime = time.Minute

// RestoreSnapshot replaces the state of all replicas with a saved one. Leader only.
//
// Epochs and cluster time continue from the present state, in a new generation, so that no run
// of the discarded time can be mistaken for a run of the restored state. Exclusive children
// that are not where the restored state has them start only after the leases of the discarded
// time have expired. If the state was saved in another cluster, this one keeps its identity and its
// nodes, and gets the trees (fsm.Machine.Successor).
//
// The leader has the new state at once and then sends it to the others. They may take so long
// to write it that another leader is elected meanwhile; then RestoreSnapshot waits for the
// result. After ErrUncertain the restore may still happen. After any other error nothing was
// done.
func (n *Node) RestoreSnapshot(ctx context.Context, data []byte) error {
	l := n.leading.Load()
	if l == nil {
		return n.notLeader()
	}
	// A leader that is cut off would be the only one with the restored state.
	if err := n.confirm(ctx, l); err != nil {
		return err
	}
	if err := n.initialized(ctx, l); err != nil {
		return err
	}
	// Stop renewing leases before reading the time: so every lease that was renewed began
	// before it, and expires within the quarantine that the restored state sets.
	if !n.restoring.CompareAndSwap(0, 1) {
		return fmt.Errorf("cannot restore the snapshot: another restore is under way (%w)", ErrBusy)
	}
	before := n.generation()
	err := n.restore(l, data, callerOf(ctx))
	after := n.generation()
	if after != before {
		l.advance(n.clock())
	}
	n.restoring.Store(0)
	if err == nil || after != before {
		l.tell(sessionNews{restored: true})
	}
	switch {
	case err == nil:
		return nil
	case after != before:
		return n.outcome(ctx, n.raft.AppliedIndex(), after, err)
	case errors.Is(err, raft.ErrRaftShutdown):
		return fmt.Errorf("%w (%v)", ErrUncertain, err)
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return n.notLeader()
	}
	return err
}

// initialized waits until a new cluster has its id, which is in the first entry of its log.
func (n *Node) initialized(ctx context.Context, l *leader) error {
	for {
		changed, id := n.rep.Watch(), ""
		n.rep.m.View(func(v fsm.View) { id = v.ClusterID() })
		if id != "" {
			return nil
		}
		select {
		case <-changed:
		case <-l.ctx.Done():
			return n.notLeader()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (n *Node) restore(l *leader, data []byte, by string) error {
	var wait time.Duration
	n.rep.m.View(func(v fsm.View) { wait = longestLease(v) })
	encodedState, err := n.rep.m.SuccessorBy(by, data, l.now(), wait)
	if err != nil {
		return err
	}
	saved, err := fsm.Describe(encodedState)
	if err != nil {
		return err
	}
	// Raft goes on after this index. So epochs made from now on are greater than those in the state,
	// also if it was saved in a cluster with a longer log.
	meta := &raft.SnapshotMeta{Version: raft.SnapshotVersionMax, Size: int64(len(encodedState)), Index: saved.Index}
	n.cfg.Store.Restoring(l.term)
	if err := n.raft.Restore(meta, io.NopCloser(bytes.NewReader(encodedState)), restoreTime); err != nil {
		return fmt.Errorf("cannot restore the snapshot: %w", err)
	}
	return nil
}

// advance sets cluster time forward if it is earlier than at. The state of another cluster brings
// its time along, and without this, time would stand still until the present one reaches it.
func (l *leader) advance(at time.Duration) {
	if ahead := at - l.now(); ahead > 0 {
		l.base.Add(int64(ahead))
	}
}

func (n *Node) clock() (at time.Duration) {
	n.rep.m.View(func(v fsm.View) { at = v.Clock() })
	return at
}

func (n *Node) generation() (g uint64) {
	n.rep.m.View(func(v fsm.View) { g = v.Generation() })
	return g
}

// outcome waits until the log continues after a restore that ended at index and created a
// generation, and returns the result. The restore has left a gap in the log. A leader that does
// not have the restored state fills the gap or sends its own snapshot, and this node's state
// goes back (rollback.go).
func (n *Node) outcome(ctx context.Context, index, generation uint64, why error) error {
	ctx, cancel := context.WithTimeout(ctx, restoreTime)
	defer cancel()
	if n.await(ctx, func() bool { return n.raft.AppliedIndex() > index }) {
		hole := errors.Is(n.cfg.Store.GetLog(index, new(raft.Log)), raft.ErrLogNotFound)
		switch now := n.generation(); {
		case hole && now == generation:
			return nil
		case !hole || now < generation:
			return n.notLeader()
		}
	}
	return fmt.Errorf("cannot tell whether all nodes get the restored state: %w (%v)", ErrUncertain, why)
}
