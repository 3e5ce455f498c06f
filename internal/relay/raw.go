package relay

import (
	"cmp"
	"io"
	"net"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// rawConn reads and writes a socket with raw system calls. Ordinary calls notify Go's scheduler, which
// would wake a second thread even though these calls never block. At most one goroutine may call
// readPiece at a time, and one may call Write.
//
// To see the gain, replace unix.RawSyscall with unix.Syscall here and in system/syscalls.go, and run rows k and l of the
// benchmarks. Between two nodes, a round trip then takes 19 % longer (two runs each). One stream carries 16 % less, and
// new connections per second fall by 13 % (one run each).
type rawConn struct {
	net.Conn
	sys syscall.RawConn
	in  struct {
		transfer
		most  int
		piece *piece
	}
	out struct {
		transfer
		rest []byte
	}
}

// transfer is a read or write in progress. step is created once, so that no call allocates.
type transfer struct {
	step func(fd uintptr) (done bool)
	err  error
}

// newRawConn wraps conn in a rawConn. It returns nil if conn is not a socket.
func newRawConn(conn net.Conn) *rawConn {
	socket, is := conn.(syscall.Conn)
	if !is {
		return nil
	}
	sys, err := socket.SyscallConn()
	if err != nil {
		return nil
	}
	c := &rawConn{Conn: conn, sys: sys}
	c.in.step, c.out.step = c.tryRecv, c.trySend
	return c
}

// wrapTunnelConn adds raw system calls, read-ahead and batched writes to a connection between relays. It
// returns conn unchanged if conn is not a socket.
func wrapTunnelConn(conn net.Conn) net.Conn {
	if c := newRawConn(conn); c != nil {
		return &batchConn{Conn: &readAheadConn{rawConn: c}}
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

func rawSocketSyscall(trap, fd uintptr, b []byte, flags uintptr) (int, error) {
	for {
		n, _, errno := unix.RawSyscall6(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), flags, 0, 0)
		if errno == 0 {
			return int(n), nil
		}
		if errno != unix.EINTR {
			return 0, errno
		}
	}
}

func (c *rawConn) tryRecv(fd uintptr) bool {
	p := allocPiece(c.in.most)
	p.n, c.in.err = rawSocketSyscall(unix.SYS_RECVFROM, fd, p.payloadBuffer()[:c.in.most], 0)
	if c.in.err != nil {
		p.free()
		return c.in.err != unix.EAGAIN
	}
	c.in.piece = p
	return true
}

func (c *rawConn) trySend(fd uintptr) bool {
	for {
		n, err := rawSocketSyscall(unix.SYS_SENDTO, fd, c.out.rest, unix.MSG_NOSIGNAL)
		c.out.rest = c.out.rest[n:]
		c.out.err = err
		if err != nil || len(c.out.rest) == 0 {
			return err != unix.EAGAIN
		}
	}
}

// readPiece takes a buffer only when there is something to read. At the end of a stream the piece is empty.
func (c *rawConn) readPiece(most int) (p *piece, err error) {
	c.in.most = most
	if err := c.sys.Read(c.in.step); err != nil {
		return nil, err
	}
	p, c.in.piece = c.in.piece, nil
	return p, c.in.err
}

// Write implements net.Conn.
func (c *rawConn) Write(b []byte) (n int, err error) {
	c.out.rest = b
	if err = c.sys.Write(c.out.step); err == nil {
		err = c.out.err
	}
	n, c.out.rest = len(b)-len(c.out.rest), nil
	return n, err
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
