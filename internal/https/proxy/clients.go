package proxy

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/network/proxyproto"
)

// This file adapts the relay's connections from clients to http.Server.

// clientQueue is a net.Listener for connections that the relay has accepted.
type clientQueue struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newClientQueue() *clientQueue {
	return &clientQueue{conns: make(chan net.Conn), closed: make(chan struct{})}
}

func (q *clientQueue) add(conn net.Conn) {
	select {
	case q.conns <- conn:
	case <-q.closed:
		conn.Close()
	}
}

// Accept implements net.Listener.
func (q *clientQueue) Accept() (net.Conn, error) {
	select {
	case conn := <-q.conns:
		return conn, nil
	case <-q.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (q *clientQueue) Close() error {
	q.once.Do(func() { close(q.closed) })
	return nil
}

// Addr implements net.Listener.
func (q *clientQueue) Addr() net.Addr { return new(net.TCPAddr) }

// clientConn is the connection of a client, or of a load balancer.
type clientConn struct {
	net.Conn
	closed func()
	// remote returns the client's address. Its first call reads the header of the PROXY protocol, if one is expected.
	remote func() (net.Addr, error)
}

func newClientConn(conn net.Conn, sites *siteTable, closed func()) *clientConn {
	return &clientConn{Conn: conn, closed: sync.OnceFunc(closed), remote: sync.OnceValues(func() (net.Addr, error) {
		peer := conn.RemoteAddr()
		if !sites.settings.ProxyProtocol || !containsAddress(sites.trusted, parseAddress(peer.String())) {
			return peer, nil
		}
		_ = conn.SetReadDeadline(time.Now().Add(HeaderTimeout))
		client, err := proxyproto.ReadHeader(conn)
		_ = conn.SetReadDeadline(time.Time{})
		if err != nil || !client.IsValid() {
			return peer, err
		}
		return net.TCPAddrFromAddrPort(client), nil
	})}
}

// RemoteAddr implements net.Conn. http.Server calls it in the connection's own goroutine, before it sets any deadline.
func (c *clientConn) RemoteAddr() net.Addr {
	addr, _ := c.remote()
	return addr
}

// Read implements net.Conn.
func (c *clientConn) Read(b []byte) (int, error) {
	if _, err := c.remote(); err != nil {
		return 0, err
	}
	n, err := c.Conn.Read(b)
	if err != nil && errors.Is(err, os.ErrDeadlineExceeded) {
		err = os.ErrDeadlineExceeded // net/http expects a net.Error, and the relay's sockets return an *os.PathError
	}
	return n, err
}

// Write implements net.Conn.
func (c *clientConn) Write(b []byte) (int, error) {
	_ = c.SetWriteDeadline(time.Now().Add(IdleTimeout))
	return c.Conn.Write(b)
}

// Close implements net.Conn.
func (c *clientConn) Close() error {
	defer c.closed()
	return c.Conn.Close()
}

// parseAddress returns the IP address in "ip" or "ip:port". The result is invalid if there is none.
func parseAddress(text string) netip.Addr {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr().Unmap().WithZone("")
	}
	ip, _ := netip.ParseAddr(text)
	return ip.Unmap().WithZone("")
}
