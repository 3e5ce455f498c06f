package logs

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
	"sort"
	"time"
)

const (
	recordSize = 36
	// checksumBytes is how many bytes at the start of a chunk the checksum covers.
	checksumBytes = 64
)

// run identifies a run of a child.
type run struct {
	epoch  uint64
	number uint32 // counts from 1 within one log; 0 = unknown
}

// record is an entry of an index. It describes a chunk: bytes that arrived together.
type record struct {
	offset int64
	length uint32
	sum    uint32
	stamp  int64 // Unix nanoseconds
	run
}

func (r record) endOffset() int64 { return r.offset + int64(r.length) }

func (r record) arrivalTime() time.Time {
	if r.stamp == 0 {
		return time.Time{}
	}
	return time.Unix(0, r.stamp).UTC()
}

func (r record) encode() []byte {
	le := binary.LittleEndian
	b := le.AppendUint64(make([]byte, 0, recordSize), uint64(r.offset))
	b = le.AppendUint32(le.AppendUint32(b, r.length), r.sum)
	b = le.AppendUint64(le.AppendUint64(b, uint64(r.stamp)), r.epoch)
	return le.AppendUint32(b, r.number)
}

func decodeRecord(b []byte) record {
	le := binary.LittleEndian
	return record{
		offset: int64(le.Uint64(b)), length: le.Uint32(b[8:]), sum: le.Uint32(b[12:]),
		stamp: int64(le.Uint64(b[16:])), run: run{le.Uint64(b[24:]), le.Uint32(b[32:])},
	}
}

func checksumChunkStart(chunk []byte) uint32 {
	return crc32.ChecksumIEEE(chunk[:min(len(chunk), checksumBytes)])
}

// recordAt returns the i-th record of an index, or a record of length 0 if there is none.
func recordAt(index io.ReaderAt, i int) record {
	var b [recordSize]byte
	if _, err := index.ReadAt(b[:], int64(i)*recordSize); err != nil {
		return record{}
	}
	return decodeRecord(b[:])
}

// countValidRecords returns how many records at the start of index describe data. After a power failure
// an index can be ahead of its file. After a version without indexes has rotated the log, the index can
// belong to another file.
func countValidRecords(index, data *os.File) int {
	size, n := fileSize(data), int(fileSize(index)/recordSize)
	beyond := func(i int) bool {
		r := recordAt(index, i)
		return r.length == 0 || r.endOffset() > size
	}
	if n > 0 && beyond(n-1) {
		n = sort.Search(n, beyond)
	}
	last := recordAt(index, n-1)
	head := make([]byte, min(last.length, checksumBytes))
	if _, err := data.ReadAt(head, last.offset); err != nil || checksumChunkStart(head) != last.sum {
		return 0
	}
	return n
}

// fileSize returns the size of f, or 0 if Stat fails.
func fileSize(f *os.File) int64 {
	info, err := f.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}
