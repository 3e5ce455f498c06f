package raftstore

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

func (t tail) encode() []byte {
	return binary.BigEndian.AppendUint32(append(key(t.first), key(t.last)...), t.sum)
}

func decodeTail(val []byte) (t tail, err error) {
	if len(val) != 20 {
		return t, fmt.Errorf("%w: the tail of the log has %d bytes", errDamaged, len(val))
	}
	return tail{binary.BigEndian.Uint64(val), binary.BigEndian.Uint64(val[8:]), binary.BigEndian.Uint32(val[16:])}, nil
}

// mark returns the end mark.
func (t tail) mark() *raft.Log {
	return &raft.Log{Index: markIndex, Data: seal(keyTail, t.encode())}
}

// chainSize is the size of two checksums that are appended to an entry's extensions: that of
// the entry before, and its own, which covers the first.
const chainSize = 8

// chain returns a copy of an entry with the two checksums.
func chain(l *raft.Log, prev uint32) *raft.Log {
	c := *l
	ext := binary.BigEndian.AppendUint32(bytes.Clone(l.Extensions), prev)
	c.Extensions = binary.BigEndian.AppendUint32(ext, sumOfEntry(&c, ext))
	return &c
}

func sumOfChained(l *raft.Log) uint32 {
	return binary.BigEndian.Uint32(l.Extensions[len(l.Extensions)-4:])
}

// sumOfEntry is the checksum of a whole entry. ext is its extensions, including the checksum of
// the entry before.
func sumOfEntry(l *raft.Log, ext []byte) uint32 {
	at := int64(0)
	if !l.AppendedAt.IsZero() {
		at = l.AppendedAt.UnixNano()
	}
	head := append(key(l.Index), byte(l.Type))
	head = binary.BigEndian.AppendUint64(head, l.Term)
	head = binary.BigEndian.AppendUint64(head, uint64(at))
	return sumOf(binary.BigEndian.AppendUint32(head, uint32(len(ext))), ext, l.Data)
}

// unchain verifies the checksums of a stored entry, removes them, and returns that of the entry
// before and its own.
func unchain(index uint64, l *raft.Log) (prev, sum uint32, err error) {
	n := len(l.Extensions) - chainSize
	if n < 0 || l.Index != index || sumOfChained(l) != sumOfEntry(l, l.Extensions[:n+4]) {
		return 0, 0, fmt.Errorf("%w: the checksum of entry %d is wrong", errDamaged, index)
	}
	prev, sum = binary.BigEndian.Uint32(l.Extensions[n:]), sumOfChained(l)
	if l.Extensions = l.Extensions[:n:n]; n == 0 {
		l.Extensions = nil
	}
	return prev, sum, nil
}

// msgpack is raft-boltdb's encoding of entries, for the verifier and the write-ahead log. MaxInitLen is
// larger than any entry; without it a long value is copied again for every 256 KiB.
var msgpack = func() *codec.MsgpackHandle {
	h := new(codec.MsgpackHandle)
	h.MaxInitLen = 8 << 20
	return h
}()

func encodeEntry(l *raft.Log) ([]byte, error) {
	val := make([]byte, 0, len(l.Data)+len(l.Extensions)+128) // for the names and the numbers
	err := codec.NewEncoderBytes(&val, msgpack).Encode(l)
	return val, err
}

// decodeEntry decodes an entry. l shares no memory with val.
func decodeEntry(val []byte, l *raft.Log) error {
	if err := codec.NewDecoderBytes(val, msgpack).Decode(l); err != nil {
		return fmt.Errorf("%w: an entry cannot be decoded (%v)", errDamaged, err)
	}
	return nil
}
