package cluster

import (
	"errors"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/priority"
)

// pendingSnapshot is a state that raft writes to a snapshot in the background. If raft installs another
// snapshot meanwhile and finishes the older one last, it forgets the index of the newer one. A leader
// then sends the newer snapshot to a follower again and again, and a follower refuses all later entries
// (raft#248). So writing and installing must not overlap.
type pendingSnapshot struct {
	image *fsm.Image

	mu      sync.Mutex
	writing bool
	stale   bool          // the state has been replaced since
	done    chan struct{} // closed when raft has finished the snapshot or given up
}

var errStaleSnapshot = errors.New("another snapshot has replaced the state; raft will try again later")

// Persist writes the state to a snapshot sink.
func (i *pendingSnapshot) Persist(sink raft.SnapshotSink) error {
	i.mu.Lock()
	stale := i.stale
	i.writing = !stale
	i.mu.Unlock()
	if stale {
		return errStaleSnapshot // raft cancels the sink
	}
	if err := i.image.Encode(priority.BulkWriter(sink)); err != nil {
		_ = sink.Cancel()
		return err
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot. Raft calls it last, whether or not Persist was called.
func (i *pendingSnapshot) Release() {
	i.image.Release()
	close(i.done)
}

// discard returns when raft can no longer record this state as its newest snapshot. If writing
// has not begun, it must not wait: raft needs its main loop to begin, and that loop is
// installing the other snapshot.
func (i *pendingSnapshot) discard() {
	i.mu.Lock()
	i.stale = true
	writing := i.writing
	i.mu.Unlock()
	if writing {
		<-i.done
	}
}
