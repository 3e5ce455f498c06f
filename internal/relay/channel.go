package relay

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
)

// Flow control. A channel may send a frame as long as any part of its window is left. A frame larger
// than maxPiece must fit into the window completely.
const (
	firstWindow = 32 << 10
	// A window doubles, up to maxWindow, when it is used up although its reader keeps up.
	maxWindow = 4 << 20
	// All windows of a relay together grow by at most maxWindowGrowth. A single step may use at most
	// 1/growthShare of what is left of that amount.
	maxWindowGrowth = 256 << 20
	growthShare     = 32
	// frameOverhead is added to the size of each frame, for the memory that the frame takes while it is
	// queued.
	frameOverhead = 128
)

var errAborted = errors.New("the connection was reset on another node")

// channel is one client's connection within a tunnel. It implements endpoint, and is guarded by
// tunnel.mu.
type channel struct {
	t                  *tunnel
	id                 uint32
	readable, writable sync.Cond

	queue      []*piece
	readErr    error // what readPiece returns once the queue is empty
	window     int
	unread     int  // bytes of the window that are in the queue
	uncredited int  // bytes that were read, but not yet credited to the other side
	blocked    bool // the last frame has used the window up

	credit   int   // what is left of the other side's window
	writeErr error // what writePiece returns

	bulk, closed, hasReceivedData bool

	// lastRequest is called when frameLastRequest arrives. isLastRequest is true if that happened before it was set.
	lastRequest   func()
	isLastRequest bool
	// broken is called when the other side resets the channel, or the tunnel ends.
	broken func()
}

// newChannel adds a channel to the tunnel. The caller holds mu.
func (t *tunnel) newChannel(id uint32) *channel {
	c := &channel{t: t, id: id, window: firstWindow, credit: firstWindow}
	c.readable.L, c.writable.L = &t.mu, &t.mu
	t.channels[id] = c
	return c
}

// handleFrame processes a frame from the other side. The caller holds tunnel.mu.
func (c *channel) handleFrame(f frame, p *piece) error {
	switch f.kind {
	case frameWindow:
		c.credit += f.n
		c.writable.Signal()
		return nil
	case frameLastRequest:
		if c.lastRequest != nil && !c.isLastRequest {
			c.lastRequest()
		}
		c.isLastRequest = true
		return nil
	case frameEOF:
		c.readErr = cmp.Or(c.readErr, io.EOF)
	case frameAbort:
		c.readErr = cmp.Or(c.readErr, errAborted)
	case frameReset:
		c.fail(errAborted)
	default:
		if left := c.window - c.unread - c.uncredited; c.readErr != nil || left <= 0 || p.n > max(left, maxPiece) {
			return errFrame
		}
		if len(c.queue) > 0 {
			p = p.shrink()
		}
		c.queue, c.hasReceivedData = append(c.queue, p), true
		c.unread += p.n + frameOverhead
		c.blocked = f.kind == frameBlocked
		if c.blocked {
			c.markBulkTransfer()
		}
	}
	c.readable.Signal()
	return nil
}

// onLastRequest arranges that do is called when the gate sends frameLastRequest. do must not block. If the frame has already
// arrived, onLastRequest returns false instead.
func (c *channel) onLastRequest(do func()) bool {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	c.lastRequest = do
	return !c.isLastRequest
}

// onBroken arranges that do is called when the channel fails, or at once if it has failed. do must not block.
func (c *channel) onBroken(do func()) {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	c.broken = do
	if c.writeErr != nil {
		do()
	}
}

// announceLastRequest sends frameLastRequest. Unlike postFrame, it leaves the window alone, because data may follow.
func (c *channel) announceLastRequest() {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	if c.writeErr == nil {
		c.t.postFrame(frame{kind: frameLastRequest, channel: c.id}, nil)
	}
}

func (c *channel) markBulkTransfer() {
	if !c.bulk {
		c.bulk = true
		c.t.bulk++
	}
}

// fail ends both directions with err. The caller holds tunnel.mu.
func (c *channel) fail(err error) {
	if c.broken != nil && c.writeErr == nil && !c.closed {
		c.broken()
	}
	c.readErr, c.writeErr = cmp.Or(c.readErr, err), cmp.Or(c.writeErr, err)
	c.readable.Signal()
	c.writable.Signal()
}

