//go:build linux

package uplink_test

import (
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// TestCreateAndRemove: the router reaches what the machine reaches, nobody else gains anything, and nothing is left.
func TestCreateAndRemove(t *testing.T) {
	runInLab(t, func(l lab) {
		l.runShell("echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind")
		before := l.describeMachine()
		l.check(uplink.RemoveLeftovers())
		l.wantMachine(before)

		router, u := l.newRouter()
		l.copyTable(u)
		if seen := l.wantReachable(router, l.left); seen != "192.0.2.1" {
			l.Errorf("the neighbour sees the router as %s", seen)
		}
		l.wantGuarded(router)
		router.address = "198.19.0.2"
		l.wantBlocked(l.left, router)
		if tables := l.runShell("nft list tables; cat /proc/net/ip_tables_names 2>/dev/null || true"); strings.Contains(tables, "filter") {
			l.Errorf("a machine without a firewall has these tables:\n%s", tables)
		}
		l.runShell("nft flush ruleset")
		l.check(uplink.RemoveLeftovers())
		l.wantGuarded(router)
		l.check(u.Remove())
		l.wantMachine(before)
	})
}

// TestFailedCreateLeavesNothing: this router already has a default route, so Create fails near its end.
func TestFailedCreateLeavesNothing(t *testing.T) {
	runInLab(t, func(l lab) {
		before := l.describeMachine()
		notNamespace, err := os.Open(os.DevNull)
		l.check(err)
		for _, router := range []*os.File{l.left.namespace, notNamespace} {
			if _, err := uplink.Create(router, netmap.DockerUserOn); err == nil {
				l.Fatal("Create has succeeded")
			}
			l.wantMachine(before)
		}
	})
}

func TestUsedAddressesAreAvoided(t *testing.T) {
	runInLab(t, func(l lab) {
		l.runShell("ip addr add 198.19.0.9/24 dev left; ip route add 198.19.1.0/30 dev left table 7; ip route add 198.18.0.0/15 dev right")
		router, _ := l.newRouter()
		if got := l.runShellOn(router, "ip -4 -o addr show "+uplink.RouterInterface); !strings.Contains(got, " 198.19.1.6/30 ") {
			l.Errorf("the router has %s", got)
		}
		l.wantGuarded(router)
	})
}

// TestSeveralUplinks: nodes start at once, and the last one to leave turns forwarding off, whichever turned it on.
func TestSeveralUplinks(t *testing.T) {
	runInLab(t, func(l lab) {
		l.runShell("iptables-nft -P FORWARD DROP")
		before := l.describeMachine()
		routers := []*host{l.newHost(""), l.newHost(""), l.newHost("")}
		uplinks, errs := make([]*uplink.Uplink, len(routers)), make([]error, len(routers))
		var starting sync.WaitGroup
		for i, router := range routers {
			starting.Go(func() { uplinks[i], errs[i] = uplink.Create(router.namespace, netmap.DockerUserOn) })
		}
		starting.Wait()
		for i, router := range routers {
			l.check(errs[i])
			l.wantReachable(router, l.left)
		}
		l.check(uplinks[0].Remove())
		uplinks[1].Close() // like a killed node
		l.check(uplink.RemoveLeftovers())
		l.runShell("nft flush ruleset")
		l.wantGuarded(routers[2])
		if links := l.runShell("ip -o link"); strings.Count(links, "selfware") != 1 {
			l.Errorf("the machine has these interfaces:\n%s", links)
		}
		l.runShell("iptables-nft -P FORWARD DROP")
		l.check(uplinks[2].Restore())
		l.check(uplinks[2].Remove())
		l.wantMachine(before)
	})
}

func TestAdopt(t *testing.T) {
	runInLab(t, func(l lab) {
		before := l.describeMachine()
		router, first := l.newRouter()
		if _, err := uplink.Adopt(l.left.namespace, l.copyTable(first)); err == nil {
			l.Error("another router has adopted the uplink")
		}
		table := l.copyTable(first)
		first.Close()
		l.wantGuarded(router)
		second, err := uplink.Adopt(router.namespace, table)
		l.check(err)
		l.check(second.Restore())
		l.wantGuarded(router)
		l.check(second.Remove())
		l.wantMachine(before)
	})
}

func TestDeletedRecord(t *testing.T) {
	runInLab(t, func(l lab) {
		before := l.describeMachine()
		router, u := l.newRouter()
		l.runShell("rm -r /run/selfware.uplinks")
		l.check(u.Restore())
		l.wantGuarded(router)
		l.check(u.Remove())
		l.wantMachine(before)
	})
}

// TestCreateAfterKill: an agent died before the keeper had the table, and the next agent uses the same router.
func TestCreateAfterKill(t *testing.T) {
	runInLab(t, func(l lab) {
		before := l.describeMachine()
		router, first := l.newRouter()
		first.Close()
		second, err := uplink.Create(router.namespace, netmap.DockerUserOn)
		l.check(err)
		l.wantGuarded(router)
		l.check(second.Remove())
		l.wantMachine(before)
	})
}

func TestNewAndRenamedInterfaces(t *testing.T) {
	runInLab(t, func(l lab) {
		router, u := l.newRouter()
		l.runShell("ip link set left down; ip link set left name renamed; ip link set renamed up")
		l.wantGuarded(router)
		late := l.addNeighbour("late", "198.51.100.1", "198.51.100.2")
		l.check(u.Restore())
		l.wantReachable(router, late)
		l.wantBlocked(late, l.left)

		l.runShell("ip link del selfware0")
		if err := u.Restore(); err == nil || !strings.Contains(err.Error(), "selfware0 was removed") {
			l.Errorf("Restore returns %v", err)
		}
		l.check(u.Remove())
		if on := l.runShell("grep -l 1 /proc/sys/net/ipv4/conf/*/forwarding || true"); on != "" {
			l.Errorf("forwarding is still on:\n%s", on)
		}
	})
}

// TestForwardingOfOthers: what another program has turned on, before or after the node's start, keeps working.
func TestForwardingOfOthers(t *testing.T) {
	const turnOn, turnOff = "echo 1 >/proc/sys/net/ipv4/ip_forward", "echo 0 >/proc/sys/net/ipv4/ip_forward"
	runInLab(t, func(l lab) {
		router, u := l.newRouter()
		l.runShell(turnOn)
		l.check(u.Restore())
		l.wantReachable(l.left, l.right)
		router.address = "198.19.0.2"
		l.wantBlocked(l.left, router)

		l.runShell(turnOff)
		l.check(u.Restore())
		l.wantGuarded(router)

		l.runShell(turnOn)
		l.check(u.Remove())
		l.wantReachable(l.left, l.right)

		l.runShell(turnOff + "; cd /proc/sys/net/ipv4/conf; echo 1 >left/forwarding; echo 1 >right/forwarding")
		before := l.describeMachine()
		_, u = l.newRouter()
		l.wantReachable(l.left, l.right)
		l.check(u.Remove())
		l.wantMachine(before)
	})
}

// TestBridge: a bridge keeps passing frames between its ports, and does not begin to route between them.
func TestBridge(t *testing.T) {
	runInLab(t, func(l lab) {
		l.runShell(`ip link add br0 up type bridge; echo 0 >/proc/sys/net/ipv4/conf/br0/send_redirects
			for port in left right; do ip addr flush $port; ip link set $port master br0; done
			ip addr add 192.0.2.1/24 dev br0; ip addr add 203.0.113.1/24 dev br0`)
		l.runShellOn(l.right, "ip addr add 192.0.2.3/24 dev eth0")
		router, _ := l.newRouter()
		l.wantReachable(l.left, &host{address: "192.0.2.3", port: l.right.port})
		l.wantReachable(router, l.right)
		l.wantBlocked(l.left, l.right)
	})
}

// TestSavedRulesetLoads: a ruleset that was saved beside a node loads on a machine without its interfaces, as at boot,
// and adds nothing there. It also loads beside the next node.
func TestSavedRulesetLoads(t *testing.T) {
	runInLab(t, func(l lab) {
		l.runShell("ip link add br0 type bridge")
		_, u := l.newRouter()
		l.runShell("{ echo flush ruleset; nft list ruleset; } >/run/saved")
		if left := l.runShellOn(l.newHost(""), "nft -f /run/saved; nft list ruleset"); left != "" {
			l.Errorf("the saved ruleset leaves:\n%s", left)
		}
		l.copyTable(u) // or the next socket would get the same port
		l.check(u.Remove())
		router, _ := l.newRouter()
		l.runShell("nft -f /run/saved")
		l.wantGuarded(router)
	})
}
