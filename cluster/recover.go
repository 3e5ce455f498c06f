package cluster

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftnet"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
)

// Recover makes a node the only voter of its cluster. Use it when the majority is lost permanently. The
// node must not be running.
//
// Entries that were not committed yet become committed, and entries that only the lost nodes had are
// gone. Recover raises the generation, so that no epoch is ever used twice. Exclusive children start
// only after every lease that the lost leader may have renewed has expired. Every other node must join
// again with an empty data dir.
func Recover(store *raftstore.Store, id, addr string) error {
	m := &recoveryReplica{replica: newReplica(func(error) {})}
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(id)
	c.Logger = raftnet.Logger(nil)
	_, trans := raft.NewInmemTransport(raft.ServerAddress(addr))
	only := raft.Configuration{Servers: []raft.Server{{ID: c.LocalID, Address: raft.ServerAddress(addr)}}}
	err := raft.RecoverCluster(c, m, store, store, store.Snapshots(), trans, only)
	if err = errors.Join(err, m.failed); err != nil {
		return fmt.Errorf("cannot recover the cluster: %w", err)
	}
	return nil
}

// recoveryReplica is a temporary replica. It replays the log and raises the generation in the snapshot
// that RecoverCluster writes.
type recoveryReplica struct {
	*replica
	failed error
}

// Apply implements raft.FSM. A state that differs from what the lost majority had is no reason
// to stop: it is the only one left.
func (r *recoveryReplica) Apply(l *raft.Log) any {
	if _, err := r.m.Apply(l.Index, l.Data); err != nil && !errors.As(err, new(*fsm.Diverged)) {
		r.failed = errors.Join(r.failed, err)
	}
	return nil
}

// Snapshot implements raft.FSM.
func (r *recoveryReplica) Snapshot() (raft.FSMSnapshot, error) {
	if r.failed != nil {
		return nil, r.failed
	}
	var wait time.Duration
	r.m.View(func(v fsm.View) { wait = longestLease(v) })
	r.m.Raise(wait)
	return r.captureSnapshot()
}

// Replay returns the state that a store holds: its last snapshot and all entries after it,
// committed or not. It does not change the store.
func Replay(store *raftstore.Store) (*fsm.Machine, error) {
	return ReplayTo(store, math.MaxUint64)
}

// ReplayTo is like Replay but stops after the entry upTo. It fails if the last snapshot is
// newer.
func ReplayTo(store *raftstore.Store, upTo uint64) (*fsm.Machine, error) {
	m := fsm.New()
	return m, ReadLog(store, m, upTo, func(index uint64, data []byte) error {
		_, err := m.Apply(index, data)
		return err
	})
}

// ReadLog restores the last snapshot of a store into m, then calls each for every later entry
// that carries commands, up to upTo. It does not change the store, and fails if the snapshot is
// newer than upTo.
func ReadLog(store *raftstore.Store, m *fsm.Machine, upTo uint64, each func(index uint64, data []byte) error) error {
	from, err := loadLatestSnapshot(store, m)
	if err != nil {
		return err
	}
	if from > upTo {
		return fmt.Errorf("cannot go back to index %d: the last snapshot is of %d", upTo, from)
	}
	last, err := store.LastIndex()
	if err != nil {
		return fmt.Errorf("cannot read the log: %w", err)
	}
	first, err := store.FirstIndex()
	if err != nil {
		return fmt.Errorf("cannot read the log: %w", err)
	}
	return readEntries(store, max(first, from+1), min(last, upTo), each)
}

func readEntries(store *raftstore.Store, first, last uint64, each func(index uint64, data []byte) error) error {
	for i := first; i <= last && i > 0; i++ {
		var l raft.Log
		if err := store.GetLog(i, &l); err != nil {
			return fmt.Errorf("cannot read log entry %d: %w", i, err)
		}
		if l.Type != raft.LogCommand {
			continue
		}
		if err := each(l.Index, l.Data); err != nil {
			return err
		}
	}
	return nil
}

func loadLatestSnapshot(store *raftstore.Store, m *fsm.Machine) (index uint64, err error) {
	metas, err := store.Snapshots().List()
	if err != nil || len(metas) == 0 {
		return 0, err
	}
	return metas[0].Index, loadSnapshot(store, m, metas[0].ID)
}

func loadSnapshot(store *raftstore.Store, m *fsm.Machine, id string) error {
	_, rc, err := store.Snapshots().Open(id)
	if err != nil {
		return fmt.Errorf("cannot open snapshot %s: %w", id, err)
	}
	return (&replica{m: m, fatal: func(error) {}, watch: make(chan struct{})}).Restore(rc)
}
