package cluster

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
)

// replica implements raft.FSM with an fsm.Machine, and notifies watchers of each change. An entry or
// snapshot that the machine cannot apply is fatal: a node that skipped one would differ from the others.
// A replica that is found to differ keeps applying entries, so that its state can be compared with the
// state that replaces it (repair.go).
type replica struct {
	m        *fsm.Machine
	fatal    func(error)
	applied  func(index, term uint64, data []byte) // may be nil
	store    *raftstore.Store                      // nil: the state is not compared with the log
	restored *raft.SnapshotMeta                    // the last restored snapshot, until it is checked (rollback.go)

	changing sync.Mutex    // held while raft or a repair changes m
	diverged chan struct{} // capacity 1: this replica was found to differ

	mu sync.Mutex
	// rosterChanged is signaled when roster is replaced. It has capacity 1.
	rosterChanged chan struct{}
	roster        *fsm.Roster
	watch         chan struct{}    // closed at the next change
	saved         *pendingSnapshot // the last snapshot that raft requested

	changed time.Time // when watch was last closed
}

func newReplica(fatal func(error)) *replica {
	return &replica{m: fsm.New(), fatal: fatal, watch: make(chan struct{}), diverged: make(chan struct{}, 1), rosterChanged: make(chan struct{}, 1)}
}

// Apply implements raft.FSM. It returns a []fsm.Result or an error.
func (r *replica) Apply(l *raft.Log) any {
	r.changing.Lock()
	if err := r.rollBackIfContradicted(l.Index); err != nil {
		r.changing.Unlock()
		r.fatal(err)
		return err
	}
	results, err := r.m.Apply(l.Index, l.Data)
	r.changing.Unlock()
	if errors.As(err, new(*fsm.Diverged)) {
		r.requestRepair()
	} else if err != nil {
		r.fatal(err)
		return err
	}
	if r.applied != nil {
		r.applied(l.Index, l.Term, l.Data)
	}
	r.notifyWatchers()
	return results
}

func (r *replica) requestRepair() { wait.Wake(r.diverged) }

// Watch returns a channel that is closed at the next change of the state.
func (r *replica) Watch() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.watch
}

func (r *replica) notifyWatchers() {
	r.mu.Lock()
	defer r.mu.Unlock()
	close(r.watch)
	r.watch, r.changed = make(chan struct{}), time.Now()
	if now := r.m.Roster(); now != r.roster {
		r.roster = now
		wait.Wake(r.rosterChanged)
	}
}

// Snapshot implements raft.FSM. It captures the state now, so what Persist writes later cannot be newer
// than its index. A state that is or may be wrong is never written to disk: the log is kept, and after a
// restart the difference is found again.
func (r *replica) Snapshot() (raft.FSMSnapshot, error) {
	r.changing.Lock()
	defer r.changing.Unlock()
	if r.m.Odd() != nil || r.m.Split() > 0 {
		return nil, raft.ErrNothingNewToSnapshot
	}
	return r.captureSnapshot()
}

func (r *replica) captureSnapshot() (raft.FSMSnapshot, error) {
	i := &pendingSnapshot{image: r.m.Image(), done: make(chan struct{})}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.saved = i
	return i, nil
}

// Restore implements raft.FSM. It first waits until raft can no longer record the previous
// state as its newest snapshot.
func (r *replica) Restore(rc io.ReadCloser) error {
	defer rc.Close()
	r.mu.Lock()
	saved := r.saved
	r.mu.Unlock()
	if saved != nil {
		saved.discard()
	}
	r.changing.Lock()
	defer r.changing.Unlock()
	err := r.m.RestoreFrom(rc)
	if err == nil {
		err = r.recordRestoredSnapshot()
	}
	if err != nil {
		err = fmt.Errorf("cannot restore the state from a snapshot: %w", err)
		r.fatal(err)
		return err
	}
	r.notifyWatchers()
	return nil
}
