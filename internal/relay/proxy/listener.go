package proxy

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/relay/share"
)

// This file passes the connections that the relay has accepted to http.Server.

// ServeConn serves a client in the background, and calls closed once its connection is closed.
func (s *Server) ServeConn(conn net.Conn, isSecure bool, closed func()) {
	sites := s.sites.Load()
	c := newClientConn(conn, s.limits, sites, closed)
	if _, hasPlace := s.limits.takePlace(&c.place, &s.limits.connections, c, share.Holder{Client: c.client}); !hasPlace {
		c.closeNow()
		return
	}
	go func() {
		defer context.AfterFunc(s.ctx, c.closeNow)()
		_ = c.SetReadDeadline(time.Now().Add(HeaderTimeout))
		switch {
		case c.readProxyHeader(sites) != nil:
			c.closeNow()
		case isSecure:
			s.clients.add(s.shakeHands(c))
		default:
			s.clients.add(&http1Conn{Conn: c, client: c})
		}
	}()
}

// shakeHands returns the connection that http.Server gets for a client with TLS. If the handshake fails, http.Server gets the
// same error, and answers a client that has spoken plain HTTP.
func (s *Server) shakeHands(c *clientConn) net.Conn {
	secure := tls.Server(c, s.tls)
	if secure.HandshakeContext(s.ctx) != nil || secure.ConnectionState().NegotiatedProtocol == "h2" {
		return secure
	}
	return &secureHTTP1Conn{http1Conn{Conn: secure, client: c}, secure}
}

// unwrapConn returns the parts of a connection that ServeConn has given to http.Server. The second is nil for HTTP/2.
func unwrapConn(conn net.Conn) (*clientConn, *http1Conn) {
	switch c := conn.(type) {
	case *http1Conn:
		return c.client, c
	case *secureHTTP1Conn:
		return c.client, &c.http1Conn
	}
	return conn.(*tls.Conn).NetConn().(*clientConn), nil
}

type clientKey struct{}

// addClientToContext is http.Server.ConnContext.
func addClientToContext(ctx context.Context, conn net.Conn) context.Context {
	c, plain := unwrapConn(conn)
	c.plain = plain
	ctx, cancel := context.WithCancel(ctx)
	context.AfterFunc(c.closed, cancel)
	return context.WithValue(ctx, clientKey{}, c)
}

// noteConnState is http.Server.ConnState.
func noteConnState(conn net.Conn, state http.ConnState) {
	c, plain := unwrapConn(conn)
	if plain != nil && (state == http.StateActive || state == http.StateIdle) {
		plain.isInRequest = state == http.StateActive
		plain.lines = 0
	}
	switch state {
	case http.StateIdle:
		c.sinceIdle.requests.Store(0)
		c.sinceIdle.received.Store(0)
		c.sinceIdle.sent.Store(0)
	case http.StateHijacked:
		c.isHijacked.Store(true)
	}
}

// clientQueue is a net.Listener for connections that the relay has accepted.
type clientQueue struct {
	*netconn.PipeListener
}

func newClientQueue() *clientQueue {
	return &clientQueue{netconn.NewPipeListener()}
}

func (q *clientQueue) add(conn net.Conn) {
	if err := q.Deliver(context.Background(), conn); err != nil {
		conn.Close()
	}
}
