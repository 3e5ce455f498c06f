package relay

import (
	"io"
	"net"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// rawConn reads and writes a socket without telling Go's scheduler, which would wake a second thread for calls
// that never block. One goroutine reads at a time, and one writes.
type rawConn struct {
	net.Conn
	sys     syscall.RawConn
	in, out transfer
	piece   *piece
}

// transfer is a call that is under way. step is made once, so that no call allocates.
type transfer struct {
	buf   []byte
	n     int
	errno syscall.Errno
	step  func(fd uintptr) (done bool)
}

func (t *transfer) result(err error) (int, error) {
	if t.buf = nil; err == nil && t.errno != 0 {
		err = t.errno
	}
	return t.n, err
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
		return &batchConn{Conn: c}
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

func call(trap, fd uintptr, b []byte, flags uintptr) (int, syscall.Errno) {
	for {
		n, _, errno := unix.RawSyscall6(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), flags, 0, 0)
		if errno != unix.EINTR {
			return max(0, int(n)), errno
		}
	}
}

func (c *rawConn) receive(fd uintptr) bool {
	into := c.in.buf
	if into == nil {
		c.piece = newPiece()
		into = c.piece.room()
	}
	if c.in.n, c.in.errno = call(unix.SYS_RECVFROM, fd, into, 0); c.in.errno != unix.EAGAIN {
		return true
	}
	if c.piece != nil {
		c.piece.free()
		c.piece = nil
	}
	return false
}

func (c *rawConn) send(fd uintptr) bool {
	for t := &c.out; ; {
		n, errno := call(unix.SYS_SENDTO, fd, t.buf[t.n:], unix.MSG_NOSIGNAL)
		if t.n, t.errno = t.n+n, errno; errno != 0 || t.n == len(t.buf) {
			return errno != unix.EAGAIN
		}
	}
}

// readPiece takes a buffer only when there is something to read.
func (c *rawConn) readPiece() (p *piece, err error) {
	n, err := c.in.result(c.sys.Read(c.in.step))
	if p, c.piece = c.piece, nil; p != nil {
		p.n = n
	}
	return p, err
}

// Read implements net.Conn.
func (c *rawConn) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	c.in.buf, c.in.n = b, 0
	n, err := c.in.result(c.sys.Read(c.in.step))
	if n == 0 && err == nil {
		err = io.EOF
	}
	return n, err
}

// Write implements net.Conn.
func (c *rawConn) Write(b []byte) (int, error) {
	c.out.buf, c.out.n = b, 0
	return c.out.result(c.sys.Write(c.out.step))
}
