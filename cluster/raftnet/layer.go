package raftnet

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// LayerConfig is the configuration of a Layer.
type LayerConfig struct {
	// Listener accepts raft connections that are already authenticated. The layer closes it.
	// Required.
	Listener net.Listener
	// Dial opens an authenticated connection to the node with this id at addr, and must fail if
	// another node is there. Required.
	Dial func(ctx context.Context, node, addr string) (net.Conn, error)
	// Check returns an error to refuse a new connection, in either direction. Nil accepts all
	// connections.
	Check func(net.Conn) error
	// Closed, if set, is called after an accepted connection was closed. It must not block.
	Closed func()
	// Advertise is the address at which others reach this node. Empty means the listener's.
	Advertise string
}

// Layer implements raft.StreamLayer with any listener and dial function. Close also closes all
// its connections in both directions, so that after a shutdown no goroutine of raft's transport
// waits for a silent peer.
type Layer struct {
	cfg LayerConfig
	// ctx ends when no new connections may be opened.
	ctx    context.Context
	hangUp context.CancelFunc

	mu     sync.Mutex
	conns  map[*layerConn]struct{}
	closed bool
}

var _ raft.StreamLayer = (*Layer)(nil)

// NewLayer returns a Layer.
func NewLayer(cfg LayerConfig) *Layer {
	l := &Layer{cfg: cfg, conns: map[*layerConn]struct{}{}}
	l.ctx, l.hangUp = context.WithCancel(context.Background())
	return l
}

// Accept returns the next incoming connection.
func (l *Layer) Accept() (net.Conn, error) {
	for {
		c, err := l.cfg.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if l.checkConn(c) == nil {
			return l.trackConn(c, false)
		}
		c.Close()
	}
}

func (l *Layer) checkConn(c net.Conn) error {
	if l.cfg.Check == nil {
		return nil
	}
	return l.cfg.Check(c)
}

// CheckAll closes every open connection for which check returns an error.
func (l *Layer) CheckAll(check func(net.Conn) error) {
	l.closeMatching(func(c *layerConn) bool { return check(c.Conn) != nil })
}

// HasAccepted reports whether match returns true for an open connection that another node has dialled.
func (l *Layer) HasAccepted(match func(net.Conn) bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.conns {
		if !c.dialled && match(c.Conn) {
			return true
		}
	}
	return false
}

// Dial connects to "id@address", or to whatever node is at a bare address.
func (l *Layer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if l.ctx.Err() != nil {
		return nil, fmt.Errorf("cannot connect to %s: %w", address, net.ErrClosed)
	}
	ctx, cancel := context.WithTimeout(l.ctx, cmp.Or(timeout, defaultTimeout))
	defer cancel()
	node, addr := splitIDAndAddress(address)
	c, err := l.cfg.Dial(ctx, node, addr)
	if err != nil {
		return nil, err
	}
	if err := l.checkConn(c); err != nil {
		c.Close()
		return nil, err
	}
	return l.trackConn(c, true)
}

// Addr is the address at which others reach this node.
func (l *Layer) Addr() net.Addr {
	if l.cfg.Advertise != "" {
		return advertisedAddr(l.cfg.Advertise)
	}
	return l.cfg.Listener.Addr()
}

// HangUp closes every connection that this node opened, and prevents new ones. Requests of
// other nodes are still answered.
func (l *Layer) HangUp() {
	l.hangUp()
	l.closeMatching(func(c *layerConn) bool { return c.dialled })
}

// Close closes the listener and every connection.
func (l *Layer) Close() error {
	err := l.cfg.Listener.Close()
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.hangUp()
	l.closeMatching(func(*layerConn) bool { return true })
	return err
}

// closeMatching closes the connections for which match returns true.
func (l *Layer) closeMatching(match func(*layerConn) bool) {
	l.mu.Lock()
	var ended []*layerConn
	for c := range l.conns {
		if match(c) {
			ended = append(ended, c)
		}
	}
	l.mu.Unlock()
	for _, c := range ended {
		c.Close()
	}
}

func (l *Layer) trackConn(c net.Conn, dialled bool) (net.Conn, error) {
	lc := &layerConn{Conn: c, layer: l, dialled: dialled}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || dialled && l.ctx.Err() != nil {
		c.Close()
		return nil, fmt.Errorf("cannot use a connection to %s: %w", c.RemoteAddr(), net.ErrClosed)
	}
	l.conns[lc] = struct{}{}
	return lc, nil
}

// layerConn removes itself from the layer when it is closed.
type layerConn struct {
	net.Conn
	layer   *Layer
	dialled bool
}

func (c *layerConn) Close() error {
	c.layer.mu.Lock()
	delete(c.layer.conns, c)
	c.layer.mu.Unlock()
	if !c.dialled && c.layer.cfg.Closed != nil {
		c.layer.cfg.Closed()
	}
	return c.Conn.Close()
}

type advertisedAddr string

func (advertisedAddr) Network() string  { return "tcp" }
func (a advertisedAddr) String() string { return string(a) }
