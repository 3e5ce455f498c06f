package raftstore

import (
	"encoding/binary"
	"os"
	"path/filepath"
)

const (
	// endName sorts first: who copies a log in use, in the order of names, gets no mark that is ahead.
	endName = "0-end"
	endSize = 3*8 + 4
)

// walEnd is the end mark of the write-ahead log: what must be there. Without it a log that has lost
// its end, or its newest file, would look like one that never had more.
//
// It is overwritten, within one sector, after the sync of each write and before that is acknowledged.
// It is itself synced only when the segments change and at Close. So after a power failure it may name
// an earlier record than the last one, but never a later one; tornWrite judges what follows.
type walEnd struct {
	oldest, newest uint64 // segments, by their first records
	record         uint64 // the last one
	sum            uint32 // of that record
}

func (w *wal) writeEnd() error {
	val := make([]byte, 0, endSize)
	for _, n := range []uint64{w.end.oldest, w.end.newest, w.end.record} {
		val = binary.BigEndian.AppendUint64(val, n)
	}
	_, err := w.counts.write(w.endFile, seal(walDir+"/"+endName, binary.BigEndian.AppendUint32(val, w.end.sum)), 0)
	return err
}

func (w *wal) syncEnd() error {
	if err := w.writeEnd(); err != nil {
		return err
	}
	return w.counts.sync(w.endFile)
}

func readEnd(dir string) (walEnd, error) {
	sealed, err := os.ReadFile(filepath.Join(dir, endName))
	if err != nil {
		return walEnd{}, err
	}
	val, err := unseal(walDir+"/"+endName, sealed)
	if err != nil {
		return walEnd{}, err
	}
	if len(val) != endSize {
		return walEnd{}, damaged("the end mark has %d bytes", len(val))
	}
	be := binary.BigEndian
	return walEnd{be.Uint64(val), be.Uint64(val[8:]), be.Uint64(val[16:]), be.Uint32(val[24:])}, nil
}
