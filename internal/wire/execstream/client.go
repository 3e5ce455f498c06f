package execstream

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
	"syscall"
)

// ErrDisconnected means that the connection ended before the command's exit code had arrived.
var ErrDisconnected = errors.New("the connection has ended")

// Client is the client's end of a connection. Its methods may be called at the same time. Only Wait reports a
// broken connection.
type Client struct {
	conn *frameConn
	// credit holds a token for each frame of input that may be sent now.
	credit chan struct{}
}

// NewClient returns a Client for a connection that has switched to Protocol.
func NewClient(conn io.ReadWriteCloser) *Client {
	c := &Client{conn: newFrameConn(conn), credit: make(chan struct{}, inputWindow)}
	c.addCredit(firstWindow)
	return c
}

// addCredit allows more frames of input, up to inputWindow. Only one goroutine may call it.
func (c *Client) addCredit(frames int) {
	for range min(frames, cap(c.credit)-len(c.credit)) {
		c.credit <- struct{}{}
	}
}

// SendInput passes stdin to the command, followed by the end of the input. It returns early if ctx ends.
func (c *Client) SendInput(ctx context.Context, stdin io.Reader) {
	send := func(data []byte) error {
		for range countFrames(data) {
			select {
			case <-c.credit:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		return c.conn.send(frameInput, data)
	}
	sendUntilEOF(stdin, inputBatch, send) // input that cannot be read has ended
	if ctx.Err() == nil {
		_ = send(nil)
	}
}

// Resize changes the size of the command's terminal.
func (c *Client) Resize(columns, rows uint16) {
	_ = c.conn.send(frameResize, binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(nil, columns), rows))
}

// Signal sends a signal to the command's process group.
func (c *Client) Signal(sig syscall.Signal) { _ = c.conn.send(frameSignal, []byte{byte(sig)}) }

// Wait copies the command's output until the command has ended, and then closes the connection. The error is
// ErrDisconnected, or that of a write to stdout or stderr.
func (c *Client) Wait(stdout, stderr io.Writer) (Exit, error) {
	var keepAlive sync.WaitGroup
	defer keepAlive.Wait()
	defer c.conn.Close()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	keepAlive.Go(func() { c.conn.sendKeepAlives(ctx) })
	for {
		t, data, err := c.conn.receive()
		switch {
		case err != nil:
			return Exit{}, fmt.Errorf("%w: %v", ErrDisconnected, err)
		case t == frameStdout:
			_, err = stdout.Write(data)
		case t == frameStderr:
			_, err = stderr.Write(data)
		case t == frameInputTaken:
			c.addCredit(1)
		case t == frameWiden && len(data) == 1:
			c.addCredit(int(data[0]))
		case t == frameExit && len(data) > 0:
			return Exit{Code: int(data[0]), Reason: string(data[1:])}, nil
		}
		if err != nil {
			return Exit{}, fmt.Errorf("cannot write the command's output: %w", err)
		}
	}
}
