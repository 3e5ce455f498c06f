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
	torn     []byte   // behind the last record
	leftover []uint64 // segments that a crash has left
}

// openWAL verifies the whole log, opens it and describes it in has. It writes nothing to a log that it
// refuses.
func openWAL(dir string, readOnly bool, has *contentsOf) (*wal, error) {
	r := &walReader{wal: &wal{dir: dir, rotateAt: segmentSize}}
	flag := os.O_RDWR
	if readOnly {
		flag = os.O_RDONLY
	}
	err := r.read(flag)
	if err == nil && !readOnly {
		err = r.resume()
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	has.at = r.tail()
	for i, e := range r.entries {
		has.sizes = append(has.sizes, size{e.index, r.sizes[e.record-r.want.oldest]})
		if i > 0 && e.index != r.entries[i-1].index+1 {
			has.gaps = append(has.gaps, e.index)
		}
	}
	return r.wal, nil
}

// read follows the segments from the oldest on: where one ends, it gives the name of the next.
func (r *walReader) read(flag int) (err error) {
	if r.want, err = readEnd(r.dir); err != nil {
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
		if used = end; r.end.record <= r.want.record {
			marked = end
		}
	}
	r.unmarked = data[marked:used]
	if r.torn, err = tornWrite(data, used); err != nil {
		return err
	}
	if newest := f.base == r.want.newest; newest && r.end.record < r.want.record || !newest && (used == 0 || len(r.torn) > 0) {
		return damaged("what was written from byte %d on is missing or unreadable", used)
	}
	f.used.Store(int64(used))
	f.size = int64(len(data))
	return f.attach()
}

func (r *walReader) readRecord(val []byte) error {
	var l raft.Log
	if err := decodeEntry(val, &l); err != nil {
		return err
	}
	record := r.end.record + 1
	prev, sum, err := unchain(l.Index, &l)
	switch {
	case err != nil:
		return err
	case record > r.want.oldest && prev != r.end.sum, l.Index <= r.tail().last:
		return damaged("record %d does not follow the one before", record)
	case record == r.want.record && sum != r.want.sum:
		return damaged("record %d is not the one that the end mark names", record)
	case l.Index == markIndex && len(l.Data) != 16:
		return damaged("record %d is neither an entry nor a deletion", record)
	}
	r.end.record, r.end.sum = record, sum
	r.sizes = append(r.sizes, sizeOf(&l))
	r.apply(&l, record)
	return nil
}

// findLeftover finds the segments that the end mark does not name any more, or not yet. The latter
// are empty, unless the mark is from an earlier time.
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
			return damaged("%s/%s is older than %s", walDir, endName, file.Name())
		case base < r.want.oldest || info.Size() == 0 && base != r.want.newest:
			r.leftover = append(r.leftover, base)
		}
	}
	return nil
}

// resume prepares for writing. A process that was killed may not have synced its last write, or its
// end mark; from now on both are relied on. That write is repeated: if its sync has failed, Linux still
// shows the bytes, but no later sync would write them.
func (r *walReader) resume() (err error) {
	f := r.newest()
	_, err = r.counts.write(f.file, r.unmarked, f.used.Load()-int64(len(r.unmarked)))
	if err := errors.Join(err, f.erase(r.torn), f.Sync()); err != nil {
		return err
	}
	if r.endFile, err = os.OpenFile(filepath.Join(r.dir, endName), os.O_WRONLY, 0); err != nil {
		return err
	}
	if err := r.syncEnd(); err != nil {
		return err
	}
	for _, base := range r.leftover {
		err = errors.Join(err, r.remove(base))
	}
	return err
}
