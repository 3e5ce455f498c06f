package folder

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
)

// This file writes and reads the CBOR items (RFC 8949) of a manifest. A node does that several times in each update, and a
// library that uses reflection would take longer for it than the update takes for its files.
//
// An entry is an array of entryFields items:
//
//   - The number of bytes that the path shares with the previous entry's path, and the rest of the path.
//   - Kind, Mode, UID, GID and Target.
//   - The extended attributes, as an array of pairs of a name and a value, or null if there are none.
//   - The difference to the previous entry's time, which may wrap around.
//   - Size.
//
// All text is written as byte strings.
const entryFields = 10

// The first byte of an item has its major type in the upper three bits. The lower five bits are its argument, or else they
// say how many bytes of argument follow: 1 for oneByteArgument, and 2, 4 and 8 for the next values.
const (
	cborUnsigned byte = 0 << 5
	cborNegative byte = 1 << 5
	cborBytes    byte = 2 << 5
	cborArray    byte = 4 << 5
	cborNull     byte = 0xf6

	argumentMask    = 1<<5 - 1
	oneByteArgument = 24
)

var errUnexpectedItem = errors.New("an item has the wrong type or length")

// appendHead appends a major type with its argument, in the shortest form.
func appendHead(out []byte, major byte, argument uint64) []byte {
	switch {
	case argument < oneByteArgument:
		return append(out, major|byte(argument))
	case argument <= math.MaxUint8:
		return append(out, major|oneByteArgument, byte(argument))
	case argument <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(out, major|(oneByteArgument+1)), uint16(argument))
	case argument <= math.MaxUint32:
		return binary.BigEndian.AppendUint32(append(out, major|(oneByteArgument+2)), uint32(argument))
	}
	return binary.BigEndian.AppendUint64(append(out, major|(oneByteArgument+3)), argument)
}

func appendSigned(out []byte, value int64) []byte {
	if value < 0 {
		return appendHead(out, cborNegative, uint64(^value))
	}
	return appendHead(out, cborUnsigned, uint64(value))
}

func appendByteString[T string | []byte](out []byte, text T) []byte {
	return append(appendHead(out, cborBytes, uint64(len(text))), text...)
}

// appendEntry appends an entry without its hashes.
func appendEntry(out []byte, previous, e *Entry, withTime bool) []byte {
	shared := min(commonPrefixLen(previous.Path, e.Path), maxPathLen)
	out = appendHead(out, cborArray, entryFields)
	out = appendHead(out, cborUnsigned, uint64(shared))
	out = appendByteString(out, e.Path[shared:])
	for _, number := range [...]uint32{uint32(e.Kind), e.Mode, e.UID, e.GID} {
		out = appendHead(out, cborUnsigned, uint64(number))
	}
	out = appendXattrs(appendByteString(out, e.Target), e.Xattrs)
	var timeStep int64
	if withTime {
		timeStep = e.ModTime - previous.ModTime
	}
	return appendSigned(appendSigned(out, timeStep), e.Size)
}

func appendXattrs(out []byte, all []Xattr) []byte {
	if len(all) == 0 {
		return append(out, cborNull)
	}
	out = appendHead(out, cborArray, uint64(len(all)))
	for _, x := range all {
		out = appendHead(out, cborArray, 2)
		out = appendByteString(appendByteString(out, x.Name), x.Value)
	}
	return out
}

// itemReader reads items from untrusted data. After the first error, its methods return zero values.
//
// It accepts numbers that are too large for their fields, and forms that are not the shortest. decodeBody refuses those,
// because it encodes the result again and compares.
type itemReader struct {
	rest []byte
	err  error
}

func (r *itemReader) recordError(err error) {
	if r.err == nil {
		r.rest, r.err = nil, err
	}
}

// takeBytes returns the next bytes, without copying them.
func (r *itemReader) takeBytes(count uint64) (taken []byte) {
	if count > uint64(len(r.rest)) {
		r.recordError(io.ErrUnexpectedEOF)
		return nil
	}
	taken, r.rest = r.rest[:count], r.rest[count:]
	return taken
}

// readHead returns the argument of the next item, which must have this major type.
func (r *itemReader) readHead(major byte) (argument uint64) {
	first := r.takeBytes(1)
	if first == nil {
		return 0
	}
	short := first[0] & argumentMask
	if first[0]&^argumentMask != major || short > oneByteArgument+3 {
		r.recordError(errUnexpectedItem)
		return 0
	}
	if short < oneByteArgument {
		return uint64(short)
	}
	for _, b := range r.takeBytes(1 << (short - oneByteArgument)) {
		argument = argument<<8 | uint64(b)
	}
	return argument
}

func (r *itemReader) readSigned() int64 {
	if len(r.rest) > 0 && r.rest[0]&^argumentMask == cborNegative {
		return ^int64(r.readHead(cborNegative))
	}
	return int64(r.readHead(cborUnsigned))
}

func (r *itemReader) readByteString() []byte { return r.takeBytes(r.readHead(cborBytes)) }

func (r *itemReader) expectArray(length uint64) {
	if r.readHead(cborArray) != length {
		r.recordError(errUnexpectedItem)
	}
}

// readEntry is the reverse of appendEntry.
func (r *itemReader) readEntry(previous *Entry) (e Entry) {
	r.expectArray(entryFields)
	shared := r.readHead(cborUnsigned)
	if shared > uint64(len(previous.Path)) {
		r.recordError(errors.New("a path shares more bytes than the previous path has"))
		return e
	}
	e.Path = previous.Path[:shared] + string(r.readByteString())
	e.Kind = Kind(r.readHead(cborUnsigned))
	e.Mode = uint32(r.readHead(cborUnsigned))
	e.UID = uint32(r.readHead(cborUnsigned))
	e.GID = uint32(r.readHead(cborUnsigned))
	e.Target = string(r.readByteString())
	e.Xattrs = r.readXattrs()
	e.ModTime = previous.ModTime + r.readSigned()
	e.Size = r.readSigned()
	return e
}

func (r *itemReader) readXattrs() (all []Xattr) {
	if len(r.rest) > 0 && r.rest[0] == cborNull {
		r.takeBytes(1)
		return nil
	}
	count := r.readHead(cborArray)
	if count > maxXattrs {
		r.recordError(errUnexpectedItem)
		return nil
	}
	for range count {
		r.expectArray(2)
		name := string(r.readByteString())
		all = append(all, Xattr{Name: name, Value: append([]byte{}, r.readByteString()...)})
	}
	return all
}