func (c *channel) readPiece() (*piece, error) {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	for len(c.queue) == 0 {
		if c.readErr != nil {
			return nil, c.readErr
		}
		c.readable.Wait()
	}
	p := c.queue[0]
	if len(c.queue) == 1 {
		c.queue = slices.Delete(c.queue, 0, 1) // keeps the capacity for the next piece
	} else {
		c.queue[0], c.queue = nil, c.queue[1:]
	}
	c.creditWindow(p.n + frameOverhead)
	return p, nil
}

// creditWindow records that bytes were read from the queue. Once half of the window has been read, it
// lets the other side send more. The caller holds tunnel.mu.
func (c *channel) creditWindow(bytesRead int) {
	c.unread -= bytesRead
	c.uncredited += bytesRead
	if c.blocked && c.unread == 0 && c.window < maxWindow && int64(c.window) <= (maxWindowGrowth-c.t.grown.Load())/growthShare {
		c.t.grown.Add(int64(c.window))
		c.uncredited += c.window
		c.window *= 2
	}
	if c.uncredited >= c.window/2 && c.readErr == nil {
		c.t.postFrame(frame{frameWindow, c.uncredited, c.id}, nil)
		c.uncredited = 0
	}
}

// maxWriteSize returns the size of the largest piece that may be written next.
func (c *channel) maxWriteSize() int {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	return min(max(c.credit, maxPiece), bulkPiece)
}

func (c *channel) writePiece(p *piece) error {
	if callerWrites, err := c.postData(p); !callerWrites {
		return err
	}
	return c.t.flushOutbox(c, p.buf[:frameHeader+p.n])
}

// postData waits until the window allows p to be sent. A small piece is put into the outbox. If p is
// large or the outbox is full, postData only writes the frame header into p and returns true: the caller
// must then write p.
func (c *channel) postData(p *piece) (callerWrites bool, err error) {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	for c.credit <= 0 && c.writeErr == nil {
		c.writable.Wait()
	}
	if c.writeErr != nil {
		return false, c.writeErr
	}
	f := frame{frameData, p.n, c.id}
	c.credit -= p.n + frameOverhead
	if c.credit <= 0 {
		f.kind = frameBlocked
		c.markBulkTransfer()
	}
	callerWrites = p.n > smallPiece || len(c.t.outbox) >= fullOutbox
	if callerWrites {
		f.appendTo(p.buf[:0])
	} else {
		c.t.postFrame(f, p.data())
	}
	return callerWrites, nil
}

// postFrame sends a frame without waiting for the window. It is for the first and the last frame of a
// direction.
func (c *channel) postFrame(kind byte, data []byte) error {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	if c.writeErr == nil {
		c.credit -= len(data) + frameOverhead
		c.t.postFrame(frame{kind, len(data), c.id}, data)
	}
	return c.writeErr
}

func (c *channel) sendJSON(kind byte, message any) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	return c.postFrame(kind, text)
}

func (c *channel) receiveJSON(message any) error {
	p, err := c.readPiece()
	if err != nil {
		return err
	}
	defer p.free()
	return json.Unmarshal(p.data(), message)
}

func (c *channel) closeWrite() error { return c.postFrame(frameEOF, nil) }
func (c *channel) abortWrite() error { return c.postFrame(frameAbort, nil) }
func (c *channel) cut()              { c.close(true) }
func (c *channel) closeCleanly()     { c.close(false) }

func (c *channel) close(reset bool) {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	c.closeLocked(reset)
}

// closeLocked is close for a caller that holds tunnel.mu.
func (c *channel) closeLocked(reset bool) {
	if c.closed {
		return
	}
	if reset && c.writeErr == nil {
		c.t.postFrame(frame{kind: frameReset, channel: c.id}, nil)
	}
	c.closed = true
	c.queue = nil
	c.readErr = nil // the reader must not get a clean EOF after the data that is dropped here
	c.fail(net.ErrClosed)
	c.t.grown.Add(int64(firstWindow - c.window))
	c.t.removeChannel(c)
}
