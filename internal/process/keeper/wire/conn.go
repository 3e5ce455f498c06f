package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
)

// MaxQueue is how many bytes may wait to be sent.
const MaxQueue = 64 << 20

// ErrClosed means that the connection has ended.
var ErrClosed = errors.New("the connection has ended")

// Conn is one end of a connection. One goroutine calls Recv, and Close when that fails. Any
// goroutine may call Send.
type Conn struct {
	fd int

	// For Recv:
	input   *os.File // see newInputEpoll
	buf     []byte
	fds     []int // received, but not yet assigned to a message
	scratch [64 << 10]byte
	oob     []byte

	writer sync.WaitGroup
	wake   chan struct{} // capacity 1

	mu     sync.Mutex
	queue  []frame // while it is not empty, only the writer goroutine sends
	queued int
	closed bool
}

type frame struct {
	data []byte
	fds  []int
	lent bool
	sent func()
}

func (f *frame) releaseFDs() {
	if !f.lent {
		closeAll(f.fds)
	}
	if f.sent != nil {
		f.sent()
	}
	f.fds, f.sent = nil, nil
}

func closeAll(fds []int) {
	for _, fd := range fds {
		unix.Close(fd)
	}
}

// Pair makes a socket pair.
func Pair() (a, b int, err error) {
	p, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, -1, fmt.Errorf("cannot make a socket pair: %v", err)
	}
	return p[0], p[1], nil
}

// NewConn returns a connection on fd, which is one end of a Pair. Close closes fd.
func NewConn(fd int) *Conn {
	unix.CloseOnExec(fd)
	c := &Conn{fd: fd, input: newInputEpoll(fd), oob: make([]byte, unix.CmsgSpace(4*MaxFDs)), wake: make(chan struct{}, 1)}
	c.writer.Go(c.writeLoop)
	return c
}

// Send sends or queues m, and never waits. After the end of the connection it returns ErrClosed.
func (c *Conn) Send(m *Message) error {
	f := frame{fds: m.FDs, lent: m.Lent, sent: m.Sent}
	var err error
	if f.data, err = m.encode(); err != nil {
		f.releaseFDs()
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		f.releaseFDs()
		return ErrClosed
	}
	if len(c.queue) == 0 {
		if f.send(c.fd, unix.MSG_DONTWAIT) {
			return nil
		}
	}
	c.queued += len(f.data)
	if c.queued > MaxQueue {
		f.releaseFDs()
		c.shutLocked()
		return fmt.Errorf("cannot send: %d bytes wait already, the peer takes none", MaxQueue)
	}
	c.queue = append(c.queue, f)
	wait.Wake(c.wake)
	return nil
}

// send returns true if all of f is sent, or can never be sent. Otherwise f holds the rest.
func (f *frame) send(fd, flags int) (done bool) {
	for len(f.data) > 0 {
		var rights []byte
		if len(f.fds) > 0 {
			rights = unix.UnixRights(f.fds...)
		}
		n, err := unix.SendmsgN(fd, f.data, rights, nil, flags|unix.MSG_NOSIGNAL)
		switch {
		case err == unix.EINTR:
		case err == unix.EAGAIN:
			return false
		case err != nil:
			f.releaseFDs() // the peer is gone; Recv returns an error
			return true
		default:
			f.releaseFDs()
			f.data = f.data[n:]
		}
	}
	return true
}

// writeLoop sends the queued frames until the connection ends.
func (c *Conn) writeLoop() {
	for range c.wake {
		for {
			c.mu.Lock()
			if c.closed {
				c.mu.Unlock()
				return // Close frees the rest
			}
			if len(c.queue) == 0 {
				c.queue = nil // it may have grown large
				c.mu.Unlock()
				break
			}
			f := c.queue[0]
			c.mu.Unlock()
			size := len(f.data)
			f.send(c.fd, 0)
			c.mu.Lock()
			c.queue[0] = frame{}
			c.queue, c.queued = c.queue[1:], c.queued-size
			c.mu.Unlock()
		}
	}
}

