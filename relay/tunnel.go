package relay

import (
	"context"
	"io"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
)

const (
	// Small data waits in the outbox while that has less than fullOutbox bytes.
	fullOutbox = 32 << 10
	// Other frames always do. Beyond maxOutbox the other relay keeps asking, and does not read.
	maxOutbox = 16 << 20
)

// tunnel is a connection to another relay, with a channel for each client.
type tunnel struct {
	conn    net.Conn
	batcher *batchConn // below conn, if that is a socket
	ctx     context.Context
	// cut closes conn, as the end of the context does that the tunnel was made with.
	cut context.CancelFunc
	// serve gets each channel that the other relay opens, and must not wait. Nil if this relay has dialled.
	serve func(*channel)
	// grown is how much the windows of all channels of the relay have grown.
	grown *atomic.Int64

	turn   chan struct{} // has a token while somebody writes
	spare  []byte        // the next outbox; it belongs to who has the turn
	posted chan struct{} // the outbox has something

	mu       sync.Mutex // for the channels too; nobody waits for the network with it
	channels map[uint32]*channel
	last     uint32
	outbox   []byte
	bulk     int  // channels that have used a window up
	draining bool // no more channels are opened
}

func newTunnel(ctx context.Context, conn net.Conn, grown *atomic.Int64, serve func(*channel)) *tunnel {
	t := &tunnel{
		conn: conn, serve: serve, grown: grown,
		turn: make(chan struct{}, 1), posted: make(chan struct{}, 1), channels: make(map[uint32]*channel),
	}
	t.batcher, _ = below(conn).(*batchConn)
	t.ctx, t.cut = context.WithCancel(ctx)
	context.AfterFunc(t.ctx, func() {
		below(conn).Close() // first: TLS would wait until it can say that it closes
		conn.Close()
	})
	return t
}

func below(conn net.Conn) net.Conn {
	if wrapper, is := conn.(interface{ NetConn() net.Conn }); is {
		return below(wrapper.NetConn())
	}
	return conn
}

// run carries frames until the tunnel ends. What has arrived by then can still be read.
func (t *tunnel) run() {
	var writer sync.WaitGroup
	defer writer.Wait()
	writer.Go(t.writeOutbox)
	t.readFrames()
	t.cut()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.draining = true
	for _, c := range t.channels {
		c.fail(io.ErrUnexpectedEOF)
	}
}

// readFrames never waits for a channel, so a client that does not read holds up no other.
func (t *tunnel) readFrames() {
	for header := new([frameHeader]byte); ; {
		f, p, err := readFrame(t.conn, header)
		if err != nil {
			return
		}
		switch opened, err := t.deliver(f, p); {
		case err != nil:
			return
		case opened != nil:
			t.serve(opened)
		case p != nil && f.n > maxRecord:
			runtime.Gosched() // it is passed on while the processor's cache has it
		}
	}
}

// deliver acts on a frame. An error ends the tunnel.
func (t *tunnel) deliver(f frame, p *piece) (opened *channel, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch c, gate := t.channels[f.channel], t.serve != nil; {
	case f.kind == frameGoAway && gate:
		return nil, io.EOF
	case f.kind == frameGoAway:
		t.goAway()
	case f.kind == frameQuestion && (!gate || c != nil):
		return nil, errFrame
	case f.kind == frameQuestion:
		c = t.newChannel(f.channel)
		return c, c.arrive(f, p)
	case c != nil:
		return nil, c.arrive(f, p)
	case p != nil: // it was on its way when the channel was closed
		p.free()
	}
	return nil, nil
}

// open returns a new channel; nil if the tunnel takes no more.
func (t *tunnel) open() *channel {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.draining {
		return nil
	}
	for t.last++; t.channels[t.last] != nil; t.last++ {
	}
	return t.newChannel(t.last)
}

// load is what a new client would share the tunnel with, above all long streams.
func (t *tunnel) load() (load int, usable bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.channels) + t.bulk*MaxConnections, !t.draining
}

// drain ends the tunnel after its last channel.
func (t *tunnel) drain() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.goAway()
}

// goAway is drain under mu. Both sides read up to the end, since a socket that is closed with something unread
// drops what it has yet to send.
func (t *tunnel) goAway() {
	if !t.draining && (t.serve != nil || len(t.channels) == 0) {
		t.post(frame{kind: frameGoAway}, nil)
	}
	t.draining = true
}

// remove forgets a channel. Under mu.
func (t *tunnel) remove(c *channel) {
	if c.bulk {
		t.bulk--
	}
	if delete(t.channels, c.id); t.draining && t.serve == nil && len(t.channels) == 0 {
		t.post(frame{kind: frameGoAway}, nil)
	}
}

// post sends a frame without waiting, in one write with the others of this moment. Under mu.
func (t *tunnel) post(f frame, data []byte) {
	if len(t.outbox) > maxOutbox {
		t.cut()
	}
	t.outbox = append(f.appendTo(t.outbox), data...)
	select {
	case t.posted <- struct{}{}:
	default:
	}
}

func (t *tunnel) writeOutbox() {
	for {
		select {
		case <-t.posted:
			_ = t.flush(nil, nil) // reading fails as well, after what has arrived
		case <-t.ctx.Done():
			return
		}
	}
}

// flush writes the outbox, and then a frame of a channel, unless that was cut while it waited for its turn.
func (t *tunnel) flush(of *channel, frame []byte) (err error) {
	t.turn <- struct{}{}
	defer func() { <-t.turn }()
	t.mu.Lock()
	if of != nil && of.broken != nil {
		defer t.mu.Unlock()
		return of.broken
	}
	out := t.outbox
	t.outbox, t.spare = t.spare, nil
	t.mu.Unlock()
	if cap(out) <= 2*fullOutbox {
		t.spare = out[:0]
	}
	if err := t.write(out); err != nil {
		return err
	}
	return t.write(frame)
}

func (t *tunnel) write(frames []byte) (err error) {
	if t.batcher != nil && len(frames) > maxRecord {
		err = t.batcher.batch(t.conn, frames)
	} else if len(frames) > 0 {
		_, err = t.conn.Write(frames)
	}
	return err
}
