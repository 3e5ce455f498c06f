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

// entryLog stores the entries. It is either bolt or the write-ahead log.
type entryLog interface {
	bounds() logBounds
	GetLog(index uint64, l *raft.Log) error
	StoreLogs(logs []*raft.Log) error
	DeleteRange(from, to uint64) error
}

// disk is the store in a folder. Everything is in raft.db, unless version 0.2 has moved the log to a
// write-ahead log that has not been converted yet (convert.go).
type disk struct {
	dir       string
	deletions atomic.Uint64 // finished calls of DeleteRange

	converter       sync.WaitGroup     // the goroutine that converts in the background
	cancelConverter context.CancelFunc // nil if there was nothing to convert

	mu       sync.RWMutex // shared by all reads and writes; the end of a conversion excludes them
	db       *bolt
	wal      *wal      // nil if the log is in raft.db
	replaced ioCounter // what was written to the files that a conversion has replaced
	closed   bool
}

// openDisk verifies and opens a store. Without a logger it opens it read-only.
func openDisk(dir string, log *slog.Logger) (*disk, fileContents, error) {
	path, readOnly := filepath.Join(dir, walDir), log == nil
	lost := fmt.Errorf("%s, which has the votes, is missing or older than the folder %s", fileName, walDir)
	if pathExists(path) && checkStoreExists(dir) != nil {
		return nil, fileContents{}, unusableLogError(dir, lost)
	}
	db, contents, err := openBolt(dir, log)
	if err != nil {
		return nil, contents, err
	}
	d := &disk{dir: dir, db: db}
	switch _, moved := contents.conf[keyMoved]; {
	case moved:
		err = d.openMovedLog(readOnly, &contents)
	case pathExists(path):
		err = unusableLogError(dir, lost)
	case !readOnly:
		err = removeLeftovers(dir)
	}
	if err != nil {
		db.Close()
		return nil, contents, err
	}
	return d, contents, nil
}

// removeLeftovers removes what an interrupted conversion, or an interrupted move by version 0.2, has left
// beside a raft.db that holds the log.
func removeLeftovers(dir string) error {
	// If a power failure undid the rename of raft.db, the segments would be needed again.
	if err := syncDirs(dir); err != nil {
		return describeWriteError("raft log", dir, err)
	}
	_ = os.RemoveAll(filepath.Join(dir, stagedDir)) // a failure only wastes space
	_ = os.Remove(filepath.Join(dir, tempFileName))
	return nil
}

// openMovedLog opens the write-ahead log, which a crash may have left in stagedDir.
func (d *disk) openMovedLog(readOnly bool, contents *fileContents) (err error) {
	path, staged := filepath.Join(d.dir, walDir), filepath.Join(d.dir, stagedDir)
	switch {
	case pathExists(path) || !pathExists(staged):
	case readOnly:
		path = staged
	default:
		if err = syncDirs(d.dir); err == nil {
			err = os.Rename(staged, path)
		}
	}
	if err == nil {
		d.wal, err = openWAL(path, readOnly, contents)
	}
	switch {
	case errors.Is(err, os.ErrNotExist) && readOnly:
		return fmt.Errorf("cannot read raft log in %s: it needs the whole folder %s beside %s (%w)", d.dir, walDir, fileName, err)
	case errors.Is(err, os.ErrNotExist):
		return unusableLogError(d.dir, fmt.Errorf("a part of the folder %s is missing (%w)", walDir, err))
	case err != nil:
		return describeOpenError(d.dir, readOnly, err)
	case !readOnly:
		d.db.reserve.allocateForValues()
	}
	return nil
}

// openStopped opens the store of a stopped node read-only. No node can open it meanwhile.
func openStopped(dir string) (*disk, fileContents, error) {
	if err := checkStoreExists(dir); err != nil {
		return nil, fileContents{}, err
	}
	return openDisk(dir, nil)
}

func checkStoreExists(dir string) error {
	if fi, err := os.Stat(filepath.Join(dir, fileName)); err != nil || fi.Size() == 0 {
		return fmt.Errorf("no raft log in %s (%v)", dir, err)
	}
	return nil
}

func pathExists(path string) bool {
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

// writeStats returns the syncs and the bytes written since the store was opened.
func (d *disk) writeStats() (syncs, bytes uint64) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.writeStatsLocked()
}

func (d *disk) writeStatsLocked() (syncs, bytes uint64) {
	syncs, bytes = d.db.writeStats()
	if d.wal != nil {
		syncs, bytes = syncs+d.wal.counts.syncs.Load(), bytes+d.wal.counts.bytes.Load()
	}
	return syncs + d.replaced.syncs.Load(), bytes + d.replaced.bytes.Load()
}

func (d *disk) activeLog() entryLog {
	if d.wal != nil {
		return d.wal
	}
	return d.db
}

func (d *disk) bounds() logBounds {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.activeLog().bounds()
}

// FirstIndex implements raft.LogStore.
func (d *disk) FirstIndex() (uint64, error) { return d.bounds().first, nil }

// LastIndex implements raft.LogStore.
func (d *disk) LastIndex() (uint64, error) { return d.bounds().last, nil }

// GetLog implements raft.LogStore.
func (d *disk) GetLog(index uint64, l *raft.Log) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.activeLog().GetLog(index, l)
}

// StoreLog implements raft.LogStore.
func (d *disk) StoreLog(l *raft.Log) error { return d.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore.
func (d *disk) StoreLogs(logs []*raft.Log) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.activeLog().StoreLogs(logs)
}

// DeleteRange implements raft.LogStore.
func (d *disk) DeleteRange(from, to uint64) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	defer d.deletions.Add(1)
	return d.activeLog().DeleteRange(from, to)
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
func (d *disk) SetUint64(k []byte, val uint64) error { return d.Set(k, encodeUint64(val)) }

// GetUint64 implements raft.StableStore.
func (d *disk) GetUint64(k []byte) (uint64, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.db.GetUint64(k)
}
