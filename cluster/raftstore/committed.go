package raftstore

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"sync/atomic"
)

// committedIndex is the last entry that raft knew to be committed. Raft itself forgets this at every
// restart, and learns it again from the next leader. The file allows showing the state while there is no
// leader. It is written without fsync: after a power failure it may name an older entry, which is also
// committed.
type committedIndex struct {
	path string // empty: in memory
	at   atomic.Uint64
}

const committedFile = "committed"

func (c *committedIndex) loadFrom(dir string) {
	c.path = filepath.Join(dir, committedFile)
	sealed, err := os.ReadFile(c.path)
	if err != nil {
		return
	}
	if val, err := stripChecksum(committedFile, sealed); err == nil && len(val) == 8 {
		c.at.Store(binary.BigEndian.Uint64(val))
	}
}

// Committed returns the last entry that NoteCommitted has recorded, in this run or before; 0 if
// there is none.
func (s *Store) Committed() uint64 { return s.committed.at.Load() }

// NoteCommitted records that the log is committed up to an entry. Only one goroutine may call it. Errors
// are ignored, because the value is used only for display.
func (s *Store) NoteCommitted(index uint64) {
	c := &s.committed
	if index <= c.at.Load() {
		return
	}
	c.at.Store(index)
	if c.path == "" {
		return
	}
	f, err := os.OpenFile(c.path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return
	}
	_, _ = f.WriteAt(prependChecksum(committedFile, encodeUint64(index)), 0)
	_ = f.Close()
}
