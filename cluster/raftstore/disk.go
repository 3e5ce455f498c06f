package raftstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// entryLog is where the entries are: bolt, or the write-ahead log.
type entryLog interface {
	tail() tail
	GetLog(index uint64, l *raft.Log) error
	StoreLogs(logs []*raft.Log) error
	DeleteRange(from, to uint64) error
}

// disk is the store in a folder. Everything is in raft.db, unless version 0.2 has moved the log to a
// write-ahead log and that is not converted yet (convert.go).
type disk struct {
	dir       string
	deletions atomic.Uint64 // finished calls of DeleteRange

	converter       sync.WaitGroup     // the goroutine that converts in the background
	cancelConverter context.CancelFunc // nil if there was nothing to convert

	mu     sync.RWMutex // shared by all reads and writes; the end of a conversion excludes them
	db     *bolt
	wal    *wal   // nil if the log is in raft.db
	before counts // what was written to the files that a conversion has replaced
	closed bool
}

// openDisk verifies and opens a store. Without a logger it opens it read-only.
func openDisk(dir string, log *slog.Logger) (*disk, contentsOf, error) {
	path, readOnly := filepath.Join(dir, walDir), log == nil
	lost := fmt.Errorf("%s, which has the votes, is missing or older than the folder %s", fileName, walDir)
	if exists(path) && hasStore(dir) != nil {
		return nil, contentsOf{}, unusable(dir, lost)
	}
	db, has, err := openBolt(dir, log)
	if err != nil {
		return nil, has, err
	}
	d := &disk{dir: dir, db: db}
	switch _, moved := has.conf[keyMoved]; {
	case moved:
		err = d.openMoved(readOnly, &has)
	case exists(path):
		err = unusable(dir, lost)
	case !readOnly:
		err = removeLeftovers(dir)
	}
	if err != nil {
		db.Close()
		return nil, has, err
	}
	return d, has, nil
}

// removeLeftovers removes what an interrupted conversion, or an interrupted move by version 0.2, has left
// beside a raft.db that holds the log.
func removeLeftovers(dir string) error {
	// If a power failure undid the rename of raft.db, the segments would be needed again.
	if err := syncDirs(dir); err != nil {
		return explain("raft log", dir, err)
	}
	_ = os.RemoveAll(filepath.Join(dir, stagedDir)) // they only take room
	_ = os.Remove(filepath.Join(dir, newName))
	return nil
}

// openMoved opens the write-ahead log, which a crash may have left in stagedDir.
func (d *disk) openMoved(readOnly bool, has *contentsOf) (err error) {
	path, staged := filepath.Join(d.dir, walDir), filepath.Join(d.dir, stagedDir)
	switch {
	case exists(path) || !exists(staged):
	case readOnly:
		path = staged
	default:
		if err = syncDirs(d.dir); err == nil {
			err = os.Rename(staged, path)
		}
	}
	if err == nil {
		d.wal, err = openWAL(path, readOnly, has)
	}
	switch {
	case errors.Is(err, os.ErrNotExist) && readOnly:
		return fmt.Errorf("cannot read raft log in %s: it needs the whole folder %s beside %s (%w)", d.dir, walDir, fileName, err)
	case errors.Is(err, os.ErrNotExist):
		return unusable(d.dir, fmt.Errorf("a part of the folder %s is missing (%w)", walDir, err))
	case err != nil:
		return cannotOpen(d.dir, readOnly, err)
	case !readOnly:
		d.db.room.keepForValues()
	}
	return nil
}

// openStopped opens the store of a stopped node read-only. No node can open it meanwhile.
func openStopped(dir string) (*disk, contentsOf, error) {
	if err := hasStore(dir); err != nil {
		return nil, contentsOf{}, err
	}
	return openDisk(dir, nil)
}

func hasStore(dir string) error {
	if fi, err := os.Stat(filepath.Join(dir, fileName)); err != nil || fi.Size() == 0 {
		return fmt.Errorf("no raft log in %s (%v)", dir, err)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Close cancels a conversion that is under way and closes the files. Further calls do nothing.
func (d *disk) Close() (err error) {
	if d.cancelConverter != nil {
		d.cancelConverter()
		d.converter.Wait()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.wal != nil && !d.closed {
		err = d.wal.Close()
	}
	d.closed = true
	return errors.Join(err, d.db.Close())
}

// written returns the syncs and the bytes written since the store was opened.
func (d *disk) written() (syncs, bytes uint64) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.writtenLocked()
}

func (d *disk) writtenLocked() (syncs, bytes uint64) {
	syncs, bytes = d.db.written()
	if d.wal != nil {
		syncs, bytes = syncs+d.wal.counts.syncs.Load(), bytes+d.wal.counts.bytes.Load()
	}
	return syncs + d.before.syncs.Load(), bytes + d.before.bytes.Load()
}

func (d *disk) log() entryLog {
	if d.wal != nil {
		return d.wal
	}
	return d.db
}

func (d *disk) tail() tail {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.log().tail()
}

// FirstIndex implements raft.LogStore.
func (d *disk) FirstIndex() (uint64, error) { return d.tail().first, nil }

// LastIndex implements raft.LogStore.
func (d *disk) LastIndex() (uint64, error) { return d.tail().last, nil }

// GetLog implements raft.LogStore.
func (d *disk) GetLog(index uint64, l *raft.Log) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.log().GetLog(index, l)
}

// StoreLog implements raft.LogStore.
func (d *disk) StoreLog(l *raft.Log) error { return d.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore.
func (d *disk) StoreLogs(logs []*raft.Log) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.log().StoreLogs(logs)
}

// DeleteRange implements raft.LogStore.
func (d *disk) DeleteRange(from, to uint64) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	defer d.deletions.Add(1)
	return d.log().DeleteRange(from, to)
}

// Set implements raft.StableStore.
func (d *disk) Set(k, val []byte) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.db.Set(k, val)
}

// Get implements raft.StableStore.
func (d *disk) Get(k []byte) ([]byte, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.db.Get(k)
}

// SetUint64 implements raft.StableStore.
func (d *disk) SetUint64(k []byte, val uint64) error { return d.Set(k, key(val)) }

// GetUint64 implements raft.StableStore.
func (d *disk) GetUint64(k []byte) (uint64, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.db.GetUint64(k)
}
