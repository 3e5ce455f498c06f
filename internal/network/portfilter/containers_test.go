//go:build linux

package portfilter

import (
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/nftables"

	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/nftable"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// addContainer connects a new namespace to an interface of a host, which masquerades it as Docker does. The container sends with
// the highest TTL.
func (l lab) addContainer(host *os.File, link string) *os.File {
	container, err := netns.CreateNetwork()
	if err != nil {
		l.Fatal(err)
	}
	l.Cleanup(func() { container.Close() })
	l.runShell(host, fmt.Sprintf(`cd /proc/sys/net; echo 0 >ipv6/conf/default/accept_dad; echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding
		ip link add %[1]s up type veth peer name eth0 netns /proc/%d/fd/%d; ip address add 203.0.113.1/24 dev %[1]s; ip address add fd00::1/64 dev %[1]s nodad
		nft 'table inet engine { chain out { type nat hook postrouting priority srcnat; iifname %[1]s masquerade; }; }'`, link, os.Getpid(), container.Fd()))
	l.runShell(container, `cd /proc/sys/net; echo 255 >ipv4/ip_default_ttl; echo 255 >ipv6/conf/eth0/hop_limit; echo 0 >ipv6/conf/eth0/accept_dad
		echo 20 >ipv6/neigh/eth0/retrans_time_ms; echo 100 >ipv6/neigh/eth0/mcast_solicit
		ip link set eth0 up; ip address add 203.0.113.2/24 dev eth0; ip address add fd00::2/64 dev eth0 nodad
		ip route add default via 203.0.113.1; ip route add default via fd00::1`)
	return container
}

// replaceAndWait gives a filter a plan, and waits until the kernel has it.
func (l lab) replaceAndWait(f *Filter, plan Plan) {
	l.Helper()
	f.Replace(plan)
	l.closePorts(f, plan.Ports)
}

// admittingContainers returns a port of a tree that was last applied below level 9.
func admittingContainers(number uint16) []Port {
	return []Port{{Number: number, AdmitsContainers: true}, {IsUDP: true, Number: number, AdmitsContainers: true}}
}

// wantOnlyPort3001 checks that a container reaches port 3001 of each address, and not port 3000.
func (l lab) wantOnlyPort3001(container *os.File, addresses ...string) {
	l.Helper()
	for _, ip := range addresses {
		for _, network := range []string{"tcp", "udp"} {
			poll.NoError(l.T, fmt.Sprint(network, " to ", ip), func() error {
				return exchangeByte(container, net.Dialer{Timeout: 100 * time.Millisecond}, network, ip, 3001)
			})
			if exchangeByte(container, net.Dialer{Timeout: 30 * time.Millisecond}, network, ip, 3000) == nil {
				l.Fatalf("P27: the container reaches the closed port of %s over %s\n%s", ip, network, l.listRules())
			}
		}
	}
}

func TestContainerReachesNoClosedPortOfItsMachine(t *testing.T) {
	need.NotShort(t)
	for _, link := range []string{"selfware0", "docker0"} {
		t.Run(link, func(t *testing.T) {
			l := newLab(t)
			container := l.addContainer(l.machine, link)
			// As on a real machine, the address of host.docker.internal has a route to the gateway, and the uplink redirects it.
			l.runShell(l.machine, fmt.Sprintf(`ip route add default via 192.0.2.2
				nft 'table ip uplink { chain in { type nat hook prerouting priority dstnat; ip daddr %s dnat to 203.0.113.1; }; }'`, netmap.Machine))
			f, _ := l.startAgent(new(fakeKeeper))
			l.closePorts(f, slices.Concat(bothProtocols(3000), admittingContainers(3001)))
			l.wantOnlyPort3001(container, "203.0.113.1", "fd00::1", netmap.Machine.String())
			for _, ip := range machineAddresses {
				if exchangeByte(container, net.Dialer{Timeout: 30 * time.Millisecond}, "tcp", ip, 3000) == nil {
					t.Errorf("P27: the container reaches the closed port of %s", ip)
				}
			}
			l.wantClosed(3001)
		})
	}
}

func TestContainerReachesNoClosedPortOfAnotherNode(t *testing.T) {
	l := newLab(t)
	container := l.addContainer(l.neighbour, "br-0123")
	otherNode := lab{T: t, machine: l.neighbour}
	marker, _ := otherNode.startAgent(new(fakeKeeper))
	marker.Replace(Plan{MarksContainers: true})
	poll.Until(t, "the table of the other node", func() bool { return strings.Contains(otherNode.listRules(), "chain containers") })

	f, _ := l.startAgent(new(fakeKeeper))
	l.replaceAndWait(f, Plan{Ports: bothProtocols(3000), Members: neighbourAddresses})
	l.wantOnlyPort3001(container, machineAddresses...)
	l.wantOpen(3000) // to the programs of the other node
	l.replaceAndWait(f, Plan{Ports: slices.Concat(bothProtocols(3000), admittingContainers(3001)), Members: neighbourAddresses})
	l.wantOnlyPort3001(container, machineAddresses...)

	l.runShell(l.neighbour, "cd /proc/sys/net; echo 41 >ipv4/ip_default_ttl; echo 41 >ipv6/conf/eth0/hop_limit")
	l.wantOpen(3000) // as if 23 routers were between the nodes
}

func TestSavedRulesCanBeLoaded(t *testing.T) {
	l := newLab(t)
	f, _ := l.startAgent(new(fakeKeeper))
	l.replaceAndWait(f, Plan{Ports: bothProtocols(3000), Members: neighbourAddresses})
	saved := t.TempDir() + "/saved.nft"
	if err := os.WriteFile(saved, []byte(l.listRules()), 0o600); err != nil {
		t.Fatal(err)
	}
	l.runShell(l.neighbour, "nft -f "+saved)
}

func TestTableWithoutPrivateSetsIsAdopted(t *testing.T) {
	l, keeper := newLab(t), new(fakeKeeper)
	l.runOn(l.machine, func() error {
		earlier, err := nftable.Create(nftables.TableFamilyINet, nftable.NamePrefix+"_ports")
		if err != nil {
			return err
		}
		defer earlier.Socket.Close()
		b, keys := earlier.NewBatch(), make(content)
		keys.addPorts(admittingContainers(3000))
		for _, set := range []string{tcpSet, udpSet, members4Set, members6Set} { // those of version 0.9
			b.AddSet(set, keyTypes[set])
			b.UpdateSet(set, nil, keys[set])
		}
		if err := b.Commit(); err != nil {
			return err
		}
		return keeper.Store(socketFile, int(earlier.Socket.Fd()))
	})
	f, _ := l.startAgent(keeper)
	l.closePorts(f, bothProtocols(3001))
	l.wantClosed(3000)
}
