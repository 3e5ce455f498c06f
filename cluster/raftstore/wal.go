package raftstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"sync"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

const (
	walDir = "wal"
	// A new segment is started at segmentSize. On a full disk that is postponed, up to maxSegment.
	segmentSize = 8 << 20
	maxSegment  = 1 << 30
	// The largest write buffers that are kept, for the newest segment and for each older segment.
	newestBuffer, olderBuffer = 1 << 20, 64 << 10
)

// wal is the write-ahead log of version 0.2. This version never creates one, and writes to one only
// until it is converted (convert.go).
//
// It consists of numbered records in segment files, which are only appended to. A record is either an
// entry or, if it has the index markIndex, the deletion of a range of entries. So each change is one
// write and one sync, needs no new file, and the log may have gaps. The checksums of the records form a
// chain, like the checksums of the entries in bolt.
//
// It does not implement raft.MonotonicLogStore. Raft would delete the whole log of such a store at a
// restore, but a leader needs the log to undo a restore that the other nodes did not receive.
type wal struct {
	dir      string
	rotateAt int64
	counts   ioCounter

	writing sync.Mutex // held for a whole change; guards end
	end     walEnd
	endFile *os.File

	mu       sync.RWMutex // guards the fields below; changes also need writing; never held during a sync
	segments []*segmentFile
	entries  []location // ascending in both fields
}

// location is the record that holds an entry.
type location struct{ index, record uint64 }

func (w *wal) newestSegment() *segmentFile { return w.segments[len(w.segments)-1] }

func (w *wal) bounds() logBounds {
	w.mu.RLock()
	defer w.mu.RUnlock()
	if len(w.entries) == 0 {
		return logBounds{}
	}
	return logBounds{first: w.entries[0].index, last: w.entries[len(w.entries)-1].index}
}

// findRange returns i and j such that w.entries[i:j] are the entries with indexes from from to to.
func (w *wal) findRange(from, to uint64) (i, j int) {
	i = sort.Search(len(w.entries), func(k int) bool { return w.entries[k].index >= from })
	j = sort.Search(len(w.entries), func(k int) bool { return w.entries[k].index > to })
	return i, max(i, j)
}

// segmentOf returns the position of the segment that has a record.
func (w *wal) segmentOf(record uint64) int {
	return sort.Search(len(w.segments), func(k int) bool { return w.segments[k].base > record }) - 1
}

// GetLog reads an entry and verifies its checksum.
func (w *wal) GetLog(index uint64, l *raft.Log) error {
	w.mu.RLock()
	defer w.mu.RUnlock()
	i, j := w.findRange(index, index)
	if i == j {
		return raft.ErrLogNotFound
	}
	record := w.entries[i].record
	buf, err := w.segments[w.segmentOf(record)].records.GetLog(record)
	if err != nil {
		return fmt.Errorf("entry %d: %v", index, err) // not wrapped: "not found" would be mistaken for a gap
	}
	defer buf.Close()
	*l = raft.Log{}
	if err := decodeEntry(buf.Bs, l); err != nil {
		return err
	}
	_, _, err = stripChainChecksums(index, l)
	return err
}

// entriesAfter reads the entries after index, until they add up to limit bytes. It leaves out entries
// that are deleted meanwhile.
func (w *wal) entriesAfter(index uint64, limit int) (logs []*raft.Log, err error) {
	for limit > 0 {
		index = w.indexAfter(index)
		if index == 0 {
			break
		}
		l := new(raft.Log)
		switch err := w.GetLog(index, l); {
		case err == nil:
			logs, limit = append(logs, l), limit-entrySize(l)-entryOverhead
		case !errors.Is(err, raft.ErrLogNotFound):
			return nil, err
		}
	}
	return logs, nil
}

// indexAfter returns the index of the first entry after index, or 0 if there is none.
func (w *wal) indexAfter(index uint64) uint64 {
	w.mu.RLock()
	defer w.mu.RUnlock()
	if i, j := w.findRange(index+1, markIndex); i < j {
		return w.entries[i].index
	}
	return 0
}

// entryCount returns the number of entries.
func (w *wal) entryCount() int {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return len(w.entries)
}

// hasReserve reports whether the newest segment has room allocated for a full disk.
func (w *wal) hasReserve() bool {
	w.writing.Lock()
	defer w.writing.Unlock()
	return w.newestSegment().reserve.upTo >= reserveSize
}

// StoreLogs appends entries.
func (w *wal) StoreLogs(logs []*raft.Log) error {
	w.writing.Lock()
	defer w.writing.Unlock()
	last := w.bounds().last
	for _, l := range logs {
		if l.Index <= last || l.Index == markIndex {
			return fmt.Errorf("cannot write entry %d: the log reaches entry %d", l.Index, last)
		}
		last = l.Index
	}
	return w.appendRecords(logs...)
}

