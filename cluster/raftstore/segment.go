package raftstore

import (
	"bytes"
	"errors"
	"io"
	"math"
	"os"
	"sync/atomic"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
	"golang.org/x/sys/unix"
)

// growBy is the step in which a segment grows. A sync that has to record a new size costs the file
// system a second write.
const growBy = 256 << 10

// segmentFile is one file of the write-ahead log. raft-wal writes and reads its records, and sees
// nothing of it but the writes that were complete.
type segmentFile struct {
	file    *os.File
	base    uint64 // number of its first record
	records types.SegmentWriter
	used    atomic.Int64 // bytes of the complete writes; zeros follow
	size    int64
	largest int // write since attach
	room    room
	counts  *counts
}

// segmentInfo describes a segment to raft-wal. It is never sealed: on a full disk it has to go on.
func segmentInfo(base uint64) types.SegmentInfo {
	return types.SegmentInfo{ID: base, BaseIndex: base, MinIndex: base, SizeLimit: math.MaxUint32}
}

func segmentName(base uint64) string { return segment.FileName(segmentInfo(base)) }

// attach hands the file to raft-wal. Called again, it frees raft-wal's buffer, which stays as large
// as the largest write.
func (f *segmentFile) attach() error {
	records, err := segment.NewFiler("", opened{file: f}).RecoverTail(segmentInfo(f.base))
	if err == nil {
		f.records, f.largest = records, 0
	}
	return err
}

// opened is as much of a file system as RecoverTail uses.
type opened struct {
	types.VFS
	file *segmentFile
}

// OpenWriter implements types.VFS.
func (o opened) OpenWriter(_, _ string) (types.WritableFile, error) { return o.file, nil }

// ReadAt implements types.WritableFile.
func (f *segmentFile) ReadAt(b []byte, at int64) (int, error) {
	return io.NewSectionReader(f.file, 0, f.used.Load()).ReadAt(b, at)
}

// WriteAt implements types.WritableFile.
func (f *segmentFile) WriteAt(b []byte, at int64) (int, error) {
	end := at + int64(len(b))
	f.room.keep(end)
	if end > f.size {
		if err := f.file.Truncate(end + growBy); err != nil {
			return 0, err
		}
		f.size = end + growBy
	}
	n, err := f.counts.write(f.file, b, at)
	if err == nil {
		f.used.Store(end)
		f.largest = max(f.largest, n)
	}
	return n, err
}

// Sync implements types.WritableFile.
func (f *segmentFile) Sync() error { return f.counts.sync(f.file) }

// Close implements types.WritableFile.
func (f *segmentFile) Close() error { return f.file.Close() }

// erase overwrites what a torn write has left, which could otherwise pass for a part of a later
// one. It skips the sectors that were not written, for which a full disk may have no room.
func (f *segmentFile) erase(torn []byte) error {
	for at, part := range sectors(torn, f.used.Load()) {
		if !isZero(part) {
			if _, err := f.counts.write(f.file, make([]byte, len(part)), at); err != nil {
				return err
			}
		}
	}
	return nil
}

func isZero(b []byte) bool { return len(bytes.TrimLeft(b, "\x00")) == 0 }

// counts makes and counts all writes and syncs of the files of the write-ahead log.
type counts struct{ syncs, bytes atomic.Uint64 }

func (c *counts) write(f *os.File, b []byte, at int64) (int, error) {
	c.bytes.Add(uint64(len(b)))
	return f.WriteAt(b, at)
}

func (c *counts) sync(f *os.File) error {
	c.syncs.Add(1)
	for {
		if err := unix.Fdatasync(int(f.Fd())); !errors.Is(err, unix.EINTR) {
			return os.NewSyscallError("fdatasync", err)
		}
	}
}
