package system

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// This file makes the connections of clients and to programs. Package net would take twice the system calls: it
// sets options that a connection can have from its listener, and asks for addresses that are known.

// tcpConn is a net.Conn that knows its addresses only if it was accepted.
type tcpConn struct {
	*os.File
	local, remote netip.AddrPort
}

// LocalAddr implements net.Conn.
func (c *tcpConn) LocalAddr() net.Addr { return net.TCPAddrFromAddrPort(c.local) }

// RemoteAddr implements net.Conn.
func (c *tcpConn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.remote) }

// CloseWrite is that of a net.TCPConn.
func (c *tcpConn) CloseWrite() error {
	return control(c.File, func(fd int) error { return shutdown(fd, unix.SHUT_WR) })
}

// SetLinger is that of a net.TCPConn.
func (c *tcpConn) SetLinger(seconds int) error {
	return control(c.File, func(fd int) error { return setLinger(fd, seconds) })
}

// listener is a net.Listener with a descriptor of its own.
type listener struct {
	*os.File
	addr netip.AddrPort
}

// keepAlive is the pause, in seconds, before and between the probes of an idle connection.
const keepAlive = 15

func listen(fd, backlog int) (net.Listener, error) {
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
		fd, from, err = accept(int(lis))
		return err != unix.EAGAIN
	}
	if err != nil || raw.Read(accepted) != nil {
		return nil, net.ErrClosed
	}
	if err == unix.EINVAL { // another relay that has the socket has made it refuse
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

// dialLocal connects to an address of this machine. Of ctx only the deadline counts.
func dialLocal(ctx context.Context, addr netip.AddrPort, published bool) (net.Conn, error) {
	fd, err := newSocket(addr, unix.SOCK_STREAM)
	if err != nil {
		return nil, err
	}
	if err = beginConnect(fd, addr, published); err != nil && err != unix.EALREADY {
		discard(fd)
		return nil, err
	}
	c := &tcpConn{File: os.NewFile(uintptr(fd), "tcp")}
	if err != nil {
		err = c.awaitConnect(ctx, addr)
	}
	if err == nil && !published && localAddr(fd) == addr {
		err = unix.ECONNREFUSED // it has connected to itself
		_ = c.SetLinger(0)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// beginConnect has the result at once on loopback. It returns EALREADY if the queue of the program is full.
func beginConnect(fd int, addr netip.AddrPort, published bool) error {
	err := enable(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY)
	if err == nil && published {
		bindLate(uintptr(fd))
		err = bind(fd, netip.AddrPortFrom(outside, 0))
	}
	if err == nil {
		err = connect(fd, addr)
	}
	if err == unix.EINPROGRESS {
		err = connect(fd, addr)
	}
	return err
}

func (c *tcpConn) awaitConnect(ctx context.Context, addr netip.AddrPort) error {
	var err error = unix.EALREADY
	deadline, _ := ctx.Deadline()
	raw, _ := c.SyscallConn()
	_ = c.SetWriteDeadline(deadline)
	_ = raw.Write(func(fd uintptr) bool {
		err = connect(int(fd), addr)
		return err != unix.EALREADY
	})
	_ = c.SetWriteDeadline(time.Time{})
	return err
}

// bindLate leaves the choice of a port to connect. Otherwise each connection would need one that no other has,
// whatever it leads to.
func bindLate(fd uintptr) { _ = enable(int(fd), unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT) }
