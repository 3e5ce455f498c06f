package api

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
)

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
