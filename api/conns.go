package api

import (
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/metrics"
)

// connTable tracks the open connections of one listener, to limit their number and to close them when
// the server stops. The zero value is ready.
type connTable struct {
	mu       sync.Mutex
	open     map[net.Conn]*connEntry
	stopping bool
}

// connEntry is what a connTable knows about a connection.
type connEntry struct {
	state http.ConnState
	since time.Time // of the last change of state
}

// track is the ConnState hook of an http.Server.
func (t *connTable) track(c net.Conn, state http.ConnState) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch e := t.open[c]; {
	case state == http.StateNew:
		t.add(c)
	case e == nil: // it was dropped
	case state == http.StateClosed, state == http.StateHijacked:
		delete(t.open, c)
	case state == http.StateIdle && t.stopping:
		t.drop(c)
	default:
		e.state, e.since = state, time.Now()
	}
}

// add records a new connection, or closes it if there are too many. The table is locked.
func (t *connTable) add(c net.Conn) {
	if len(t.open) >= maxConns {
		metrics.LimitAPIConns.Reached()
		closeSocket(c)
		return
	}
	if t.open == nil {
		t.open = make(map[net.Conn]*connEntry)
	}
	t.open[c] = &connEntry{state: http.StateNew, since: time.Now()}
}

// drop closes a connection and forgets it. The table is locked.
func (t *connTable) drop(c net.Conn) {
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
			t.drop(c)
		}
	}
	return len(t.open)
}

// closeAll closes all connections.
func (t *connTable) closeAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c := range t.open {
		t.drop(c)
	}
}

// closeSocket closes the socket below a connection. Unlike the Close of a TLS connection, it never waits
// for a peer that does not read. The http.Server then closes the layers above.
func closeSocket(c net.Conn) {
	for {
		layer, ok := c.(interface{ NetConn() net.Conn })
		if !ok {
			c.Close()
			return
		}
		c = layer.NetConn()
	}
}
