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

// This file writes and reads large CBOR maps and arrays item by item. The bytes are those that
// encMode makes of the whole. The head of a map or an array is its length as a number, with another
// major type in the first three bits (RFC 8949, section 3).
const (
	majorMask  = 0xe0
	majorArray = 0x80
	majorMap   = 0xa0
	cborNull   = 0xf6

	chunk = 64 << 10 // bytes in one write
)

var bufferMode = must(encMode.EncOptions().UserBufferEncMode())

// encoder writes nothing after its first error.
type encoder struct {
	w   io.Writer
	buf bytes.Buffer
	err error
}

func (e *encoder) value(v any) {
	if e.buf.Len() >= chunk {
		e.err = e.flush()
	}
	if e.err == nil {
		e.err = bufferMode.MarshalToBuffer(v, &e.buf)
	}
}

func (e *encoder) flush() error {
	if e.err == nil {
		_, e.err = e.buf.WriteTo(e.w)
	}
	return e.err
}

func (e *encoder) head(major byte, length int) {
	head := must(encMode.Marshal(length))
	head[0] |= major
	e.buf.Write(head)
}

// list begins an array. An empty one is written like a nil slice.
func (e *encoder) list(length int) {
	if length == 0 {
		e.buf.WriteByte(cborNull)
		return
	}
	e.head(majorArray, length)
}

// fields writes an encoded map again. The values of some keys are written by functions instead.
func (e *encoder) fields(encoded []byte, instead map[any]func()) {
	var values map[any]cbor.RawMessage
	if e.err == nil {
		e.err = decMode.Unmarshal(encoded, &values)
	}
	keys := make(map[string]any, len(values))
	for key := range values { // order-free: sorted below
		keys[string(must(encMode.Marshal(key)))] = key
	}
	e.head(majorMap, len(keys))
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		e.buf.WriteString(name)
		if write := instead[keys[name]]; write != nil {
			write()
		} else {
			e.buf.Write(values[keys[name]])
		}
	}
}

// decoder reads items, and the heads between them.
type decoder struct {
	r     io.Reader
	items *cbor.Decoder // it reads ahead
}

// Read fills p if it can, since items looks over all of an unfinished item after each read.
func (d *decoder) Read(p []byte) (int, error) {
	n, err := io.ReadFull(d.r, p)
	if n > 0 && errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return n, err
}

// head reads the length of a map or an array; that of null is 0.
func (d *decoder) head(major byte) (length uint32, err error) {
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

// end returns an error if anything is left.
func (d *decoder) end() error {
	switch err := d.items.Skip(); {
	case err == nil:
		return errors.New("there is more behind its end")
	case !errors.Is(err, io.EOF):
		return err
	}
	return nil
}
