package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/network/router"
	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file has the sockets through which containers reach the relay, and the relay reaches containers.

var errNoRouter = fmt.Errorf("the node has no router: %w", unix.ECONNREFUSED)

// openRouter is the relay's hold on the node's router.
type openRouter struct {
	mu        sync.RWMutex
	id        string
	namespace *os.File // nil without a router
}

// newSocket returns an IPv4 socket in the router.
func (r *openRouter) newSocket(network string) (fd int, err error) {
	kind := unix.SOCK_STREAM
	if network == "udp" {
		kind = unix.SOCK_DGRAM
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	if r.namespace == nil {
		return -1, errNoRouter
	}
	err = netns.Within(r.namespace, func() (err error) {
		fd, err = newSocket(netmap.NameServer, kind)
		return err
	})
	return fd, err
}

// SetRouter implements relay.Network.
func (n *network) SetRouter(id, link string) (err error) {
	r := &n.router
	r.mu.Lock()
	defer r.mu.Unlock()
	if id == r.id {
		return nil
	}
	r.namespace.Close() // it may be nil
	r.id, r.namespace = "", nil
	if id == "" {
		return nil
	}
	if r.namespace, err = netns.OpenLinkText(link); err == nil {
		r.id = id
	}
	return err
}

func (s *socket) isInRouter() bool { return strings.HasPrefix(s.group, relay.RouterGroup) }

// createFD returns a bound socket for s, in the router or on the machine.
func (s *socket) createFD(options []int) (int, error) {
	if !s.isInRouter() {
		return newBoundSocket(s.network, s.addr, options...)
	}
	fd, err := s.n.router.newSocket(s.network)
	if err != nil {
		return -1, err
	}
	for _, option := range options {
		err = cmp.Or(err, enableSockopt(fd, unix.SOL_SOCKET, option))
	}
	if err = cmp.Or(err, rawBind(fd, s.addr)); err != nil {
		unix.Close(fd)
	}
	return fd, err
}

// DialContainer implements relay.Network.
func (n *network) DialContainer(ctx context.Context, port sockets.Port, client netip.Addr) (net.Conn, error) {
	own := netns.AddressOf(port.Netns)
	if !own.IsValid() || port.Network == "udp" && listensOnlyOnSelf(port) {
		return dialInsideContainer(ctx, port)
	}
	to := netip.AddrPortFrom(own, uint16(port.Number))
	fd, err := n.router.newSocket(port.Network)
	if err != nil {
		return nil, err
	}
	if err := setClientOf(fd, netmap.SourceFor(client, own)); err != nil {
		rawClose(fd)
		return nil, err
	}
	if port.Network == "udp" {
		return connectUDP(fd, to)
	}
	conn, err := connectSocket(ctx, fd, netip.Addr{}, to)
	if errors.Is(err, unix.ECONNREFUSED) && listensOnlyOnSelf(port) {
		return dialInsideContainer(ctx, port)
	}
	return conn, err
}

// setClientOf makes a container see a new socket of the router at the address of an IPv4 client.
func setClientOf(fd int, client netip.Addr) error {
	if err := setSockopt(fd, unix.SOL_SOCKET, unix.SO_MARK, router.MarkFor(client)); err != nil {
		return err
	}
	deferPortChoice(uintptr(fd))
	return rawBind(fd, netip.AddrPortFrom(router.LocalAddressFor(client), 0))
}

// listensOnlyOnSelf reports whether a container has bound its port to netmap.Self, which the router does not reach.
func listensOnlyOnSelf(port sockets.Port) bool {
	s, _ := sockets.Local(port)
	return s.Addr.Addr() == netmap.Self
}

// connectUDP connects a new UDP socket, and takes ownership of it.
func connectUDP(fd int, to netip.AddrPort) (net.Conn, error) {
	file := os.NewFile(uintptr(fd), "udp")
	defer file.Close()
	if err := rawConnect(fd, to); err != nil {
		return nil, err
	}
	return net.FileConn(file)
}

// dialInsideContainer connects to a port of a container from inside its network. It does not use localhost, which many
// images trust without a password.
func dialInsideContainer(ctx context.Context, port sockets.Port) (conn net.Conn, err error) {
	to := netip.AddrPortFrom(netmap.Self, uint16(port.Number))
	err = netns.Enter(port.Netns, func() (err error) {
		if port.Network == "udp" {
			conn, err = net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(to))
		} else {
			conn, err = dialLocal(ctx, netip.Addr{}, to)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return conn, nil
}

// serviceRoute makes all service addresses local to the machine, for the containers that are not in the router.
var serviceRoute = &netlink.Route{
	LinkIndex: 1, Dst: router.IPNetOf(netmap.ServiceRange), Type: unix.RTN_LOCAL, Table: unix.RT_TABLE_LOCAL, Scope: netlink.SCOPE_HOST,
	Protocol: unix.RTPROT_STATIC,
}

func (s *socket) isServiceOnMachine() bool {
	return netmap.ServiceRange.Contains(s.addr.Addr()) && !s.isInRouter()
}

// removeServiceRouteIfUnused removes serviceRoute, unless this relay or another relay of the machine has a socket that needs
// it. The caller holds mu.
func (n *network) removeServiceRouteIfUnused() {
	for name := range n.open {
		addr, _ := netip.ParseAddrPort(name[strings.LastIndexByte(name, '/')+1:])
		if netmap.ServiceRange.Contains(addr.Addr()) && !strings.HasPrefix(name, relay.RouterGroup) {
			return
		}
	}
	for _, network := range []string{"tcp", "udp"} {
		for other := range sockets.All(network) {
			if netmap.ServiceRange.Contains(other.Addr.Addr()) {
				return
			}
		}
	}
	_ = netlink.RouteDel(serviceRoute) // another relay may have been quicker
}

// Containers implements control.Machine.
func (m Machine) Containers() []netmap.Container { return m.Runner.Containers() }

// ContainerNetwork implements control.Machine.
func (m Machine) ContainerNetwork() *nodenet.Network { return m.Runner.ContainerNetwork() }
