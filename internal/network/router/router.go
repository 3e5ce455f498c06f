//go:build linux

package router

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"

	"github.com/google/nftables"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// The names of the router's interfaces that other packages create.
const (
	uplinkInterface = "uplink"
	meshInterface   = "mesh"
)

const loopbackIndex = 1

// Router is an open router. Its methods must not be called concurrently.
type Router struct {
	id        string
	namespace *os.File
	links     *netlink.Handle
	nft       *nftables.Conn
	// applied is the content of the sets. It is nil if that is unknown.
	applied map[string]elements
	// appliedLinks is what the content of linksSet in applied was made from.
	appliedLinks [][2]uint32
}

// Create returns a new router that has its rules, and no interface yet. ID will return id.
func Create(id string) (*Router, error) {
	namespace, err := netns.CreateNetwork()
	if err != nil {
		return nil, err
	}
	r, err := open(namespace)
	if err != nil {
		return nil, err
	}
	r.id = id
	if err := r.setUp(); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Adopt opens the router of an earlier agent, and gives it the rules of this version. It takes ownership of namespace.
func Adopt(namespace *os.File) (*Router, error) {
	r, err := open(namespace)
	if err != nil {
		return nil, err
	}
	if err := r.setRules(); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

func open(namespace *os.File) (*Router, error) {
	r := &Router{namespace: namespace}
	err := netns.Within(namespace, func() (err error) {
		if r.links, err = netlink.NewHandle(unix.NETLINK_ROUTE, unix.NETLINK_NETFILTER); err != nil {
			return err
		}
		lo, err := r.links.LinkByIndex(loopbackIndex)
		if err != nil {
			return err
		}
		r.id = lo.Attrs().Alias
		r.nft, err = nftables.New(nftables.AsLasting(), nftables.WithSockOptions(enlargeBuffers))
		return err
	})
	if err != nil {
		r.Close()
		return nil, fmt.Errorf("cannot open the router: %w", err)
	}
	return r, nil
}

// ID tells this router from all others, also from those that have had the same inode.
func (r *Router) ID() string { return r.id }

// Namespace returns the router's network namespace. It stays open until Close is called.
func (r *Router) Namespace() *os.File { return r.namespace }

// Close releases this process's hold on the router. The kernel removes the router when nothing holds it any more.
func (r *Router) Close() {
	if r.links != nil {
		r.links.Close()
	}
	if r.nft != nil {
		_ = r.nft.CloseLasting()
	}
	r.namespace.Close()
}

func (r *Router) setUp() error {
	// A new namespace inherits the machine's settings for IPv4, so each setting that matters is written.
	err := netns.Within(r.namespace, func() error {
		disableIPv6("default")
		return writeSettings("ipv4/ip_forward=1", "ipv4/conf/all/rp_filter=1", "ipv4/conf/default/rp_filter=1", "ipv4/conf/all/route_localnet=1",
			"ipv4/conf/all/send_redirects=0", "ipv4/conf/default/send_redirects=0", "ipv4/conf/all/arp_ignore=0", "ipv4/conf/default/arp_ignore=0",
			"ipv4/conf/all/accept_source_route=0", "ipv4/icmp_ratelimit=0")
	})
	if err != nil {
		return err
	}
	lo := linkAt(loopbackIndex)
	err = errors.Join(
		r.links.LinkSetUp(lo),
		r.links.LinkSetAlias(lo, r.id),
		r.links.AddrAdd(lo, &netlink.Addr{IPNet: singleAddress(netmap.Gateway)}),
		r.makeLocal(netmap.ServiceRange),
		r.makeLocal(netmap.NamedRange),
		r.SetRange(netip.Prefix{}),
	)
	if err != nil {
		return fmt.Errorf("cannot give the router its addresses: %w", err)
	}
	return r.setRules()
}

// makeLocal lets the relay listen on all addresses of a range.
func (r *Router) makeLocal(p netip.Prefix) error {
	return r.links.RouteReplace(&netlink.Route{
		LinkIndex: loopbackIndex, Dst: IPNetOf(p), Type: unix.RTN_LOCAL, Table: unix.RT_TABLE_LOCAL, Scope: netlink.SCOPE_HOST,
	})
}

// SetRange makes the addresses of containers unreachable, unless a container or the mesh has a route for them. The
// previous range becomes an ordinary network again. whole may be the zero Prefix.
func (r *Router) SetRange(whole netip.Prefix) error {
	const lastResort = 1000
	existing, err := r.links.RouteListFiltered(netlink.FAMILY_V4, &netlink.Route{Type: unix.RTN_UNREACHABLE}, netlink.RT_FILTER_TYPE)
	for _, p := range []netip.Prefix{netmap.LocalBlock, whole} {
		if p.IsValid() {
			err = errors.Join(err, r.links.RouteReplace(&netlink.Route{Dst: IPNetOf(p), Type: unix.RTN_UNREACHABLE, Priority: lastResort}))
		}
	}
	for _, route := range existing {
		if to := route.Dst.String(); to != whole.String() && to != netmap.LocalBlock.String() {
			err = errors.Join(err, r.links.RouteDel(&route))
		}
	}
	return err
}

// writeSettings sets sysctls of the thread's network namespace. Each has the form "ipv4/name=value".
func writeSettings(settings ...string) error {
	for _, setting := range settings {
		name, value, _ := strings.Cut(setting, "=")
		if err := os.WriteFile("/proc/sys/net/"+name, []byte(value), 0); err != nil {
			return err
		}
	}
	return nil
}

// disableIPv6 keeps an interface from getting a link-local address. It does nothing on a kernel without IPv6.
func disableIPv6(name string) { _ = writeSettings("ipv6/conf/" + name + "/disable_ipv6=1") }

func linkAt(index int) netlink.Link {
	return &netlink.Device{Index: index}
}

// IPNetOf converts a prefix for package netlink.
func IPNetOf(p netip.Prefix) *net.IPNet {
	return &net.IPNet{IP: p.Addr().AsSlice(), Mask: net.CIDRMask(p.Bits(), p.Addr().BitLen())}
}

func singleAddress(ip netip.Addr) *net.IPNet { return IPNetOf(netip.PrefixFrom(ip, ip.BitLen())) }
