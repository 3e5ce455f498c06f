package raftstore

import (
	"bytes"
	"encoding/binary"
	"iter"

	"github.com/hashicorp/raft-wal/segment"
)

// raft-wal checks only the last write of a segment, and takes whatever it cannot read for a torn
// write: it drops that and all behind it without a word. So this file reads a segment first.
//
// A segment has a head, then frames. Each frame starts at a multiple of 8 with its type and a number.
// One write consists of a frame for each record, with its length, and a commit frame with the CRC-32C
// of all bytes since the write before.
const (
	segmentHead = 32
	frameHead   = 8
	sectorSize  = 512
)

func frameAt(data []byte, at int) (kind, number uint32) {
	return binary.LittleEndian.Uint32(data[at:]), binary.LittleEndian.Uint32(data[at+4:])
}

func padded(n int) int { return (n + frameHead - 1) &^ (frameHead - 1) }

// batchAt returns the records of the write that starts at an offset, and where it ends. It returns
// none unless the write is complete and undamaged.
func batchAt(data []byte, start int) (records [][]byte, end int) {
	for at := max(start, segmentHead); at+frameHead <= len(data); {
		kind, number := frameAt(data, at)
		body := at + frameHead
		if kind == uint32(segment.FrameCommit) && number == sumOf(data[start:at]) {
			return records, body
		}
		if kind != uint32(segment.FrameEntry) || uint64(number) > uint64(len(data)-body) {
			break
		}
		records = append(records, data[body:body+int(number)])
		at = body + padded(int(number))
	}
	return nil, start
}

// tornWrite returns what follows the last good write, which ends at start, without the zeros at the
// end. It fails unless a crash can have left that: a single write of which whole sectors are missing.
func tornWrite(data []byte, start int) ([]byte, error) {
	end := min(start+padded(len(bytes.TrimRight(data[start:], "\x00"))), len(data))
	rest := data[start:end]
	for at := start; at+frameHead <= end; at += frameHead {
		if kind, _ := frameAt(data, at); kind == uint32(segment.FrameCommit) {
			if later, _ := batchAt(data, at+frameHead); later != nil {
				return nil, damaged("the write at byte %d cannot be read, though a later one can", start)
			}
		}
	}
	for _, part := range sectors(rest, int64(start)) {
		if isZero(part) {
			return rest, nil
		}
	}
	if last := end - frameHead; last > start {
		kind, sum := frameAt(data, last)
		if sum != 0 && (kind == uint32(segment.FrameCommit) || sum == sumOf(data[start:last])) {
			return nil, damaged("the write at byte %d is complete, but its checksum is wrong", start)
		}
	}
	return rest, nil
}

// sectors splits bytes that begin at an offset of a file where its sectors end.
func sectors(b []byte, at int64) iter.Seq2[int64, []byte] {
	return func(yield func(int64, []byte) bool) {
		for len(b) > 0 {
			n := min(len(b), int(sectorSize-at%sectorSize))
			if !yield(at, b[:n]) {
				return
			}
			b, at = b[n:], at+int64(n)
		}
	}
}
