package link

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/fxamacker/cbor/v2"
)

var (
	encMode = must(encodingOptions().UserBufferEncMode())
	// Text need not be valid UTF-8, because some text comes from programs. A refused message would be
	// sent again for ever.
	decMode = must(cbor.DecOptions{
		MaxArrayElements: 1 << 20, MaxMapPairs: 1 << 16, MaxNestedLevels: 64, UTF8: cbor.UTF8DecodeInvalid,
	}.DecMode())
)

func encodingOptions() cbor.EncOptions {
	options := cbor.CoreDetEncOptions()
	options.Time = cbor.TimeRFC3339Nano // the default keeps only whole seconds
	return options
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Stream sends and receives values over a connection. Each value is sent as a 4-byte length followed by
// CBOR. Any number of goroutines may write, but only one may read.
type Stream struct {
	conn io.ReadWriteCloser
	r    *bufio.Reader

	// lock is a channel and not a mutex, so that testing/synctest sees a blocked write as blocked.
	lock chan struct{}
	buf  []byte
}

// NewStream returns a Stream over conn. Closing the Stream closes conn.
func NewStream(conn io.ReadWriteCloser) *Stream {
	return &Stream{conn: conn, r: bufio.NewReaderSize(conn, 8<<10), lock: make(chan struct{}, 1)}
}

// Write sends one value.
func (s *Stream) Write(v any) error {
	body, err := encMode.Marshal(v)
	if err != nil {
		return fmt.Errorf("cannot encode a session message: %w", err)
	}
	if len(body) > MaxFrame {
		return fmt.Errorf("cannot send a session message of %d bytes: the limit is %d", len(body), MaxFrame)
	}
	s.lock <- struct{}{}
	defer func() { <-s.lock }()
	s.buf = binary.BigEndian.AppendUint32(s.buf[:0], uint32(len(body)))
	s.buf = append(s.buf, body...)
	_, err = s.conn.Write(s.buf)
	if cap(s.buf) > 64<<10 {
		s.buf = nil
	}
	return err
}

// Read receives one value into v.
func (s *Stream) Read(v any) error {
	var head [4]byte
	if _, err := io.ReadFull(s.r, head[:]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n > MaxFrame {
		return fmt.Errorf("cannot read a session message of %d bytes: the limit is %d", n, MaxFrame)
	}
	// The length may be wrong, so the buffer grows only as data arrives.
	body, err := io.ReadAll(io.LimitReader(s.r, int64(n)))
	if err != nil {
		return err
	}
	if len(body) != int(n) {
		return io.ErrUnexpectedEOF
	}
	if err := decMode.Unmarshal(body, v); err != nil {
		return fmt.Errorf("cannot decode a session message: %w", err)
	}
	return nil
}

// Close ends the session.
func (s *Stream) Close() error { return s.conn.Close() }
