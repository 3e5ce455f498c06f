package nettest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"path"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/test/seed"
)

// TestContainersReachEachOtherAcrossNodes is the part of this suite that "make test-ci" runs.
func TestContainersReachEachOtherAcrossNodes(t *testing.T) {
	runOnSite(t, 2, func(s *site) {
		s.applyWitnesses("shop", "id: a, nodes: [n1], "+declare, "id: b, nodes: [n2], "+declare)
		a, b := s.findContainer("shop/a"), s.findContainer("shop/b")
		for _, port := range []int{declaredPort, undeclaredPort} {
			s.waitForGreeting(a, joinPort("b", port), b)
			s.waitForGreeting(b, joinPort("a", port), a)
		}
		if _, err := a.greet("tcp", "b:7002"); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("a port on which nothing listens: %v", err)
		}
	})
}

// route is one way from a client to a witness.
type route struct {
	client, server host
	address        string
}

// TestExactBytesAndRealAddresses is the first checker of P27. Clients transfer random amounts in random ways, while agents are
// killed and nodes are upgraded.
func TestExactBytesAndRealAddresses(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		routes := s.startRoutes(seed.Rand(t))
		var open []net.Conn
		for _, r := range routes {
			s.waitForGreeting(r.client, r.address, r.server)
			open = append(open, s.openConnection(r.client, "tcp", r.address))
		}
		// On a busy machine, a new agent may stay silent for so long that its node would be lost. A pause of the tree
		// does not prevent that, and the runs would still end.
		for _, n := range s.Nodes {
			s.operate("pause-node", n.Name)
		}
		before, next := s.DescribeProcesses(), filepath.Join(t.TempDir(), "next")
		check(t, lab.CopyProgram(s.program, next))
		waitForTransfers := s.startTransfers(routes)
		for _, n := range s.Nodes {
			waitForTransfers()
			s.KillAgent(n)
			s.Settled()
			waitForTransfers()
			s.CLI("upgrade", "--data", n.Dir, "--binary", next)
			s.Settled()
		}
		waitForTransfers()
		s.RequireSameProcesses("after the upgrades", before, s.DescribeProcesses())
		s.requireOpen("after the upgrades", open...)
	})
}

// TestReusedPortKeepsNoAddress leaves the relay one source port. The router remembers a connection for some seconds after
// the container has reset it, and must not give its address to the next client.
func TestReusedPortKeepsNoAddress(t *testing.T) {
	needSuite(t)
	runOnSite(t, 1, func(s *site) {
		s.applyWitnesses("shop", "id: server, run: /witness "+witnessWord+" 80, ports: {main: {listen: 80, publish: 8000, protocol: both}}",
			"id: client, run: /witness "+witnessWord+" 80")
		server := s.findContainer("shop/server")
		first, second := route{s.findContainer("shop/client"), server, "server:80"}, route{visitor, server, joinPort(s.Nodes[0].IP, 8000)}
		s.waitForGreeting(first.client, first.address, server)
		s.waitForGreeting(second.client, second.address, server)
		s.runShell(s.findRouter(s.Nodes[0]), "echo 20000 20000 >/proc/sys/net/ipv4/ip_local_port_range")
		for _, r := range []route{first, second} {
			if g, err := r.transferStream(request{kind: askReset}); err != nil || g.client != r.client.addr {
				t.Errorf("the server sees %s at %q, not at %s: %v", r.client.name, g.client, r.client.addr, err)
			}
		}
	})
}

// startRoutes starts four witnesses on random ports, and returns all ways to them.
func (s *site) startRoutes(random *rand.Rand) (routes []route) {
	const firstPublished = 8000
	ports := random.Perm(30_000) // the kernel takes higher ports for outgoing connections
	var children []string
	for i, node := range []string{"n1", "n1", "n2", "n3"} {
		children = append(children, fmt.Sprintf("id: c%d, nodes: [%s], run: /witness %s %d %d 53, ports: {main: {listen: %[4]d, publish: %[6]d, protocol: both, hold: 1m}}",
			i, node, witnessWord, 100+ports[2*i], 100+ports[2*i+1], firstPublished+i))
	}
	s.applyWitnesses("shop", children...)
	var containers []host
	for i := range children {
		containers = append(containers, s.findContainer(fmt.Sprint("shop/c", i)))
	}
	for i, server := range containers {
		declared, undeclared, name := 100+ports[2*i], 100+ports[2*i+1], path.Base(server.name)
		for _, client := range containers {
			for _, address := range []string{joinPort(name, declared), joinPort(name, undeclared), joinPort(name, 53), joinPort("tasks."+name, declared)} {
				routes = append(routes, route{client, server, address})
			}
		}
		for _, n := range s.Nodes {
			routes = append(routes, route{visitor, server, joinPort(n.IP, firstPublished+i)})
		}
	}
	return routes
}