// Recv waits for a message. Its descriptors are closed on exec.
func (c *Conn) Recv() (*Message, error) {
	for {
		if m, err := c.takeBufferedMessage(); m != nil || err != nil {
			return m, err
		}
		n, oobn, flags, err := c.readSocket()
		switch {
		case err == unix.EINTR:
			continue
		case err != nil:
			return nil, fmt.Errorf("cannot receive: %w", err)
		case n == 0:
			return nil, io.EOF
		}
		c.buf = append(c.buf, c.scratch[:n]...)
		got, err := Rights(c.oob[:oobn])
		if err != nil {
			return nil, err
		}
		c.fds = append(c.fds, got...)
		if flags&unix.MSG_CTRUNC != 0 { // the limit of descriptors is reached
			c.fds = append(c.fds, -1)
		}
	}
}

// Rights returns the descriptors in the control data of recvmsg(2).
func Rights(oob []byte) (fds []int, err error) {
	if len(oob) == 0 {
		return nil, nil
	}
	list, err := unix.ParseSocketControlMessage(oob)
	if err != nil {
		return nil, fmt.Errorf("cannot receive descriptors: %v", err)
	}
	for i := range list {
		some, err := unix.ParseUnixRights(&list[i])
		if err != nil {
			return fds, fmt.Errorf("cannot receive descriptors: %v", err)
		}
		fds = append(fds, some...)
	}
	return fds, nil
}

// takeBufferedMessage returns the next message if all of it has arrived, and otherwise nil. The
// descriptors that have arrived belong to that message, because the kernel never returns them together
// with bytes of a later message.
func (c *Conn) takeBufferedMessage() (*Message, error) {
	if len(c.buf) < headerSize {
		return nil, nil
	}
	size, want := int(binary.BigEndian.Uint32(c.buf)), int(c.buf[4])
	if size > MaxFrame || want > MaxFDs {
		return nil, errBroken
	}
	if len(c.buf) < headerSize+size {
		return nil, nil
	}
	m, err := decodeMessage(c.buf[headerSize : headerSize+size])
	if err != nil {
		return nil, err
	}
	c.buf = c.buf[headerSize+size:]
	if len(c.buf) == 0 {
		c.buf = nil
	}
	for ; want > 0 && len(c.fds) > 0; want-- {
		if c.fds[0] < 0 {
			c.fds, m.Short = c.fds[1:], true
			break
		}
		m.FDs, c.fds = append(m.FDs, c.fds[0]), c.fds[1:]
	}
	m.Short = m.Short || want > 0
	return m, nil
}

// shutLocked ends the connection for both sides. The caller holds mu.
func (c *Conn) shutLocked() {
	if !c.closed {
		c.closed = true
		unix.Shutdown(c.fd, unix.SHUT_RDWR)
		close(c.wake)
	}
}

// Shut ends the connection, so that Recv fails. The caller of Recv then calls Close.
func (c *Conn) Shut() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shutLocked()
}

// Close ends the connection and frees everything. It must not be called during a Recv.
func (c *Conn) Close() {
	c.Shut()
	c.writer.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.queue {
		c.queue[i].releaseFDs()
	}
	c.queue = nil
	for _, fd := range c.fds {
		if fd >= 0 {
			unix.Close(fd)
		}
	}
	c.fds = nil
	c.input.Close()
	unix.Close(c.fd)
}

// newInputEpoll returns an epoll instance that is readable whenever the socket is readable. It returns
// nil if it cannot create one.
//
// It lets a reader wait in Go's poller. A reader that blocked in a system call would keep its thread.
// The goroutines that it has woken would then need another thread, and the runtime would check on it
// every 20 µs. The socket itself is not registered with the poller, which would then also wake up
// whenever the peer has read something.
func newInputEpoll(socket int) *os.File {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil
	}
	if unix.SetNonblock(fd, true) != nil || unix.EpollCtl(fd, unix.EPOLL_CTL_ADD, socket, &unix.EpollEvent{Events: unix.EPOLLIN}) != nil {
		unix.Close(fd)
		return nil
	}
	return os.NewFile(uintptr(fd), "input")
}

// readSocket waits for input, and reads it into c.scratch and c.oob.
func (c *Conn) readSocket() (n, oobn, flags int, err error) {
	try := func(how int) (done bool) {
		n, oobn, flags, _, err = unix.Recvmsg(c.fd, c.scratch[:], c.oob, how|unix.MSG_CMSG_CLOEXEC)
		return err != unix.EAGAIN
	}
	poller, none := c.input.SyscallConn()
	if none != nil || poller.Read(func(uintptr) bool { return try(unix.MSG_DONTWAIT) }) != nil {
		try(0)
	}
	return n, oobn, flags, err
}
