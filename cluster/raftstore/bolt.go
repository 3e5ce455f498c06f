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

// markIndex is the key of the end mark: a log entry behind all others that says where the log
// ends. It is written in the same transaction as the last entry.
const markIndex = math.MaxUint64

// keyTail is part of the checksum of the end mark.
const keyTail = "selfware.Log"

// known are the keys that confBucket may hold. Any other key is a damaged one.
var known = map[string]bool{
	"CurrentTerm": true, keyVoteTerm: true, keyVoteCand: true, keyVote: true, keySnapshot: true, keyMoved: true,
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// tail tells where the log begins and ends. sum is the checksum of its last entry, which covers
// that of the entry before, and so on back to the first.
type tail struct {
	first, last uint64
	sum         uint32
}

// bolt stores the log and raft's values through raft-boltdb and adds checksums. Every entry and value
// has a checksum that is verified at each read. The checksums of the entries form a chain, whose end is
// in the end mark. See verify.go.
type bolt struct {
	db      *raftboltdb.BoltStore
	commits atomic.Uint64 // transactions since the file was opened

	mu   sync.RWMutex
	room room
	at   tail
}

var (
	// ErrInUse: another process has the store open.
	ErrInUse = errors.New("is in use by another process")
	// errNotFound has the text by which raft recognizes a missing key.
	errNotFound = errors.New("not found")
)

// openBolt verifies the whole file, shrinks it if worthwhile, and opens it. Without a logger it
// opens the file read-only.
func openBolt(dir string, log *slog.Logger) (*bolt, contentsOf, error) {
	path, readOnly := filepath.Join(dir, fileName), log == nil
	if !readOnly {
		if err := create(dir); err != nil {
			return nil, contentsOf{}, explain("raft log", dir, err)
		}
	}
	has, err := verifyLocked(path)
	if err == nil && !readOnly {
		if err := shrink(dir, has); err != nil {
			log.Warn("cannot shrink the file of the raft log", "why", err)
		}
	}
	if err == nil {
		var b *bolt
		if b, err = openFile(path, readOnly); err == nil {
			b.at = has.at
			return b, has, nil
		}
	}
	return nil, has, cannotOpen(dir, readOnly, err)
}

// cannotOpen describes to the operator why a store does not open.
func cannotOpen(dir string, readOnly bool, err error) error {
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("data dir %s %w", dir, ErrInUse)
	case errors.Is(err, errDamaged):
		return unusable(dir, err)
	case readOnly:
		return fmt.Errorf("cannot read raft log in %s: %w", dir, err)
	}
	return explain("raft log", dir, err)
}

func unusable(dir string, why error) error {
	return fmt.Errorf("cannot use the raft log in %s: %w; move the directory away and join as a new node", dir, why)
}