// startTransfers starts clients that run until the test ends. The result waits for some more transfers, and fails the test if
// any transfer has gone wrong.
func (s *site) startTransfers(routes []route) (waitForMore func()) {
	const clients, batch = 4, 100
	ctx, fail := context.WithCancelCause(s.T.Context())
	var running sync.WaitGroup
	var done atomic.Int64
	for i := range uint64(clients) {
		random := rand.New(rand.NewPCG(seed.For(s.T), i+1))
		running.Go(func() {
			for ctx.Err() == nil {
				if err := routes[random.IntN(len(routes))].transferAtRandom(random); err != nil {
					fail(err)
				}
				done.Add(1)
			}
		})
	}
	s.T.Cleanup(func() {
		fail(nil)
		running.Wait()
	})
	return func() {
		s.T.Helper()
		goal := done.Load() + batch
		poll.Until(s.T, "more transfers", func() bool { return ctx.Err() != nil || done.Load() >= goal })
		if err := context.Cause(ctx); err != nil {
			s.skipIfLoadExplains(err)
			s.T.Fatalf("P27: after %d transfers: %v", done.Load(), err)
		}
	}
}

// transferAtRandom makes one transfer, with a random protocol, size and order of closing.
func (r route) transferAtRandom(random *rand.Rand) (err error) {
	const datagram = "datagram"
	kinds := []string{clientFirst, serverFirst, bothAtOnce, askReset, datagram}
	drawSize := func(maxBits int) int { return 1 + random.IntN(1<<random.IntN(maxBits+1)) }
	q := request{kind: kinds[random.IntN(len(kinds))], seed: random.Uint64(), upload: drawSize(22), download: drawSize(22)}
	var g greeting
	if q.kind == datagram {
		q.upload = drawSize(14)
		g, err = r.transferDatagram(q)
	} else {
		g, err = r.transferStream(q)
	}
	if g.client != "" && (g.path != r.server.name || g.client != r.client.addr) {
		err = fmt.Errorf("%w: %s has answered, and sees the client at %s, not at %s", errWrongData, g.path, g.client, r.client.addr)
	}
	if err != nil {
		return fmt.Errorf("from %s to %s, %+v: %w", r.client.name, r.address, q, err)
	}
	return nil
}

func (r route) transferDatagram(q request) (greeting, error) {
	conn, err := r.client.dial("udp", r.address)
	if err != nil {
		return greeting{}, err
	}
	defer conn.Close()
	return exchangeDatagram(conn, makeBytes(q.seed, q.upload), patience)
}

// sendRequest opens a connection, sends a request, reads the greeting, and calls finish.
func (r route) sendRequest(q request, finish func(net.Conn, io.Reader) error) (greeting, error) {
	conn, err := r.client.dial("tcp", r.address)
	if err != nil {
		return greeting{}, err
	}
	defer conn.Close()
	if err := q.send(conn); err != nil {
		return greeting{}, err
	}
	in := bufio.NewReader(conn)
	g, err := readGreeting(in)
	if err != nil {
		return g, err
	}
	return g, finish(conn, in)
}

func (r route) transferStream(q request) (greeting, error) {
	if q.kind == askReset {
		return r.sendRequest(request{kind: askReset}, func(conn net.Conn, in io.Reader) error {
			conn.Write([]byte{0})
			if _, err := io.ReadAll(in); !errors.Is(err, syscall.ECONNRESET) {
				return fmt.Errorf("the server has reset the connection, but the client gets the error %w", err)
			}
			return nil
		})
	}
	g, err := r.sendRequest(q, func(conn net.Conn, in io.Reader) error {
		return runInOrder(q.kind, clientFirst,
			func() error { return sendAndClose(conn, q.seed, q.upload) }, func() error { return receiveExactly(in, q.seed+1, q.download) })
	})
	if err != nil {
		return g, err
	}
	_, err = r.sendRequest(request{kind: askResult, seed: q.seed}, func(_ net.Conn, in io.Reader) error {
		if result, err := io.ReadAll(in); err != nil || string(result) != "<nil>" {
			return fmt.Errorf("the server reports %q (error: %w)", result, err)
		}
		return nil
	})
	return g, err
}
