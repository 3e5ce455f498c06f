package nettest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/netmap"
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
	runOnMachines(t, lab.Config{Nodes: 2}, func(s *site) {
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

func TestContainersReachNoClosedPort(t *testing.T) {
	needSuite(t)
	runOnSite(t, 2, func(s *site) {
		const secondAddress = lanPrefix + "101"
		n1, n2 := machineOf(s.Nodes[0]), machineOf(s.Nodes[1])
		s.runShell(n1, "ip address add "+secondAddress+"/24 dev eth0")
		s.serveOn(n1) // selfware does not own this port
		s.applyWitnesses("blog", "id: near, nodes: [n1]", "id: far, nodes: [n2]", "id: host, nodes: [n2], network: host, run: sleep 1d")
		clients := []host{s.findContainer("blog/near"), s.findContainer("blog/far"), s.addDockerContainer(n1), s.addDockerContainer(n2)}
		self, _ := os.Executable()
		s.Submit(fmt.Sprintf(`name: shop
children:
  - id: web
    nodes: [n1]
    run: [sh, -c, 'echo $PORT >%s/port; exec %s witness $PORT 7000']
    ports: {main: {at: 8000, publish: 80, protocol: both}, fixed: {at: 8001, listen: 7000, protocol: both}}
`, s.shared, self))
		s.waitUntilRunning("shop")
		readPort := func() string {
			port, _ := os.ReadFile(s.shared + "/port")
			return strings.TrimSpace(string(port))
		}
		wantClosed := func(when string) {
			t.Helper()
			var forbidden []route
			for _, port := range []string{readPort(), "7000"} {
				s.wantClient(n2, n1.addr+":"+port, n2.addr)
				for _, client := range clients {
					for _, ip := range []string{n1.addr, secondAddress, netmap.Machine.String()} {
						forbidden = append(forbidden, route{client: client, address: ip + ":" + port})
					}
				}
			}
			for _, client := range clients {
				s.waitForOutside(client, n1)
				s.wantClient(client, joinPort(n1.addr, 80), "198.19.255.2")
			}
			s.requireUnreachable("P27: "+when, forbidden...)
		}
		wantClosed("at first")
		s.wantClient(s.findContainer("blog/host"), joinPort(n1.addr, 7000), n2.addr)

		s.applyWitnesses("admin", `id: user, nodes: [n2], uses: {WEB: "shop/web:fixed"}, hosts: {web: shop/web}`)
		s.wantClient(s.findContainer("admin/user"), "web:8001", "127.0.0.1")

		previous := readPort()
		s.operate("restart", "shop/web")
		poll.Until(t, "the next run", func() bool { return readPort() != "" && readPort() != previous })
		wantClosed("after a restart")

		for _, n := range s.Nodes {
			s.operate("pause-node", n.Name) // a busy machine may take an agent's absence for the loss of its node
			s.KillAgent(n)
			wantClosed("after the agent of " + n.Name + " was killed")
			s.Settled()
		}
	})
}

// addDockerContainer connects a new host to a machine as Docker's default network does.
func (s *site) addDockerContainer(machine host) host {
	container := s.addHost(machine, "docker0", "203.0.113.1")
	container.name = "Docker's container on " + machine.name
	s.runShell(machine, `ip address add 203.0.113.254/24 dev docker0; echo 1 >/proc/sys/net/ipv4/ip_forward
		nft 'table ip docker { chain out { type nat hook postrouting priority srcnat; iifname docker0 masquerade; }; }'`)
	return container
}
