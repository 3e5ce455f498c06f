//go:build linux

package nodenet

import (
	"net/netip"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/container/netmap"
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
