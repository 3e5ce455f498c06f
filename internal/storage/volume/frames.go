package volume

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/base/wait"
)

// A long response is a series of frames: a kind, a length of four bytes, and that many bytes. So the sender can show that
// it is alive while it has nothing to send, and can report an error after the first byte. A response is complete only if
// its last frame is frameEnd.
const (
	frameData  = 'd' // an empty one is a keep-alive
	frameError = 'e'
	frameEnd   = 'z'

	frameHeaderSize = 5
	maxErrorSize    = 16 << 10
	keepAliveEvery  = time.Second
)

// refusal is an error that the other store has reported. Trying again would not help.
type refusal string

func (r refusal) Error() string { return string(r) }

// frameWriter writes data frames. It is safe for concurrent use.
type frameWriter struct {
	// turn is a lock. It is a channel because it is held during network I/O.
	turn chan struct{}
	w    http.ResponseWriter
}

func (f *frameWriter) Write(p []byte) (int, error) {
	if err := f.writeFrame(frameData, p); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (f *frameWriter) writeFrame(kind byte, p []byte) error {
	f.turn <- struct{}{}
	defer func() { <-f.turn }()
	if _, err := f.w.Write(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(p)))); err != nil {
		return err
	}
	if _, err := f.w.Write(p); err != nil {
		return err
	}
	return http.NewResponseController(f.w).Flush()
}

// sendFrames answers a request with what produce writes, and with its error. It sends keep-alives meanwhile.
func sendFrames(ctx context.Context, w http.ResponseWriter, produce func(io.Writer) error) {
	w.Header().Set("Content-Type", "application/octet-stream")
	frames := &frameWriter{turn: make(chan struct{}, 1), w: w}
	alive, stop := context.WithCancel(ctx)
	var keepAlives sync.WaitGroup
	keepAlives.Go(func() {
		for wait.Sleep(alive, keepAliveEvery) {
			_ = frames.writeFrame(frameData, nil) // produce meets the same error
		}
	})
	buffer := bufio.NewWriterSize(frames, bulkio.BufferSize)
	err := produce(buffer)
	if err == nil {
		err = buffer.Flush()
	}
	stop()
	keepAlives.Wait()
	switch {
	case err == nil:
		_ = frames.writeFrame(frameEnd, nil)
	case ctx.Err() == nil: // otherwise this store is stopping, and the response is just cut short
		_ = frames.writeFrame(frameError, []byte(err.Error()))
	}
}

// frameReader returns the data of frames. It returns io.EOF only after frameEnd.
type frameReader struct {
	io.ReadCloser
	left int64 // of the current frame
	err  error
}

func (f *frameReader) Read(p []byte) (int, error) {
	for f.left == 0 && f.err == nil {
		f.err = f.nextFrame()
	}
	if f.err != nil {
		return 0, f.err
	}
	n, err := f.ReadCloser.Read(p[:min(int64(len(p)), f.left)])
	f.left -= int64(n)
	if err != nil {
		f.err = cutShort(err)
	}
	return n, f.err
}

func (f *frameReader) nextFrame() error {
	var header [frameHeaderSize]byte
	if _, err := io.ReadFull(f.ReadCloser, header[:]); err != nil {
		return cutShort(err)
	}
	length := int64(binary.BigEndian.Uint32(header[1:]))
	switch header[0] {
	case frameData:
		f.left = length
		return nil
	case frameEnd:
		_, _ = f.ReadCloser.Read(header[:1]) // reaching the end of the body lets the connection be reused
		return io.EOF
	case frameError:
		text, _ := io.ReadAll(io.LimitReader(f.ReadCloser, min(length, maxErrorSize)))
		return refusal(text)
	}
	return fmt.Errorf("the other store sent a frame of the unknown kind %d", header[0])
}

func cutShort(err error) error {
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return fmt.Errorf("the connection to the store broke: %w", err)
}
