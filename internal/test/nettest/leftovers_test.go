package nettest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// describeMachine lists all that a node may change in the network of its machine. iptables cannot delete its empty chains.
// grep fails if a link disappears while it reads.
const describeMachine = `ip -br link | cut -d ' ' -f 1; ip -4 route show table all; ip rule; nft -s list ruleset | grep -v -E '^(table ip filter|\s*(chain [A-Z]+|type .*accept;|}|$))' || true
	grep -r . /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/*/forwarding /proc/sys/net/ipv4/conf/*/route_localnet || true`

func (s *site) waitForSameText(what, want string, describe func() string) {
	s.T.Helper()
	poll.Wait(s.T, what, func() string {
		if got := describe(); got != want {
			return fmt.Sprintf("it was\n%s\nand is\n%s", want, got)
		}
		return ""
	})
}

func TestStoppedNodeLeavesNothing(t *testing.T) {
	needSuite(t)
	runOnMachines(t, lab.Config{Nodes: 3}, func(s *site) {
		s.runShell(machineOf(s.Nodes[0]), "iptables -P FORWARD DROP") // as Docker does
		before := make(map[*lab.Node]string)
		for _, n := range s.Nodes {
			before[n] = s.runShell(machineOf(n), describeMachine)
		}
		requireUnchanged := func(n *lab.Node, when string) {
			s.waitForSameText(n.Name+" "+when, before[n], func() string { return s.runShell(machineOf(n), describeMachine) })
			poll.Until(t, "the exit of wireguard-go", func() bool { return len(findWireGuardPrograms(n)) == 0 })
		}
		s.Form(3)
		a, b := s.startPair()
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
		s.serveOn(visitor)
		s.waitForOutside(a, visitor)
		requireUnchanged(s.Nodes[2], "without containers")
		if s.runShell(machineOf(s.Nodes[0]), describeMachine) == before[s.Nodes[0]] {
			t.Fatal("the test does not see what a node changes")
		}
		s.applyWitnesses("legacy", "id: client, network: host, nodes: [n1], run: sleep 1d", "id: server, nodes: [n2], "+declare)
		s.operate("pause", "shop")
		s.operate("pause", "legacy")
		s.Stop(s.Nodes[0])
		requireUnchanged(s.Nodes[0], "after it has stopped")
		s.Kill(s.Nodes[1])
		requireUnchanged(s.Nodes[1], "after it was killed")
	})
}

// countResources describes the router of a node, and counts the namespaces and sockets of other networks that the node holds.
func (s *site) countResources(n *lab.Node) string {
	namespaces := 0
	for _, pid := range append(n.RelayPIDs(), n.PID(), s.AgentPID(n)) {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		for _, file := range files {
			if target, _ := os.Readlink(file); strings.HasPrefix(target, "net:") || strings.HasPrefix(target, "user:") {
				namespaces++
			}
		}
	}
	return s.runShell(s.findRouter(n), fmt.Sprintf(`echo %d open namespaces; ip -br link | wc -l; ip route show table all | wc -l; ss -Hltun | wc -l
		nft list ruleset | grep -o -E '[0-9]+(\.[0-9]+){3}' | wc -l; grep -c %s /proc/self/mounts || true; ls %[2]s.store/containers | wc -l`, namespaces, n.Dir))
}

func TestRestartsLeaveNothing(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		const restarts, step = 1000, 10
		const unlimited = "restart_policy: {max_restarts: 10000, max_seconds: 1, backoff: {fixed: 0s}}\n"
		a, b := s.startPair()
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
		s.waitForGreeting(b, joinPort("a", declaredPort), a)
		n1, before := s.Nodes[0], s.countResources(s.Nodes[0])

		const script = "until test -e /shared/begin; do sleep 0.1; done; nc -w 30 peer 7001 </dev/null || echo >>/shared/failures; echo >>/shared/runs; exit 1"
		text := s.formatWitnesses("loop", "id: peer, nodes: [n2]", fmt.Sprintf("id: crash, nodes: [n1], min_uptime: 0s, run: [sh, -c, %q]", script))
		s.Submit(strings.Replace(text, "edition: 2\n", unlimited, 1))
		s.waitForGreeting(s.findContainer("loop/crash"), joinPort("peer", undeclaredPort), s.findContainer("loop/peer"))
		check(t, os.WriteFile(s.shared+"/begin", nil, 0o644))
		for goal := step; goal <= restarts; goal += step {
			poll.Until(t, fmt.Sprint(goal, " runs"), func() bool {
				runs, _ := os.ReadFile(s.shared + "/runs")
				return len(runs) >= goal
			})
		}
		if failures, _ := os.ReadFile(s.shared + "/failures"); len(failures) > 0 {
			t.Errorf("%d runs could not reach the other node", len(failures))
		}
		s.operate("delete", "loop", "--yes", "--wait")
		// A restart keeps the network of its child. Each of these containers needs a new network.
		s.applyWitnesses("many", "id: idle, replicas: 30, run: sleep 1d")
		s.operate("delete", "many", "--yes", "--wait")
		s.waitForSameText("the resources of n1", before, func() string { return s.countResources(n1) })
	})
}
