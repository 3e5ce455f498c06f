package nettest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/model/netmap"
	"github.com/selfware/selfware/internal/test/poll"
)

// wantClient waits until a client reaches a witness over TCP and UDP, and checks the address that the witness sees.
func (s *site) wantClient(client host, address, seenAs string) {
	s.T.Helper()
	for _, network := range protocols {
		poll.NoError(s.T, fmt.Sprintf("%s to reach %s over %s", client.name, address, network), func() error {
			g, err := client.withTimeout(shortWait).greet(network, address)
			if err == nil && g.client != seenAs {
				s.T.Fatalf("at %s over %s, %s appears as %s, want %s", address, network, client.name, g.client, seenAs)
			}
			return err
		})
	}
}

func TestOnlyPublishedPortsAreOpenAcrossNodes(t *testing.T) {
	runOnMachines(t, 2, func(s *site) {
		n1, n2 := machineOf(s.Nodes[0]), machineOf(s.Nodes[1])
		before := s.runShell(n1, describeMachine)
		s.Form(2)
		self, _ := os.Executable()
		s.Submit(fmt.Sprintf(`name: shop
children:
  - id: web
    nodes: [n1]
    run: [sh, -c, 'echo $PORT >%s/port; exec %s witness $PORT 7000 7001']
    ports: {main: {at: 8000, publish: 80, protocol: both}, fixed: {at: 8001, listen: 7000, protocol: both}}
`, s.shared, self))
		s.waitUntilRunning("shop")
		wantClosed := func(when string) {
			t.Helper()
			s.wantClient(visitor, joinPort(n1.addr, 80), "198.19.255.2")
			s.wantClient(visitor, joinPort(n1.addr, undeclaredPort), visitor.addr)
			for _, port := range []string{s.runShell(visitor, "cat "+s.shared+"/port"), "7000"} {
				s.wantClient(n2, n1.addr+":"+port, n2.addr)
				for _, network := range protocols {
					if _, err := visitor.withTimeout(shortWait/5).greet(network, n1.addr+":"+port); err == nil {
						t.Errorf("%s, the visitor reaches the program's own port %s over %s", when, port, network)
					}
				}
			}
		}
		wantClosed("at first")
		s.wantClient(visitor, joinPort(n2.addr, 80), "198.19.255.2")
		s.wantClient(n2, "127.0.0.1:8000", "127.0.0.1")
		s.runShell(n1, "nft flush ruleset")
		wantClosed("after a flush")
		s.operate("pause-node", "n1") // a busy machine may take an agent's absence for the loss of its node
		s.KillAgent(s.Nodes[0])
		wantClosed("after the agent was killed")
		s.Settled()
		s.operate("resume-node", "n1")
		previous := s.runShell(visitor, "cat "+s.shared+"/port")
		s.operate("restart", "shop/web")
		poll.Until(t, "the next run", func() bool {
			port, _ := os.ReadFile(s.shared + "/port")
			return len(port) > 0 && strings.TrimSpace(string(port)) != previous
		})
		wantClosed("after a restart")
		s.Stop(s.Nodes[0])
		s.waitForSameText("n1 after it has stopped", before, func() string { return s.runShell(n1, describeMachine) })
	})
}

func TestContainersCannotGoAroundAllow(t *testing.T) {
	runOnSite(t, 2, func(s *site) {
		n1 := machineOf(s.Nodes[0])
		self, _ := os.Executable()
		s.applyWitnesses("other", "id: near, nodes: [n1]", "id: far, nodes: [n2]")
		s.Submit(fmt.Sprintf(`name: shop
children:
  - id: web
    nodes: [n1]
    run: [%s, witness, "7000", "7002"]
    ports: {admin: {at: 8000, listen: 7000, url: "http://shop.test", allow: 192.0.2.1}, api: {at: 8002, listen: 7002}}
`, self))
		s.waitUntilRunning("shop")
		near, far := s.findContainer("other/near"), s.findContainer("other/far")
		for _, way := range []struct {
			client host
			addr   string
		}{{near, netmap.Machine.String()}, {near, n1.addr}, {far, n1.addr}} {
			poll.NoError(t, way.client.name+" to reach the port without a URL", func() error {
				_, err := way.client.withTimeout(shortWait).greet("tcp", joinPort(way.addr, 7002))
				return err
			})
			if _, err := way.client.withTimeout(shortWait/5).greet("tcp", joinPort(way.addr, 7000)); err == nil {
				t.Errorf("%s reaches the port behind the restricted URL at %s", way.client.name, way.addr)
			}
		}
		if _, err := n1.greet("tcp", joinPort(n1.addr, 7000)); err != nil {
			t.Errorf("the machine does not reach its own program: %v", err)
		}
	})
}
