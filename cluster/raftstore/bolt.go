package raftstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// The buckets that raft-boltdb creates. confBucket stays so small that bolt keeps it in the root page.
var (
	logBucket  = []byte("logs")
	confBucket = []byte("conf")
)

// markIndex is the key of the end mark: a special log entry after all others that says where the log
// ends. It is written in the same transaction as the last entry.
const markIndex = math.MaxUint64

// keyTail is part of the checksum of the end mark.
const keyTail = "selfware.Log"

// knownKeys are the keys that confBucket may hold. Any other key means that the file is damaged.
var knownKeys = map[string]bool{
	"CurrentTerm": true, keyVoteTerm: true, keyVoteCand: true, keyVote: true, keySnapshot: true, keyMoved: true,
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// logBounds says where the log begins and ends. sum is the checksum of the last entry. Each checksum
// covers the checksum of the previous entry, and so on back to the first.
type logBounds struct {
	first, last uint64
	sum         uint32
}

// bolt stores the log and raft's values through raft-boltdb and adds checksums. Every entry and value
// has a checksum that is verified at each read. The checksums of the entries form a chain, whose end is
// in the end mark. See verify.go.
type bolt struct {
	db      *raftboltdb.BoltStore
	commits atomic.Uint64 // transactions since the file was opened

	mu            sync.RWMutex
	reserve       spaceReserve
	currentBounds logBounds
	boundsFile    boundsFile
}

var (
	// ErrInUse: another process has the store open.
	ErrInUse = errors.New("is in use by another process")
	// errNotFound has the text by which raft recognizes a missing key.
	errNotFound = errors.New("not found")
)

// openBolt verifies the whole file, shrinks it if worthwhile, and opens it. Without a logger it
// opens the file read-only.
func openBolt(dir string, log *slog.Logger) (*bolt, fileContents, error) {
	path, readOnly := filepath.Join(dir, fileName), log == nil
	if !readOnly {
		if err := createDBFile(dir); err != nil {
			return nil, fileContents{}, describeWriteError("raft log", dir, err)
		}
	}
	contents, err := lockAndVerify(path)
	if err == nil && !readOnly {
		if err := shrinkIfMostlyFree(dir, contents); err != nil {
			log.Warn("cannot shrink the file of the raft log", "why", err)
		}
	}
	if err == nil {
		var b *bolt
		if b, err = openBoltFile(path, readOnly); err == nil {
			b.currentBounds = contents.bounds
			if !readOnly {
				b.startRecordingBounds(dir)
			}
			return b, contents, nil
		}
	}
	return nil, contents, describeOpenError(dir, readOnly, err)
}

// describeOpenError wraps err with an explanation for the operator of why the store does not open.
func describeOpenError(dir string, readOnly bool, err error) error {
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("data dir %s %w", dir, ErrInUse)
	case errors.Is(err, errDamaged):
		return unusableLogError(dir, err)
	case readOnly:
		return fmt.Errorf("cannot read raft log in %s: %w", dir, err)
	}
	return describeWriteError("raft log", dir, err)
}

func unusableLogError(dir string, why error) error {
	return fmt.Errorf("cannot use the raft log in %s: %w; move the directory away and join as a new node", dir, why)
}

// createDBFile creates raft.db if it is missing or empty. The file appears complete or not at all. On a
// full disk bbolt itself would leave a partial file, which looks like a damaged log.
func createDBFile(dir string) error {
	path, next := filepath.Join(dir, fileName), filepath.Join(dir, tempFileName)
	if fi, err := os.Stat(path); err == nil && fi.Size() > 0 || err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	os.Remove(next) // left by a crash during an earlier attempt
	db, err := openBoltFile(next, false)
	if err == nil {
		err = db.Close()
	}
	if err == nil {
		err = os.Rename(next, path)
	}
	if err != nil {
		os.Remove(next)
		return err
	}
	return syncDirs(dir)
}

// openBoltFile opens a file with raft-boltdb, without verifying it.
func openBoltFile(path string, readOnly bool) (b *bolt, err error) {
	b = new(bolt)
	b.db, err = raftboltdb.New(raftboltdb.Options{
		Path:                    path,
		BoltOptions:             boltOptions(readOnly, &b.reserve.file),
		MsgpackUseNewTimeFormat: true,
	})
	if err != nil {
		return nil, err
	}
	if err := checkNotReplaced(b.reserve.file, path); err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

// boltOptions returns the options for bbolt. When bbolt opens its file, they store it in *file.
func boltOptions(readOnly bool, file **os.File) *bbolt.Options {
	return &bbolt.Options{
		OpenFile: func(name string, flag int, mode os.FileMode) (_ *os.File, err error) {
			*file, err = os.OpenFile(name, flag, mode)
			return *file, err
		},
		Timeout:        lockTimeout, // zero would wait for ever
		NoFreelistSync: true,        // otherwise each commit rewrites the list of free pages
		FreelistType:   bbolt.FreelistMapType,
		ReadOnly:       readOnly,
	}
}

// checkNotReplaced fails if another process has replaced the file while this process waited for the
// lock.
func checkNotReplaced(f *os.File, path string) error {
	opened, err1 := f.Stat()
	now, err2 := os.Stat(path)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	if !os.SameFile(opened, now) {
		return bolterrors.ErrTimeout
	}
	return nil
}

// startRecordingBounds writes the bounds file in dir, now and after each write. Call it once the file
// is named raft.db.
func (b *bolt) startRecordingBounds(dir string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.boundsFile = createBoundsFile(dir, b.reserve.file)
	b.boundsFile.record(b.currentBounds)
}

func (b *bolt) Close() error {
	// Wait for a write to finish its record, while this process still has the lock on the file.
	b.mu.Lock()
	defer b.mu.Unlock()
	b.boundsFile.close()
	return b.db.Close()
}

func (b *bolt) bounds() logBounds {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.currentBounds
}

// GetLog implements raft.LogStore.
func (b *bolt) GetLog(index uint64, l *raft.Log) error {
	if index == markIndex {
		return raft.ErrLogNotFound
	}
	_, err := b.readEntry(index, l)
	return err
}

// readEntry reads an entry and returns its checksum.
func (b *bolt) readEntry(index uint64, l *raft.Log) (sum uint32, err error) {
	var stored raft.Log
	if err := b.db.GetLog(index, &stored); err != nil {
		return 0, err
	}
	_, sum, err = stripChainChecksums(index, &stored)
	*l = stored
	return sum, err
}

// StoreLogs implements raft.LogStore. Raft deletes old entries before it writes others with the
// same index.
func (b *bolt) StoreLogs(logs []*raft.Log) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	next := b.currentBounds
	chained := make([]*raft.Log, 0, len(logs)+1)
	for _, l := range logs {
		prev := uint32(0) // after the gap that an installed snapshot leaves
		switch {
		case l.Index <= next.last:
			return fmt.Errorf("cannot write entry %d: the log reaches entry %d", l.Index, next.last)
		case l.Index == next.last+1:
			prev = next.sum
		}
		if next.first == 0 {
			next.first = l.Index
		}
		c := addChainChecksums(l, prev)
		next.last, next.sum = l.Index, storedChecksum(c)
		chained = append(chained, c)
	}
	if err := b.storeWithReserve(append(chained, next.endMark())...); err != nil {
		return err
	}
	b.currentBounds = next
	b.boundsFile.record(next)
	return nil
}

