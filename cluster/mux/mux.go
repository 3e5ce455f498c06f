package mux

import (
	"cmp"
	"context"
	"crypto/hmac"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/wait"
)

// DefaultHandshakeTimeout is the HandshakeTimeout of Config and Dialer.
const DefaultHandshakeTimeout = 5 * time.Second

// NodeBacklog is the Backlog that a node uses. It equals the default of MaxPending, because all pending
// handshakes may finish before the first connection is accepted.
const NodeBacklog = 1024

// Config is what a Mux needs. Zero values mean the default.
type Config struct {
	// Listener is the shared port; Run closes it. Required.
	Listener net.Listener
	// Self is this node. Required.
	Self Identity
	// HandshakeTimeout limits one handshake. Zero means 5 s.
	HandshakeTimeout time.Duration
	// MaxPending limits the unfinished handshakes. Zero means 1,024.
	MaxPending int
	// MaxPerIP limits those from one address. Zero means a quarter of
	// MaxPending, at least 1.
	MaxPerIP int
	// Backlog limits the connections that wait in each listener for Accept.
	// Zero means 128.
	Backlog int
	// MaxPerPeer limits the open connections of one node, MaxConns those of all.
	// Zero means 1,024 and 16,384.
	MaxPerPeer, MaxConns int
	// Starts checks whether the data dir of a node that dials has gone back in time. Nil accepts all
	// nodes. Sessions are not checked here: the leader checks them, and sends the node the reason.
	Starts Starts
	// TLS encrypts the connections. It is nil only in simulations and tests.
	TLS *TLS
	// Logger gets a line about refused connections, at most one a second. Nil means none.
	Logger *slog.Logger
}

// Validate reports every setting that cannot work.
func (c Config) Validate() error {
	err := c.Self.Validate()
	if c.Listener == nil {
		err = errors.Join(err, errors.New("listener is missing"))
	}
	if c.HandshakeTimeout < 0 || min(c.MaxPending, c.MaxPerIP, c.Backlog, c.MaxPerPeer, c.MaxConns) < 0 {
		err = errors.Join(err, errors.New("limits must not be negative"))
	}
	return err
}

func (c Config) withDefaults() Config {
	c.HandshakeTimeout = cmp.Or(c.HandshakeTimeout, DefaultHandshakeTimeout)
	c.MaxPending = cmp.Or(c.MaxPending, 1024)
	c.MaxPerIP = cmp.Or(c.MaxPerIP, max(1, c.MaxPending/4))
	c.Backlog = cmp.Or(c.Backlog, 128)
	c.MaxPerPeer, c.MaxConns = cmp.Or(c.MaxPerPeer, 1024), cmp.Or(c.MaxConns, 16_384)
	if c.Starts == nil {
		c.Starts = anyStart{}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

// Mux shares one port between several purposes.
type Mux struct {
	cfg      Config
	pending  pendingHandshakes
	open     openConns
	cpuSlots chan struct{} // one per processor: limits the TLS handshakes that compute at once
	slots    chan struct{} // one per handshake, including those that were evicted but still run

	mu        sync.Mutex
	ended     bool
	listeners map[Purpose]*listener

	accepted, refused atomic.Uint64
	lastLog           atomic.Int64 // unix seconds of the last line about a refusal
}

// New checks the configuration. Nothing is accepted before Run.
func New(cfg Config) (*Mux, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("cannot make the cluster port: %w", err)
	}
	cfg = cfg.withDefaults()
	return &Mux{
		cfg:       cfg,
		pending:   pendingHandshakes{perIP: cfg.MaxPerIP},
		cpuSlots:  make(chan struct{}, runtime.GOMAXPROCS(0)),
		slots:     make(chan struct{}, cfg.MaxPending),
		listeners: map[Purpose]*listener{},
	}, nil
}

// Listener returns the listener of a purpose, the same one until it is closed. Its Accept
// returns *Conn. Connections for a purpose without an open listener are refused with
// ErrNoService. After Run, the returned listener is closed.
func (m *Mux) Listener(p Purpose) net.Listener {
	m.mu.Lock()
	defer m.mu.Unlock()
	if l := m.listeners[p]; l != nil && (m.ended || !l.isClosed()) {
		return l
	}
	l := newListener(m.cfg.Listener.Addr(), m.cfg.Backlog)
	if m.ended {
		l.Close()
	}
	m.listeners[p] = l
	return l
}

// Stats are counts since New.
type Stats struct {
	Pending  int    // handshakes under way now
	Open     int    // connections that were passed on and are still open
	Accepted uint64 // connections handed to a listener
	Refused  uint64 // handshakes that failed, including evicted ones
	Evicted  uint64 // handshakes closed because there were too many
}

// Stats returns the counts.
func (m *Mux) Stats() Stats {
	now, evicted := m.pending.counts()
	return Stats{Pending: now, Open: m.open.count(), Accepted: m.accepted.Load(), Refused: m.refused.Load(), Evicted: evicted}
}

// Run accepts connections until ctx ends (nil) or the port fails (an error). Before it returns,
// every handshake has ended, and the port and all listeners are closed. Connections that were
// passed on stay open. Call it once.
func (m *Mux) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	stop := context.AfterFunc(ctx, func() { m.cfg.Listener.Close() })
	defer stop()
	err := m.acceptAll(ctx, &wg)
	m.cfg.Listener.Close()
	m.pending.closeAll()
	wg.Wait()
	m.closeListeners()
	return err
}

