package api

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/proxyproto"
)

// tlsHandshakeByte is the first byte that a TLS client sends. No HTTP request begins with it.
const tlsHandshakeByte = 0x16

// tlsListener accepts both TLS and plain connections.
type tlsListener struct {
	net.Listener
	cfg *tls.Config
	// proxy, if set, takes over the TLS connections.
	proxy func(net.Conn)
}

// withOptionalTLS wraps a listener so that clients may choose to use TLS. A worker node proxies
// TLS clients to the leader.
func (s *Server) withOptionalTLS(lis net.Listener) net.Listener {
	if s.cfg.Worker {
		return tlsListener{Listener: lis, proxy: s.proxyToLeader}
	}
	return tlsListener{Listener: lis, cfg: &tls.Config{
		NextProtos: []string{"http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			if c := s.node.Certificate(); c != nil {
				return c, nil
			}
			return nil, errors.New("this node has no certificate yet")
		},
	}}
}

// Accept returns the next client.
func (l tlsListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &clientConn{Conn: c, cfg: l.cfg, proxy: l.proxy}, nil
}

// clientConn is a connection that uses TLS if its client does. The first Read detects TLS and does the
// handshake. So clients that send nothing, or only part of a request, have the same limits on time and
// number with TLS as without.
type clientConn struct {
	net.Conn
	cfg   *tls.Config
	proxy func(net.Conn)
	tls   atomic.Pointer[tls.Conn] // nil for a plain connection

	// The first Read sets these fields.
	input          io.Reader
	inputErr       error
	hasProxyHeader bool
}

var (
	_ netconn.Wrapper    = (*clientConn)(nil)
	_ netconn.HalfCloser = (*clientConn)(nil)
)

// NetConn returns the underlying connection, like tls.Conn.NetConn.
func (c *clientConn) NetConn() net.Conn { return c.Conn }

func (c *clientConn) activeConn() net.Conn {
	if t := c.tls.Load(); t != nil {
		return t
	}
	return c.Conn
}

// Read implements net.Conn.
func (c *clientConn) Read(p []byte) (int, error) {
	if c.input == nil && c.inputErr == nil {
		c.input, c.inputErr = c.detectProtocol()
	}
	if c.inputErr != nil {
		return 0, c.inputErr
	}
	return c.input.Read(p)
}

// detectProtocol returns the reader of the client's requests. It skips a PROXY header, which load balancers also send with
// their health checks. Anybody can send that header, so its address is never used.
func (c *clientConn) detectProtocol() (io.Reader, error) {
	rest, found, err := proxyproto.SkipHeader(c.Conn)
	if err != nil {
		return nil, err
	}
	c.hasProxyHeader = found
	first := make([]byte, 1)
	if _, err := io.ReadFull(rest, first); err != nil {
		return nil, err
	}
	whole := replayedConn{c.Conn, io.MultiReader(bytes.NewReader(first), rest)}
	switch {
	case first[0] != tlsHandshakeByte:
		return whole, nil
	case c.proxy != nil:
		c.proxy(whole)
		return nil, io.EOF
	}
	c.tls.Store(tls.Server(whole, c.cfg))
	return c.activeConn(), nil
}

// Write implements net.Conn.
func (c *clientConn) Write(p []byte) (int, error) { return c.activeConn().Write(p) }

// Close implements net.Conn.
func (c *clientConn) Close() error { return c.activeConn().Close() }

// CloseWrite lets http.Server end an answer before the client has sent all of its request.
func (c *clientConn) CloseWrite() error {
	if half, ok := c.activeConn().(netconn.HalfCloser); ok {
		return half.CloseWrite()
	}
	return nil
}

// replayedConn is a connection whose Read first returns the bytes that were already read from it.
type replayedConn struct {
	net.Conn
	all io.Reader
}

// Read implements net.Conn.
func (r replayedConn) Read(p []byte) (int, error) { return r.all.Read(p) }

type connKey struct{}

func withConn(ctx context.Context, c net.Conn) context.Context {
	return withPeerUID(context.WithValue(ctx, connKey{}, c), c)
}

// withTLSState returns a handler that sets Request.TLS. http.Server sets it only for connections that
// are known to be TLS when they are accepted.
func withTLSState(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if c, ok := r.Context().Value(connKey{}).(*clientConn); ok {
			if t := c.tls.Load(); t != nil {
				state := t.ConnectionState()
				r.TLS = &state
			}
		}
		next(w, r)
	}
}
