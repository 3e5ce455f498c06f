package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/link"
)

// What happens when replicas differ (P9).
//
// A replica can differ because of faulty memory, or because one build applies an entry differently from
// others. The log itself is still right; only the state computed from it is wrong. So a node whose
// replica differs from the majority's keeps its vote, its session and its children, and copies the
// leader's state. Until the copy is in place, the node makes no decisions and writes no snapshot. It
// keeps applying entries, so that both states can be compared at the same entry and the difference
// reported. A leader counts the reported hashes before it proposes a checksum. If its own replica is the
// wrong one, it hands over to a voter whose replica is right (halt.go).
//
// If the voters' replicas differ and no hash has a majority, nobody can tell which state is right. A
// checksum entry announces this to all replicas, and no leader makes decisions until a later checksum
// carries a majority's hash. Leases are still renewed, also for a node that reconnects: it is ordered to
// keep just the runs that it holds, and only if the state has each of them on that node. The claim of
// lease.go (P13) still holds: no run starts meanwhile, and a renewed lease extends only a run that the
// log has not declared over, or one that ended because its lease expired before the log said so. All
// this trusts the leader's replica as long as it has not been found to differ.

// Times and limits of repairs.
const (
	copyTimeout         = 2 * time.Minute // limit for fetching the leader's state
	copyPause           = 200 * time.Millisecond
	copyPauseMax        = time.Minute      // the longest pause between attempts
	copyPauseReset      = 10 * time.Minute // without a difference, pauses become short again after this
	saveRetryPause      = 5 * time.Second
	saveTries           = 24
	divergedReportPause = 5 * time.Second // see addReplicaReport
)

// runRepairs copies the leader's state whenever this replica is found to differ, until ctx ends. If a
// bug in this build makes the replica differ again and again, the copies slow down to one a minute.
func (n *Node) runRepairs(ctx context.Context) {
	pause, last := copyPause, time.Time{}
	for {
		select {
		case <-n.rep.diverged:
		case <-ctx.Done():
			return
		}
		if time.Since(last) > copyPauseReset {
			pause = copyPause
		}
		for said := ""; n.rep.m.Odd() != nil; pause = min(2*pause, copyPauseMax) {
			err := n.repairReplica(ctx)
			if err != nil && err.Error() != said {
				said = err.Error()
				n.log.Warn("this node's replica differs from the majority's and cannot be copied yet; its children run on", "why", err)
			}
			last = time.Now()
			if !wait.Sleep(ctx, pause) {
				return
			}
		}
	}
}

// repairReplica fetches the leader's state, replays the log on it up to this replica's current entry,
// and then replaces this replica's state.
func (n *Node) repairReplica(ctx context.Context) error {
	diverged := n.rep.m.Odd()
	if diverged == nil {
		return nil
	}
	copied, err := n.fetchLeaderState(ctx, diverged)
	if err != nil {
		return err
	}
	ours, theirs, err := n.replaceState(ctx, diverged, copied)
	if err != nil || ours == nil {
		return err
	}
	says := fmt.Sprintf("its replica differed from the majority's after log entry %d and was replaced with the leader's: %s",
		diverged.Index, cmp.Or(strings.Join(fsm.Differences(ours, theirs), "; "), "nothing differs any more"))
	n.lastDifference.Store(&says)
	n.log.Error("this node's replica matches the majority's again", "why", says)
	n.rep.notifyWatchers()
	n.wg.Go(func() { n.saveRepairedState(ctx) })
	return nil
}

// fetchLeaderState fetches the leader's state into a new machine.
func (n *Node) fetchLeaderState(ctx context.Context, diverged *fsm.Diverged) (*fsm.Machine, error) {
	id, addr := n.Leader()
	switch {
	case n.cfg.State == nil:
		return nil, errors.New("this program cannot fetch the leader's state")
	case n.rep.m.Split() > 0:
		return nil, ErrNoMajority
	case id == "" || id == n.cfg.Self.ID:
		return nil, errors.New("no other node leads at the moment")
	}
	ctx, cancel := context.WithTimeout(ctx, copyTimeout)
	defer cancel()
	data, err := n.cfg.State(ctx, id, addr)
	if err != nil {
		return nil, fmt.Errorf("cannot copy the state of the leader %s: %w", id, err)
	}
	m := fsm.New()
	if err := m.Restore(data); err != nil {
		return nil, err
	}
	// An older state may come from a time that a restore has discarded since.
	if at := appliedIndexOf(m); at < diverged.Told {
		return nil, fmt.Errorf("cannot use the state of the leader %s: it is of log entry %d, and %d is needed", id, at, diverged.Told)
	}
	return m, nil
}

