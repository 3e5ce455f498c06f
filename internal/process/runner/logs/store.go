package logs

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/priority"
	"github.com/selfware/selfware/internal/base/wait"
)

// maxOpenLogs bounds the log files that are open at once.
const maxOpenLogs = 512

// Streams are the names of the two streams of each log.
var Streams = [2]string{"stdout", "stderr"}

// Store copies the output of many pipes into files, with one goroutine. See the package comment.
type Store struct {
	root    *os.Root
	maxSize int64
	keep    int
	log     *slog.Logger
	poller  *Poller
	done    chan struct{} // closed by Stop

	// Copying from the pipes and sending to log systems are bulk work. Tests replace these functions.
	restAfterCopy, restAfterSend func(began time.Time)

	wakeTidy      chan struct{}
	senders       sync.WaitGroup // the goroutines that send to log systems
	endsMu        sync.Mutex     // held while end marks are written
	followerCount atomic.Int32
	cachedOutput  atomic.Int64 // the bytes that were written since freeCache

	mu         sync.Mutex
	stopped    time.Time // zero until Stop
	nextID     uint64
	streams    map[uint64]*Stream
	logs       map[string]*childLog // the logs that are acquired, by name
	ended      []*childLog          // logs with a pending end mark; each entry holds a reference
	toCompress map[string]bool      // names of logs with files to compress
	newBounds  map[string]Config    // by the name of the log: the calls of SetMaxAge that are not stored yet
	openFiles  map[*file]bool       // the files that hold descriptors
	known      map[string]bool      // names that have had a stream and have not expired; files begin at the first byte
	followers  map[chan struct{}]string
}

// Open opens the store in dir, and creates dir if necessary. A file is rotated at the first line end
// beyond maxSize bytes, and keep rotated files are kept.
func Open(dir string, maxSize int64, keep int, log *slog.Logger) (*Store, error) {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return nil, fmt.Errorf("cannot create the log folder: %v", err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("cannot open the log folder: %v", err)
	}
	pipe, err := NewPoller("output")
	if err != nil {
		root.Close()
		return nil, err
	}
	done := make(chan struct{})
	return &Store{
		root: root, maxSize: maxSize, keep: keep, log: log, poller: pipe, done: done,
		restAfterCopy: priority.NewMeter(done).RestSince, restAfterSend: priority.NewMeter(done).RestSince,
		streams: make(map[uint64]*Stream), logs: make(map[string]*childLog), openFiles: make(map[*file]bool),
		known: make(map[string]bool), followers: make(map[chan struct{}]string),
		toCompress: make(map[string]bool), newBounds: make(map[string]Config), wakeTidy: make(chan struct{}, 1),
	}, nil
}

// Run copies from pipes to files until Stop.
func (ls *Store) Run() {
	var tidy sync.WaitGroup
	defer tidy.Wait()
	tidy.Go(ls.tidyLoop)
	ls.poller.Wait(func(id uint64) {
		defer ls.restAfterCopy(time.Now())
		ls.mu.Lock()
		s := ls.streams[id]
		ls.mu.Unlock()
		if s != nil {
			s.copyOnce()
		}
	})
}

// Stop ends Run and all followers.
func (ls *Store) Stop() {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if ls.stopped.IsZero() {
		ls.stopped = time.Now()
		close(ls.done)
		ls.poller.Close()
	}
}

// Close reads what is left in the pipes and closes the files. Call it after Run has returned.
func (ls *Store) Close() {
	ls.Stop()
	ls.mu.Lock()
	left := slices.Collect(maps.Values(ls.streams))
	ls.mu.Unlock()
	for _, s := range left {
		s.flushAndClose()
	}
	ls.saveNewBounds()
	ls.writePendingEnds()
	ls.senders.Wait()
	ls.root.Close()
}

func (ls *Store) isStopped() bool {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return !ls.stopped.IsZero()
}

// nowOrStopTime returns the current time or, after Stop, the time of Stop. That keeps deadlines from
// moving on during a shutdown.
func (ls *Store) nowOrStopTime() time.Time {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return cmp.Or(ls.stopped, time.Now())
}

// trackOpenFile records that f holds descriptors. If too many files are open, it closes another file,
// which will be reopened on demand.
func (ls *Store) trackOpenFile(f *file) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.openFiles[f] = true
	if len(ls.openFiles) <= maxOpenLogs {
		return
	}
	for other := range ls.openFiles {
		if other.log.mu.TryLock() { // never wait: other code takes the two locks in the opposite order
			other.closeDescriptors()
			delete(ls.openFiles, other)
			other.log.mu.Unlock()
			return
		}
	}
}

func (ls *Store) untrackOpenFile(f *file) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	delete(ls.openFiles, f)
}

func (ls *Store) wakeFollowers(name string) {
	if ls.followerCount.Load() == 0 {
		return
	}
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for c, of := range ls.followers {
		if of == name {
			wait.Wake(c)
		}
	}
}