func (m *Mux) acceptAll(ctx context.Context, wg *sync.WaitGroup) error {
	var pause time.Duration
	for {
		conn, err := m.cfg.Listener.Accept()
		switch {
		case ctx.Err() != nil:
			if err == nil {
				conn.Close()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("cannot accept on %s: %w", m.cfg.Listener.Addr(), err)
		case err != nil: // out of file descriptors or memory: this may pass
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			m.logThrottled(slog.LevelWarn, "cannot accept connections", "error", err, "retry", pause)
			wait.Sleep(ctx, pause)
			continue
		}
		pause = 0
		if !m.acquireHandshakeSlot(ctx) {
			conn.Close()
			return nil
		}
		h := m.pending.add(netconn.WithRawCalls(conn))
		wg.Go(func() {
			defer func() { <-m.slots }()
			m.serveHandshake(h)
		})
	}
}

// acquireHandshakeSlot waits until another handshake may start, and returns false if ctx ends first.
// While all slots are taken, it evicts overdue handshakes.
func (m *Mux) acquireHandshakeSlot(ctx context.Context) bool {
	select {
	case m.slots <- struct{}{}:
		return true
	default:
	}
	for {
		next := time.NewTimer(m.pending.evictOverdue())
		select {
		case m.slots <- struct{}{}:
			next.Stop()
			return true
		case <-ctx.Done():
			next.Stop()
			return false
		case <-next.C:
		}
	}
}

// serveHandshake runs one handshake, then passes the connection on or closes it.
func (m *Mux) serveHandshake(h *handshake) {
	h.conn.SetDeadline(time.Now().Add(m.cfg.HandshakeTimeout))
	c, err := m.acceptHandshake(h)
	if !m.pending.remove(h) && err == nil {
		err = errors.New("closed: too many unfinished handshakes")
	}
	if err == nil {
		err = h.conn.SetDeadline(time.Time{})
	}
	if err == nil {
		err = m.trackConn(c)
	}
	if err == nil && !m.passToListener(c) {
		c.Close() // this also removes it from m.open
		err = fmt.Errorf("nobody takes connections for %s", c.purpose)
	}
	if err != nil {
		h.conn.Close()
		m.refused.Add(1)
		level := slog.LevelWarn
		if isRoutineRefusal(err) {
			level = slog.LevelDebug
		}
		m.logThrottled(level, "connection refused", "from", h.conn.RemoteAddr(), "error", err)
		return
	}
	m.accepted.Add(1)
}

// acceptHandshake runs the mux's side of the handshake.
func (m *Mux) acceptHandshake(begun *handshake) (*Conn, error) {
	l, err := m.encryptAccepted(begun)
	if err != nil {
		return nil, err
	}
	h, err := readHello(l)
	if errors.Is(err, ErrVersion) {
		sendRefusal(l, codeVersion, "")
	}
	if err != nil {
		return nil, err
	}
	byKey, err := m.checkHello(l, h)
	if err != nil {
		code, detail := refusalCodeFor(err)
		sendRefusal(l, code, detail)
		return nil, err
	}
	m.pending.markWaiting(begun)
	key := m.cfg.TLS.clusterKey(m.cfg.Self)
	rp, wire := newAcceptReply(m.cfg.Self, key, h, l.binding)
	if _, err := l.Write(wire); err != nil {
		return nil, err
	}
	var got [macSize]byte
	if _, err := io.ReadFull(l, got[:]); err != nil {
		if err = eofToHungUp(err); errors.Is(err, ErrHungUp) {
			err = fmt.Errorf("%w; node %s may hold another key", err, h.node)
		}
		return nil, err
	}
	if want := transcriptMAC(key, labelDialer, h.raw, rp.raw, l.binding); !byKey && !hmac.Equal(want[:], got[:]) {
		return nil, ErrWrongKey
	}
	if h.purpose != Session {
		m.cfg.Starts.Note(h.node, h.start)
	}
	return &Conn{Conn: l.Conn, peer: h.node, purpose: h.purpose, start: h.start, key: publicKey(l.peerCerts), byToken: !byKey}, nil
}

// checkHello decides whether a dialer may continue, before it has proved that it has the token. byKey is
// true if its key has authenticated it, so that it does not need the token.
func (m *Mux) checkHello(l handshakeConn, h hello) (byKey bool, err error) {
	if h.cluster != m.cfg.Self.ClusterID {
		return false, &ClusterError{Ours: m.cfg.Self.ClusterID, Theirs: h.cluster}
	}
	if byKey, err = m.cfg.TLS.authorizeDialer(h, l.peerCerts); err != nil {
		return false, err
	}
	if !m.hasListener(h.purpose) {
		return false, fmt.Errorf("%s is %w", h.purpose, ErrNoService)
	}
	if h.purpose != Session {
		if err := m.cfg.Starts.Check(h.node, h.start); err != nil {
			return false, err
		}
	}
	return byKey, nil
}

// trackConn adds a connection to the open connections. It then checks again that the node has not left,
// because a CloseNode during the handshake would not have found the connection.
func (m *Mux) trackConn(c *Conn) error {
	if err := m.open.add(c, m.cfg.MaxPerPeer, m.cfg.MaxConns); err != nil {
		return err
	}
	_, err := m.cfg.TLS.checkKeyInState(c.peer, c.key)
	if err == nil || errors.Is(err, errLeft) && c.purpose == Session {
		return nil
	}
	c.Close()
	return err
}

// CloseNode closes all connections with a node at once, including those opened by dialers that share the
// same TLS. Call it once the state says that the node has left or has another key. From then on no new
// connection is opened, except the session in which the leader notifies a node that it has left.
func (m *Mux) CloseNode(id string) {
	m.open.closePeer(id)
	if m.cfg.TLS != nil {
		m.cfg.TLS.dialled.closePeer(id)
	}
}

// sendRefusal sends the reason, then waits within the handshake's deadline until the other side
// closes the connection. Closing a socket with unread bytes would reset the connection, and the
// reason could be lost before it is read.
func sendRefusal(nc net.Conn, code byte, detail string) {
	if _, err := nc.Write(encodeReplyHeader(code, detail)); err == nil {
		io.CopyN(io.Discard, nc, 1024)
	}
}

func (m *Mux) hasListener(p Purpose) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	l := m.listeners[p]
	return l != nil && !l.isClosed()
}

func (m *Mux) passToListener(c *Conn) bool {
	m.mu.Lock()
	l := m.listeners[c.purpose]
	m.mu.Unlock()
	return l != nil && l.enqueue(c)
}

func (m *Mux) closeListeners() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ended = true
	for _, l := range m.listeners {
		l.Close()
	}
}

// logThrottled logs at most once a second, so that unauthenticated clients cannot fill the log.
func (m *Mux) logThrottled(level slog.Level, msg string, args ...any) {
	if !m.cfg.Logger.Enabled(context.Background(), level) {
		return
	}
	now := time.Now().Unix()
	if last := m.lastLog.Load(); last != now && m.lastLog.CompareAndSwap(last, now) {
		m.cfg.Logger.Log(context.Background(), level, msg, append(args, "refused so far", m.refused.Load())...)
	}
}
