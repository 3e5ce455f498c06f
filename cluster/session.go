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
	"sync/atomic"
	"syscall"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

const (
	// helloTimeout limits the wait for the first message of a session, writeTimeout each write
	// of the leader.
	helloTimeout = 5 * time.Second
	writeTimeout = 10 * time.Second
)

// session is the leader's end of a node's session. The outbox holds the newest order for each
// path, not a queue of changes, so a slow reader costs little memory.
type session struct {
	stream *link.Stream
	conn   net.Conn
	hello  link.Hello
	start  mux.Start     // of the node; zero if it is this one
	signal chan struct{} // capacity 1: there is something to send

	mu  sync.Mutex
	out outbox
}

// outbox collects the content of the next message to the node.
type outbox struct {
	full    bool
	orders  map[string]tree.Order // by path
	sorted  []string              // paths in the order they came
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
	any     bool
}

func newSession(conn net.Conn, stream *link.Stream, hello link.Hello) *session {
	return &session{conn: conn, stream: stream, hello: hello, signal: make(chan struct{}, 1)}
}

// put changes the outbox and wakes the writer.
func (s *session) put(change func(*outbox)) {
	s.mu.Lock()
	if s.out.orders == nil {
		s.out.orders = make(map[string]tree.Order)
	}
	change(&s.out)
	s.out.any = true
	s.mu.Unlock()
	select {
	case s.signal <- struct{}{}:
	default:
	}
}

// order adds an order, or replaces the one for that path.
func (o *outbox) order(ord tree.Order) {
	if _, ok := o.orders[ord.Path]; !ok {
		o.sorted = append(o.sorted, ord.Path)
	}
	o.orders[ord.Path] = ord
}

// drop withdraws an order.
func (o *outbox) drop(ref tree.Ref) {
	if ord, ok := o.orders[ref.Path]; ok && ord.Epoch == ref.Epoch {
		delete(o.orders, ref.Path)
	}
	o.drops = append(o.drops, ref)
}

func (s *session) take() outbox {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.out
	s.out = outbox{}
	return out
}

// write sends the outbox whenever it has changed, until the session ends. l provides the clock
// for the delays of restarts.
func (s *session) write(ctx context.Context, l *leader) {
	defer s.conn.Close()
	for {
		select {
		case <-s.signal:
		case <-ctx.Done():
			return
		}
		out := s.take()
		if !out.any {
			continue
		}
		_ = s.conn.SetWriteDeadline(time.Now().Add(writeTimeout))
		d := out.down(l)
		d.Abridge(s.hello.Held)
		l.addSecrets(s, &d)
		if err := s.stream.Write(d); err != nil || out.refused != "" {
			return
		}
	}
}

