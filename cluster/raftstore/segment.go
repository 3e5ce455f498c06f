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

// segmentFile is one file of the write-ahead log. raft-wal writes and reads its records, and sees only
// the complete writes in the file.
type segmentFile struct {
	file    *os.File
	base    uint64 // number of its first record
	records types.SegmentWriter
	used    atomic.Int64 // bytes of the complete writes; zeros follow
	size    int64
	largest int // size of the largest write since attachWriter
	reserve spaceReserve
	counts  *ioCounter
}

// segmentInfo describes a segment to raft-wal. The size limit is so high that raft-wal never seals the
// segment, because on a full disk writes must continue in the same file.
func segmentInfo(base uint64) types.SegmentInfo {
	return types.SegmentInfo{ID: base, BaseIndex: base, MinIndex: base, SizeLimit: math.MaxUint32}
}

func segmentName(base uint64) string { return segment.FileName(segmentInfo(base)) }

// attachWriter opens the file with raft-wal. Calling it again frees raft-wal's buffer, which otherwise
// stays as large as the largest write.
func (f *segmentFile) attachWriter() error {
	records, err := segment.NewFiler("", singleFileVFS{file: f}).RecoverTail(segmentInfo(f.base))
	if err == nil {
		f.records, f.largest = records, 0
	}
	return err
}

// singleFileVFS implements the part of a file system that RecoverTail uses.
type singleFileVFS struct {
	types.VFS
	file *segmentFile
}

// OpenWriter implements types.VFS.
func (o singleFileVFS) OpenWriter(_, _ string) (types.WritableFile, error) { return o.file, nil }

// ReadAt implements types.WritableFile.
func (f *segmentFile) ReadAt(b []byte, at int64) (int, error) {
	return io.NewSectionReader(f.file, 0, f.used.Load()).ReadAt(b, at)
}

// WriteAt implements types.WritableFile.
func (f *segmentFile) WriteAt(b []byte, at int64) (int, error) {
	end := at + int64(len(b))
	f.reserve.topUp(end)
	if end > f.size {
		if err := f.file.Truncate(end + growBy); err != nil {
			return 0, err
		}
		f.size = end + growBy
	}
	n, err := f.counts.writeAt(f.file, b, at)
	if err == nil {
		f.used.Store(end)
		f.largest = max(f.largest, n)
	}
	return n, err
}

// Sync implements types.WritableFile.
func (f *segmentFile) Sync() error { return f.counts.syncFile(f.file) }

// Close implements types.WritableFile.
func (f *segmentFile) Close() error { return f.file.Close() }

// eraseTornWrite zeroes the remains of a torn write, which could otherwise be mistaken for part of a
// later write. It skips the sectors that were not written, for which a full disk may have no room.
func (f *segmentFile) eraseTornWrite(torn []byte) error {
	for at, part := range splitIntoSectors(torn, f.used.Load()) {
		if !isZero(part) {
			if _, err := f.counts.writeAt(f.file, make([]byte, len(part)), at); err != nil {
				return err
			}
		}
	}
	return nil
}

func isZero(b []byte) bool { return len(bytes.TrimLeft(b, "\x00")) == 0 }

// ioCounter performs and counts all writes and syncs of the files of the write-ahead log.
type ioCounter struct{ syncs, bytes atomic.Uint64 }

func (c *ioCounter) writeAt(f *os.File, b []byte, at int64) (int, error) {
	c.bytes.Add(uint64(len(b)))
	return f.WriteAt(b, at)
}

func (c *ioCounter) syncFile(f *os.File) error {
	c.syncs.Add(1)
	for {
		if err := unix.Fdatasync(int(f.Fd())); !errors.Is(err, unix.EINTR) {
			return os.NewSyscallError("fdatasync", err)
		}
	}
}