// storeWithReserve writes entries in one transaction, after it has topped up the reserved disk space.
func (b *bolt) storeWithReserve(logs ...*raft.Log) error {
	b.reserve.topUp(usedBytes(b.reserve.file))
	b.commits.Add(1)
	return b.db.StoreLogs(logs)
}

// writeStats returns the syncs and the bytes of all transactions since the file was opened. A
// transaction writes and syncs the pages that it has allocated, and then one meta page.
func (b *bolt) writeStats() (syncs, bytes uint64) {
	commits, stats := b.commits.Load(), b.db.Stats()
	return 2 * commits, uint64(stats.TxStats.GetPageAlloc()) + commits*uint64(os.Getpagesize())
}

// DeleteRange implements raft.LogStore. The end mark is written first, so that after a crash
// there may be more entries than the mark says, but never fewer.
func (b *bolt) DeleteRange(from, to uint64) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	next, err := b.boundsAfterDelete(from, to)
	if err == nil {
		err = b.storeWithReserve(next.endMark())
	}
	if err == nil {
		b.commits.Add(1)
		err = b.db.DeleteRange(from, min(to, markIndex-1))
	}
	if err == nil {
		b.currentBounds = next
		b.boundsFile.record(next)
	}
	return err
}

// boundsAfterDelete returns the bounds that the log will have after a range is deleted.
func (b *bolt) boundsAfterDelete(from, to uint64) (logBounds, error) {
	next := b.currentBounds
	switch {
	case from <= next.first && to >= next.last:
		return logBounds{}, nil
	case from <= next.first:
		for next.first = max(to+1, next.first); ; next.first++ {
			if _, err := b.readEntry(next.first, &raft.Log{}); !errors.Is(err, raft.ErrLogNotFound) {
				return next, err // found; an installed snapshot leaves a gap before it
			}
		}
	case to >= next.last:
		for next.last = min(from-1, next.last); ; next.last-- {
			var err error
			if next.sum, err = b.readEntry(next.last, &raft.Log{}); !errors.Is(err, raft.ErrLogNotFound) {
				return next, err
			}
		}
	}
	return next, nil
}

// Set implements raft.StableStore.
func (b *bolt) Set(k, val []byte) error {
	if !knownKeys[string(k)] || string(k) == keyMoved {
		return fmt.Errorf("cannot store %q: it is no key of raft's", k)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.commits.Add(1)
	if err := b.db.Set(k, prependChecksum(string(k), val)); err != nil {
		return err
	}
	b.boundsFile.record(b.currentBounds)
	return nil
}

// Get implements raft.StableStore.
func (b *bolt) Get(k []byte) ([]byte, error) {
	sealed, err := b.db.Get(k)
	if err != nil {
		return nil, err
	}
	return stripChecksum(string(k), sealed)
}

// GetUint64 implements raft.StableStore.
func (b *bolt) GetUint64(k []byte) (uint64, error) {
	val, err := b.Get(k)
	if err != nil {
		return 0, err
	}
	if len(val) != 8 {
		return 0, fmt.Errorf("%w: %s has %d bytes", errDamaged, k, len(val))
	}
	return binary.BigEndian.Uint64(val), nil
}

func encodeUint64(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }

// prependChecksum puts a checksum of key and value in front of the value.
func prependChecksum(k string, val []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, checksumOf([]byte(k), val)), val...)
}

// stripChecksum checks the checksum and returns a copy of the value.
func stripChecksum(k string, sealed []byte) ([]byte, error) {
	if len(sealed) < 4 || binary.BigEndian.Uint32(sealed) != checksumOf([]byte(k), sealed[4:]) {
		return nil, fmt.Errorf("%w: the checksum of %s is wrong", errDamaged, k)
	}
	return append([]byte{}, sealed[4:]...), nil
}

func checksumOf(parts ...[]byte) (sum uint32) {
	for _, p := range parts {
		sum = crc32.Update(sum, castagnoli, p)
	}
	return sum
}
