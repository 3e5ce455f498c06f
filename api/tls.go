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
)

// tlsRecord is the first byte of a client that encrypts. No HTTP request begins with it.
const tlsRecord = 0x16

// tlsListener accepts clients that encrypt, and clients that do not.
type tlsListener struct {
	net.Listener
	cfg *tls.Config
	// passOn, if set, gets the clients that encrypt.
	passOn func(net.Conn)
}

// encrypts lets clients of a listener choose whether they encrypt, if this node has a certificate.
func (s *Server) encrypts(lis net.Listener) net.Listener {
	switch {
	case s.cfg.Worker:
		return tlsListener{Listener: lis, passOn: s.passOn}
	case s.cfg.Certificate == nil:
		return lis
	}
	return tlsListener{Listener: lis, cfg: &tls.Config{
		NextProtos: []string{"http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			if c := s.cfg.Certificate(); c != nil {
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
	return &clientConn{Conn: c, cfg: l.cfg, passOn: l.passOn}, nil
}

// clientConn encrypts if its client does. The first read tells, and does the handshake. So the time and
// the number of clients that say nothing, or half of something, have the same limits with TLS as without.
type clientConn struct {
	net.Conn
	cfg    *tls.Config
	passOn func(net.Conn)
	begun  bool                     // something was read
	tls    atomic.Pointer[tls.Conn] // nil: in clear
}

// NetConn returns the connection below, as that of a tls.Conn does.
func (c *clientConn) NetConn() net.Conn { return c.Conn }

func (c *clientConn) present() net.Conn {
	if t := c.tls.Load(); t != nil {
		return t
	}
	return c.Conn
}

// Read is net.Conn's.
func (c *clientConn) Read(p []byte) (int, error) {
	n, err := c.present().Read(p)
	if c.begun || n == 0 {
		return n, err
	}
	c.begun = true
	if p[0] != tlsRecord {
		return n, err
	}
	whole := replayed{c.Conn, io.MultiReader(bytes.NewReader(bytes.Clone(p[:n])), c.Conn)}
	if c.passOn != nil {
		c.passOn(whole)
		return 0, io.EOF
	}
	c.tls.Store(tls.Server(whole, c.cfg))
	return c.present().Read(p)
}

// Write is net.Conn's.
func (c *clientConn) Write(p []byte) (int, error) { return c.present().Write(p) }

// Close is net.Conn's.
func (c *clientConn) Close() error { return c.present().Close() }

// CloseWrite lets http.Server end an answer before the client has sent all of its request.
func (c *clientConn) CloseWrite() error {
	if half, ok := c.present().(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// replayed is a connection from which something was read already.
type replayed struct {
	net.Conn
	all io.Reader
}

// Read is net.Conn's.
func (r replayed) Read(p []byte) (int, error) { return r.all.Read(p) }

type connKey struct{}

func withConn(ctx context.Context, c net.Conn) context.Context {
	return withPeer(context.WithValue(ctx, connKey{}, c), c)
}

// tellTLS sets Request.TLS. http.Server does so only for connections that are known to be TLS when they
// are accepted.
func tellTLS(next http.HandlerFunc) http.HandlerFunc {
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