// DeleteRange deletes entries, and removes the oldest segments if no entries are left in them.
func (w *wal) DeleteRange(from, to uint64) error {
	w.writing.Lock()
	defer w.writing.Unlock()
	if err := w.appendRecords(&raft.Log{Index: markIndex, Data: append(encodeUint64(from), encodeUint64(to)...)}); err != nil {
		return err
	}
	return w.removeUnused()
}

// appendRecords writes records and syncs them. After a crash all of them are there, or none.
func (w *wal) appendRecords(logs ...*raft.Log) error {
	if err := w.rotateIfLarge(); err != nil {
		return err
	}
	end, batch := w.end, make([]types.LogEntry, len(logs))
	for i, l := range logs {
		c := addChainChecksums(l, end.sum)
		data, err := encodeEntry(c)
		if err != nil {
			return err
		}
		if len(data) > segment.MaxEntrySize { // raft-wal would write it, but not read it
			return segment.ErrTooBig
		}
		end.record, end.sum = end.record+1, storedChecksum(c)
		batch[i] = types.LogEntry{Index: end.record, Data: data}
	}
	if err := w.newestSegment().records.Append(batch); err != nil {
		return err
	}
	w.end = end
	if err := w.writeEndMark(); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, l := range logs {
		w.applyRecord(l, batch[i].Index)
	}
	if w.newestSegment().largest > newestBuffer {
		return w.newestSegment().attachWriter()
	}
	return nil
}

// applyRecord updates w.entries for a record, which adds an entry or deletes a range.
func (w *wal) applyRecord(l *raft.Log, record uint64) {
	if l.Index != markIndex {
		w.entries = append(w.entries, location{l.Index, record})
		return
	}
	i, j := w.findRange(binary.BigEndian.Uint64(l.Data), binary.BigEndian.Uint64(l.Data[8:]))
	w.entries = slices.Delete(w.entries, i, j)
}

// rotateIfLarge starts a new segment if the newest is large, unless that would give up reserved space
// that cannot be reserved again.
func (w *wal) rotateIfLarge() error {
	old := w.newestSegment()
	used := old.used.Load()
	if used < w.rotateAt || used < old.reserve.upTo && old.reserve.freeDiskBytes() < minFreeToReserve {
		return nil
	}
	next, err := w.createSegment()
	if isDiskFull(err) && used < maxSegment {
		return nil
	}
	if err != nil {
		return err
	}
	w.mu.Lock()
	w.segments = append(w.segments, next)
	if old.largest > olderBuffer {
		err = old.attachWriter()
	}
	w.mu.Unlock()
	w.end.newest = next.base
	return errors.Join(err, w.syncEndMark(), old.file.Truncate(used)) // which frees its reserve
}

// createSegment creates an empty file for the next record. The file becomes part of the log once the end
// mark names it.
func (w *wal) createSegment() (*segmentFile, error) {
	f, err := w.openSegment(w.end.record+1, os.O_RDWR|os.O_CREATE|os.O_EXCL)
	if err != nil {
		return nil, err
	}
	f.reserve.topUp(0)
	if err := errors.Join(f.attachWriter(), f.Sync(), syncDirs(w.dir)); err != nil {
		return nil, errors.Join(err, f.Close(), w.removeSegment(f.base))
	}
	return f, nil
}

func (w *wal) openSegment(base uint64, flag int) (*segmentFile, error) {
	file, err := os.OpenFile(filepath.Join(w.dir, segmentName(base)), flag, 0o600)
	if err != nil {
		return nil, err
	}
	return &segmentFile{file: file, base: base, reserve: existingReserve(file), counts: &w.counts}, nil
}

func (w *wal) removeSegment(base uint64) error {
	return os.Remove(filepath.Join(w.dir, segmentName(base)))
}

// removeUnused removes the segments before the first entry. It first updates the end mark, so that the
// mark no longer names them.
func (w *wal) removeUnused() (err error) {
	n := len(w.segments) - 1
	if len(w.entries) > 0 {
		n = w.segmentOf(w.entries[0].record)
	}
	if n == 0 {
		return nil
	}
	w.end.oldest = w.segments[n].base
	if err := w.syncEndMark(); err != nil {
		return err
	}
	unused := w.segments[:n]
	w.mu.Lock()
	w.segments = slices.Clone(w.segments[n:])
	w.mu.Unlock()
	for _, f := range unused {
		err = errors.Join(err, f.Close(), w.removeSegment(f.base))
	}
	return err
}

// Close closes the files.
func (w *wal) Close() (err error) {
	w.writing.Lock()
	defer w.writing.Unlock()
	if w.endFile != nil {
		err = errors.Join(w.counts.syncFile(w.endFile), w.endFile.Close())
	}
	for _, f := range w.segments {
		err = errors.Join(err, f.Close())
	}
	return err
}