// create makes the file if it is missing or empty. It appears whole or not at all: on a full disk
// bbolt would leave a part of it, which looks like a damaged log.
func create(dir string) error {
	path, next := filepath.Join(dir, fileName), filepath.Join(dir, newName)
	if fi, err := os.Stat(path); err == nil && fi.Size() > 0 || err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	os.Remove(next) // of an attempt that a crash has ended
	db, err := openFile(next, false)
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

// openFile opens a file with raft-boltdb, without verifying it.
func openFile(path string, readOnly bool) (b *bolt, err error) {
	b = new(bolt)
	b.db, err = raftboltdb.New(raftboltdb.Options{
		Path:                    path,
		BoltOptions:             boltOptions(readOnly, &b.room.file),
		MsgpackUseNewTimeFormat: true,
	})
	if err != nil {
		return nil, err
	}
	if err := inPlace(b.room.file, path); err != nil {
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

// inPlace fails if, while this process waited for the lock, another one has replaced the file.
func inPlace(f *os.File, path string) error {
	has, err1 := f.Stat()
	now, err2 := os.Stat(path)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	if !os.SameFile(has, now) {
		return bolterrors.ErrTimeout
	}
	return nil
}

func (b *bolt) Close() error { return b.db.Close() }

func (b *bolt) tail() tail {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.at
}

// GetLog implements raft.LogStore.
func (b *bolt) GetLog(index uint64, l *raft.Log) error {
	if index == markIndex {
		return raft.ErrLogNotFound
	}
	_, err := b.get(index, l)
	return err
}

// get reads an entry and returns its checksum.
func (b *bolt) get(index uint64, l *raft.Log) (sum uint32, err error) {
	var stored raft.Log
	if err := b.db.GetLog(index, &stored); err != nil {
		return 0, err
	}
	_, sum, err = unchain(index, &stored)
	*l = stored
	return sum, err
}

// StoreLogs implements raft.LogStore. Raft deletes old entries before it writes others with the
// same index.
func (b *bolt) StoreLogs(logs []*raft.Log) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	next := b.at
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
		c := chain(l, prev)
		next.last, next.sum = l.Index, sumOfChained(c)
		chained = append(chained, c)
	}
	if err := b.put(append(chained, next.mark())...); err != nil {
		return err
	}
	b.at = next
	return nil
}

// put writes entries in one transaction, after it has topped up the reserve.
func (b *bolt) put(logs ...*raft.Log) error {
	b.room.keep(usedBytes(b.room.file))
	b.commits.Add(1)
	return b.db.StoreLogs(logs)
}

// written returns the syncs and the bytes of all transactions since the file was opened. A
// transaction writes and syncs the pages that it has allocated, and then one meta page.
func (b *bolt) written() (syncs, bytes uint64) {
	commits, stats := b.commits.Load(), b.db.Stats()
	return 2 * commits, uint64(stats.TxStats.GetPageAlloc()) + commits*uint64(os.Getpagesize())
}

// DeleteRange implements raft.LogStore. The end mark is written first, so that after a crash
// there may be more entries than the mark says, but never fewer.
func (b *bolt) DeleteRange(from, to uint64) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	next, err := b.without(from, to)
	if err == nil {
		err = b.put(next.mark())
	}
	if err == nil {
		b.commits.Add(1)
		err = b.db.DeleteRange(from, min(to, markIndex-1))
	}
	if err == nil {
		b.at = next
	}
	return err
}

// without returns the tail that is left after a range is deleted.
func (b *bolt) without(from, to uint64) (tail, error) {
	next := b.at
	switch {
	case from <= next.first && to >= next.last:
		return tail{}, nil
	case from <= next.first:
		for next.first = max(to+1, next.first); ; next.first++ {
			if _, err := b.get(next.first, &raft.Log{}); !errors.Is(err, raft.ErrLogNotFound) {
				return next, err // found; an installed snapshot leaves a gap before it
			}
		}
	case to >= next.last:
		for next.last = min(from-1, next.last); ; next.last-- {
			var err error
			if next.sum, err = b.get(next.last, &raft.Log{}); !errors.Is(err, raft.ErrLogNotFound) {
				return next, err
			}
		}
	}
	return next, nil
}

// Set implements raft.StableStore.
func (b *bolt) Set(k, val []byte) error {
	if !known[string(k)] || string(k) == keyMoved {
		return fmt.Errorf("cannot store %q: it is no key of raft's", k)
	}
	b.commits.Add(1)
	return b.db.Set(k, seal(string(k), val))
}

// Get implements raft.StableStore.
func (b *bolt) Get(k []byte) ([]byte, error) {
	sealed, err := b.db.Get(k)
	if err != nil {
		return nil, err
	}
	return unseal(string(k), sealed)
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

func key(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }

// seal puts a checksum of key and value in front of the value.
func seal(k string, val []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, sumOf([]byte(k), val)), val...)
}

// unseal checks the checksum and returns a copy of the value.
func unseal(k string, sealed []byte) ([]byte, error) {
	if len(sealed) < 4 || binary.BigEndian.Uint32(sealed) != sumOf([]byte(k), sealed[4:]) {
		return nil, fmt.Errorf("%w: the checksum of %s is wrong", errDamaged, k)
	}
	return append([]byte{}, sealed[4:]...), nil
}

func sumOf(parts ...[]byte) (sum uint32) {
	for _, p := range parts {
		sum = crc32.Update(sum, castagnoli, p)
	}
	return sum
}
