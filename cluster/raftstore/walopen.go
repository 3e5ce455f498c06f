package raftstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// walReader verifies a log while it opens it.
type walReader struct {
	*wal
	want     walEnd
	sizes    []int    // of the records from want.oldest on
	unmarked []byte   // the complete writes beyond the end mark
	torn     []byte   // the remains of a torn write after the last record
	leftover []uint64 // segments that a crash has left
}

// openWAL verifies the whole log, opens it and describes it in contents. It writes nothing to a log that
// it refuses.
func openWAL(dir string, readOnly bool, contents *fileContents) (*wal, error) {
	r := &walReader{wal: &wal{dir: dir, rotateAt: segmentSize}}
	flag := os.O_RDWR
	if readOnly {
		flag = os.O_RDONLY
	}
	err := r.readSegments(flag)
	if err == nil && !readOnly {
		err = r.prepareForWriting()
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	contents.bounds = r.bounds()
	for i, e := range r.entries {
		contents.sizes = append(contents.sizes, indexedSize{e.index, r.sizes[e.record-r.want.oldest]})
		if i > 0 && e.index != r.entries[i-1].index+1 {
			contents.gaps = append(contents.gaps, e.index)
		}
	}
	return r.wal, nil
}

// readSegments reads the segments from the oldest on. The last record of a segment determines the name
// of the next segment.
func (r *walReader) readSegments(flag int) (err error) {
	if r.want, err = readEndMark(r.dir); err != nil {
		return err
	}
	r.end = walEnd{oldest: r.want.oldest, record: r.want.oldest - 1, sum: r.want.sum}
	for r.end.newest != r.want.newest {
		f, err := r.openSegment(r.end.record+1, flag)
		if err != nil {
			return err
		}
		r.segments, r.end.newest = append(r.segments, f), f.base
		if err := r.readSegment(f); err != nil {
			return fmt.Errorf("%s/%s: %w", walDir, segmentName(f.base), err)
		}
	}
	return r.findLeftover()
}

func (r *walReader) readSegment(f *segmentFile) error {
	data, err := os.ReadFile(f.file.Name())
	if err != nil {
		return err
	}
	used, marked := 0, 0
	for records, end := batchAt(data, 0); records != nil; records, end = batchAt(data, used) {
		for _, val := range records {
			if err := r.readRecord(val); err != nil {
				return err
			}
		}
		used = end
		if r.end.record <= r.want.record {
			marked = end
		}
	}
	r.unmarked = data[marked:used]
	if r.torn, err = readTornWrite(data, used); err != nil {
		return err
	}
	if newest := f.base == r.want.newest; newest && r.end.record < r.want.record || !newest && (used == 0 || len(r.torn) > 0) {
		return damagedError("what was written from byte %d on is missing or unreadable", used)
	}
	f.used.Store(int64(used))
	f.size = int64(len(data))
	return f.attachWriter()
}

func (r *walReader) readRecord(val []byte) error {
	var l raft.Log
	if err := decodeEntry(val, &l); err != nil {
		return err
	}
	record := r.end.record + 1
	prev, sum, err := stripChainChecksums(l.Index, &l)
	switch {
	case err != nil:
		return err
	case record > r.want.oldest && prev != r.end.sum, l.Index <= r.bounds().last:
		return damagedError("record %d does not follow the one before", record)
	case record == r.want.record && sum != r.want.sum:
		return damagedError("record %d is not the one that the end mark names", record)
	case l.Index == markIndex && len(l.Data) != 16:
		return damagedError("record %d is neither an entry nor a deletion", record)
	}
	r.end.record, r.end.sum = record, sum
	r.sizes = append(r.sizes, entrySize(&l))
	r.applyRecord(&l, record)
	return nil
}

// findLeftover finds the segments that the end mark no longer names, or does not name yet. A segment
// that is not named yet must be empty; otherwise the mark is out of date and the log is refused.
func (r *walReader) findLeftover() error {
	files, err := os.ReadDir(r.dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		var base uint64
		if _, err := fmt.Sscanf(file.Name(), "%d-", &base); err != nil || file.Name() != segmentName(base) {
			continue
		}
		info, err := file.Info()
		switch {
		case err != nil:
			return err
		case base > r.want.newest && info.Size() > 0:
			return damagedError("%s/%s is older than %s", walDir, endName, file.Name())
		case base < r.want.oldest || info.Size() == 0 && base != r.want.newest:
			r.leftover = append(r.leftover, base)
		}
	}
	return nil
}

// prepareForWriting makes everything that was read durable. A process that was killed may not have
// synced its last write or its end mark, and from now on both are relied on. The last write is repeated,
// because after a failed sync Linux still shows the bytes, but no later sync would write them.
func (r *walReader) prepareForWriting() (err error) {
	f := r.newestSegment()
	_, err = r.counts.writeAt(f.file, r.unmarked, f.used.Load()-int64(len(r.unmarked)))
	if err := errors.Join(err, f.eraseTornWrite(r.torn), f.Sync()); err != nil {
		return err
	}
	if r.endFile, err = os.OpenFile(filepath.Join(r.dir, endName), os.O_WRONLY, 0); err != nil {
		return err
	}
	if err := r.syncEndMark(); err != nil {
		return err
	}
	for _, base := range r.leftover {
		err = errors.Join(err, r.removeSegment(base))
	}
	return err
}
