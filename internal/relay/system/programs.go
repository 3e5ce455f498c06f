package system

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file connects to the programs on the machine, and chooses the address that they see.

// proxySource is the source address for relay.FromProxy. It is not localhost, because many servers trust localhost.
var proxySource = netip.AddrFrom4([4]byte{127, 66, 0, 1})

// DialProgram implements relay.Network.
func (n *network) DialProgram(ctx context.Context, port sockets.Port, origin relay.Origin) (net.Conn, error) {
	switch {
	case port.Netns != "":
		return dialInsideContainer(ctx, port)
	case origin == relay.FromProxy:
		return dialLocalhost(ctx, proxySource, port)
	case origin == relay.FromOutside:
		conn, err := dialLocalhost(ctx, n.outside.currentAddress(), port)
		// The second error stands for the first on a machine with ip_nonlocal_bind.
		if errors.Is(err, unix.EADDRNOTAVAIL) || errors.Is(err, unix.ENETUNREACH) {
			n.outside.forgetAddress()
			return dialLocalhost(ctx, n.outside.currentAddress(), port)
		}
		return conn, err
	}
	conn, err := dialLocalhost(ctx, netip.Addr{}, port)
	if errors.Is(err, unix.ECONNREFUSED) { // only for this origin, because IPv6 has no second loopback address
		return dialLocal(ctx, netip.Addr{}, netip.AddrPortFrom(netip.IPv6Loopback(), uint16(port.Number)))
	}
	return conn, err
}

// dialLocalhost connects to a port of 127.0.0.1. If from is the zero Addr, the kernel chooses the source.
func dialLocalhost(ctx context.Context, from netip.Addr, port sockets.Port) (net.Conn, error) {
	to := netip.AddrPortFrom(localhost, uint16(port.Number))
	if port.Network == "tcp" {
		return dialLocal(ctx, from, to)
	}
	if from.IsGlobalUnicast() && from != netmap.OutsideClient {
		// A socket on all addresses replies to the address of an interface from that address.
		if s, _ := sockets.Local(port); s.Addr.Addr().IsUnspecified() {
			to = netip.AddrPortFrom(from, to.Port())
		}
	}
	return net.DialUDP("udp", &net.UDPAddr{IP: from.AsSlice()}, net.UDPAddrFromAddrPort(to))
}

// outsideSource chooses the source address for relay.FromOutside.
type outsideSource struct {
	mu       sync.Mutex
	addr     netip.Addr // zero until the first client
	chosenAt time.Time
}

// currentAddress returns netmap.OutsideClient. A node that may not add its route uses an address of the machine instead, and
// looks again from time to time.
func (o *outsideSource) currentAddress() netip.Addr {
	const fallbackTime = 10 * time.Second
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.addr == netmap.OutsideClient || o.addr.IsValid() && time.Since(o.chosenAt) < fallbackTime {
		return o.addr
	}
	o.addr, o.chosenAt = netmap.OutsideClient, time.Now()
	if uplink.AddOutsideRoute(os.Getppid()) != nil { // the keeper is the parent of the relay
		o.addr = findMachineAddress()
	}
	return o.addr
}

// forgetAddress is for an address that the machine has lost.
func (o *outsideSource) forgetAddress() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.addr = netip.Addr{}
}

// findMachineAddress returns the machine's first IPv4 address outside loopback, or proxySource if it has none.
func findMachineAddress() netip.Addr {
	all, _ := net.InterfaceAddrs()
	for _, own := range all {
		if p, err := netip.ParsePrefix(own.String()); err == nil && p.Addr().Is4() && p.Addr().IsGlobalUnicast() {
			return p.Addr()
		}
	}
	return proxySource
}
