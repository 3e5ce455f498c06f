package keeper

import (
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// maxUnparked is how many files are collected before they are parked together. So a child that keeps
// crashing never waits for the parking thread.
const maxUnparked = 12

// file is an open file that the keeper stores for the next agent. It has a descriptor in one of two
// tables, or in both; -1 = none. Its fields are under files.mu.
type file struct {
	fd     int // in the table of the process
	parked int // in that of the parking thread
}

// files are all stored files. A fork copies the whole table of descriptors, and the exec closes them one
// by one: with two pipes for each child, every start would be slower than the one before. So they are
// parked in another table (park.go), and fetched for a new agent or binary. What cannot be parked stays.
type files struct {
	pins atomic.Int32 // calls of fetch without their release

	mu       sync.Mutex // not taken under procs.mu while deadlines are watched: files are closed under it
	unparked map[*file]bool
	parked   map[*file]bool // those without an fd
	dropped  []int          // for the parking thread to close
	thread   *parking       // nil until it is needed
	refused  bool           // the kernel gives no thread a table of its own
}

func newFiles() *files {
	return &files{unparked: make(map[*file]bool), parked: make(map[*file]bool)}
}

// add takes over descriptors.
func (s *files) add(fds ...int) []*file {
	s.mu.Lock()
	defer s.mu.Unlock()
	added := make([]*file, len(fds))
	for i, fd := range fds {
		added[i] = &file{fd: fd, parked: -1}
		s.unparked[added[i]] = true
	}
	return added
}

// drop closes files. Those that are parked stay open until closeDropped.
func (s *files) drop(some ...*file) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range some {
		if f.fd >= 0 {
			unix.Close(f.fd)
		}
		if f.parked >= 0 {
			s.dropped = append(s.dropped, f.parked)
		}
		delete(s.unparked, f)
		delete(s.parked, f)
	}
}

func (s *files) closeDropped() {
	s.mu.Lock()
	dropped, thread := s.dropped, s.thread
	s.dropped = nil
	s.mu.Unlock()
	if len(dropped) > 0 {
		thread.do(func() { closeAll(dropped) })
	}
}

// untidy tells whether park or closeDropped have something to do.
func (s *files) untidy() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.dropped) > 0 || s.crowded()
}

// crowded tells whether it is time to park. Under mu.
func (s *files) crowded() bool {
	return len(s.unparked) >= maxUnparked && s.pins.Load() == 0 && !s.refused
}

// park takes the files out of the table of the process, unless they are few. It is for the main thread.
// An error says why none will ever be parked.
func (s *files) park() error {
	s.mu.Lock()
	more := s.crowded()
	s.mu.Unlock()
	if more && s.thread == nil {
		thread, err := startParking()
		s.mu.Lock()
		s.thread, s.refused = thread, err != nil
		s.mu.Unlock()
		if err != nil {
			return err
		}
	}
	for more {
		s.mu.Lock() // for one batch only: messages of the agent wait meanwhile
		more = s.pins.Load() == 0 && s.parkBatch() && len(s.unparked) > 0
		s.mu.Unlock()
	}
	return nil
}

// parkBatch parks some files, and tells whether it could. Under mu.
func (s *files) parkBatch() bool {
	batch := batchOf(s.unparked)
	fresh := slices.DeleteFunc(slices.Clone(batch), func(f *file) bool { return f.parked >= 0 })
	copies, err := s.thread.copyIn(descriptorsOf(fresh))
	if err != nil {
		return false
	}
	for i, f := range fresh {
		f.parked = copies[i]
	}
	for _, f := range batch {
		unix.Close(f.fd)
		f.fd, s.parked[f] = -1, true
		delete(s.unparked, f)
	}
	if len(s.unparked) == 0 {
		s.unparked = make(map[*file]bool) // one that has been large is slow to walk
	}
	return true
}

// fetch gives all files a descriptor in the table of the process. They keep it until release, which must
// follow also after an error.
func (s *files) fetch() (err error) {
	s.pins.Add(1)
	for more := true; more && err == nil; {
		s.mu.Lock()
		if more = len(s.parked) > 0; more {
			err = s.fetchBatch()
		}
		s.mu.Unlock()
	}
	return err
}

// fetchBatch fetches some files. Under mu.
func (s *files) fetchBatch() error {
	batch := batchOf(s.parked)
	parked := make([]int, len(batch))
	for i, f := range batch {
		parked[i] = f.parked
	}
	copies, err := s.thread.copyOut(parked)
	for i, fd := range copies {
		batch[i].fd, s.unparked[batch[i]] = fd, true
		delete(s.parked, batch[i])
	}
	return err
}

func (s *files) release() { s.pins.Add(-1) }

// descriptorsOf may be called under mu, or between fetch and release. The result ends before a file that
// could not be fetched, since an agent knows them by their place.
func descriptorsOf(some []*file) (fds []int) {
	for _, f := range some {
		if f.fd < 0 {
			break
		}
		fds = append(fds, f.fd)
	}
	return fds
}

func batchOf(set map[*file]bool) (batch []*file) {
	for f := range set {
		if batch = append(batch, f); len(batch) == maxRights {
			break
		}
	}
	return batch
}
