package relay

import (
	"bytes"
	"context"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// This file makes connections of datagrams: all that one client sends to one address are a flow.

// So many bytes of one client, and of all, wait to be passed on. Each datagram counts as perDatagram more than it has.
const (
	maxQueued      = 1 << 20
	maxQueuedInAll = 32 << 20
	perDatagram    = 64
)

// sender is a client of UDP.
type sender struct {
	r      *relay
	socket net.PacketConn
	addr   net.Addr
	ctx    context.Context
	cancel context.CancelFunc
	active atomic.Int64  // Config.Clock at its last datagram, either way
	more   chan struct{} // capacity 1

	mu     sync.Mutex
	queue  [][]byte
	queued int64
}

// listenPackets opens a socket of UDP, unless it is open. Under mu.
func (r *relay) listenPackets(f *frontend) error {
	if f.packets != nil {
		return nil
	}
	socket, err := r.cfg.Network.ListenPacket(f.addr, f.group)
	if err != nil {
		return err
	}
	f.packets, f.senders = socket, make(map[string]*sender)
	r.wg.Go(func() {
		for buf := make([]byte, maxPiece); ; {
			n, from, err := socket.ReadFrom(buf)
			if err == nil {
				r.locked(func() { r.onDatagram(f, from, buf[:n]) })
			} else if r.hopeless(err) {
				return
			}
		}
	})
	return nil
}

func (r *relay) onDatagram(f *frontend, from net.Addr, data []byte) {
	if f.senders == nil || !f.address.Wanted {
		return
	}
	key := from.String()
	s := f.senders[key]
	if s == nil && len(f.senders) >= MaxSenders {
		f.forgetOldest()
	}
	if s == nil || s.ctx.Err() != nil {
		s = &sender{r: r, socket: f.packets, addr: from, more: make(chan struct{}, 1)}
		s.ctx, s.cancel = context.WithCancel(context.Background())
		f.senders[key] = s
		r.arrive(f, s, nil, nil, func() {})
	}
	s.put(data)
}

func (f *frontend) forgetOldest() {
	var oldest *sender
	for _, s := range f.senders {
		if oldest == nil || s.active.Load() < oldest.active.Load() {
			oldest = s
		}
	}
	oldest.cut()
	delete(f.senders, oldest.addr.String())
}

func (f *frontend) forgetIdle(now time.Duration) {
	maps.DeleteFunc(f.senders, func(_ string, s *sender) bool {
		if now-time.Duration(s.active.Load()) >= max(SenderIdle, f.address.Hold) {
			s.cut()
		}
		return s.ctx.Err() != nil
	})
}

// put queues a datagram, or drops it.
func (s *sender) put(data []byte) {
	s.active.Store(int64(s.r.cfg.Clock()))
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil || s.queued >= maxQueued || s.r.queued.Load() >= maxQueuedInAll {
		return
	}
	s.queue = append(s.queue, bytes.Clone(data))
	s.count(int64(len(data) + perDatagram))
	select {
	case s.more <- struct{}{}:
	default:
	}
}

func (s *sender) count(size int64) {
	s.queued += size
	s.r.queued.Add(size)
}

func (s *sender) take() *piece {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queue) == 0 {
		return nil
	}
	p := pieceFor(len(s.queue[0]))
	p.n = copy(p.room(), s.queue[0])
	s.queue[0], s.queue = nil, s.queue[1:]
	s.count(-int64(p.n + perDatagram))
	return p
}

func (s *sender) read() (*piece, error) {
	for {
		if p := s.take(); p != nil {
			return p, nil
		}
		select {
		case <-s.more:
		case <-s.ctx.Done():
			return nil, net.ErrClosed
		}
	}
}

func (s *sender) write(p *piece) error {
	if s.ctx.Err() == nil {
		s.active.Store(int64(s.r.cfg.Clock()))
		_, _ = s.socket.WriteTo(p.data(), s.addr) // a datagram may be lost
	}
	return nil
}

func (s *sender) cut() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancel()
	s.queue = nil
	s.count(-s.queued)
}

func (s *sender) abort() error {
	s.cut()
	return nil
}

func (s *sender) closeWrite() error { return s.abort() }
func (s *sender) release()          { s.cut() }
