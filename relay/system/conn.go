package system

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"os"
	"syscall"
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
	return control(c, func(fd int) error { return unix.Shutdown(fd, unix.SHUT_WR) })
}

// SetLinger is that of a net.TCPConn.
func (c *tcpConn) SetLinger(seconds int) error {
	var linger unix.Linger
	if seconds >= 0 {
		linger = unix.Linger{Onoff: 1, Linger: int32(seconds)}
	}
	return control(c, func(fd int) error { return unix.SetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER, &linger) })
}

func sockaddr(addr netip.AddrPort) (family int, sa unix.Sockaddr) {
	if ip := addr.Addr(); ip.Is4() {
		return unix.AF_INET, &unix.SockaddrInet4{Addr: ip.As4(), Port: int(addr.Port())}
	}
	return unix.AF_INET6, &unix.SockaddrInet6{Addr: addr.Addr().As16(), Port: int(addr.Port())}
}

func addrPort(sa syscall.Sockaddr) netip.AddrPort {
	switch sa := sa.(type) {
	case *syscall.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(sa.Addr), uint16(sa.Port))
	case *syscall.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(sa.Addr).Unmap(), uint16(sa.Port))
	}
	return netip.AddrPort{}
}

func localAddr(fd int) netip.AddrPort {
	sa, _ := syscall.Getsockname(fd)
	return addrPort(sa)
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
	var from syscall.Sockaddr
	raw, err := l.SyscallConn()
	accept := func(lis uintptr) bool {
		fd, from, err = syscall.Accept4(int(lis), unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK)
		return err != unix.EAGAIN
	}
	if err != nil || raw.Read(accept) != nil {
		return nil, net.ErrClosed
	}
	if err != nil {
		return nil, err
	}
	if l.addr.Addr().IsUnspecified() {
		l.addr = localAddr(fd)
	}
	return &tcpConn{os.NewFile(uintptr(fd), "tcp"), l.addr, addrPort(from)}, nil
}

// dialLocal connects to an address of this machine. Of ctx only the deadline counts.
func dialLocal(ctx context.Context, addr netip.AddrPort, published bool) (net.Conn, error) {
	family, to := sockaddr(addr)
	fd, err := unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	c := &tcpConn{File: os.NewFile(uintptr(fd), "tcp")}
	if err = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1); err == nil && published {
		bindLate(uintptr(fd))
		err = unix.Bind(fd, &unix.SockaddrInet4{Addr: outside.As4()})
	}
	settled := func(uintptr) bool {
		err = unix.Connect(fd, to)
		return err != unix.EALREADY
	}
	if err == nil {
		err = unix.Connect(fd, to)
	}
	// On loopback the second call has the result, unless the queue of the program is full.
	if err == unix.EINPROGRESS && !settled(0) {
		deadline, _ := ctx.Deadline()
		raw, _ := c.SyscallConn()
		_ = c.SetWriteDeadline(deadline)
		_ = raw.Write(settled)
		_ = c.SetWriteDeadline(time.Time{})
	}
	if err == nil && localAddr(fd) == addr {
		err = unix.ECONNREFUSED // it has connected to itself
		_ = c.SetLinger(0)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// bindLate leaves the choice of a port to connect. Otherwise each connection would need one that no other has,
// whatever it leads to.
func bindLate(fd uintptr) {
	_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1)
}
