package nettest

import (
	"net"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

// pendingGreeting is the result of a connection that a test has begun earlier.
type pendingGreeting struct {
	greeting
	address string
	err     error
}

// beginGreeting opens one TCP connection in the background, and does not try again if it fails.
func (h host) beginGreeting(address string) <-chan pendingGreeting {
	result := make(chan pendingGreeting, 1)
	go func() {
		g, err := h.greet("tcp", address)
		result <- pendingGreeting{g, address, err}
	}()
	return result
}

// requireGreetingFrom waits for the connections, which must reach the given container.
func (s *site) requireGreetingFrom(server host, pending ...<-chan pendingGreeting) {
	s.T.Helper()
	for _, result := range pending {
		if got := <-result; got.err != nil || got.path != server.name || got.node != server.node {
			s.SkipIfStarved("a connection has not reached " + server.name)
			s.T.Fatalf("P18: the connection to %s has not reached %s on %s: %+v", got.address, server.name, server.node, got)
		}
	}
}

// TestContainersAvoidUnreachableNode cuts a node off, and connects it again before it is lost.
func TestContainersAvoidUnreachableNode(t *testing.T) {
	needSuite(t)
	runOnMachines(t, lab.Config{Nodes: 3, Profile: "patient"}, func(s *site) {
		s.Form(3)
		s.applyWitnesses("shop", "id: client, nodes: [n1]", "id: web, replicas: 2, nodes: [n2, n3], "+declare,
			"id: only-n2, nodes: [n2], "+declare, "id: only-n3, nodes: [n3], "+declare)
		client, gone, other := s.findContainer("shop/client"), s.findContainer("shop/web/1"), s.findContainer("shop/web/2")
		for _, web := range []host{gone, other} {
			s.waitForGreeting(client, joinPort(web.addr, undeclaredPort), web)
		}
		direct := s.openConnection(client, "tcp", joinPort("web", undeclaredPort))
		first, err := greetAgain(direct, patience)
		check(t, err)
		if first.path != gone.name {
			gone, other = other, gone
		}
		if gone.node == other.node {
			t.Fatalf("both instances run on %s", gone.node)
		}
		onlyName := "only-" + gone.node
		only := s.findContainer("shop/" + onlyName)
		open := []net.Conn{direct, s.openConnection(client, "tcp", joinPort(onlyName, declaredPort))}

		s.runShell(visitor, "ip link set "+gone.node+" nomaster")
		early := client.beginGreeting(joinPort("web", undeclaredPort)) // the router still leads it to that node
		s.requireGreetingFrom(other, early)
		s.requireGreetingFrom(other, client.beginGreeting(joinPort("web", declaredPort)), client.beginGreeting(joinPort("web", declaredPort)))
		s.waitForGreeting(client, joinPort("web", undeclaredPort), other)
		held, retried := client.beginGreeting(joinPort(onlyName, declaredPort)), client.beginGreeting(joinPort(onlyName, undeclaredPort))
		if addrs, err := client.lookUp("tasks.web"); len(addrs) != 2 {
			t.Errorf("tasks.web has the addresses %v, %v", addrs, err)
		}

		s.runShell(visitor, "ip link set "+gone.node+" master lan")
		s.requireGreetingFrom(only, held, retried)
		s.requireOpen("after the node's return", open...)
		s.waitForGreeting(client, joinPort("web", undeclaredPort), gone)
	})
}
