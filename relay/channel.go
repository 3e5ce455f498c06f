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

// Flow control. A channel may send a frame while anything is left of its window. One above maxPiece must fit in.
const (
	firstWindow = 32 << 10
	// A window doubles, up to maxWindow, when it is used up although its reader keeps up.
	maxWindow = 4 << 20
	// All windows of a relay grow by maxGrown at most, and each step by a growthShare of what is left of that.
	maxGrown    = 256 << 20
	growthShare = 32
	// perFrame counts for each frame beside its data: what it takes in memory while it waits.
	perFrame = 128
)

var errAborted = errors.New("the connection was reset on another node")

// channel is one client's part of a tunnel, and an end. It changes under tunnel.mu.
type channel struct {
	t                  *tunnel
	id                 uint32
	readable, writable sync.Cond

	queue   []*piece
	ended   error // what read returns after the queue
	window  int
	unread  int  // of the window: in the queue
	taken   int  // of the window: read, which the other side has not been told
	blocked bool // the last frame has used the window up

	credit int   // what is left of the other side's window
	broken error // what write returns

	bulk, closed bool
}

// newChannel is called under mu.
func (t *tunnel) newChannel(id uint32) *channel {
	c := &channel{t: t, id: id, window: firstWindow, credit: firstWindow}
	c.readable.L, c.writable.L = &t.mu, &t.mu
	t.channels[id] = c
	return c
}

// arrive takes a frame from the other side. Under mu.
func (c *channel) arrive(f frame, p *piece) error {
	switch f.kind {
	case frameWindow:
		c.credit += f.n
		c.writable.Signal()
		return nil
	case frameEOF:
		c.ended = cmp.Or(c.ended, io.EOF)
	case frameAbort:
		c.ended = cmp.Or(c.ended, errAborted)
	case frameReset:
		c.fail(errAborted)
	default:
		if left := c.window - c.unread - c.taken; c.ended != nil || left <= 0 || p.n > max(left, maxPiece) {
			return errFrame
		}
		if len(c.queue) > 0 {
			p = p.shrink()
		}
		c.queue, c.unread = append(c.queue, p), c.unread+p.n+perFrame
		if c.blocked = f.kind == frameBlocked; c.blocked {
			c.markBulk()
		}
	}
	c.readable.Signal()
	return nil
}

func (c *channel) markBulk() {
	if !c.bulk {
		c.bulk = true
		c.t.bulk++
	}
}

// fail ends both directions. Under mu.
func (c *channel) fail(err error) {
	c.ended, c.broken = cmp.Or(c.ended, err), cmp.Or(c.broken, err)
	c.readable.Signal()
	c.writable.Signal()
}

func (c *channel) read() (*piece, error) {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	for len(c.queue) == 0 {
		if c.ended != nil {
			return nil, c.ended
		}
		c.readable.Wait()
	}
	p := c.queue[0]
	if len(c.queue) == 1 {
		c.queue = slices.Delete(c.queue, 0, 1) // which keeps the room for the next
	} else {
		c.queue[0], c.queue = nil, c.queue[1:]
	}
	c.grant(p.n + perFrame)
	return p, nil
}

// grant notes that something was read, and lets more come when half of the window was. Under mu.
func (c *channel) grant(read int) {
	c.unread, c.taken = c.unread-read, c.taken+read
	if c.blocked && c.unread == 0 && c.window < maxWindow && int64(c.window) <= (maxGrown-c.t.grown.Load())/growthShare {
		c.t.grown.Add(int64(c.window))
		c.taken, c.window = c.taken+c.window, 2*c.window
	}
	if c.taken >= c.window/2 && c.ended == nil {
		c.t.post(frame{frameWindow, c.taken, c.id}, nil)
		c.taken = 0
	}
}

// room is the size of the largest piece that may be written next.
func (c *channel) room() int {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	return min(max(c.credit, maxPiece), bulkPiece)
}

func (c *channel) write(p *piece) error {
	if left, err := c.postData(p); !left {
		return err
	}
	return c.t.flush(c, p.buf[:frameHeader+p.n])
}

// postData waits for the window. What is not for the outbox gets its header, and is left to the caller.
func (c *channel) postData(p *piece) (left bool, err error) {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	for c.credit <= 0 && c.broken == nil {
		c.writable.Wait()
	}
	if c.broken != nil {
		return false, c.broken
	}
	f := frame{frameData, p.n, c.id}
	if c.credit -= p.n + perFrame; c.credit <= 0 {
		f.kind = frameBlocked
		c.markBulk()
	}
	if left = p.n > smallPiece || len(c.t.outbox) >= fullOutbox; left {
		f.appendTo(p.buf[:0])
	} else {
		c.t.post(f, p.data())
	}
	return left, nil
}

// say sends a frame without waiting: the first of a direction, or its end.
func (c *channel) say(kind byte, data []byte) error {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	if c.broken == nil {
		c.credit -= len(data) + perFrame
		c.t.post(frame{kind, len(data), c.id}, data)
	}
	return c.broken
}

func (c *channel) send(kind byte, message any) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	return c.say(kind, text)
}

func (c *channel) receive(message any) error {
	p, err := c.read()
	if err != nil {
		return err
	}
	defer p.free()
	return json.Unmarshal(p.data(), message)
}

func (c *channel) closeWrite() error { return c.say(frameEOF, nil) }
func (c *channel) abort() error      { return c.say(frameAbort, nil) }
func (c *channel) cut()              { c.close(true) }
func (c *channel) release()          { c.close(false) }

func (c *channel) close(reset bool) {
	c.t.mu.Lock()
	defer c.t.mu.Unlock()
	if c.closed {
		return
	}
	if reset && c.broken == nil {
		c.t.post(frame{kind: frameReset, channel: c.id}, nil)
	}
	c.closed, c.queue, c.ended = true, nil, nil // an end in order must not follow what is dropped here
	c.fail(net.ErrClosed)
	c.t.grown.Add(int64(firstWindow - c.window))
	c.t.remove(c)
}
