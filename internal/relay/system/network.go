package system

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/netmap"
)

var localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// network implements relay.Network.
type network struct {
	mu        sync.Mutex
	open      map[string]*os.File // by name
	inherited map[string]int
	claimed   sync.Once
	owners    map[sockets.Socket]string
	router    openRouter
	outside   outsideSource
	folders   socketFolders
}

func newNetwork() *network {
	return &network{open: make(map[string]*os.File), inherited: make(map[string]int), owners: make(map[sockets.Socket]string)}
}

func withFD(c syscall.Conn, do func(fd int) error) error {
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
	return s, s.explainBindError(s.bind())
}

func (s *socket) bind() error {
	s.n.mu.Lock()
	defer s.n.mu.Unlock()
	s.file = s.n.claimInheritedSocket(s.name())
	if s.file == nil {
		var options []int
		if s.network == "tcp" {
			options = append(options, unix.SO_REUSEADDR)
		}
		if s.group != "" {
			options = append(options, unix.SO_REUSEPORT)
		}
		fd, err := s.createFD(options)
		if err != nil {
			return err
		}
		s.file = os.NewFile(uintptr(fd), s.name())
	}
	s.n.open[s.name()] = s.file
	return nil
}

// newBoundSocket returns a socket that is bound to addr. As in package net, 0.0.0.0 includes IPv6 if the
// machine has it.
func newBoundSocket(network string, addr netip.AddrPort, options ...int) (int, error) {
	ip, kind := addr.Addr(), unix.SOCK_STREAM
	if network == "udp" {
		kind = unix.SOCK_DGRAM
	}
	if ip == netip.IPv4Unspecified() {
		if fd, err := newBoundSocket(network, netip.AddrPortFrom(netip.IPv6Unspecified(), addr.Port()), options...); err != unix.EAFNOSUPPORT {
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
		err = cmp.Or(err, enableSockopt(fd, unix.SOL_SOCKET, option))
	}
	if err == nil && netmap.ServiceRange.Contains(ip) { // on loopback only, or other machines could route to it
		err = cmp.Or(netlink.RouteReplace(serviceRoute), unix.BindToDevice(fd, "lo"))
	}
	if err = cmp.Or(err, rawBind(fd, addr)); err != nil {
		unix.Close(fd)
	}
	return fd, err
}

// Listen implements relay.Socket.
func (s *socket) Listen() (lis net.Listener, err error) {
	if err = s.joinGroup(); err == nil {
		err = withFD(s.file, func(fd int) (err error) {
			if !isListening(fd) {
				rawDisconnect(fd) // clears a shutdown by two relays at once: see Refuse
			}
			lis, err = newTCPListener(fd, relay.MaxConnections)
			return err
		})
	}
	if err != nil {
		s.leaveGroup()
		return nil, s.explainBindError(err)
	}
	return lis, nil
}

// Refuse implements relay.Socket. It leaves a socket alone that does not listen. Linux fails such a shutdown(2), but
// remembers it, and every connection that the socket accepts later would end as soon as its client pauses.
func (s *socket) Refuse() {
	if s.isListening() {
		_ = withFD(s.file, func(fd int) error { return rawShutdown(fd, unix.SHUT_RD) })
	}
	s.leaveGroup()
}

func isListening(fd int) bool {
	on, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ACCEPTCONN)
	return err == nil && on != 0
}

// isListening reports whether the socket accepts connections, for this relay or for another relay that
// shares it.
func (s *socket) isListening() (yes bool) {
	_ = withFD(s.file, func(fd int) error {
		yes = isListening(fd)
		return nil
	})
	return yes
}

// Close implements relay.Socket.
func (s *socket) Close() error {
	defer s.leaveGroup()
	s.n.mu.Lock()
	defer s.n.mu.Unlock()
	delete(s.n.open, s.name())
	err := s.file.Close()
	if s.isServiceOnMachine() {
		s.n.removeServiceRouteIfUnused()
	}
	return err
}

// Dial implements relay.Network.
func (*network) Dial(ctx context.Context, from netip.Addr, addr string) (net.Conn, error) {
	var d net.Dialer
	if !from.IsUnspecified() {
		d.LocalAddr, d.Control = &net.TCPAddr{IP: from.AsSlice()}, func(_, _ string, c syscall.RawConn) error { return c.Control(deferPortChoice) }
	}
	return d.DialContext(ctx, "tcp", addr)
}

// ListensOnlyOnIPv6 reports whether a port has a listener on ::1, and none that 127.0.0.1 reaches.
func (*network) ListensOnlyOnIPv6(port sockets.Port) (only bool) {
	for s := range sockets.All(port.Network) {
		if s.Overlaps(netip.AddrPortFrom(localhost, uint16(port.Number))) {
			return false
		}
		only = only || s.Addr == netip.AddrPortFrom(netip.IPv6Loopback(), uint16(port.Number))
	}
	return only
}

// Queued implements relay.Network.
func (*network) Queued(port sockets.Port) bool {
	s, _ := sockets.Local(port)
	return s.Queued > 0
}
