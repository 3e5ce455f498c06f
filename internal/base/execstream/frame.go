package execstream

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"
)

// Protocol is the value of the header Upgrade with which a client asks for this protocol.
const Protocol = "selfware-exec"

// frameType is the first byte of a frame. Its numbers never change. Both sides ignore unknown types.
type frameType byte

const (
	frameKeepAlive  frameType = 0 // from both sides, without data
	frameInput      frameType = 1 // from the client; without data, it ends the input
	frameStdout     frameType = 2
	frameStderr     frameType = 3
	frameInputTaken frameType = 4 // the command has taken one frameInput
	frameResize     frameType = 5 // from the client: columns and rows, in two bytes each
	frameSignal     frameType = 6 // from the client: the number of a signal, in one byte
	frameExit       frameType = 7 // the exit code in one byte, followed by Exit.Reason
)

const (
	headerSize = 5
	maxData    = 32 << 10
	// inputWindow is how many frames of input may be waiting for their frameInputTaken.
	inputWindow = 16

	keepAliveInterval = 5 * time.Second
	maxSilence        = 30 * time.Second
)

var errProtocol = errors.New("the other side does not follow the protocol")

// frameConn sends and receives frames. Any goroutine may call send, and only one may call receive.
type frameConn struct {
	io.ReadWriteCloser
	sending sync.Mutex
}

func (c *frameConn) send(t frameType, data []byte) error {
	frame := append(make([]byte, 0, headerSize+len(data)), byte(t))
	frame = append(binary.BigEndian.AppendUint32(frame, uint32(len(data))), data...)
	c.sending.Lock()
	defer c.sending.Unlock()
	_, err := c.Write(frame)
	return err
}

// receive returns the next frame. If none arrives within maxSilence, it closes the connection.
func (c *frameConn) receive() (frameType, []byte, error) {
	defer time.AfterFunc(maxSilence, func() { c.Close() }).Stop()
	var header [headerSize]byte
	if _, err := io.ReadFull(c, header[:]); err != nil {
		return 0, nil, err
	}
	size := binary.BigEndian.Uint32(header[1:])
	if size > maxData {
		return 0, nil, fmt.Errorf("%w: a frame has %d bytes", errProtocol, size)
	}
	data := make([]byte, size)
	_, err := io.ReadFull(c, data)
	return frameType(header[0]), data, err
}

// sendKeepAlives shows the other side that this side is still there, until ctx ends or the connection fails.
func (c *frameConn) sendKeepAlives(ctx context.Context) {
	tick := time.NewTicker(keepAliveInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if err := c.send(frameKeepAlive, nil); err != nil {
			return
		}
	}
}

// frameWriter is an io.Writer that passes its bytes to a function, in pieces that fit into a frame.
type frameWriter func(data []byte) error

// Write implements io.Writer.
func (send frameWriter) Write(p []byte) (written int, err error) {
	for written < len(p) {
		end := min(len(p), written+maxData)
		if err := send(p[written:end]); err != nil {
			return written, err
		}
		written = end
	}
	return written, nil
}
