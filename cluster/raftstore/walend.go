package raftstore

import (
	"encoding/binary"
	"os"
	"path/filepath"
)

const (
	// endName sorts before the segments. So a tool that copies a live log in the order of names never
	// gets an end mark that is ahead of the segments.
	endName = "0-end"
	endSize = 3*8 + 4
)

// walEnd is the end mark of the write-ahead log. It says which segments and records must exist. Without
// it, a log that has lost its end or its newest file would look complete.
//
// The mark is overwritten, within one sector, after each write is synced and before that write is
// acknowledged. The mark itself is synced only when the segments change and at Close. So after a power
// failure it may name an earlier record than the last one, but never a later one. readTornWrite checks
// what follows.
type walEnd struct {
	oldest, newest uint64 // segments, by their first records
	record         uint64 // the last one
	sum            uint32 // of that record
}

func (w *wal) writeEndMark() error {
	val := make([]byte, 0, endSize)
	for _, n := range []uint64{w.end.oldest, w.end.newest, w.end.record} {
		val = binary.BigEndian.AppendUint64(val, n)
	}
	_, err := w.counts.writeAt(w.endFile, prependChecksum(walDir+"/"+endName, binary.BigEndian.AppendUint32(val, w.end.sum)), 0)
	return err
}

func (w *wal) syncEndMark() error {
	if err := w.writeEndMark(); err != nil {
		return err
	}
	return w.counts.syncFile(w.endFile)
}

func readEndMark(dir string) (walEnd, error) {
	sealed, err := os.ReadFile(filepath.Join(dir, endName))
	if err != nil {
		return walEnd{}, err
	}
	val, err := stripChecksum(walDir+"/"+endName, sealed)
	if err != nil {
		return walEnd{}, err
	}
	if len(val) != endSize {
		return walEnd{}, damagedError("the end mark has %d bytes", len(val))
	}
	be := binary.BigEndian
	return walEnd{be.Uint64(val), be.Uint64(val[8:]), be.Uint64(val[16:]), be.Uint32(val[24:])}, nil
}
