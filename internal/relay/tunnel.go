package relay

import (
	"context"
	"io"
	"net"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// Small data frames go through the outbox while it holds fewer than fullOutbox bytes.
	fullOutbox = 32 << 10
	// Control frames always go through the outbox. If it exceeds maxOutbox, the other relay keeps
	// sending requests without reading, and the tunnel is closed.
	maxOutbox = 16 << 20
)

// tunnel is a connection to another relay, with a channel for each client.
type tunnel struct {
	conn net.Conn
	ctx  context.Context
	// cut closes conn. The end of the context that was passed to newTunnel does the same.
	cut context.CancelFunc
	// serve is called for each channel that the other relay opens, and must not block. It is nil if this
	// relay dialed.
	serve func(*channel)
	// grown is how much the windows of all channels of the relay have grown.
	grown *atomic.Int64

	turn   chan struct{} // holds a token while a goroutine writes
	spare  []byte        // the next outbox; owned by the holder of turn
	posted chan struct{} // signals that the outbox is not empty

	mu       sync.Mutex // also guards the channels; never held while waiting for the network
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
	t.ctx, t.cut = context.WithCancel(ctx)
	context.AfterFunc(t.ctx, func() {
		netconn.Innermost(conn).Close() // first, or TLS would block while it sends its close alert
		conn.Close()
	})
	return t
}

// run carries frames until the tunnel ends. Data that has arrived by then can still be read from the
// channels.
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
		switch opened, err := t.dispatchFrame(f, p); {
		case err != nil:
			return
		case opened != nil:
			t.serve(opened)
		case p != nil && f.n > netconn.MaxTLSRecord:
			runtime.Gosched() // let the reader forward the data while it is in the CPU cache
		}
	}
}

// dispatchFrame handles a received frame, and returns the channel if the frame opened one. An error ends
// the tunnel.
func (t *tunnel) dispatchFrame(f frame, p *piece) (opened *channel, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch c, gate := t.channels[f.channel], t.serve != nil; {
	case f.kind == frameGoAway && gate:
		return nil, io.EOF
	case f.kind == frameGoAway:
		t.drainLocked()
	case f.kind == frameQuestion && (!gate || c != nil):
		return nil, errFrame
	case f.kind == frameQuestion:
		c = t.newChannel(f.channel)
		return c, c.handleFrame(f, p)
	case c != nil:
		return nil, c.handleFrame(f, p)
	case p != nil: // the frame was in transit when the channel was closed
		p.free()
	}
	return nil, nil
}

// openChannel returns a new channel, or nil if the tunnel is draining.
func (t *tunnel) openChannel() *channel {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.draining {
		return nil
	}
	return t.openChannelLocked()
}

// openChannelEvenIfDraining is for a ping beside a channel that is still open. If the tunnel has ended, the ping times out.
func (t *tunnel) openChannelEvenIfDraining() *channel {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.openChannelLocked()
}

func (t *tunnel) openChannelLocked() *channel {
	for t.last++; t.channels[t.last] != nil; t.last++ {
	}
	return t.newChannel(t.last)
}

// cutUnanswered resets the channels whose questions the gate has not answered yet.
func (t *tunnel) cutUnanswered() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range t.channels {
		if !c.hasReceivedData {
			c.closeLocked(true)
		}
	}
}

// currentLoad rates how busy the tunnel is for a new client. One bulk transfer outweighs any number of
// other channels.
func (t *tunnel) currentLoad() (load int, usable bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.channels) + t.bulk*MaxConnections, !t.draining
}

// drain closes the tunnel once its last channel has ended.
func (t *tunnel) drain() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.drainLocked()
}

// drainLocked is drain for a caller that holds mu. Both sides read until EOF, because closing a socket
// with unread data drops what it has not sent yet.
func (t *tunnel) drainLocked() {
	if !t.draining && (t.serve != nil || len(t.channels) == 0) {
		t.postFrame(frame{kind: frameGoAway}, nil)
	}
	t.draining = true
}

// removeChannel removes a closed channel. The caller holds mu.
func (t *tunnel) removeChannel(c *channel) {
	if c.bulk {
		t.bulk--
	}
	delete(t.channels, c.id)
	if t.draining && t.serve == nil && len(t.channels) == 0 {
		t.postFrame(frame{kind: frameGoAway}, nil)
	}
}

// postFrame adds a frame to the outbox without waiting. The frames in the outbox are sent together in
// one write. The caller holds mu.
func (t *tunnel) postFrame(f frame, data []byte) {
	if len(t.outbox) > maxOutbox {
		t.cut()
	}
	t.outbox = append(f.appendTo(t.outbox), data...)
	wait.Wake(t.posted)
}

func (t *tunnel) writeOutbox() {
	for {
		select {
		case <-t.posted:
			if t.mayGetMoreFrames() {
				runtime.Gosched() // Go runs this goroutine right after the one that has posted, so each frame would need a write
			}
			_ = t.flushOutbox(nil, nil) // after an error, reading fails too once it has read what has arrived
		case <-t.ctx.Done():
			return
		}
	}
}

// mayGetMoreFrames reports whether the frames of other channels could share the next write.
func (t *tunnel) mayGetMoreFrames() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.channels) > 1 && len(t.outbox) < netconn.MaxTLSRecord
}

// flushOutbox writes the outbox, and then a frame of the channel ch. It writes nothing if ch was cut
// while it waited for its turn.
func (t *tunnel) flushOutbox(ch *channel, frame []byte) (err error) {
	t.turn <- struct{}{}
	defer func() { <-t.turn }()
	t.mu.Lock()
	if ch != nil && ch.writeErr != nil {
		defer t.mu.Unlock()
		return ch.writeErr
	}
	out := t.outbox
	t.outbox, t.spare = t.spare, nil
	t.mu.Unlock()
	if cap(out) <= 2*fullOutbox {
		t.spare = out[:0]
	}
	if err := t.writeFrames(out); err != nil {
		return err
	}
	return t.writeFrames(frame)
}

func (t *tunnel) writeFrames(frames []byte) (err error) {
	if len(frames) > 0 {
		_, err = netconn.WriteBatched(t.conn, frames)
	}
	return err
}
