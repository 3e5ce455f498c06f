package api

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/netconn"
)

// maxSparePerWorker limits the spare connections that one worker node proxies. They count towards the
// 1,024 connections that the cluster port accepts from that node.
const maxSparePerWorker = 128

// connTable tracks the open connections of one listener, to limit their number and to close them when
// the server stops.
//
// The caller behind a new connection is still unknown, so a full table does not refuse the connection.
// It closes a spare connection instead: one that is not serving an admitted request, and that no
// administrator has used.
type connTable struct {
	sparePerSource int // the most spare connections from one address

	mu       sync.Mutex
	open     map[net.Conn]*connEntry
	stopping bool
}

// connEntry is what a connTable knows about a connection.
type connEntry struct {
	source netip.Prefix
	state  http.ConnState
	since  time.Time // when state last changed
	needed bool      // false for a spare connection
}

// connTableKey is the context key for the table of a request's connection.
type connTableKey struct{}

// keepConnection keeps the connection of an admitted request from being closed to make room, until release is
// called. The connection of an administrator is also kept afterwards.
func keepConnection(ctx context.Context, admin bool) (release func()) {
	t, ok := ctx.Value(connTableKey{}).(*connTable)
	if !ok { // served through Handler
		return func() {}
	}
	c := ctx.Value(connKey{}).(net.Conn)
	t.setNeeded(c, true)
	return func() { t.setNeeded(c, admin) }
}

func (t *connTable) setNeeded(c net.Conn, needed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.open[c]; e != nil {
		e.needed = needed
	}
}

// trackState is the ConnState hook of an http.Server.
func (t *connTable) trackState(c net.Conn, state http.ConnState) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch e := t.open[c]; {
	case state == http.StateNew:
		t.addConn(c)
	case e == nil: // it was dropped
	case state == http.StateClosed, state == http.StateHijacked:
		delete(t.open, c)
	case state == http.StateIdle && t.stopping:
		t.dropConn(c)
	default:
		e.state, e.since = state, time.Now()
	}
}

// addConn records a new connection, and closes a spare connection if there are too many. The caller
// holds t.mu.
func (t *connTable) addConn(c net.Conn) {
	if t.open == nil {
		t.open = make(map[net.Conn]*connEntry)
	}
	from, _ := netip.ParseAddrPort(c.RemoteAddr().String()) // a unix socket has no address
	t.open[c] = &connEntry{source: clientPrefixOf(from.Addr().Unmap()), state: http.StateNew, since: time.Now()}
	if len(t.open) <= t.sparePerSource {
		return
	}
	oldest, spares := t.oldestSpare()
	if len(t.open) > maxConns || spares > t.sparePerSource {
		metrics.LimitAPIConns.Reached()
		t.dropConn(oldest)
	}
}

// oldestSpare finds the address with the most spare connections. It returns the longest idle of these
// connections, and their number. The caller holds t.mu.
func (t *connTable) oldestSpare() (oldest net.Conn, spares int) {
	counts := make(map[netip.Prefix]int)
	for _, e := range t.open {
		if !e.needed {
			counts[e.source]++
		}
	}
	var since time.Time
	for c, e := range t.open {
		n := counts[e.source]
		if !e.needed && (n > spares || n == spares && e.since.Before(since)) {
			oldest, spares, since = c, n, e.since
		}
	}
	return oldest, spares
}

// dropConn closes a connection and removes it from the table. The caller holds t.mu.
func (t *connTable) dropConn(c net.Conn) {
	delete(t.open, c)
	closeSocket(c)
}

// closeIdle closes the connections that have no request, now and whenever a request ends. It returns the
// number of connections that are left. A connection that was only just accepted is left open, because its
// first request is probably on its way.
func (t *connTable) closeIdle() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stopping = true
	for c, e := range t.open {
		if e.state == http.StateIdle || e.state == http.StateNew && time.Since(e.since) > firstRequestGrace {
			t.dropConn(c)
		}
	}
	return len(t.open)
}

// closeAll closes all connections.
func (t *connTable) closeAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c := range t.open {
		t.dropConn(c)
	}
}

// closeSocket closes the socket below a connection. Unlike the Close of a TLS connection, it never waits
// for a peer that does not read. The http.Server then closes the layers above.
func closeSocket(c net.Conn) { netconn.Innermost(c).Close() }

// closeAllLayers is closeSocket for a connection that no http.Server closes afterwards. The cluster port keeps a
// connection in memory, and counts it against its limits, until its own layer is closed.
func closeAllLayers(c net.Conn) {
	closeSocket(c)
	c.Close()
}

// Times for stopping the server. During an upgrade nobody renews the node's lease until the server has
// stopped, so together they must stay far below the shortest lease (1.1 s, in the profile fast).
const (
	// firstRequestGrace is how long after it was accepted a connection may still send its first request.
	firstRequestGrace = 50 * time.Millisecond
	// finishGrace is how long requests have to finish before they are canceled.
	finishGrace = 150 * time.Millisecond
	// cancelGrace is how long canceled requests have to send their error.
	cancelGrace = 50 * time.Millisecond
	// leftGrace replaces finishGrace on a node that has left the cluster. It has no lease to keep, and the
	// answer to the request that removed it may still be on its way.
	leftGrace = 5 * time.Second
	// stopPoll is how often a stopping server checks whether its connections are closed.
	stopPoll = 2 * time.Millisecond
)

// closeConnections ends all requests and closes all connections within a fixed time, whatever the clients
// do. The listeners must be closed already.
func (s *Server) closeConnections(tables []*connTable, cancelRequests context.CancelFunc) {
	grace := finishGrace
	if s.hasLeftCluster() {
		grace = leftGrace
	}
	waitForRequests(tables, grace)
	cancelRequests()
	waitForRequests(tables, cancelGrace)
	for _, t := range tables {
		t.closeAll()
	}
}

// waitForRequests closes idle connections until no connection is left, or until the time is up.
func waitForRequests(tables []*connTable, limit time.Duration) {
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); time.Sleep(stopPoll) {
		open := 0
		for _, t := range tables {
			open += t.closeIdle()
		}
		if open == 0 {
			return
		}
	}
}

// hasLeftCluster reports whether this node was removed from its cluster.
func (s *Server) hasLeftCluster() bool {
	select {
	case <-s.cluster.Left():
		return true
	default:
		return false
	}
}
