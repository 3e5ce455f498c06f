package execstream

import (
	"bufio"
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

// MaxWrite is the most bytes that either side writes at once. Whoever passes the connection on needs a buffer of this size to
// keep these writes whole.
const MaxWrite = inputBatch / maxData * (headerSize + maxData)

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
	frameWiden      frameType = 8 // from the node: by how many frames the window of input grows, in one byte
)

const (
	headerSize = 5
	maxData    = 32 << 10
	// firstWindow is how many frames of input may be waiting for their frameInputTaken. A node widens it to inputWindow.
	firstWindow = 16
	inputWindow = 64
	// inputBatch is how much input the client sends at once. Even in the first window, one batch is on its way while the
	// command takes another.
	inputBatch = firstWindow / 2 * maxData
	// outputBatch is how much output the node sends at once. It is the capacity of a pipe.
	outputBatch = 64 << 10

	keepAliveInterval = 5 * time.Second
	maxSilence        = 30 * time.Second
)

var errProtocol = errors.New("the other side does not follow the protocol")

// frameConn sends and receives frames. Any goroutine may send, and only one may call receive.
type frameConn struct {
	io.ReadWriteCloser

	sending  sync.Mutex
	outgoing []byte

	incoming *bufio.Reader
}

func newFrameConn(conn io.ReadWriteCloser) *frameConn {
	silent := time.AfterFunc(maxSilence, func() { conn.Close() })
	silent.Stop()
	return &frameConn{ReadWriteCloser: conn, incoming: bufio.NewReaderSize(silenceGuard{conn, silent}, MaxWrite)}
}

// silenceGuard runs a timer while a read waits.
type silenceGuard struct {
	io.Reader
	silent *time.Timer
}

// Read implements io.Reader.
func (g silenceGuard) Read(p []byte) (int, error) {
	g.silent.Reset(maxSilence)
	defer g.silent.Stop()
	return g.Reader.Read(p)
}

// countFrames returns how many frames send needs for data.
func countFrames(data []byte) int { return max(1, (len(data)+maxData-1)/maxData) }

// send sends data in as many frames as it needs.
func (c *frameConn) send(t frameType, data []byte) error {
	return c.sendFrames(t, countFrames(data), data)
}

// sendFrames sends n frames in one write, so that the other side wakes up only once. The frames after the end of data are empty.
func (c *frameConn) sendFrames(t frameType, n int, data []byte) error {
	c.sending.Lock()
	defer c.sending.Unlock()
	c.outgoing = c.outgoing[:0]
	for range n {
		size := min(len(data), maxData)
		c.outgoing = binary.BigEndian.AppendUint32(append(c.outgoing, byte(t)), uint32(size))
		c.outgoing, data = append(c.outgoing, data[:size]...), data[size:]
	}
	_, err := c.Write(c.outgoing)
	return err
}

// receive returns the next frame. Its data is valid until the next call. If nothing arrives within maxSilence, it
// closes the connection.
func (c *frameConn) receive() (frameType, []byte, error) {
	header, err := c.incoming.Peek(headerSize)
	if err != nil {
		return 0, nil, err
	}
	size := binary.BigEndian.Uint32(header[1:])
	if size > maxData {
		return 0, nil, fmt.Errorf("%w: a frame has %d bytes", errProtocol, size)
	}
	frame, err := c.incoming.Peek(headerSize + int(size))
	if err != nil {
		return 0, nil, err
	}
	_, err = c.incoming.Discard(len(frame))
	return frameType(frame[0]), frame[headerSize:], err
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

// sendUntilEOF passes what it reads from r to send, at most size bytes at a time, until r ends or either fails.
func sendUntilEOF(r io.Reader, size int, send func(data []byte) error) {
	for buf := make([]byte, size); ; {
		n, err := r.Read(buf)
		if n > 0 && send(buf[:n]) != nil || err != nil {
			return
		}
	}
}
