package proxy

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"sync"

	"github.com/selfware/selfware/internal/base/netconn"
)

// This file limits the number of headers. A header of five bytes takes twenty times as much memory once it is parsed.

func hasTooManyHeaders(r *http.Request) bool {
	count := len(r.Trailer)
	for _, values := range r.Header {
		count += len(values)
	}
	return count > MaxHeaders
}

// http1Conn is the plain text of a connection with HTTP/1. It ends a request with too many headers while net/http still
// reads them, because a client may never send their end.
type http1Conn struct {
	net.Conn
	client *clientConn
	// isInRequest is true from the end of the headers to the end of the answer. net/http has no read in progress when
	// noteConnState changes it.
	isInRequest bool
	lines       int

	writing     sync.Mutex
	isTakenOver bool // by a directAnswer
}

// Read implements net.Conn. net/http reads only when it has parsed all complete lines, so no line of a body is held against
// the headers.
func (c *http1Conn) Read(b []byte) (int, error) {
	const uncountedLines = 8 // such as the request line and Host
	switch {
	case c.isInRequest:
		return c.Conn.Read(b)
	case c.lines > MaxHeaders+uncountedLines:
		c.refuseHeaders()
		return 0, net.ErrClosed
	}
	n, err := c.Conn.Read(b)
	c.lines += bytes.Count(b[:n], []byte{'\n'})
	return n, err
}

// refuseHeaders answers and closes the connection, unless it has done so before.
func (c *http1Conn) refuseHeaders() {
	if c.client.lingers.Swap(true) {
		return
	}
	c.client.limits.countTooManyHeaders()
	_, _ = io.WriteString(c.Conn, "HTTP/1.1 431 Request Header Fields Too Large\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
	c.Close()
}

// secureHTTP1Conn is an http1Conn with TLS.
type secureHTTP1Conn struct {
	http1Conn
	tls *tls.Conn
}

var _ netconn.HalfCloser = (*secureHTTP1Conn)(nil)

// ConnectionState makes net/http set Request.TLS.
func (c *secureHTTP1Conn) ConnectionState() tls.ConnectionState { return c.tls.ConnectionState() }

// CloseWrite implements netconn.HalfCloser.
func (c *secureHTTP1Conn) CloseWrite() error { return c.tls.CloseWrite() }