func (o *outbox) down(l *leader) link.Down {
	d := link.Down{
		Term: l.term, Index: o.index, Full: o.full, Drop: o.drops, Ports: o.ports,
		Ack: o.ack, Ping: o.ping, Grant: o.grant, Refused: o.refused, Left: o.left, Copy: o.copied, Keys: o.keys, Gone: o.gone,
		Servers: o.servers,
	}
	now := l.now()
	d.Orders = slices.Grow(d.Orders, len(o.orders))
	for _, path := range o.sorted {
		if ord, ok := o.orders[path]; ok {
			d.Orders = append(d.Orders, link.Order{Order: ord, Delay: max(0, ord.NotBefore-now)})
			delete(o.orders, path) // sorted may name it twice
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
			case conn := <-n.inbox:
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
			s.hello.Key, s.hello.Ephemeral = nil, nil // they may be those of somebody else
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(l.ctx, func() { conn.Close() })
	defer stop()
	n.wg.Go(func() { s.write(ctx, l) })
	l.tell(sessionNews{s: s, opened: true, up: s.believable(up)})
	for {
		_ = conn.SetReadDeadline(time.Now().Add(n.times.Unreachable))
		var up link.Up
		err := stream.Read(&up)
		if err == nil && len(up.Events) > link.MaxEvents {
			err = fmt.Errorf("cannot take %d events at once: the limit is %d", len(up.Events), link.MaxEvents)
		}
		if err != nil {
			l.tell(sessionNews{s: s, closed: true, gone: closedByPeer(err)})
			return
		}
		l.tell(sessionNews{s: s, up: s.believable(up)})
	}
}

// closedByPeer is true if the other end closed the connection, or its process ended.
func closedByPeer(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.ErrClosedPipe) ||
		errors.Is(err, syscall.ECONNRESET)
}

// Connect opens this node's own session: with the leader if it is known, else with any node,
// which answers with the leader's address. On the leader the session stays within the process.
func (n *Node) Connect(ctx context.Context) (link.Link, error) {
	if n.Leads() {
		here, there := net.Pipe()
		select {
		case n.inbox <- there:
			return &uplink{Stream: link.NewStream(here), n: n, to: peer{n.cfg.Self.ID, n.cfg.Self.Address}, secret: true}, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	patience := n.dialPatience()
	id, addr, err := n.leaderOrAny()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	conn, err := n.dial(ctx, id, addr, mux.Session)
	if err != nil {
		return nil, err
	}
	c := conn.(*mux.Conn)
	return &uplink{Stream: link.NewStream(conn), n: n, to: peer{c.Peer(), addr}, secret: c.Encrypted()}, nil
}

// leaderOrAny returns the leader or, if this node does not know it, the next of the other nodes
// in turn.
func (n *Node) leaderOrAny() (id, addr string, err error) {
	if _, sid := n.raft.LeaderWithID(); sid != "" {
		id, addr = n.Leader()
	}
	if addr != "" && id != n.cfg.Self.ID {
		return id, addr, nil
	}
	if hint := n.hint.Swap(nil); hint != nil && *hint != "" {
		return "", *hint, nil
	}
	members := n.cfg.Gossip.Members()
	for range members {
		m := members[int(n.turn.Add(1))%len(members)]
		if m.NodeID != n.cfg.Self.ID && m.ClusterAddr != "" && m.State == gossip.Alive {
			return m.NodeID, m.ClusterAddr, nil
		}
	}
	// Gossip needs the present join token. A node that was away while it changed asks those that it knew.
	if n.cfg.Known != nil {
		if known := n.cfg.Known(); len(known) > 0 {
			return "", known[int(n.turn.Add(1))%len(known)], nil
		}
	}
	return "", "", errors.New("cannot reach the cluster: no leader and no other node is known yet")
}

// uplink is this node's end of its session. It adds what the leader must know about this node's
// replica, and learns who leads.
type uplink struct {
	*link.Stream
	n  *Node
	to peer
	// secret: nobody can read the session, so it may carry keys.
	secret bool
	term   atomic.Uint64 // of the leader at the other end

	// What was last reported about this node's replica. Only one goroutine calls Send.
	told   uint64 // index of the Sum
	toldAt time.Time
	said   link.Replica
}

// Send sends one message.
func (u *uplink) Send(up link.Up) error {
	up.Applied, up.Campaigns = u.n.raft.AppliedIndex(), u.n.votes()
	if up.Hello != nil {
		up.Hello.Level, up.Hello.Hold, up.Hello.Lineage = u.n.cfg.knows(), u.n.cfg.Hold, u.n.cfg.Lineage
		if ring := u.n.cfg.Keys; ring != nil && u.secret {
			up.Hello.Key, up.Hello.Ephemeral = ring.Own().Public(), u.n.ephemeral.Public()
		}
	}
	if u.secret && u.n.cfg.Keys != nil {
		if up.Keys = u.n.cfg.Keys.Version(); up.Pong != 0 {
			up.Envelope = u.n.envelopeForLeader(u.to.id)
		}
	}
	u.addReplicaReport(&up)
	return u.Write(up)
}

// Recv waits for one message.
func (u *uplink) Recv() (link.Down, error) {
	var d link.Down
	err := u.Read(&d)
	switch {
	case err != nil:
		u.n.session.CompareAndSwap(u, nil)
	case d.Keys != nil:
		u.n.take(*d.Keys)
	}
	if len(d.Servers) > 0 && u.n.cfg.NoteServers != nil {
		u.n.cfg.NoteServers(d.Servers)
	}
	if !u.n.Leads() { // the leader has it from its replica, and waits; see farewell
		u.n.expel(d.Gone)
	}
	switch {
	case err != nil:
	case d.Left:
		u.n.leave(Departure{Why: d.Refused, Copy: d.Copy, Through: u.to.addr})
	case d.Redirect:
		u.n.hint.Store(&d.Leader)
	case d.Full:
		u.term.Store(d.Term)
		u.n.session.Store(u)
		u.n.accepted()
	}
	return d, err
}
