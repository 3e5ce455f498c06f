//go:build linux

package uplink_test

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// startMachineServer returns the machine itself as a host.
func (l lab) startMachineServer() *host {
	machine := &host{address: "192.0.2.1"}
	l.startServer(machine)
	return machine
}

// wantFirewallOpen checks that a firewall lets the router through, and still blocks the neighbours.
func (l lab) wantFirewallOpen(router, machine *host) {
	l.Helper()
	l.wantGuarded(router)
	l.wantReachable(router, machine)
	l.wantBlocked(l.left, machine)
}

func (l lab) wantNoClosedChains() {
	l.Helper()
	if closed, err := uplink.FindClosedChains(); err != nil || len(closed) > 0 {
		l.Errorf("FindClosedChains returns %v, %v", closed, err)
	}
}

// checkOpening adds and removes an Opening. list is a command that prints the firewall.
func (l lab) checkOpening(list string) {
	l.Helper()
	opening := &uplink.Opening{Interface: "tunnel0", Range: "203.0.113.0/24"}
	l.check(opening.Restore())
	l.check(opening.Restore())
	opened := l.runShell(list)
	l.check(opening.Remove())
	if closed := l.runShell(list); strings.Count(opened, "tunnel0") != 1 || strings.Contains(closed, "tunnel0") {
		l.Errorf("the open firewall has:\n%s\nand the closed firewall:\n%s", opened, closed)
	}
}

func TestOpeningLetsOutgoingTrafficThrough(t *testing.T) {
	runInLab(t, func(l lab) {
		peer := netip.MustParseAddrPort(l.right.address + ":7000")
		for _, rule := range []string{"-p tcp -j REJECT --reject-with tcp-reset", "-j REJECT", "-j DROP"} {
			l.runShell("iptables-nft -F; iptables-nft -A OUTPUT -d 203.0.113.0/24 " + rule)
			opening := &uplink.Opening{Interface: "right", Range: "203.0.113.0/24"}
			l.check(opening.Restore())
			if uplink.IsOutgoingTCPBlocked(peer) {
				l.Errorf("%s blocks the peer despite the opening", rule)
			}
			l.check(opening.Remove())
			if !uplink.IsOutgoingTCPBlocked(peer) {
				l.Errorf("%s is not noticed", rule)
			}
		}
	})
}

func TestIptables(t *testing.T) {
	for _, iptables := range []string{"iptables-nft", "iptables-legacy"} {
		t.Run(iptables, func(t *testing.T) {
			need.Program(t, iptables)
			runInLab(t, func(l lab) {
				machine := l.startMachineServer()
				if err := exec.Command(iptables, "-P", "FORWARD", "DROP").Run(); err != nil {
					l.Skip("needs a kernel with " + iptables)
				}
				l.runShell(iptables + " -A INPUT -j REJECT")
				before := l.runShell(iptables + " -S")
				l.checkOpening(iptables + " -S")
				l.wantNoClosedChains()
				router, u := l.newRouter()
				l.wantFirewallOpen(router, machine)

				l.runShell(iptables + " -F; " + iptables + " -A INPUT -j REJECT")
				l.wantBlocked(router, l.left)
				for range 3 {
					l.check(u.Restore())
				}
				l.wantFirewallOpen(router, machine)
				if rules := l.runShell(iptables + " -S"); strings.Count(rules, "selfware+") != 3 {
					l.Errorf("the rules are:\n%s", rules)
				}
				l.check(u.Remove())
				if after := l.runShell(iptables + " -S"); after != before {
					l.Errorf("the rules are:\n%s\nwant:\n%s", after, before)
				}
			})
		})
	}
}

// TestHandWrittenFirewall: the lines that doctor prints are enough.
func TestHandWrittenFirewall(t *testing.T) {
	runInLab(t, func(l lab) {
		machine := l.startMachineServer()
		l.runShell(`nft 'table inet mine {
			chain in { type filter hook input priority 0; tcp dport 22 accept comment "selfware"; counter reject; }
			chain through { type filter hook forward priority 0; policy drop; }
			chain open { type filter hook forward priority 1; tcp dport 23 drop; }
		}'`)
		router, u := l.newRouter()
		l.wantBlocked(router, l.left)
		l.wantBlocked(router, machine)
		closed, err := uplink.FindClosedChains()
		if err != nil || len(closed) != 2 {
			l.Fatalf("FindClosedChains returns %v, %v", closed, err)
		}
		for _, chain := range closed {
			for _, line := range chain.Lines {
				l.runShell(fmt.Sprintf("nft 'insert rule %s %s'", chain.Name, line))
			}
		}
		l.check(u.Restore())
		l.wantFirewallOpen(router, machine)
		l.wantNoClosedChains()
	})
}

