package netconn

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// RawConn reads and writes a non-blocking socket with raw system calls. An ordinary call wakes the monitor thread of Go's
// scheduler, which then polls every 20 µs in case the call blocks. For a small message that costs more than the call itself.
type RawConn struct {
	net.Conn
	sys     syscall.RawConn
	in, out transfer
}

var _ Wrapper = (*RawConn)(nil)

// transfer is the read or the write in progress. step is created once, so that no call allocates.
type transfer struct {
	mu   sync.Mutex
	step func(fd uintptr) (done bool)
	rest []byte
	err  error
}

// NewRawConn wraps conn. It returns nil if conn is not a socket.
func NewRawConn(conn net.Conn) *RawConn {
	socket, isSocket := conn.(syscall.Conn)
	if !isSocket {
		return nil
	}
	sys, err := socket.SyscallConn()
	if err != nil {
		return nil
	}
	c := &RawConn{Conn: conn, sys: sys}
	c.in.step, c.out.step = c.in.tryReceive, c.out.trySend
	return c
}

// WithRawCalls returns a RawConn for a *net.TCPConn. It returns any other connection unchanged, because a type that embeds a
// socket may have its own Read and Write.
func WithRawCalls(conn net.Conn) net.Conn {
	if _, isTCP := conn.(*net.TCPConn); !isTCP {
		return conn
	}
	if c := NewRawConn(conn); c != nil {
		return c
	}
	return conn
}

// NetConn implements Wrapper.
func (c *RawConn) NetConn() net.Conn { return c.Conn }

// Socket returns the socket, for other raw calls.
func (c *RawConn) Socket() syscall.RawConn { return c.sys }

// Read implements net.Conn. It would take an empty datagram for the end of a stream.
func (c *RawConn) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	n, err := c.run("read", &c.in, c.sys.Read, b)
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	return n, err
}

// Write implements net.Conn.
func (c *RawConn) Write(b []byte) (int, error) { return c.run("write", &c.out, c.sys.Write, b) }

// run lets poll repeat the step of t until it is done. Errors have the form that those of package net have.
func (c *RawConn) run(op string, t *transfer, poll func(step func(uintptr) bool) error, b []byte) (n int, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rest = b
	err = poll(t.step)
	n, t.rest = len(b)-len(t.rest), nil
	if failed, isOpError := err.(*net.OpError); isOpError {
		failed.Op = op
	}
	if err == nil && t.err != nil {
		local := c.LocalAddr()
		err = &net.OpError{Op: op, Net: local.Network(), Source: local, Addr: c.RemoteAddr(), Err: os.NewSyscallError(op, t.err)}
	}
	return n, err
}

func (t *transfer) tryReceive(fd uintptr) (done bool) {
	n, err := Receive(fd, t.rest)
	t.rest, t.err = t.rest[n:], err
	return err != unix.EAGAIN
}

func (t *transfer) trySend(fd uintptr) (done bool) {
	for {
		n, err := callSocket(unix.SYS_SENDTO, fd, t.rest, unix.MSG_NOSIGNAL)
		t.rest, t.err = t.rest[n:], err
		if err != nil || len(t.rest) == 0 {
			return err != unix.EAGAIN
		}
	}
}

// Receive reads from a non-blocking socket with a raw system call. The error is a syscall.Errno.
func Receive(fd uintptr, b []byte) (int, error) { return callSocket(unix.SYS_RECVFROM, fd, b, 0) }

func callSocket(trap, fd uintptr, b []byte, flags uintptr) (int, error) {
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
