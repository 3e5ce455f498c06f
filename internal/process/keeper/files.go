package keeper

import (
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// maxUnparked is how many files are collected before they are parked together. Thus a child that keeps
// crashing never waits for the parking thread.
const maxUnparked = 12

// storedFile is an open file that the keeper stores for the next agent. It has a descriptor in one of
// two descriptor tables, or in both; -1 means none. Its fields are guarded by fileStore.mu.
type storedFile struct {
	fd     int // in the table of the process
	parked int // in the table of the parking thread
}

// fileStore holds all stored files. A fork copies the whole descriptor table, and the exec closes the
// descriptors one by one. With two pipes for each child, every start would be slower than the one
// before. So the files are parked in another table (park.go), and fetched back for a new agent or
// binary. A file that cannot be parked stays in the table of the process.
type fileStore struct {
	pins atomic.Int32 // calls of fetchAndPin that unpin has not followed yet

	mu       sync.Mutex // files are closed under it, so never take it under processTable.mu while deadlines are watched
	unparked map[*storedFile]bool
	parked   map[*storedFile]bool // files that have no fd
	dropped  []int                // descriptors that the parking thread must close
	thread   *parkingThread       // nil until it is needed
	refused  bool                 // the kernel does not give a thread its own table
}

func newFileStore() *fileStore {
	return &fileStore{unparked: make(map[*storedFile]bool), parked: make(map[*storedFile]bool)}
}

// add takes ownership of descriptors.
func (s *fileStore) add(fds ...int) []*storedFile {
	s.mu.Lock()
	defer s.mu.Unlock()
	added := make([]*storedFile, len(fds))
	for i, fd := range fds {
		added[i] = &storedFile{fd: fd, parked: -1}
		s.unparked[added[i]] = true
	}
	return added
}

// dropFiles closes files. Parked files stay open until closeDropped is called.
func (s *fileStore) dropFiles(some ...*storedFile) {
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

func (s *fileStore) closeDropped() {
	s.mu.Lock()
	dropped, thread := s.dropped, s.thread
	s.dropped = nil
	s.mu.Unlock()
	if len(dropped) > 0 {
		thread.runOnThread(func() { closeAll(dropped) })
	}
}

// needsTidying reports whether parkIfNeeded or closeDropped has work to do.
func (s *fileStore) needsTidying() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.dropped) > 0 || s.shouldPark()
}

// shouldPark reports whether it is time to park files. The caller holds mu.
func (s *fileStore) shouldPark() bool {
	return len(s.unparked) >= maxUnparked && s.pins.Load() == 0 && !s.refused
}

// parkIfNeeded moves the files out of the descriptor table of the process, unless there are only a few.
// Only the main thread calls it. An error says why no file will ever be parked.
func (s *fileStore) parkIfNeeded() error {
	s.mu.Lock()
	more := s.shouldPark()
	s.mu.Unlock()
	if more && s.thread == nil {
		thread, err := startParkingThread()
		s.mu.Lock()
		s.thread, s.refused = thread, err != nil
		s.mu.Unlock()
		if err != nil {
			return err
		}
	}
	for more {
		s.mu.Lock() // for one batch only, since messages from the agent wait meanwhile
		more = s.pins.Load() == 0 && s.parkBatch() && len(s.unparked) > 0
		s.mu.Unlock()
	}
	return nil
}

// parkBatch parks one batch of files, and reports whether it succeeded. The caller holds mu.
func (s *fileStore) parkBatch() bool {
	batch := pickFileBatch(s.unparked)
	fresh := slices.DeleteFunc(slices.Clone(batch), func(f *storedFile) bool { return f.parked >= 0 })
	copies, err := s.thread.copyToThread(descriptorsOf(fresh))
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
		s.unparked = make(map[*storedFile]bool) // a map that was once large is slow to iterate
	}
	return true
}

// fetchAndPin gives all files a descriptor in the table of the process. They keep it until unpin is
// called, which the caller must do even after an error.
func (s *fileStore) fetchAndPin() (err error) {
	s.pins.Add(1)
	for more := true; more && err == nil; {
		s.mu.Lock()
		more = len(s.parked) > 0
		if more {
			err = s.fetchBatch()
		}
		s.mu.Unlock()
	}
	return err
}

// fetchBatch fetches one batch of parked files. The caller holds mu.
func (s *fileStore) fetchBatch() error {
	batch := pickFileBatch(s.parked)
	parked := make([]int, len(batch))
	for i, f := range batch {
		parked[i] = f.parked
	}
	copies, err := s.thread.copyFromThread(parked)
	for i, fd := range copies {
		batch[i].fd, s.unparked[batch[i]] = fd, true
		delete(s.parked, batch[i])
	}
	return err
}

func (s *fileStore) unpin() { s.pins.Add(-1) }

// descriptorsOf returns the descriptors of files. Call it under fileStore.mu, or between fetchAndPin and
// unpin. The result ends before the first file that could not be fetched, because an agent identifies
// the files by their position.
func descriptorsOf(some []*storedFile) (fds []int) {
	for _, f := range some {
		if f.fd < 0 {
			break
		}
		fds = append(fds, f.fd)
	}
	return fds
}

func pickFileBatch(set map[*storedFile]bool) (batch []*storedFile) {
	for f := range set {
		batch = append(batch, f)
		if len(batch) == maxFDsPerMessage {
			break
		}
	}
	return batch
}
