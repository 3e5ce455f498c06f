package relay

import (
	"cmp"
	"io"
	"net"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/netconn"
)

// rawConn is a socket that can be read in pieces. At most one goroutine may call readPiece at a time.
//
// To see the gain of raw system calls, replace them with ordinary calls in package netconn and in system/syscalls.go, and run
// rows k and l of the benchmarks. Between two nodes, a round trip then takes 19 % longer (two runs each). One stream carries
// 16 % less, and new connections per second fall by 13 % (one run each).
type rawConn struct {
	*netconn.RawConn
	// in is the read in progress. step is created once, so that no call allocates.
	in struct {
		step  func(fd uintptr) (done bool)
		most  int
		piece *piece
		err   error
	}
}

// newRawConn wraps conn in a rawConn. It returns nil if conn is not a socket.
func newRawConn(conn net.Conn) *rawConn {
	raw := netconn.NewRawConn(conn)
	if raw == nil {
		return nil
	}
	c := &rawConn{RawConn: raw}
	c.in.step = c.tryRecv
	return c
}

// wrapTunnelConn adds raw system calls, read-ahead and batched writes to a connection between relays. It
// returns conn unchanged if conn is not a socket.
func wrapTunnelConn(conn net.Conn) net.Conn {
	if c := newRawConn(conn); c != nil {
		return netconn.WithBatching(&readAheadConn{rawConn: c})
	}
	return conn
}

// rawListener applies wrapTunnelConn to each connection that it accepts.
type rawListener struct{ net.Listener }

// Accept implements net.Listener.
func (l rawListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return wrapTunnelConn(conn), err
}

func (c *rawConn) tryRecv(fd uintptr) bool {
	p := allocPiece(c.in.most)
	p.n, c.in.err = netconn.Receive(fd, p.payloadBuffer()[:c.in.most])
	if c.in.err != nil {
		p.free()
		return c.in.err != unix.EAGAIN
	}
	c.in.piece = p
	return true
}

// readPiece takes a buffer only when there is something to read. At the end of a stream the piece is empty.
func (c *rawConn) readPiece(most int) (p *piece, err error) {
	c.in.most = most
	if err := c.Socket().Read(c.in.step); err != nil {
		return nil, err
	}
	p, c.in.piece = c.in.piece, nil
	return p, c.in.err
}

// readAheadConn reads all available data from its socket at once, because TLS asks for only one record
// at a time.
type readAheadConn struct {
	*rawConn
	piece         *piece // nil while nothing is unread
	unread        []byte
	lastReadLarge bool // the last read returned maxPiece bytes or more
}

// Read implements net.Conn.
func (c *readAheadConn) Read(b []byte) (int, error) {
	if c.piece == nil {
		most := maxPiece
		if c.lastReadLarge {
			most = bulkPiece
		}
		p, err := c.readPiece(most)
		if err != nil || p.n == 0 {
			return 0, cmp.Or(err, io.EOF)
		}
		c.piece, c.unread, c.lastReadLarge = p, p.data(), p.isLarge()
	}
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	if len(c.unread) == 0 {
		c.piece.free()
		c.piece, c.unread = nil, nil
	}
	return n, nil
}