// isolateFolders gives the lab its own copies of folders that a firewall changes.
func (l lab) isolateFolders(folders ...string) {
	for i, folder := range folders {
		l.runShell(fmt.Sprintf("cp -a %s /run/copy%d; mount --bind /run/copy%[2]d %[1]s", folder, i))
	}
}

func TestUfw(t *testing.T) {
	need.TestAll(t)
	need.Program(t, "ufw")
	runInLab(t, func(l lab) {
		l.isolateFolders("/etc/ufw", "/etc/default")
		machine := l.startMachineServer()
		// These settings would load modules and change sysctls of the real machine.
		l.runShell("sed -i '/^IPT_SYSCTL=/d; /^IPT_MODULES=/d' /etc/default/ufw; ufw logging off; ufw --force enable")
		router, u := l.newRouter()
		l.wantFirewallOpen(router, machine)
		l.wantNoClosedChains()
		for _, change := range []string{"ufw reload", "ufw disable; ufw --force enable"} {
			l.runShell(change)
			l.check(u.Restore())
			l.wantFirewallOpen(router, machine)
		}
		l.check(u.Remove())
		if after := l.describeMachine(); strings.Contains(after, "selfware") {
			l.Errorf("the machine has:\n%s", after)
		}
	})
}

const busConfig = `<busconfig>
  <type>system</type>
  <listen>unix:path=/run/dbus/system_bus_socket</listen>
  <policy user="root"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
</busconfig>`

// startFirewalld starts firewalld on a bus of the lab. The processes end with the lab's pid namespace.
func (l lab) startFirewalld() *exec.Cmd {
	l.isolateFolders("/etc/firewalld")
	l.check(os.WriteFile("/run/bus.conf", []byte(busConfig), 0o600))
	l.runShell("mount -t tmpfs tmpfs /var/log; mkdir /run/dbus; dbus-daemon --config-file=/run/bus.conf --fork")
	daemon := exec.Command("firewalld", "--nofork", "--nopid")
	l.check(daemon.Start())
	poll.NoError(l, "firewalld runs", func() error { return exec.Command("firewall-cmd", "--state").Run() })
	// firewalld may have turned ip_forward on.
	l.runShell("echo 0 >/proc/sys/net/ipv4/ip_forward")
	return daemon
}

func TestFirewalld(t *testing.T) {
	need.TestAll(t)
	need.Program(t, "firewalld", "dbus-daemon")
	runInLab(t, func(l lab) {
		wantNoEntry := func() {
			l.Helper()
			if left := l.runShell("nft list ruleset; cat /etc/firewalld/zones/trusted.xml"); strings.Contains(left, "selfware") {
				l.Fatalf("the firewall has:\n%s", left)
			}
		}
		daemon, machine := l.startFirewalld(), l.startMachineServer()
		l.checkOpening("firewall-cmd --zone=trusted --list-interfaces")
		router, u := l.newRouter()
		l.wantFirewallOpen(router, machine)
		l.wantNoClosedChains()
		l.runShell("firewall-cmd --reload")
		l.wantFirewallOpen(router, machine)
		l.runShell("firewall-cmd --zone=trusted --remove-interface=selfware+")
		l.check(u.Restore())
		l.wantFirewallOpen(router, machine)
		l.check(u.Remove())
		wantNoEntry()

		_, u = l.newRouter()
		u.Close()
		l.runShell("rm -r /run/selfware.uplinks") // as after a power failure
		l.check(uplink.RemoveLeftovers())
		wantNoEntry()

		_, u = l.newRouter()
		l.check(daemon.Process.Signal(os.Interrupt))
		_ = daemon.Wait()
		l.runShell("nft flush ruleset")
		l.check(u.Remove())
		wantNoEntry()
	})
}
