package api

import (
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// TestSpareConnectionIsClosed: a dial that outlives its request must not leave an unused connection at the
// other node.
func TestSpareConnectionIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		connected := make(chan struct{})
		transport := newNodeTransport(func(context.Context, string, string) (net.Conn, error) {
			<-connected
			return near, nil
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://node/v1/status", nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := transport.RoundTrip(r); err == nil {
			t.Fatal("the request succeeded without a connection")
		}
		close(connected)
		began := time.Now()
		if _, err := far.Read(make([]byte, 1)); err != io.EOF || time.Since(began) > spareLifetime {
			t.Errorf("the spare connection ended after %v with %v", time.Since(began), err)
		}
	})
}

// trackedConn is a layer above a socket that must be closed too, like a connection of the cluster port.
type trackedConn struct {
	net.Conn
	closed bool
}

func (c *trackedConn) NetConn() net.Conn { return c.Conn }

// Close writes first, as TLS does. That blocks unless the socket is already closed.
func (c *trackedConn) Close() error {
	_, err := c.Write([]byte{0})
	c.closed = true
	return err
}

func TestClosingAConnectionClosesAllItsLayers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, wrap := range map[string]func(net.Conn) io.Closer{
			"dialed":   func(c net.Conn) io.Closer { return &dialedConn{Conn: c} },
			"switched": func(c net.Conn) io.Closer { return &switchedConn{conn: c} },
		} {
			socket, _ := net.Pipe()
			tracked := &trackedConn{Conn: socket}
			wrap(tracked).Close()
			if !tracked.closed {
				t.Errorf("a %s connection has closed only its socket", name)
			}
		}
	})
}
