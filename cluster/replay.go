package cluster

import (
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
)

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

// After a restart, raft applies entries only when a leader says that they are committed. So while the
// majority is away, the replica of a restarted node is as old as its last snapshot, or empty.
//
// The node's log has newer information. A leader proposes one command at a time, and proposes its first
// command only after all commands of earlier terms are committed. So every command in the log is
// committed, except perhaps the last. The last command may come from a leader that had lost its
// majority, for example to move the children of the nodes that it could no longer reach. It is therefore
// used only if the store says that it is committed.

// lastKnownTTL is how long a state that was rebuilt from the log stays in memory after its last use.
const lastKnownTTL = time.Minute

// lastKnownCache holds a state that LastKnown has rebuilt from the log.
type lastKnownCache struct {
	mu   sync.Mutex
	m    *fsm.Machine // nil: none is in memory
	next uint64       // index of the first entry that m does not include
	drop *time.Timer
}

// LastKnown returns the newest state that this node knows to be committed, and the time at which that
// state was current. The time is zero if there is no state. Use it for display while no leader is known.
// It may read the whole log, and then keeps a second state in memory for a while.
func (n *Node) LastKnown() (m *fsm.Machine, asOf time.Time) {
	next, err := n.lastCommandIndex()
	if next > 0 && next <= n.cfg.Store.Committed() {
		next++
	}
	if err == nil && next > n.raft.AppliedIndex()+1 {
		m, err = n.lastKnown.stateBefore(next, n.rep.rebuildFromLog)
	}
	if err != nil {
		n.log.Warn("cannot read the last known state from the log", "why", err)
	}
	if m == nil {
		m, asOf = n.rep.m, n.raft.LastContact()
	}
	m.View(func(v fsm.View) {
		if asOf.IsZero() && v.Wall() > 0 {
			asOf = time.UnixMilli(v.Wall())
		}
	})
	return m, asOf
}

// lastCommandIndex returns the index of the last command in the log, or 0 if the log has no command.
func (n *Node) lastCommandIndex() (uint64, error) {
	last, err := n.cfg.Store.LastIndex()
	for ; err == nil && last > 0; last-- {
		var l raft.Log
		if err = n.cfg.Store.GetLog(last, &l); err == nil && l.Type == raft.LogCommand {
			return last, nil
		}
	}
	if errors.Is(err, raft.ErrLogNotFound) { // the earlier entries are in a snapshot
		err = nil
	}
	return 0, err
}

// stateBefore returns the state before the entry with index next. Concurrent callers share one copy.
func (k *lastKnownCache) stateBefore(next uint64, rebuild func(m *fsm.Machine, next uint64) error) (*fsm.Machine, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.m == nil || k.next != next {
		m := fsm.New()
		if err := rebuild(m, next); err != nil {
			return nil, err
		}
		k.m, k.next = m, next
	}
	if k.drop != nil {
		k.drop.Stop()
	}
	k.drop = time.AfterFunc(lastKnownTTL, func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.m = nil
	})
	return k.m, nil
}
