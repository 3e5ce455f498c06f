package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// This file writes and reads large CBOR maps and arrays item by item. The bytes are the same as encMode
// produces for the whole value. The head of a map or an array is its length, encoded like a number but
// with a different major type in the first three bits (RFC 8949, section 3).
const (
	majorMask  = 0xe0
	majorArray = 0x80
	majorMap   = 0xa0
	cborNull   = 0xf6

	writeChunkSize = 64 << 10 // bytes in one write
)

var bufferMode = must(encMode.EncOptions().UserBufferEncMode())

// streamEncoder writes CBOR item by item. It writes nothing after its first error.
type streamEncoder struct {
	w   io.Writer
	buf bytes.Buffer
	err error
}

func (e *streamEncoder) writeValue(v any) {
	if e.buf.Len() >= writeChunkSize {
		e.err = e.flush()
	}
	if e.err == nil {
		e.err = bufferMode.MarshalToBuffer(v, &e.buf)
	}
}

func (e *streamEncoder) flush() error {
	if e.err == nil {
		_, e.err = e.buf.WriteTo(e.w)
	}
	return e.err
}

func (e *streamEncoder) writeHead(major byte, length int) {
	head := must(encMode.Marshal(length))
	head[0] |= major
	e.buf.Write(head)
}

// beginArray begins an array. An empty array is written as null, like a nil slice.
func (e *streamEncoder) beginArray(length int) {
	if length == 0 {
		e.buf.WriteByte(cborNull)
		return
	}
	e.writeHead(majorArray, length)
}

// writeMapWithOverrides writes out an encoded map. If a key has a function in overrides, that function
// writes the key's value.
func (e *streamEncoder) writeMapWithOverrides(encoded []byte, overrides map[any]func()) {
	var values map[any]cbor.RawMessage
	if e.err == nil {
		e.err = decMode.Unmarshal(encoded, &values)
	}
	keys := make(map[string]any, len(values))
	for key := range values { // order-free: sorted below
		keys[string(must(encMode.Marshal(key)))] = key
	}
	e.writeHead(majorMap, len(keys))
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		e.buf.WriteString(name)
		if write := overrides[keys[name]]; write != nil {
			write()
		} else {
			e.buf.Write(values[keys[name]])
		}
	}
}

// streamDecoder reads CBOR items, and the heads of the maps and arrays that contain them.
type streamDecoder struct {
	r     io.Reader
	items *cbor.Decoder // it reads ahead
}

// Read fills p if it can, because d.items rescans an unfinished item from its beginning after each read.
func (d *streamDecoder) Read(p []byte) (int, error) {
	n, err := io.ReadFull(d.r, p)
	if n > 0 && errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return n, err
}

// readLength reads the head of a map or an array and returns its length. The length of null is 0.
func (d *streamDecoder) readLength(major byte) (length uint32, err error) {
	if d.items != nil {
		d.r = io.MultiReader(d.items.Buffered(), d.r)
	}
	d.items = decMode.NewDecoder(d)
	first := make([]byte, 1)
	if _, err := d.Read(first); err != nil || first[0] == cborNull {
		return 0, err
	}
	if first[0]&majorMask != major {
		return 0, fmt.Errorf("it has CBOR of major type %d in place of %d", first[0]>>5, major>>5)
	}
	first[0] &^= majorMask
	d.r = io.MultiReader(bytes.NewReader(first), d.r)
	err = d.items.Decode(&length)
	return length, err
}

// expectEOF returns an error if any input is left.
func (d *streamDecoder) expectEOF() error {
	switch err := d.items.Skip(); {
	case err == nil:
		return errors.New("there is more behind its end")
	case !errors.Is(err, io.EOF):
		return err
	}
	return nil
}
