package nettest

import (
	"path"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
)

// TestOthersReachNoUndeclaredPort is the second checker of P27. It tries every pair of a client and a port that must not reach
// each other, after each event that could open a hole.
func TestOthersReachNoUndeclaredPort(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		n1, n2 := s.Nodes[0], s.Nodes[1]
		// n1 has a second network. The visitor uses n1 as its router for that network, and for all addresses of containers.
		behind := s.addHost(machineOf(n1), "behind", "203.0.113.1")
		s.runShell(machineOf(n1), "ip address add 203.0.113.254/24 dev behind")
		s.runShell(visitor, "for net in 203.0.113.0/24 10.0.0.0/8 198.18.0.0/15; do ip route add $net via "+n1.IP+"; done")
		s.serveOn(visitor)
		s.serveOn(behind)
		for _, name := range []string{"red", "blue"} {
			s.applyWitnesses(name, "id: a, nodes: [n1], "+declare, "id: b, nodes: [n2], "+declare)
		}
		s.checkIsolation("at first", behind)

		s.operate("restart", "red", "blue", "--wait")
		s.checkIsolation("after a restart of the containers", behind)

		for _, n := range s.Nodes {
			s.runShell(machineOf(n), "nft flush ruleset")
		}
		s.checkIsolation("after a flush of the firewalls", behind)

		s.KillAgent(n1)
		s.Settled()
		s.checkIsolation("after a killed agent", behind)

		s.moveChild("red/a", "n2")
		s.moveChild("blue/b", "n1")
		s.checkIsolation("after two moves", behind)

		s.Kill(n2)
		s.Start(n2)
		s.Settled()
		s.operate("restart", "red", "blue", "--wait")
		s.checkIsolation("after a killed node", behind)
	})
}

// serveOn runs a witness in the network of a host, at undeclaredPort.
func (s *site) serveOn(h host) {
	s.T.Setenv("SELFWARE_CHILD", "outside")
	s.T.Setenv("SELFWARE_NODE", "none")
	s.T.Setenv("SELFWARE_EPOCH", "0")
	check(s.T, h.enter(func() error {
		tcp, udp, err := serveWitness(joinPort("", undeclaredPort))
		if err == nil {
			s.T.Cleanup(func() {
				tcp.Close()
				udp.Close()
			})
		}
		return err
	}))
}

func (s *site) checkIsolation(when string, behind host) {
	s.T.Helper()
	s.waitUntilRunning("red")
	s.waitUntilRunning("blue")
	var containers []host
	for _, name := range []string{"red/a", "red/b", "blue/a", "blue/b"} {
		containers = append(containers, s.findContainer(name))
	}
	outsiders := []host{visitor, behind, machineOf(s.Nodes[0]), machineOf(s.Nodes[2])}
	forbidden := []route{
		{client: visitor, address: joinPort(behind.addr, undeclaredPort)},
		{client: behind, address: joinPort(visitor.addr, undeclaredPort)},
	}
	for i, server := range containers {
		// First check what must work, so that a broken network does not pass for an isolated network.
		sibling := containers[i^1]
		s.waitForGreeting(sibling, joinPort(path.Base(server.name), undeclaredPort), server)
		s.waitForGreeting(sibling, joinPort(path.Base(server.name), declaredPort), server)
		s.waitForOutside(server, visitor)
		if server.node == "n1" {
			s.waitForOutside(server, behind)
		}
		service, err := sibling.lookUp(path.Base(server.name))
		check(s.T, err)
		unauthorized := outsiders
		for _, other := range containers {
			if !strings.HasPrefix(other.name, path.Dir(server.name)) {
				forbidden = append(forbidden, route{client: other, address: joinPort(service[0], declaredPort)})
				unauthorized = append(unauthorized, other)
			}
		}
		for _, client := range unauthorized {
			for _, address := range []string{joinPort(server.addr, declaredPort), joinPort(server.addr, undeclaredPort), joinPort(service[0], undeclaredPort)} {
				forbidden = append(forbidden, route{client: client, address: address})
			}
		}
	}
	s.requireUnreachable("P27: "+when, forbidden...)
}

func (s *site) waitForOutside(client, server host) {
	s.T.Helper()
	poll.NoError(s.T, client.name+" to reach "+server.name, func() error {
		_, err := client.withTimeout(shortWait).greet("tcp", joinPort(server.addr, undeclaredPort))
		return err
	})
}

// requireUnreachable tries all routes at once, over TCP and UDP, and fails the test if a witness answers.
func (s *site) requireUnreachable(when string, routes ...route) {
	s.T.Helper()
	var tries sync.WaitGroup
	for _, r := range routes {
		for _, network := range protocols {
			tries.Go(func() {
				if g, err := r.client.withTimeout(2*shortWait).greet(network, r.address); err == nil {
					s.T.Errorf("%s, %s reaches %s at %s over %s", when, r.client.name, g.path, r.address, network)
				}
			})
		}
	}
	tries.Wait()
	if s.T.Failed() {
		s.T.FailNow()
	}
}
