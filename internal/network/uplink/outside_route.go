//go:build linux

package uplink

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// outsideRoute makes netmap.OutsideClient local to the machine. Each node has its own route, whose metric is the pid of its
// keeper. Src makes a UDP socket that listens on all addresses reply from 127.0.0.1, where the relay expects it.
func outsideRoute(keeperPID int) *netlink.Route {
	return &netlink.Route{
		LinkIndex: 1, Dst: &net.IPNet{IP: netmap.OutsideClient.AsSlice(), Mask: net.CIDRMask(32, 32)}, Src: net.IPv4(127, 0, 0, 1), Priority: keeperPID,
		Type: unix.RTN_LOCAL, Table: unix.RT_TABLE_LOCAL, Scope: netlink.SCOPE_HOST, Protocol: unix.RTPROT_STATIC,
	}
}

// AddOutsideRoute lets sockets of this machine connect from netmap.OutsideClient. It needs root. RemoveLeftovers removes the
// route when the keeper exits.
func AddOutsideRoute(keeperPID int) error { return netlink.RouteReplace(outsideRoute(keeperPID)) }

// removeUnusedOutsideRoutes removes the routes of keepers that have exited, and the route of this process.
func removeUnusedOutsideRoutes() error {
	// One lookup is cheaper than a list of all routes.
	if best, _ := netlink.RouteGet(netmap.OutsideClient.AsSlice()); len(best) == 0 || best[0].Type != unix.RTN_LOCAL {
		return nil
	}
	routes, err := netlink.RouteListFiltered(netlink.FAMILY_V4, outsideRoute(0), netlink.RT_FILTER_TABLE|netlink.RT_FILTER_DST|netlink.RT_FILTER_PROTOCOL)
	for _, route := range routes {
		_, noProgram := os.Readlink(fmt.Sprintf("/proc/%d/exe", route.Priority)) // a zombie has none either
		if route.Priority != os.Getpid() && !errors.Is(noProgram, fs.ErrNotExist) {
			continue
		}
		if failed := netlink.RouteDel(&route); !errors.Is(failed, unix.ESRCH) { // another node may have been quicker
			err = errors.Join(err, failed)
		}
	}
	if err != nil {
		return fmt.Errorf("cannot remove the route for %s: %w", netmap.OutsideClient, err)
	}
	return nil
}
