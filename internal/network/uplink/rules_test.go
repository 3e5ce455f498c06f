//go:build linux

package uplink_test

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestFixedAddressLeadsToTheMachine(t *testing.T) {
	runInLab(t, func(l lab) {
		router, u := l.newRouter()
		machine := &host{address: netmap.Machine.String()}
		l.startServer(machine)
		l.wantReachable(router, machine)
		l.wantBlocked(l.left, machine)

		published, err := net.Listen("tcp4", "192.0.2.1:80")
		l.check(err)
		defer published.Close()
		u.SetBindAddress(netip.MustParseAddr("192.0.2.1"))
		l.check(u.Restore())
		l.wantReachable(router, machine)
		l.keepConnection(router, machine.address+":80")
	})
}

func TestMetadataServiceIsReachableOnlyForDNS(t *testing.T) {
	t.Run("link-local", func(t *testing.T) { checkReachableOnlyForDNS(t, "169.254.7.1", "169.254.7.2") })
	t.Run("listed", func(t *testing.T) { checkReachableOnlyForDNS(t, "192.0.0.1", "192.0.0.192") })
}

// checkReachableOnlyForDNS gives the lab's machine a neighbour, in a namespace of its own.
func checkReachableOnlyForDNS(t *testing.T, machineAddress, neighbourAddress string) {
	runInLab(t, func(l lab) {
		neighbour := l.addNeighbour("local", machineAddress, neighbourAddress)
		l.enterHost(neighbour, func() {
			nameServer, err := net.Listen("tcp4", ":53")
			l.check(err)
			l.Cleanup(func() { nameServer.Close() })
		})
		router, _ := l.newRouter()
		if _, err := l.dialHost(router, neighbour, poll.Deadline/4); !errors.Is(err, syscall.ECONNREFUSED) {
			l.Errorf("a connection to the neighbour gives %v, want a refusal", err)
		}
		l.keepConnection(router, neighbour.address+":53")

		machine := &host{address: machineAddress}
		l.startServer(machine)
		l.wantReachable(router, machine)
		own, err := net.Dial("tcp4", fmt.Sprint(neighbour.address, ":", neighbour.port))
		l.check(err)
		own.Close()
	})
}

func TestSegmentsFitASmallMTU(t *testing.T) {
	runInLab(t, func(l lab) {
		router, _ := l.newRouter()
		l.runShell("ip link set left mtu 1400")
		l.keepConnection(router, fmt.Sprint(l.left.address, ":", l.left.port))
		if sockets := l.runShellOn(router, "ss -tni"); !strings.Contains(sockets, " mss:1348 ") { // 1400 without headers and timestamps
			l.Errorf("the router has these sockets:\n%s", sockets)
		}
	})
}

// keepConnection opens a connection that stays open until the test ends.
func (l lab) keepConnection(from *host, address string) {
	l.enterHost(from, func() {
		conn, err := net.DialTimeout("tcp4", address, poll.Deadline)
		l.check(err)
		l.Cleanup(func() { conn.Close() })
	})
}
