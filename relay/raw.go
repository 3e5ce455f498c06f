package relay

import (
	"cmp"
	"io"
	"net"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// rawConn reads and writes a socket without telling Go's scheduler, which would wake a second thread for calls
// that never block. One goroutine calls readPiece at a time, and one Write.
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

// transfer is a call that is under way. step is made once, so that no call allocates.
type transfer struct {
	step func(fd uintptr) (done bool)
	err  error
}

// newRawConn returns nil for a connection that is no socket.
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
	c.in.step, c.out.step = c.receive, c.send
	return c
}

// raw returns the faster form of a connection between relays, if there is one.
func raw(conn net.Conn) net.Conn {
	if c := newRawConn(conn); c != nil {
		return &batchConn{Conn: &aheadConn{rawConn: c}}
	}
	return conn
}

// rawListener does so for each connection.
type rawListener struct{ net.Listener }

// Accept implements net.Listener.
func (l rawListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return raw(conn), err
}

func call(trap, fd uintptr, b []byte, flags uintptr) (int, error) {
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

func (c *rawConn) receive(fd uintptr) bool {
	p := pieceFor(c.in.most)
	if p.n, c.in.err = call(unix.SYS_RECVFROM, fd, p.room()[:c.in.most], 0); c.in.err != nil {
		p.free()
		return c.in.err != unix.EAGAIN
	}
	c.in.piece = p
	return true
}

func (c *rawConn) send(fd uintptr) bool {
	for {
		n, err := call(unix.SYS_SENDTO, fd, c.out.rest, unix.MSG_NOSIGNAL)
		if c.out.rest, c.out.err = c.out.rest[n:], err; err != nil || len(c.out.rest) == 0 {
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

// aheadConn reads all that its socket has, since TLS asks for one record at a time.
type aheadConn struct {
	*rawConn
	piece  *piece // nil while nothing is unread
	unread []byte
	long   bool // the last piece was
}

// Read implements net.Conn.
func (c *aheadConn) Read(b []byte) (int, error) {
	if c.piece == nil {
		most := maxPiece
		if c.long {
			most = bulkPiece
		}
		p, err := c.readPiece(most)
		if err != nil || p.n == 0 {
			return 0, cmp.Or(err, io.EOF)
		}
		c.piece, c.unread, c.long = p, p.data(), p.long()
	}
	n := copy(b, c.unread)
	if c.unread = c.unread[n:]; len(c.unread) == 0 {
		c.piece.free()
		c.piece, c.unread = nil, nil
	}
	return n, nil
}
