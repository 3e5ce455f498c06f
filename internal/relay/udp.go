package relay

import (
	"bytes"
	"context"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file treats datagrams as connections: all datagrams that one client sends to one address form a
// flow.

// At most maxQueued bytes of one client, and maxQueuedInAll bytes of all clients, wait to be forwarded.
// datagramOverhead is added to the size of each datagram.
const (
	maxQueued        = 1 << 20
	maxQueuedInAll   = 32 << 20
	datagramOverhead = 64
)

// udpClient is the endpoint for one UDP client.
type udpClient struct {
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

// listenUDP opens the UDP socket of f, unless it is already open. The caller holds mu.
func (r *relay) listenUDP(f *frontend) error {
	if f.packets != nil {
		return nil
	}
	socket, err := r.cfg.Network.ListenPacket(f.addr, f.group)
	if err != nil {
		return err
	}
	f.packets, f.udpClients = socket, make(map[string]*udpClient)
	r.wg.Go(func() {
		for buf := make([]byte, maxPiece); ; {
			n, from, err := socket.ReadFrom(buf)
			if err == nil {
				r.withLock(func() { r.onDatagram(f, from, buf[:n]) })
			} else if r.isClosedElsePause(err) {
				return
			}
		}
	})
	return nil
}

func (r *relay) onDatagram(f *frontend, from net.Addr, data []byte) {
	if f.udpClients == nil || !f.address.Wanted {
		return
	}
	key := from.String()
	s := f.udpClients[key]
	if s == nil && !r.containers.admitsClient(f, from) { // it must not displace another client
		return
	}
	if s == nil && len(f.udpClients) >= MaxSenders {
		f.dropOldestUDPClient()
	}
	if s == nil || s.ctx.Err() != nil {
		s = &udpClient{r: r, socket: f.packets, addr: from, more: make(chan struct{}, 1)}
		s.ctx, s.cancel = context.WithCancel(context.Background())
		f.udpClients[key] = s
		r.serveClient(f, s, from, nil, func() {})
	}
	s.enqueueDatagram(data)
}

func (f *frontend) dropOldestUDPClient() {
	var oldest *udpClient
	for _, s := range f.udpClients {
		if oldest == nil || s.active.Load() < oldest.active.Load() {
			oldest = s
		}
	}
	oldest.cut()
	delete(f.udpClients, oldest.addr.String())
}

func (f *frontend) dropIdleUDPClients(now time.Duration) {
	maps.DeleteFunc(f.udpClients, func(_ string, s *udpClient) bool {
		if now-time.Duration(s.active.Load()) >= max(SenderIdle, f.address.Hold) {
			s.cut()
		}
		return s.ctx.Err() != nil
	})
}

// enqueueDatagram queues a datagram. It drops the datagram if the queue is full or the client was cut.
func (s *udpClient) enqueueDatagram(data []byte) {
	s.active.Store(int64(s.r.cfg.Clock()))
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil || s.queued >= maxQueued || s.r.queued.Load() >= maxQueuedInAll {
		return
	}
	s.queue = append(s.queue, bytes.Clone(data))
	s.addQueuedBytes(int64(len(data) + datagramOverhead))
	wait.Wake(s.more)
}

func (s *udpClient) addQueuedBytes(size int64) {
	s.queued += size
	s.r.queued.Add(size)
}

func (s *udpClient) dequeueDatagram() *piece {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.queue) == 0 {
		return nil
	}
	p := allocPiece(len(s.queue[0]))
	p.n = copy(p.payloadBuffer(), s.queue[0])
	s.queue[0], s.queue = nil, s.queue[1:]
	s.addQueuedBytes(-int64(p.n + datagramOverhead))
	return p
}

func (s *udpClient) readPiece() (*piece, error) {
	for {
		if p := s.dequeueDatagram(); p != nil {
			return p, nil
		}
		select {
		case <-s.more:
		case <-s.ctx.Done():
			return nil, net.ErrClosed
		}
	}
}

func (s *udpClient) writePiece(p *piece) error {
	if s.ctx.Err() == nil {
		s.active.Store(int64(s.r.cfg.Clock()))
		_, _ = s.socket.WriteTo(p.data(), s.addr) // a datagram may be lost
	}
	return nil
}

func (s *udpClient) cut() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancel()
	s.queue = nil
	s.addQueuedBytes(-s.queued)
}

func (s *udpClient) abortWrite() error {
	s.cut()
	return nil
}

func (s *udpClient) closeWrite() error { return s.abortWrite() }
func (s *udpClient) closeCleanly()     { s.cut() }
