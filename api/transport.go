package api

import (
	"context"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"
)

// spareLifetime is how long a connection to another node stays open if no request has used it.
const spareLifetime = 100 * time.Millisecond

// otherNodes is the part of Server that sends requests to other nodes.
type otherNodes struct {
	transport nodeTransport
	addrs     sync.Map // node id -> last known address
}

// nodeTransport sends requests to other nodes, and does not keep spare connections.
//
// An http.Transport finishes a dial even if the request has meanwhile got another connection, or was
// canceled. It then keeps the new connection in its pool. Versions 0.1 and 0.2 wait 5 s for a connection that
// has never sent a request before they stop, so a spare connection would make their upgrade outlast the lease.
type nodeTransport struct{ pool *http.Transport }

// dialedConn is a connection of a nodeTransport.
type dialedConn struct {
	net.Conn
	used atomic.Bool // it was given to a request
}

// waitingKey is the key for a context that ends when a request no longer waits for a connection.
type waitingKey struct{}

func newNodeTransport(dial func(ctx context.Context, network, addr string) (net.Conn, error)) nodeTransport {
	dialForRequest := func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		c := &dialedConn{Conn: conn}
		context.AfterFunc(ctx.Value(waitingKey{}).(context.Context), func() { time.AfterFunc(spareLifetime, c.closeIfUnused) })
		return c, nil
	}
	return nodeTransport{&http.Transport{
		DialContext: dialForRequest, MaxIdleConnsPerHost: 16, IdleConnTimeout: 30 * time.Second, DisableCompression: true,
		MaxResponseHeaderBytes: maxHeader,
	}}
}

// RoundTrip implements http.RoundTripper.
func (t nodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	waiting, stopWaiting := context.WithCancel(context.Background())
	defer stopWaiting()
	trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		got.Conn.(*dialedConn).used.Store(true)
		stopWaiting()
	}}
	ctx := httptrace.WithClientTrace(context.WithValue(r.Context(), waitingKey{}, waiting), trace)
	return t.pool.RoundTrip(r.WithContext(ctx))
}

// Close closes the connection without waiting for the other node to read.
func (c *dialedConn) Close() error {
	closeSocket(c.Conn)
	return nil
}

func (c *dialedConn) closeIfUnused() {
	if !c.used.Load() {
		c.Close()
	}
}
