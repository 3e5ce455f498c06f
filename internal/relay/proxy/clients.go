package proxy

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/base/proxyproto"
	"github.com/selfware/selfware/internal/relay/share"
)

// This file has the socket of a client, below TLS and HTTP.

const (
	// minIdleTime is how long a connection must have had no request before a full node takes it for idle.
	minIdleTime = time.Second
	// lingerTime is how long the rest of an upload is discarded after its answer. Many clients read only when they have sent
	// everything, and a reset would cost them the answer.
	lingerTime = 10 * time.Second
)

// clientConn is the connection of a client, or of a load balancer.
type clientConn struct {
	net.Conn
	limits *limits
	place  place
	opened time.Time
	plain  *http1Conn // nil for HTTP/2
	// remote and client come from the header of the PROXY protocol, if there is one.
	remote net.Addr
	client netip.Prefix
	// closeNow closes the socket and frees its place. Only its first call has an effect.
	closeNow func()
	// closed ends with closeNow. It ends the requests that do not read from the socket because their program reads nothing.
	closed context.Context

	requests atomic.Int32 // in progress
	// lastRequest is when the last request ended, as the time since opened.
	lastRequest atomic.Int64
	sinceIdle   struct{ requests, received, sent atomic.Int64 }
	// lingers is true if the client may still be sending a request that has been answered.
	lingers, isHijacked, isClosing atomic.Bool
}

func newClientConn(conn net.Conn, l *limits, sites *siteTable, closed func()) *clientConn {
	c := &clientConn{Conn: conn, limits: l, opened: time.Now(), remote: conn.RemoteAddr()}
	c.client = sites.clientOf(parseAddress(c.remote.String()))
	ctx, cancel := context.WithCancel(context.Background())
	c.closed = ctx
	c.closeNow = sync.OnceFunc(func() {
		cancel()
		conn.Close()
		l.releasePlace(&c.place)
		closed()
	})
	return c
}

// readProxyHeader reads the header of the PROXY protocol, if one is expected.
func (c *clientConn) readProxyHeader(sites *siteTable) error {
	if !sites.settings.ProxyProtocol || !containsAddress(sites.trusted, parseAddress(c.remote.String())) {
		return nil
	}
	from, err := proxyproto.ReadHeader(c.Conn)
	if err == nil && from.IsValid() {
		c.remote = net.TCPAddrFromAddrPort(from)
		c.client = sites.clientOf(from.Addr().Unmap())
		c.limits.setHolder(&c.place, share.Holder{Client: c.client})
	}
	return err
}

// beginRequest makes the connection count for the site of its latest request.
func (c *clientConn) beginRequest(addressID string) {
	c.requests.Add(1)
	c.limits.setHolder(&c.place, share.Holder{Site: addressID, Client: c.client})
}

func (c *clientConn) endRequest() {
	c.lastRequest.Store(int64(time.Since(c.opened)))
	c.requests.Add(-1)
}

// StalledFor implements share.User.
func (c *clientConn) StalledFor(now time.Time) time.Duration {
	if c.requests.Load() > 0 {
		return 0
	}
	return max(0, now.Sub(c.opened)-time.Duration(c.lastRequest.Load())-minIdleTime)
}

// GiveWay implements share.User.
func (c *clientConn) GiveWay(share.Blame) {
	c.isClosing.Store(true)
	go c.closeNow()
}

// RemoteAddr implements net.Conn.
func (c *clientConn) RemoteAddr() net.Addr { return c.remote }

// Read implements net.Conn.
func (c *clientConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if errors.Is(err, os.ErrDeadlineExceeded) { // net/http interrupts a read after each answer, and must not be held back
		return n, err
	}
	c.sinceIdle.received.Add(int64(n))
	c.waitWhileOverloaded()
	if c.isClosing.Load() {
		return 0, net.ErrClosed
	}
	return n, err
}

// Write implements net.Conn.
func (c *clientConn) Write(b []byte) (int, error) {
	now := time.Now()
	c.sinceIdle.sent.Add(int64(len(b)))
	c.limits.checkLoad(now)
	if c.isClosing.Load() {
		return 0, net.ErrClosed
	}
	_ = c.SetWriteDeadline(now.Add(IdleTimeout))
	return c.Conn.Write(b)
}

// Close implements net.Conn.
func (c *clientConn) Close() error {
	if c.isClosing.Swap(true) {
		return nil
	}
	half, canHalfClose := netconn.Innermost(c.Conn).(netconn.HalfCloser)
	if !c.lingers.Load() || !canHalfClose || half.CloseWrite() != nil {
		c.closeNow()
		return nil
	}
	go func() {
		defer c.closeNow()
		defer time.AfterFunc(lingerTime, c.closeNow).Stop()
		_ = c.SetReadDeadline(time.Time{})
		_, _ = io.Copy(io.Discard, c.Conn)
	}()
	return nil
}

// parseAddress returns the IP address in "ip" or "ip:port". The result is invalid if there is none.
func parseAddress(text string) netip.Addr {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr().Unmap().WithZone("")
	}
	ip, _ := netip.ParseAddr(text)
	return ip.Unmap().WithZone("")
}
