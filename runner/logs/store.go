package logs

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// maxOpenLogs bounds the log files that are open at once.
const maxOpenLogs = 512

// Streams are the names of the two streams of each log.
var Streams = [2]string{"stdout", "stderr"}

// Store writes what comes out of many pipes into files, all with one goroutine.
// See the package comment.
type Store struct {
	root *os.Root
	max  int64
	keep int
	log  *slog.Logger
	pipe *Poller
	done chan struct{} // closed by Stop

	wakeTidy  chan struct{}
	senders   sync.WaitGroup // to log systems
	ending    sync.Mutex     // held while ends are written
	following atomic.Int32

	mu        sync.Mutex
	stopped   time.Time // zero until Stop
	nextID    uint64
	streams   map[uint64]*Stream
	logs      map[string]*childLog // by name, those that are acquired
	ended     []*childLog          // acquired for an end that waits
	untidy    map[string]bool      // names with files to compress
	open      map[*file]bool       // those that hold a descriptor
	known     map[string]bool      // names that had a stream; files are made at the first byte only
	followers map[chan struct{}]string
}

// Open opens the store in dir, which it makes if need be. A file is rotated at the first
// line end beyond most bytes; keep rotated ones stay.
func Open(dir string, most int64, keep int, log *slog.Logger) (*Store, error) {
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
	return &Store{
		root: root, max: most, keep: keep, log: log, pipe: pipe, done: make(chan struct{}),
		streams: make(map[uint64]*Stream), logs: make(map[string]*childLog), open: make(map[*file]bool),
		known: make(map[string]bool), followers: make(map[chan struct{}]string),
		untidy: make(map[string]bool), wakeTidy: make(chan struct{}, 1),
	}, nil
}

// Run copies from pipes to files until Stop.
func (ls *Store) Run() {
	var tidy sync.WaitGroup
	defer tidy.Wait()
	tidy.Go(ls.tidyLoop)
	ls.pipe.Wait(func(id uint64) {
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
		ls.pipe.Close()
	}
}

// Close takes what is left in the pipes and closes the files. Call it after
// Run has ended.
func (ls *Store) Close() {
	ls.Stop()
	ls.mu.Lock()
	var left []*Stream
	for _, s := range ls.streams {
		left = append(left, s)
	}
	ls.mu.Unlock()
	for _, s := range left {
		s.cut()
	}
	ls.writeEnds()
	ls.senders.Wait()
	ls.root.Close()
}

func (ls *Store) isStopped() bool {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return !ls.stopped.IsZero()
}

// nowOrStop returns the time of Stop once that was called: deadlines do not move on from there.
func (ls *Store) nowOrStop() time.Time {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return cmp.Or(ls.stopped, time.Now())
}

// opened notes that f holds a descriptor, and makes room by closing another,
// which will be opened again when it is needed.
func (ls *Store) opened(f *file) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.open[f] = true
	if len(ls.open) <= maxOpenLogs {
		return
	}
	for other := range ls.open {
		if other.log.mu.TryLock() { // never wait: others lock in the other order
			other.closeDescriptors()
			delete(ls.open, other)
			other.log.mu.Unlock()
			return
		}
	}
}

func (ls *Store) shutOne(f *file) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	delete(ls.open, f)
}

// wrote wakes the followers of name.
func (ls *Store) wrote(name string) {
	if ls.following.Load() == 0 {
		return
	}
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for c, of := range ls.followers {
		if of == name {
			poke(c)
		}
	}
}

func poke(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default: // it has been woken already, and will look again
	}
}
