package raftstore

import (
	"math"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// entrySizes holds the size of each log entry in bytes. Raft only counts entries, but one entry may be
// ten thousand times as large as another.
type entrySizes struct {
	mu  sync.Mutex
	all []indexedSize // by index
}

type indexedSize struct {
	index uint64
	bytes int
}

func (s *entrySizes) add(logs ...*raft.Log) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range logs {
		s.all = append(s.all, indexedSize{l.Index, entrySize(l)})
	}
}

func (s *entrySizes) remove(from, to uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, func(e indexedSize) bool { return from <= e.index && e.index <= to })
}

// Bytes returns the total size of the log entries from one index to another.
func (s *Store) Bytes(from, to uint64) (sum int) {
	s.sizes.mu.Lock()
	defer s.sizes.mu.Unlock()
	for _, e := range s.sizes.all {
		if from <= e.index && e.index <= to {
			sum += e.bytes
		}
	}
	return sum
}

// Fit returns how many entries at the end of the log fit into the given number of bytes. It returns
// math.MaxUint64 if all entries fit.
func (s *Store) Fit(bytes int) (entries uint64) {
	s.sizes.mu.Lock()
	defer s.sizes.mu.Unlock()
	for _, e := range slices.Backward(s.sizes.all) {
		bytes -= e.bytes
		if bytes < 0 {
			return entries
		}
		entries++
	}
	return math.MaxUint64
}