func appliedIndexOf(m *fsm.Machine) (index uint64) {
	m.View(func(v fsm.View) { index = v.Index() })
	return index
}

// replaceState replaces this replica's state with the copied state as soon as both are at the same
// entry. It returns snapshots of both at that entry, or nil if raft has restored another state
// meanwhile.
func (n *Node) replaceState(ctx context.Context, diverged *fsm.Diverged, copied *fsm.Machine) (ours, theirs []byte, err error) {
	for {
		changed := n.rep.Watch()
		ours, theirs, err = n.rep.swapIfSameIndex(diverged, copied)
		if err != nil || ours != nil || n.rep.m.Odd() != diverged {
			return ours, theirs, err
		}
		if here := appliedIndexOf(n.rep.m); appliedIndexOf(copied) < here {
			// The entries are still in the log: while this replica differs, it writes no
			// snapshot.
			if err := replayEntries(n.cfg.Store, copied, appliedIndexOf(copied)+1, here); err != nil {
				return nil, nil, err
			}
			continue
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, nil, ctx.Err()
		}
	}
}

// swapIfSameIndex replaces the differing state with the copied one, if both are at the same entry.
func (r *replica) swapIfSameIndex(diverged *fsm.Diverged, copied *fsm.Machine) (ours, theirs []byte, err error) {
	r.changing.Lock()
	defer r.changing.Unlock()
	if r.m.Odd() != diverged || appliedIndexOf(r.m) != appliedIndexOf(copied) {
		return nil, nil, nil
	}
	if ours, err = r.m.Snapshot(); err != nil {
		return nil, nil, err
	}
	if theirs, err = copied.Snapshot(); err != nil {
		return nil, nil, err
	}
	r.m.Adopt(copied)
	return ours, theirs, nil
}

// replayEntries applies entries of the log to a machine, and ignores checksums that do not match.
func replayEntries(store *raftstore.Store, m *fsm.Machine, first, last uint64) error {
	return readEntries(store, first, last, func(index uint64, data []byte) error {
		if _, err := m.Apply(index, data); err != nil && !errors.As(err, new(*fsm.Diverged)) {
			return err
		}
		return nil
	})
}

// saveRepairedState writes the repaired state to disk. Until then a restart would compute the wrong
// state from the log again, and copy it again.
func (n *Node) saveRepairedState(ctx context.Context) {
	var err error
	for range saveTries {
		if err = n.raft.Snapshot().Error(); err == nil || !wait.Sleep(ctx, saveRetryPause) {
			return
		}
	}
	n.log.Warn("the copied state is not saved yet; it will be with the next snapshot", "why", err)
}

// replicaReport is what this node reports about its replica.
func (n *Node) replicaReport() link.Replica {
	r := link.Replica{Odd: n.rep.m.Odd() != nil}
	if says := n.lastDifference.Load(); says != nil {
		r.Says = *says
	}
	if r.Odd {
		r.Says = "its replica differs from the majority's and is about to be replaced with the leader's"
	}
	return r
}

// addReplicaReport adds what the leader must know about this node's replica to a message. A
// replica that differs reports its hash rarely, because each report makes a leader of an older
// version start another comparison.
func (u *uplink) addReplicaReport(up *link.Up) {
	r := u.n.replicaReport()
	if r != u.sentReplica {
		up.Replica, u.sentReplica = &r, r
	}
	sum, ok := u.n.rep.m.Sum()
	if !ok || sum.Index == u.sentSumIndex || up.Hello != nil || r.Odd && time.Since(u.sentSumAt) < divergedReportPause {
		return
	}
	up.Sum, u.sentSumIndex, u.sentSumAt = &sum, sum.Index, time.Now()
}
