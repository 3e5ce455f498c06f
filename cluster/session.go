package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const (
	// helloTimeout limits the wait for the first message of a session. writeTimeout limits each write by
	// the leader.
	helloTimeout = 5 * time.Second
	writeTimeout = 10 * time.Second
)

// session is the leader's end of a node's session. The outbox holds the newest order for each
// path, not a queue of changes, so a slow reader costs little memory.
type session struct {
	stream *link.Stream
	conn   net.Conn
	hello  link.Hello
	start  mux.Start     // the node's start; zero for the leader's session with itself
	signal chan struct{} // capacity 1: there is something to send

	mu  sync.Mutex
	out outbox
}

// outbox collects the content of the next message to the node.
type outbox struct {
	full    bool
	orders  map[string]tree.Order // by path
	paths   []string              // paths in the order they came
	drops   []tree.Ref
	ports   *link.PortsDown
	ack     uint64
	ping    uint64
	grant   int64
	refused string
	left    bool
	copied  bool
	index   uint64
	keys    *link.Keys
	gone    []string
	servers map[string]string
	dirty   bool
}

func newSession(conn net.Conn, stream *link.Stream, hello link.Hello) *session {
	return &session{conn: conn, stream: stream, hello: hello, signal: make(chan struct{}, 1)}
}

// updateOutbox changes the outbox and wakes the writer.
func (s *session) updateOutbox(change func(*outbox)) {
	s.mu.Lock()
	if s.out.orders == nil {
		s.out.orders = make(map[string]tree.Order)
	}
	change(&s.out)
	s.out.dirty = true
	s.mu.Unlock()
	wait.Wake(s.signal)
}

// addOrder adds an order, or replaces the one for that path.
func (o *outbox) addOrder(ord tree.Order) {
	if _, ok := o.orders[ord.Path]; !ok {
		o.paths = append(o.paths, ord.Path)
	}
	o.orders[ord.Path] = ord
}

// withdrawOrder withdraws an order.
func (o *outbox) withdrawOrder(ref tree.Ref) {
	if ord, ok := o.orders[ref.Path]; ok && ord.Epoch == ref.Epoch {
		delete(o.orders, ref.Path)
	}
	o.drops = append(o.drops, ref)
}

func (s *session) takeOutbox() outbox {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.out
	s.out = outbox{}
	return out
}

// runWriter sends the outbox whenever it has changed, until the session ends. l provides the clock for
// the delays of restarts.
func (s *session) runWriter(ctx context.Context, l *leader) {
	defer s.conn.Close()
	for {
		select {
		case <-s.signal:
		case <-ctx.Done():
			return
		}
		out := s.takeOutbox()
		if !out.dirty {
			continue
		}
		_ = s.conn.SetWriteDeadline(time.Now().Add(writeTimeout))
		d := out.buildMessage(l)
		d.Abridge(s.hello.Held)
		l.addSecrets(s, &d)
		if err := s.stream.Write(d); err != nil || out.refused != "" {
			return
		}
	}
}

func (o *outbox) buildMessage(l *leader) link.Down {
	d := link.Down{
		Term: l.term, Index: o.index, Full: o.full, Drop: o.drops, Ports: o.ports,
		Ack: o.ack, Ping: o.ping, Grant: o.grant, Refused: o.refused, Left: o.left, Copy: o.copied, Keys: o.keys, Gone: o.gone,
		Servers: o.servers,
	}
	now := l.clusterTime()
	d.Orders = slices.Grow(d.Orders, len(o.orders))
	for _, path := range o.paths {
		if ord, ok := o.orders[path]; ok {
			d.Orders = append(d.Orders, link.Order{Order: ord, Delay: max(0, ord.NotBefore-now)})
			delete(o.orders, path) // paths may list it twice
		}
	}
	return d
}

// acceptSessions serves the sessions that nodes open with this one.
func (n *Node) acceptSessions(ctx context.Context) {
	lis := n.mux.Listener(mux.Session)
	n.wg.Go(func() {
		for {
			select {
			case conn := <-n.localSessions:
				n.wg.Go(func() { n.serveSession(ctx, conn, n.cfg.Self.ID) })
			case <-ctx.Done():
				return
			}
		}
	})
	stop := context.AfterFunc(ctx, func() { lis.Close() })
	defer stop()
	for {
		conn, err := lis.Accept()
		if err != nil {
			return
		}
		peer := conn.(*mux.Conn).Peer()
		n.wg.Go(func() { n.serveSession(ctx, conn, peer) })
	}
}

// serveSession reads a session as long as it and this node's leadership last. A node that does
// not lead answers with the leader's address.
func (n *Node) serveSession(ctx context.Context, conn net.Conn, peer string) {
	defer conn.Close()
	closeAtEnd := context.AfterFunc(ctx, func() { conn.Close() }) // a peer that stalls must not delay Run
	defer closeAtEnd()
	stream := link.NewStream(conn)
	_ = conn.SetReadDeadline(time.Now().Add(helloTimeout))
	var up link.Up
	if err := stream.Read(&up); err != nil || up.Hello == nil {
		return
	}
	n.awaitElection(ctx)
	l := n.leading.Load()
	if l == nil {
		_, addr := n.Leader()
		_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
		_ = stream.Write(link.Down{Redirect: true, Leader: addr})
		return
	}
	if up.Hello.Node.ID != peer {
		_ = stream.Write(link.Down{Refused: fmt.Sprintf("it says it is %s, its connection %s", up.Hello.Node.ID, peer)})
		return
	}
	s := newSession(conn, stream, *up.Hello)
	if c, ok := conn.(*mux.Conn); ok {
		s.start = c.Start()
		if !bytes.Equal(c.Key(), s.hello.Key) {
			s.hello.Key, s.hello.Ephemeral = nil, nil // the handshake did not prove that the node owns them
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(l.ctx, func() { conn.Close() })
	defer stop()
	n.wg.Go(func() { s.runWriter(ctx, l) })
	l.sendToLoop(sessionEvent{s: s, opened: true, up: s.stripUntrustedFields(up)})
	for {
		_ = conn.SetReadDeadline(time.Now().Add(n.times.Unreachable))
		var up link.Up
		err := stream.Read(&up)
		if err == nil && len(up.Events) > link.MaxEvents {
			err = fmt.Errorf("cannot take %d events at once: the limit is %d", len(up.Events), link.MaxEvents)
		}
		if err != nil {
			l.sendToLoop(sessionEvent{s: s, closed: true, closedByNode: isClosedByPeer(err)})
			return
		}
		l.sendToLoop(sessionEvent{s: s, up: s.stripUntrustedFields(up)})
	}
}

// isClosedByPeer reports whether err means that the other end closed the connection, or that its process
// exited.
func isClosedByPeer(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.ErrClosedPipe) ||
		errors.Is(err, syscall.ECONNRESET)
}
