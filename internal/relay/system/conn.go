package system

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/netconn"
)

// This file accepts connections from clients and dials programs. Package net would need twice as many
// system calls: it sets options that a connection can inherit from its listener, and asks for addresses
// that are already known.

// tcpConn is a net.Conn that knows its addresses only if it was accepted.
type tcpConn struct {
	*os.File
	local, remote netip.AddrPort
}

var (
	_ netconn.HalfCloser = (*tcpConn)(nil)
	_ netconn.Lingerer   = (*tcpConn)(nil)
)

// LocalAddr implements net.Conn.
func (c *tcpConn) LocalAddr() net.Addr { return net.TCPAddrFromAddrPort(c.local) }

// RemoteAddr implements net.Conn.
func (c *tcpConn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.remote) }

// CloseWrite works like net.TCPConn.CloseWrite.
func (c *tcpConn) CloseWrite() error {
	return withFD(c.File, func(fd int) error { return rawShutdown(fd, unix.SHUT_WR) })
}

// SetLinger works like net.TCPConn.SetLinger.
func (c *tcpConn) SetLinger(seconds int) error {
	return withFD(c.File, func(fd int) error { return setLinger(fd, seconds) })
}

// listener is a net.Listener with a descriptor of its own.
type listener struct {
	*os.File
	addr netip.AddrPort
}

// keepAlive is the pause, in seconds, before and between the probes of an idle connection.
const keepAlive = 15

func newTCPListener(fd, backlog int) (net.Listener, error) {
	err := cmp.Or(
		unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1), unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_KEEPALIVE, 1),
		unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_KEEPIDLE, keepAlive), unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_KEEPINTVL, keepAlive),
		unix.Listen(fd, backlog),
	)
	if err == nil {
		fd, err = unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
	}
	if err != nil {
		return nil, err
	}
	return listener{os.NewFile(uintptr(fd), "tcp"), localAddr(fd)}, nil
}

// Addr implements net.Listener.
func (l listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }

// Accept implements net.Listener.
func (l listener) Accept() (net.Conn, error) {
	var fd int
	var from netip.AddrPort
	raw, err := l.SyscallConn()
	accepted := func(lis uintptr) bool {
		fd, from, err = rawAccept(int(lis))
		return err != unix.EAGAIN
	}
	if err != nil || raw.Read(accepted) != nil {
		return nil, net.ErrClosed
	}
	if err == unix.EINVAL { // another relay that shares the socket has made it refuse connections
		return nil, net.ErrClosed
	}
	if err != nil {
		return nil, err
	}
	if l.addr.Addr().IsUnspecified() {
		l.addr = localAddr(fd)
	}
	return &tcpConn{os.NewFile(uintptr(fd), "tcp"), l.addr, from}, nil
}

// dialLocal connects to an address of this machine. It respects the deadline of ctx, but not its
// cancellation. If from is the zero Addr, the kernel chooses the source.
func dialLocal(ctx context.Context, from netip.Addr, addr netip.AddrPort) (net.Conn, error) {
	fd, err := newSocket(addr, unix.SOCK_STREAM)
	if err != nil {
		return nil, err
	}
	return connectSocket(ctx, fd, from, addr)
}

// connectSocket connects a new TCP socket, and takes ownership of it.
func connectSocket(ctx context.Context, fd int, from netip.Addr, addr netip.AddrPort) (_ net.Conn, err error) {
	if err = beginConnect(fd, from, addr); err != nil && err != unix.EALREADY {
		rawClose(fd)
		return nil, err
	}
	c := &tcpConn{File: os.NewFile(uintptr(fd), "tcp")}
	if err != nil {
		err = c.awaitConnect(ctx, addr)
	}
	if err == nil && !from.IsValid() && localAddr(fd) == addr {
		err = unix.ECONNREFUSED // it has connected to itself
		_ = c.SetLinger(0)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// beginConnect starts to connect. On loopback the result is known at once, unless the program's accept
// queue is full: then it returns EALREADY.
func beginConnect(fd int, from netip.Addr, addr netip.AddrPort) error {
	err := enableSockopt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY)
	if err == nil && from.IsValid() {
		deferPortChoice(uintptr(fd))
		err = rawBind(fd, netip.AddrPortFrom(from, 0))
	}
	if err == nil {
		err = rawConnect(fd, addr)
	}
	if err == unix.EINPROGRESS {
		err = rawConnect(fd, addr)
	}
	return err
}

func (c *tcpConn) awaitConnect(ctx context.Context, addr netip.AddrPort) error {
	var err error = unix.EALREADY
	deadline, _ := ctx.Deadline()
	raw, _ := c.SyscallConn()
	_ = c.SetWriteDeadline(deadline)
	_ = raw.Write(func(fd uintptr) bool {
		err = rawConnect(int(fd), addr)
		return err != unix.EALREADY
	})
	_ = c.SetWriteDeadline(time.Time{})
	return err
}

// deferPortChoice makes the kernel choose the local port in connect instead of bind. Otherwise each
// connection would need a port that no other connection uses, whatever its destination.
func deferPortChoice(fd uintptr) {
	_ = enableSockopt(int(fd), unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT)
}
