//go:build linux

package nodenet

import (
	"net/netip"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// MachineRoutes returns the value of netmap.Report.Routes: the networks in all routing tables of the machine, which include
// its own addresses. It leaves out the default route, and the two halves into which a VPN splits it.
func MachineRoutes() (routes []netip.Prefix) {
	const shortest = 8
	_ = netlink.RouteListFilteredIter(netlink.FAMILY_V4, new(netlink.Route), netlink.RT_FILTER_TABLE, func(r netlink.Route) bool {
		p, _ := netip.ParsePrefix(r.Dst.String())
		if p.Bits() >= shortest && r.Type != unix.RTN_BROADCAST && !p.Addr().IsLoopback() {
			routes = append(routes, p)
		}
		return len(routes) < netmap.MaxRoutes
	})
	return routes
}

// HasOnlyIPv6 reports whether the machine has a route to the internet for IPv6, and none for IPv4.
func HasOnlyIPv6() bool {
	hasIPv4, err := hasDefaultRoute(netlink.FAMILY_V4)
	if hasIPv4 || err != nil {
		return false
	}
	hasIPv6, _ := hasDefaultRoute(netlink.FAMILY_V6)
	return hasIPv6
}

// hasDefaultRoute searches all routing tables. It also accepts routes such as 0.0.0.0/1 and 2000::/3, which VPNs use.
func hasDefaultRoute(family int) (found bool, err error) {
	const longest = 3
	err = netlink.RouteListFilteredIter(family, new(netlink.Route), netlink.RT_FILTER_TABLE, func(r netlink.Route) bool {
		p, _ := netip.ParsePrefix(r.Dst.String())
		found = found || r.Type == unix.RTN_UNICAST && p.Bits() <= longest
		return !found
	})
	return found, err
}
