package proxy

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"time"
)

// This file writes an answer that begins during an upload with "Expect: 100-continue". net/http sends
// the headers of such an answer only between two reads of the body. A read cannot be interrupted without breaking the
// upload, so a client that waits for the answer before it sends more would wait for ever.

// directAnswer is an http.ResponseWriter that writes to the connection itself. It is the connection's last answer.
type directAnswer struct {
	header http.Header
	isHead bool
	conn   net.Conn
	out    *bufio.Writer // keeps its first error, and returns it from Flush
	body   io.Writer
	chunks io.WriteCloser // nil unless the body is chunked
}

func newDirectAnswer(x *exchange) *directAnswer {
	conn := x.conn.plain.takeOverWrites()
	isHead := x.page.method == http.MethodHead
	return &directAnswer{header: x.Header(), isHead: isHead, conn: conn, out: bufio.NewWriter(conn)}
}

// Header implements http.ResponseWriter.
func (a *directAnswer) Header() http.Header { return a.header }

// WriteHeader implements http.ResponseWriter. It must be called once, before Write.
func (a *directAnswer) WriteHeader(status int) {
	header := a.header.Clone()
	switch {
	case a.isHead || status == http.StatusNoContent || status == http.StatusNotModified:
		a.body = io.Discard
	case header.Get("Content-Length") != "":
		a.body = a.out
	default:
		header.Set("Transfer-Encoding", "chunked")
		a.chunks = httputil.NewChunkedWriter(a.out)
		a.body = a.chunks
	}
	if header.Get("Date") == "" {
		header.Set("Date", time.Now().UTC().Format(http.TimeFormat))
	}
	fmt.Fprintf(a.out, "HTTP/1.1 %d %s\r\n", status, http.StatusText(status))
	a.sendFields(header)
}

// Write implements http.ResponseWriter.
func (a *directAnswer) Write(b []byte) (int, error) {
	n, err := a.body.Write(b)
	if err != nil {
		return n, err
	}
	return n, a.out.Flush()
}

// FlushError is for http.ResponseController.
func (a *directAnswer) FlushError() error { return a.out.Flush() }

// finishAnswer ends a complete answer. It also ends the read of the upload, so that net/http can close the connection.
func (a *directAnswer) finishAnswer() {
	if a.chunks != nil {
		_ = a.chunks.Close()
		a.sendFields(trailersOf(a.header))
	}
	_ = a.conn.SetReadDeadline(time.Now())
}

// sendFields sends headers or trailers, and the empty line after them.
func (a *directAnswer) sendFields(fields http.Header) {
	_ = fields.Write(a.out)
	_, _ = a.out.WriteString("\r\n")
	_ = a.out.Flush()
}

// trailersOf returns the trailers that a handler has set, in either of the ways that http.ResponseWriter describes.
func trailersOf(header http.Header) http.Header {
	trailers := make(http.Header)
	for name := range strings.SplitSeq(header.Get("Trailer"), ",") {
		name = strings.TrimSpace(name)
		trailers[name] = header.Values(name)
	}
	for key, values := range header {
		if name, isTrailer := strings.CutPrefix(key, http.TrailerPrefix); isTrailer {
			trailers[name] = values
		}
	}
	return trailers
}

// takeOverWrites discards all that net/http writes from now on, and returns the connection for the caller's writes.
func (c *http1Conn) takeOverWrites() net.Conn {
	c.writing.Lock()
	defer c.writing.Unlock()
	c.isTakenOver = true
	return c.Conn
}

// Write implements net.Conn.
func (c *http1Conn) Write(b []byte) (int, error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	if c.isTakenOver {
		return len(b), nil
	}
	return c.Conn.Write(b)
}
