package nettest

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

func TestNamesFollowAMovedInstance(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		a, b := s.startPair()
		s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
		// These clients keep their sockets, and never look the name up again.
		sockets := []net.Conn{s.openConnection(a, "udp", joinPort("b", undeclaredPort)), s.openConnection(a, "udp", joinPort("b", declaredPort))}
		for _, node := range []string{"n3", "n1", "n2"} {
			s.moveChild("shop/b", node)
			for _, socket := range sockets {
				poll.Until(t, fmt.Sprint("an answer from ", node, " at ", socket.RemoteAddr()), func() bool {
					g, _ := greetAgain(socket, shortWait)
					return g.node == node
				})
			}
			b = s.findContainer("shop/b")
			s.waitForGreeting(a, joinPort("b", undeclaredPort), b)
			s.waitForGreeting(b, joinPort("a", undeclaredPort), a)
			s.waitForAddresses(a, "tasks.b", b)
		}
	})
}

func (s *site) waitForAddresses(client host, name string, servers ...host) {
	s.T.Helper()
	var want []string
	for _, server := range servers {
		want = append(want, server.addr)
	}
	slices.Sort(want)
	s.waitForSameText("the addresses of "+name, fmt.Sprint(want, nil), func() string { return fmt.Sprint(client.lookUp(name)) })
}

func TestInstancesHaveNamesOfTheirOwn(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		s.applyWitnesses("shop", "id: web, replicas: 3")
		web := []host{s.findContainer("shop/web/1"), s.findContainer("shop/web/2"), s.findContainer("shop/web/3")}
		checkNames := func() {
			for _, client := range web {
				s.waitForAddresses(client, "tasks.web", web...)
				for i, server := range web {
					s.waitForGreeting(client, joinPort(fmt.Sprint("web-", i+1), undeclaredPort), server)
				}
			}
		}
		checkNames()
		s.moveChild("shop/web/2", web[0].node)
		web[1] = s.findContainer("shop/web/2")
		checkNames()
	})
}

func TestReadyListeningHoldsOnlyAfterTheFirstReadiness(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		s.Submit(s.formatWitnesses("shop", "id: client, nodes: [n1]",
			"id: db, nodes: [n2], probe: {exec: test -e /shared/healthy, start_timeout: 10m}, ports: {main: {listen: 7000, ready: listening, hold: 20s}}"))
		client := s.findContainer("shop/client")
		requireAnswer := func(node string, conn net.Conn) {
			t.Helper()
			if g, err := readGreeting(bufio.NewReader(conn)); err != nil || g.node != node {
				t.Fatalf("got %+v and %v, want an answer from %s", g, err, node)
			}
		}
		ask := func() net.Conn {
			conn, err := client.dial("tcp", "db:7000")
			check(t, err)
			check(t, request{kind: askGreeting}.send(conn))
			t.Cleanup(func() { conn.Close() })
			return conn
		}
		poll.NoError(t, "an answer before the first readiness", func() error {
			_, err := client.withTimeout(shortWait).greet("tcp", "db:7000")
			return err
		})
		moveUnready := func(node string) {
			s.waitUntilRunning("shop")
			check(t, os.Remove(s.shared+"/healthy"))
			s.moveChild("shop/db", node)
			s.waitForGreeting(client, joinPort("db", undeclaredPort), s.findContainer("shop/db"))
			if g, err := client.withTimeout(2*shortWait).greet("tcp", "db:7000"); !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatalf("after the move to %s, a connection is not held: %+v, %v", node, g, err)
			}
		}
		check(t, os.WriteFile(s.shared+"/healthy", nil, 0o644))
		moveUnready("n3")
		held := ask()
		check(t, os.WriteFile(s.shared+"/healthy", nil, 0o644))
		requireAnswer("n3", held)

		moveUnready("n2")
		requireAnswer("n2", ask()) // when hold ends
	})
}

func TestProgramsOnTheMachineAndContainers(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		s.applyWitnesses("shop", "id: db, nodes: [n2], "+declare, "id: tool, network: host, nodes: [n1], run: sleep 1d")
		db := s.findContainer("shop/db")
		if got := s.operate("exec", "shop/tool", "--", "sh", "-c", "echo greet 0 0 0 | nc -w 30 db 7000"); !strings.HasPrefix(got, "shop/db n2 ") {
			t.Errorf("with network: host, the answer is %q", got)
		}
		for _, n := range s.Nodes[1:] {
			if taken := s.runShell(machineOf(n), "ss -Hltun sport = 7000"); taken != "" {
				t.Errorf("a port without at takes a port of %s: %s", n.Name, taken)
			}
		}
		for _, n := range s.Nodes {
			s.checkForward(n)
			s.checkAPIRefuses(db, n)
		}
	})
}

// checkForward reaches a port without at through the command forward.
func (s *site) checkForward(n *lab.Node) {
	s.T.Helper()
	var output strings.Builder
	forward := exec.Command(s.Bin, "forward", "--data", n.Dir, "shop/db", "17000")
	forward.Stdout, forward.Stderr = &output, &output
	check(s.T, forward.Start())
	missing := poll.Try(func() string {
		if g, err := machineOf(n).greet("tcp", "127.0.0.1:17000"); g.path != "shop/db" {
			return fmt.Sprintf("%+v, %v", g, err)
		}
		return ""
	})
	_ = errors.Join(forward.Process.Kill(), forward.Wait())
	if missing != "" {
		s.T.Errorf("forward on %s: %s\n%s", n.Name, missing, &output)
	}
}

// checkAPIRefuses checks that a container is no local account of a node's API.
func (s *site) checkAPIRefuses(container host, n *lab.Node) {
	s.T.Helper()
	for client, want := range map[host]int{machineOf(n): http.StatusOK, container: http.StatusUnauthorized} {
		answer, err := (&http.Client{Transport: client.newTransport()}).Get(n.API() + "/v1/secrets")
		check(s.T, err)
		answer.Body.Close()
		if answer.StatusCode != want {
			s.T.Errorf("the API of %s answers %s with %s, want %d", n.Name, client.name, answer.Status, want)
		}
	}
}
