package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/relay"
	"github.com/selfware/selfware/relay/sockets"
)

var (
	localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	// outside is where published connections come from. Many servers trust localhost.
	outside = netip.AddrFrom4([4]byte{127, 66, 0, 1})
)

// network implements relay.Network.
type network struct {
	mu        sync.Mutex
	open      map[string]*os.File // by name
	inherited map[string]int
	claimed   sync.Once
	owners    map[sockets.Socket]string
}

func newNetwork() *network {
	return &network{open: make(map[string]*os.File), inherited: make(map[string]int), owners: make(map[sockets.Socket]string)}
}

func control(c syscall.Conn, do func(fd int) error) error {
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) { failed = do(int(fd)) })
	return cmp.Or(err, failed)
}

// socket implements relay.Socket.
type socket struct {
	n              *network
	network, group string
	addr           netip.AddrPort
	file           *os.File
	unmark         func() // nil unless it listens in a group
}

func (s *socket) name() string { return fmt.Sprint(s.group, "/", s.network, "/", s.addr) }

// Bind implements relay.Network.
func (n *network) Bind(addr netip.AddrPort, group string) (relay.Socket, error) {
	s := &socket{n: n, network: "tcp", addr: addr, group: group}
	return s, s.explain(s.bind())
}

func (s *socket) bind() error {
	s.n.mu.Lock()
	defer s.n.mu.Unlock()
	if s.file = s.n.claim(s.name()); s.file == nil {
		var options []int
		if s.network == "tcp" {
			options = append(options, unix.SO_REUSEADDR)
		}
		if s.group != "" {
			options = append(options, unix.SO_REUSEPORT)
		}
		fd, err := bound(s.network, s.addr, options...)
		if err != nil {
			return err
		}
		s.file = os.NewFile(uintptr(fd), s.name())
	}
	s.n.open[s.name()] = s.file
	return nil
}

// bound returns a socket with an address. As in package net, 0.0.0.0 is for IPv6 too where there is any.
func bound(network string, addr netip.AddrPort, options ...int) (int, error) {
	ip, kind := addr.Addr(), unix.SOCK_STREAM
	if network == "udp" {
		kind = unix.SOCK_DGRAM
	}
	if ip == netip.IPv4Unspecified() {
		if fd, err := bound(network, netip.AddrPortFrom(netip.IPv6Unspecified(), addr.Port()), options...); err != unix.EAFNOSUPPORT {
			return fd, err
		}
	}
	fd, err := newSocket(addr, kind)
	if err != nil {
		return -1, err
	}
	if ip.Is6() {
		err = unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_V6ONLY, 0)
	}
	for _, option := range options {
		err = cmp.Or(err, enable(fd, unix.SOL_SOCKET, option))
	}
	if err = cmp.Or(err, bind(fd, addr)); err != nil {
		unix.Close(fd)
	}
	return fd, err
}

// Listen implements relay.Socket.
func (s *socket) Listen() (lis net.Listener, err error) {
	if err = s.join(); err == nil {
		err = control(s.file, func(fd int) (err error) {
			clearShutdown(fd)
			lis, err = listen(fd, relay.MaxConnections)
			return err
		})
	}
	if err != nil {
		s.leave()
		return nil, s.explain(err)
	}
	return lis, nil
}

// Refuse implements relay.Socket.
func (s *socket) Refuse() {
	if s.listens() { // see shutdown.go for what happens otherwise
		_ = control(s.file, func(fd int) error { return shutdown(fd, unix.SHUT_RD) })
	}
	s.leave()
}

// listens reports whether the socket takes connections, for this relay or for another one that has it too.
func (s *socket) listens() (yes bool) {
	_ = control(s.file, func(fd int) error {
		yes = isListening(fd)
		return nil
	})
	return yes
}

// Close implements relay.Socket.
func (s *socket) Close() error {
	defer s.leave()
	s.n.mu.Lock()
	defer s.n.mu.Unlock()
	delete(s.n.open, s.name())
	return s.file.Close()
}

// Dial implements relay.Network.
func (*network) Dial(ctx context.Context, from netip.Addr, addr string) (net.Conn, error) {
	var d net.Dialer
	if !from.IsUnspecified() {
		d.LocalAddr, d.Control = &net.TCPAddr{IP: from.AsSlice()}, func(_, _ string, c syscall.RawConn) error { return c.Control(bindLate) }
	}
	return d.DialContext(ctx, "tcp", addr)
}

// DialProgram implements relay.Network.
func (*network) DialProgram(ctx context.Context, port sockets.Port, published bool) (net.Conn, error) {
	to := netip.AddrPortFrom(localhost, uint16(port.Number))
	if port.Network == "udp" {
		from := localhost
		if published {
			from = outside
		}
		return net.DialUDP("udp", &net.UDPAddr{IP: from.AsSlice()}, net.UDPAddrFromAddrPort(to))
	}
	conn, err := dialLocal(ctx, to, published)
	if errors.Is(err, unix.ECONNREFUSED) && !published { // IPv6 has no second address on loopback
		return dialLocal(ctx, netip.AddrPortFrom(netip.IPv6Loopback(), to.Port()), false)
	}
	return conn, err
}

// Queued implements relay.Network.
func (*network) Queued(port sockets.Port) bool {
	s, _ := sockets.Local(port)
	return s.Queued > 0
}
