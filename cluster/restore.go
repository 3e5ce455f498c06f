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
	"github.com/selfware/selfware/internal/wire/savedstate"
)

// restoreTimeout is how long the followers may take to receive a restored state.
const restoreTimeout = time.Minute

// RestoreSnapshot replaces the state of all replicas with a saved one. Leader only.
//
// Epochs and cluster time continue from the current state, in a new generation, so that no run of the
// discarded time can be mistaken for a run of the restored state. Exclusive children that are not where
// the restored state has them start only after the leases of the discarded time have expired. If the
// state was saved in another cluster, this cluster keeps its identity and its nodes, and gets the trees
// (fsm.Machine.Successor).
//
// The leader has the new state at once and then sends it to the others. They may take so long to write
// it that another leader is elected meanwhile; then RestoreSnapshot waits for the result. After
// ErrUncertain the restore may still happen. After any other error nothing was done.
func (n *Node) RestoreSnapshot(ctx context.Context, data []byte) error {
	return n.restoreState(ctx, data, fsm.Resealed{})
}

// RestoreWithSecrets is like RestoreSnapshot for the state of another cluster, and restores its secrets
// in the same step. Package unseal reads them from the state.
func (n *Node) RestoreWithSecrets(ctx context.Context, data []byte, secrets map[string][]byte) error {
	if err := n.awaitFirstKeys(ctx); err != nil {
		return err
	}
	n.sealSlot <- struct{}{}
	defer func() { <-n.sealSlot }()
	var values fsm.Resealed
	var err error
	if len(secrets) > 0 {
		values.Secrets, err = n.sealSecrets(secrets)
	}
	if err != nil {
		return err
	}
	return n.restoreState(ctx, data, values)
}

func (n *Node) restoreState(ctx context.Context, data []byte, values fsm.Resealed) error {
	l := n.leading.Load()
	if l == nil {
		return n.notLeaderError()
	}
	// A leader that is cut off would be the only one with the restored state.
	if err := n.confirmLeadership(ctx, l); err != nil {
		return err
	}
	// Stop renewing leases before reading the time. Then every renewed lease began before that time, and
	// expires within the quarantine that the restored state sets.
	if !n.restoring.CompareAndSwap(0, 1) {
		return fmt.Errorf("cannot restore the snapshot: another restore is under way (%w)", ErrBusy)
	}
	before := n.generation()
	err := n.installRestoredState(l, data, values, callerOf(ctx))
	after := n.generation()
	if after != before {
		l.advanceClusterTime(n.stateClock())
	}
	n.restoring.Store(0)
	if err == nil || after != before {
		l.sendToLoop(sessionEvent{restored: true})
	}
	switch {
	case err == nil:
		return nil
	case after != before:
		return n.awaitRestoreResult(ctx, n.raft.AppliedIndex(), after, err)
	case errors.Is(err, raft.ErrRaftShutdown):
		return fmt.Errorf("%w (%v)", ErrUncertain, err)
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return n.notLeaderError()
	}
	return err
}

func (n *Node) installRestoredState(l *leader, data []byte, values fsm.Resealed, by string) error {
	var wait time.Duration
	n.rep.m.View(func(v fsm.View) { wait = longestLease(v, n.times) })
	state, err := n.rep.m.Successor(values, by, data, l.clusterTime(), wait)
	if err != nil {
		return err
	}
	saved, err := savedstate.Describe(state)
	if err != nil {
		return err
	}
	// Raft continues after this index. So new epochs are greater than those in the state, even if the
	// state was saved in a cluster with a longer log.
	meta := &raft.SnapshotMeta{Version: raft.SnapshotVersionMax, Size: int64(len(state)), Index: saved.Index}
	n.cfg.Store.Restoring(l.term)
	if err := n.raft.Restore(meta, io.NopCloser(bytes.NewReader(state)), restoreTimeout); err != nil {
		return fmt.Errorf("cannot restore the snapshot: %w", err)
	}
	return nil
}

// advanceClusterTime moves cluster time forward to at, if it is earlier. A state from another cluster
// may have a later clock. Without this step, cluster time would stand still until it had caught up.
func (l *leader) advanceClusterTime(at time.Duration) {
	if ahead := at - l.clusterTime(); ahead > 0 {
		l.baseTime.Add(int64(ahead))
	}
}

func (n *Node) stateClock() (at time.Duration) {
	n.rep.m.View(func(v fsm.View) { at = v.Clock() })
	return at
}

func (n *Node) generation() (g uint64) {
	n.rep.m.View(func(v fsm.View) { g = v.Generation() })
	return g
}

// awaitRestoreResult finds out whether a restore took effect after raft returned the error why. The
// restore ended at index, created generation, and left a gap in the log. The function waits until the
// log continues. A leader that does not have the restored state fills the gap or sends its own snapshot,
// and this node's state is then rolled back (rollback.go).
func (n *Node) awaitRestoreResult(ctx context.Context, index, generation uint64, why error) error {
	ctx, cancel := context.WithTimeout(ctx, restoreTimeout)
	defer cancel()
	if n.pollUntil(ctx, func() bool { return n.raft.AppliedIndex() > index }) {
		hole := errors.Is(n.cfg.Store.GetLog(index, new(raft.Log)), raft.ErrLogNotFound)
		switch now := n.generation(); {
		case hole && now == generation:
			return nil
		case !hole || now < generation:
			return n.notLeaderError()
		}
	}
	return fmt.Errorf("cannot tell whether all nodes get the restored state: %w (%v)", ErrUncertain, why)
}

// SaveSnapshot returns the whole current state in the form that RestoreSnapshot takes. Leader only.
func (n *Node) SaveSnapshot(ctx context.Context) ([]byte, error) {
	if err := n.Verify(ctx); err != nil {
		return nil, err
	}
	return n.rep.m.Snapshot()
}
