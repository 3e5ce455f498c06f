package raftstore

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"
)

const (
	// stagedDir is the write-ahead log until the move is decided.
	stagedDir = walDir + ".new"
	// keyMoved in raft.db says that the log has moved. The first release refuses a file with a key that
	// it does not know, calls it damaged, and prints the key.
	keyMoved = "NOT damaged: this data dir is at level 1 and needs a newer selfware-node; start that, and move nothing away"
	// moveBatch is how many bytes of entries are copied with one sync.
	moveBatch = 512 << 10
)

// ErrMoveAgain: entries were deleted while MoveLog copied them.
var ErrMoveAgain = errors.New("entries were deleted meanwhile")

// CanMoveLog is true if the log is in raft.db.
func (s *Store) CanMoveLog() bool { return s.disk != nil && s.wal() == nil }

// Written returns the number of syncs of the write-ahead log and the bytes written to it, since it was
// opened. Both are 0 until the log has moved.
func (s *Store) Written() (syncs, bytes uint64) {
	if w := s.wal(); w != nil {
		return w.counts.syncs.Load(), w.counts.bytes.Load()
	}
	return 0, 0
}

func (s *Store) wal() *wal {
	if s.disk == nil {
		return nil
	}
	s.disk.mu.RLock()
	defer s.disk.mu.RUnlock()
	return s.disk.wal
}

// MoveLog moves the log from raft.db to the write-ahead log, unless it is there or in memory. After that
// the first release refuses the store. Raft may run meanwhile; it waits only for the last few syncs.
// After an error the log is where it was and the call may be repeated, unless Fatal was called.
func (s *Store) MoveLog(ctx context.Context) error {
	if s.disk == nil {
		return nil
	}
	s.disk.moving.Lock()
	defer s.disk.moving.Unlock()
	if !s.CanMoveLog() {
		return nil
	}
	m := s.newMove()
	defer m.end()
	for _, step := range m.steps(ctx) {
		if err := step(); err != nil {
			return fmt.Errorf("cannot move the raft log to %s: %w", m.path(walDir), err)
		}
	}
	return nil
}

// move copies the entries to stagedDir, and term and vote to a new bolt file that has keyMoved. The
// rename of that file to raft.db decides: after a crash before it Open removes the copies, after a
// crash behind it Open renames stagedDir. No page of the old file stays.
type move struct {
	store     *Store
	disk      *disk
	from      *bolt
	deletions uint64 // of disk, at the start
	log       *wal
	values    *bolt
	locked    bool
	decided   bool
}

func (s *Store) newMove() *move {
	return &move{store: s, disk: s.disk, from: s.disk.db, deletions: s.disk.deletions.Load()}
}

func (m *move) path(name string) string { return filepath.Join(m.disk.dir, name) }

func (m *move) steps(ctx context.Context) []func() error {
	catchUp := func() error { return m.copyEntries(ctx) }
	return []func() error{m.checkRoom, m.create, catchUp, m.verify, catchUp, m.lock, catchUp, m.copyValues, m.decide, m.finish}
}

// checkRoom keeps the move from filling the disk, and from leaving a log that has a reserve without one.
func (m *move) checkRoom() error {
	if m.disk.closed {
		return os.ErrClosed
	}
	need, room := 2*int64(m.store.Bytes(0, math.MaxUint64))+1<<20, roomOf(m.from.room.file)
	if room.upTo >= reserve {
		need += reserveFrom
	}
	if free := room.free(); free < need {
		return fmt.Errorf("that needs %d MiB on its disk, and %d are free", need>>20, free>>20)
	}
	return nil
}

func (m *move) create() (err error) {
	if err := removeStaged(m.disk.dir); err != nil {
		return err
	}
	if m.log, err = createWAL(m.path(stagedDir)); err != nil {
		return err
	}
	db, file, err := openFile(m.path(newName), false)
	if err != nil {
		return err
	}
	m.values = &bolt{db: db, room: room{file: file}}
	m.values.room.keepForValues()
	return nil
}

// removeStaged removes what a move has made before it was decided.
func removeStaged(dir string) error {
	return errors.Join(os.RemoveAll(filepath.Join(dir, stagedDir)), os.RemoveAll(filepath.Join(dir, newName)))
}

// copyEntries copies what the old log has now, and the new one has not.
func (m *move) copyEntries(ctx context.Context) error {
	for last := m.from.tail().last; m.log.tail().last < last; {
		batch, err := m.from.entriesAfter(m.log.tail().last, moveBatch)
		if err = errors.Join(m.store.guard.read("raft log", err), ctx.Err()); err != nil {
			return err
		}
		if len(batch) == 0 {
			return ErrMoveAgain
		}
		if err := m.log.StoreLogs(batch); err != nil {
			return err
		}
	}
	return nil
}

// verify reads the copy in the same way as the next start will.
func (m *move) verify() error {
	again, err := openWAL(m.log.dir, true, new(contentsOf))
	if err != nil {
		return err
	}
	return again.Close()
}

// lock makes all reads and writes wait until end.
func (m *move) lock() error {
	m.disk.mu.Lock()
	m.locked = true
	if m.disk.deletions.Load() != m.deletions {
		return ErrMoveAgain
	}
	return m.store.guard.err()
}

func (m *move) copyValues() error {
	return m.from.db.View(func(from *bbolt.Tx) error {
		return m.values.db.Update(func(tx *bbolt.Tx) error {
			to := tx.Bucket(confBucket)
			return errors.Join(from.Bucket(confBucket).ForEach(to.Put), to.Put([]byte(keyMoved), seal(keyMoved, nil)))
		})
	})
}

// decide and finish are fatal if they fail: nobody knows then which raft.db a crash would leave.
func (m *move) decide() error {
	m.decided = true
	m.disk.db, m.disk.wal = m.values, m.log
	return m.rename(newName, fileName)
}

func (m *move) finish() error {
	m.log.dir = m.path(walDir)
	return m.rename(stagedDir, walDir)
}

func (m *move) rename(from, to string) error {
	return m.store.guard.write("raft log", m.store.guard.deadline, func() error {
		if err := os.Rename(m.path(from), m.path(to)); err != nil {
			return err
		}
		return syncDirs(m.disk.dir)
	})
}

// end lets raft go on, and gives up the files that do not count.
func (m *move) end() {
	if m.locked {
		m.disk.mu.Unlock()
	}
	if m.decided {
		m.from.Close()
		return
	}
	if m.log != nil {
		m.log.Close()
	}
	if m.values != nil {
		m.values.Close()
	}
	if !m.disk.closed {
		_ = removeStaged(m.disk.dir) // or the next attempt does
	}
}
