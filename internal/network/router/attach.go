//go:build linux

package router

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file connects the network namespace of a container to the router.

const (
	containerInterface = "eth0"
	// maxLinkWait limits the wait for a new veth pair, and linkPollInterval is how often it is checked.
	maxLinkWait      = 2 * time.Second
	linkPollInterval = 200 * time.Microsecond
)

// Attachment is a container as the router knows it.
type Attachment struct {
	Addr netip.Addr
	// Group is the number of the container's tree. It is stored as the group of its interface, and is never 0.
	Group uint32
}

// interfaceName returns the name of the router's end of a veth pair. It holds the address for the next agent.
func interfaceName(addr netip.Addr) string { return "c" + hex.EncodeToString(addr.AsSlice()) }

// Attachments returns the containers that are connected to the router.
func (r *Router) Attachments() (all []Attachment, err error) {
	links, err := r.links.LinkList()
	for _, link := range links {
		bytes, _ := hex.DecodeString(link.Attrs().Name[1:])
		if addr, ok := netip.AddrFromSlice(bytes); ok {
			all = append(all, Attachment{addr, link.Attrs().Group})
		}
	}
	return all, err
}

// Attach connects a network namespace to the router. whole is the cluster's range, or the zero Prefix. Call Detach, even
// after an error.
func (r *Router) Attach(namespace *os.File, a Attachment, whole netip.Prefix) error {
	pair := &netlink.Veth{LinkAttrs: netlink.NewLinkAttrs(), PeerName: containerInterface, PeerNamespace: netlink.NsFd(namespace.Fd())}
	pair.Name, pair.Group, pair.Flags = interfaceName(a.Addr), a.Group, net.FlagUp
	if err := r.links.LinkAdd(pair); err != nil {
		return fmt.Errorf("cannot create a veth pair: %w", err)
	}
	if err := r.links.RouteReplace(&netlink.Route{LinkIndex: pair.Index, Dst: singleAddress(a.Addr), Scope: netlink.SCOPE_LINK}); err != nil {
		return fmt.Errorf("cannot add a route to %s: %w", a.Addr, err)
	}
	if err := netns.Within(namespace, func() error { return configureContainer(a.Addr, whole) }); err != nil {
		return fmt.Errorf("cannot configure %s: %w", containerInterface, err)
	}
	r.waitUntilOperational(pair.Index)
	return nil
}

// configureContainer sets up the interfaces and routes of the thread's network namespace.
func configureContainer(addr netip.Addr, whole netip.Prefix) error {
	links, err := netlink.NewHandle(unix.NETLINK_ROUTE)
	if err != nil {
		return err
	}
	defer links.Close()
	eth, err := links.LinkByName(containerInterface)
	if err != nil {
		return err
	}
	disableIPv6(containerInterface)
	lo := linkAt(loopbackIndex)
	route := netlink.Route{LinkIndex: eth.Attrs().Index, Gw: netmap.Gateway.AsSlice(), Flags: unix.RTNH_F_ONLINK, Src: addr.AsSlice()}
	err = errors.Join(
		writeSettings("ipv4/conf/"+containerInterface+"/route_localnet=1"),
		links.LinkSetUp(lo),
		links.LinkSetUp(eth),
		links.AddrAdd(lo, &netlink.Addr{IPNet: singleAddress(netmap.Self), Scope: unix.RT_SCOPE_HOST}),
		links.AddrAdd(eth, &netlink.Addr{IPNet: singleAddress(addr)}),
		links.RouteAdd(&route),
	)
	for _, narrow := range []netip.Prefix{whole, netmap.ServiceRange} {
		if toCluster := route; narrow.IsValid() {
			toCluster.Dst, toCluster.MTU = IPNetOf(narrow), netmap.MeshMTU
			err = errors.Join(err, links.RouteAdd(&toCluster))
		}
	}
	// The name server is in the router, so the container's own port 53 stays free.
	route.Dst, route.Table = singleAddress(netmap.NameServer.Addr()), unix.RT_TABLE_LOCAL
	return errors.Join(err, links.RouteAdd(&route))
}

// waitUntilOperational waits for the router's end of a veth pair. Until then the kernel would drop the router's answer
// to ARP, and the container's first connection would take a second.
func (r *Router) waitUntilOperational(index int) {
	ctx, cancel := context.WithTimeout(context.Background(), maxLinkWait)
	defer cancel()
	for {
		link, err := r.links.LinkByIndex(index)
		if err != nil || link.Attrs().OperState == netlink.OperUp || !wait.Sleep(ctx, linkPollInterval) {
			return
		}
	}
}

// Detach removes the veth pair of a container, and forgets its connections, so that no packet reaches the next owner of
// the address. That takes the kernel about 25 ms. Unlike the other methods, Detach may be called at any time before Close.
func (r *Router) Detach(addr netip.Addr) error {
	return netns.Within(r.namespace, func() error {
		links, err := netlink.NewHandle(unix.NETLINK_ROUTE, unix.NETLINK_NETFILTER)
		if err != nil {
			return err
		}
		defer links.Close()
		if link, err := links.LinkByName(interfaceName(addr)); err == nil { // the kernel removes it with its namespace too
			if err := links.LinkDel(link); err != nil && !errors.Is(err, unix.ENODEV) {
				return err
			}
		}
		ip := net.IP(addr.AsSlice())
		return forgetFlows(links, func(f *netlink.ConntrackFlow) bool { return f.Forward.SrcIP.Equal(ip) || f.Reverse.SrcIP.Equal(ip) })
	})
}

// flowFilter selects tracked connections.
type flowFilter func(*netlink.ConntrackFlow) bool

// MatchConntrackFlow implements netlink.CustomConntrackFilter.
func (match flowFilter) MatchConntrackFlow(f *netlink.ConntrackFlow) bool { return match(f) }

func forgetFlows(links *netlink.Handle, match flowFilter) error {
	_, err := links.ConntrackDeleteFilters(netlink.ConntrackTable, unix.AF_INET, match)
	if err != nil && !errors.Is(err, netlink.ErrDumpInterrupted) && !errors.Is(err, unix.ENOENT) {
		return fmt.Errorf("cannot forget tracked connections: %w", err)
	}
	return nil
}
