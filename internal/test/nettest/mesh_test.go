package nettest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// startPair starts a witness on each of the first two nodes.
func (s *site) startPair() (a, b host) {
	s.T.Helper()
	s.applyWitnesses("shop", "id: a, nodes: [n1], "+declare, "id: b, nodes: [n2], "+declare)
	return s.findContainer("shop/a"), s.findContainer("shop/b")
}

func TestDeclaredPortsWorkWithTheUDPPortClosed(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		n2 := machineOf(s.Nodes[1])
		s.runShell(n2, `nft 'add table inet closed; add chain inet closed in { type filter hook input priority 0; }; add rule inet closed in udp dport 7403 drop'`)
		a, b := s.startPair()
		s.waitForGreeting(a, joinPort("b", declaredPort), b)
		s.waitForGreeting(b, joinPort("a", declaredPort), a)
		s.requireUnreachable("with the UDP port closed", route{client: a, address: joinPort("b", undeclaredPort)})
		s.runShell(n2, "nft delete table inet closed")
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
	})
}

func TestConnectionsToALostNodeAreReset(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		s.applyWitnesses("shop", "id: a, nodes: [n1], "+declare, "id: b, nodes: [n2], "+declare, "id: c, nodes: [n3], "+declare)
		a, b, c := s.findContainer("shop/a"), s.findContainer("shop/b"), s.findContainer("shop/c")
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
		s.waitForGreeting(a, joinPort("c", undeclaredPort), c)
		s.waitForGreeting(c, joinPort("a", undeclaredPort), a)
		kept := s.openConnection(a, "tcp", joinPort("b", undeclaredPort))
		lost := []net.Conn{s.openConnection(a, "tcp", joinPort("c", undeclaredPort)), s.openConnection(a, "tcp", joinPort(c.addr, undeclaredPort))}
		s.openConnection(c, "tcp", joinPort("a", undeclaredPort))
		s.runShell(visitor, "ip link set n3 nomaster")
		defer s.runShell(visitor, "ip link set n3 master lan")
		for _, conn := range lost {
			check(t, conn.SetReadDeadline(time.Now().Add(poll.Deadline)))
			if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNABORTED) {
				t.Errorf("a client that waits for %s has got: %v", conn.RemoteAddr(), err)
			}
		}
		poll.Until(t, "the server to lose its client", func() bool { return !strings.Contains(s.runShell(a, "ss -tn state established"), c.addr) })
		s.requireOpen("between the other nodes", kept)
		s.waitForGreeting(b, joinPort("a", undeclaredPort), a)
	})
}

// findWireGuardPrograms returns the pids of each wireguard-go on the machine of a node.
func findWireGuardPrograms(n *lab.Node) (pids []int) {
	machine, _ := os.Stat(machineOf(n).namespace)
	folders, _ := filepath.Glob("/proc/[0-9]*")
	for _, folder := range folders {
		command, _ := os.ReadFile(folder + "/cmdline")
		if namespace, err := os.Stat(folder + "/ns/net"); err == nil && os.SameFile(machine, namespace) && strings.Contains(string(command), "wireguard-go\x00") {
			pid, _ := strconv.Atoi(filepath.Base(folder))
			pids = append(pids, pid)
		}
	}
	return pids
}

func TestKilledWireGuardLeaksNothingAndComesBack(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		// The visitor is the gateway of the machines, so it would get a packet that misses the tunnel.
		s.runShell(visitor, `nft 'add table ip watch; add counter ip watch leaks; add chain ip watch in { type filter hook prerouting priority 0; }
			add rule ip watch in ip daddr { 10.0.0.0/8, 198.18.0.0/15 } counter name leaks'`)
		a, b := s.startPair()
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
		direct, declared := s.openConnection(a, "tcp", joinPort("b", undeclaredPort)), s.openConnection(a, "tcp", joinPort("b", declaredPort))
		for _, n := range s.Nodes[:2] {
			pids := findWireGuardPrograms(n)
			if len(pids) == 0 {
				t.Skip("needs a kernel without WireGuard")
			}
			check(t, syscall.Kill(pids[0], syscall.SIGKILL))
			s.requireOpen("without wireguard-go", declared)
			poll.Until(t, "another wireguard-go", func() bool {
				_, _ = a.withTimeout(shortWait).greet("udp", joinPort(b.addr, undeclaredPort))
				_, _ = b.withTimeout(shortWait).greet("udp", joinPort(a.addr, undeclaredPort))
				now := findWireGuardPrograms(n)
				return len(now) == 1 && now[0] != pids[0]
			})
			s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
			s.requireOpen("with another wireguard-go", direct)
		}
		if leaks := s.runShell(visitor, "nft list counter ip watch leaks"); !strings.Contains(leaks, "packets 0 ") {
			t.Errorf("packets for containers have left a machine without encryption: %s", leaks)
		}
	})
}

func TestRotateReplacesTheKeysOfTheMesh(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		a, b := s.startPair()
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
		open := []net.Conn{s.openConnection(a, "tcp", joinPort("b", undeclaredPort)), s.openConnection(b, "tcp", joinPort("a", declaredPort))}
		before := []string{s.readMeshKey(s.Nodes[0]), s.readMeshKey(s.Nodes[1])}
		s.operate("rotate")
		for i, old := range before {
			poll.Until(t, fmt.Sprint("another key on n", i+1), func() bool { return s.readMeshKey(s.Nodes[i]) != old })
		}
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
		s.waitForGreeting(b, joinPort("a", undeclaredPort), a)
		s.requireOpen("after rotate", open...)
	})
}
