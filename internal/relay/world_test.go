package relay_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/relay/control"
	"github.com/selfware/selfware/internal/test/simtest/simnet"
	"github.com/selfware/selfware/internal/test/simtest/simrelay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const (
	child = "shop/store"
	id    = child + ":main"
	hold  = 15 * time.Second
)

// world is three nodes with relays and their controllers. The test plays leader, agents, programs and clients.
type world struct {
	*testing.T
	net     *simnet.Net
	a, b, c *node
	port    tree.Port
	epoch   tree.Epoch
}

type node struct {
	*control.Controller
	w       *world
	ip      string
	machine *simrelay.Machine
	end     func()
	// frozen is how far its clock is ahead of its timers, as after a suspension.
	frozen  atomic.Int64
	unready atomic.Bool
	// clockReads measures the work of its relay.
	clockReads atomic.Int64
}

func inWorld(t *testing.T, test func(w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, net: simnet.New(1), port: tree.Port{Name: "main", At: 6379, Publish: 80}}
		w.net.SetLatency(time.Millisecond, 0)
		t.Cleanup(func() { pass(time.Minute) })
		w.a, w.b, w.c = w.node("10.0.0.1"), w.node("10.0.0.2"), w.node("10.0.0.3")
		w.declare(true)
		test(w)
	})
}

// pass lets virtual time pass.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (w *world) node(ip string) *node {
	n := &node{w: w, ip: ip}
	n.machine = simrelay.New(w.net, ip, n.clock, func(tree.Ref) bool { return !n.unready.Load() })
	n.startAgent()
	w.Cleanup(func() { n.end(); n.machine.Close() })
	return n
}

func (n *node) clock() time.Duration {
	n.clockReads.Add(1)
	return time.Duration(time.Now().UnixNano() + n.frozen.Load())
}

func (n *node) startAgent(memos ...string) {
	n.Controller = control.New(control.Config{
		Machine: n.machine, Host: n.ip, Relabel: func() {}, Logger: slog.New(slog.DiscardHandler),
		Node: func() relay.Node {
			return relay.Node{Cluster: "c", ID: n.ip, Bind: netip.MustParseAddr(n.ip), Gate: 7403, Reserved: []int{7402}, Hold: hold, Token: make([]byte, 32)}
		},
	})
	for _, memo := range memos {
		n.Adopt(memo, false)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = n.Run(ctx) })
	n.end = func() { cancel(); running.Wait() }
}

func (w *world) tell(news link.PortsDown) {
	for _, n := range []*node{w.a, w.b, w.c} {
		n.Learn(&link.Down{Ports: &news})
	}
	synctest.Wait()
}

func (w *world) declare(wanted bool, more ...tree.Port) {
	var list []link.Address
	for _, p := range append(more, w.port) {
		list = append(list, link.Address{Path: child, Port: p, Wanted: wanted})
	}
	w.tell(link.PortsDown{Addresses: &link.Addresses{Sum: fmt.Sprint(list), List: list}})
}

func (w *world) route(to ...*program) {
	var route []link.Backend
	for _, p := range to {
		b := tree.Backend{Path: p.Path, Node: p.node.ip, Generation: p.token.Generation, Epoch: tree.Epoch(p.token.Epoch)}
		route = append(route, link.Backend{Backend: b, Gate: p.node.Tell(true).Gate})
	}
	w.tell(link.PortsDown{Routes: map[string][]link.Backend{id: route}})
}

// program is a process behind the port.
type program struct {
	tree.Ref
	node  *node
	token fence.Token
	host  *simnet.Host
	port  int
	memo  string
}

// start starts one that does not listen yet. With a lease, it is exclusive.
func (n *node) start(path string, lease time.Duration) *program {
	n.w.epoch++
	p := &program{Path: path, Epoch: n.w.epoch, node: n, host: n.machine.Loopback.Host(tree.Localhost)}
	if lease > 0 {
		p.token = fence.Token{Generation: 1, Epoch: uint64(p.Epoch)}
		n.Hold(n.clock() + lease)
	}
	_, listens, memo, err := n.Open(p.Ref, &tree.Program{Ports: []tree.Port{n.w.port}, Readiness: new(tree.Readiness)}, p.token)
	n.w.must(err)
	p.port, p.memo = listens[0].Number, memo
	n.w.Cleanup(p.host.Crash)
	return p
}

func (p *program) serve(handle func(net.Conn)) *program {
	lis, err := p.host.Listen(p.port)
	p.node.w.must(err)
	p.node.Up(p.Ref)
	go func() {
		for conn, err := lis.Accept(); err == nil; conn, err = lis.Accept() {
			go func() { defer conn.Close(); handle(conn) }()
		}
	}()
	return p
}

// listen answers each byte with the epoch.
func (p *program) listen() *program {
	return p.serve(func(conn net.Conn) {
		for _, err := conn.Read([]byte{0}); err == nil; _, err = conn.Read([]byte{0}) {
			conn.Write([]byte{byte(p.Epoch)})
		}
	})
}

// stop stops it as an agent does. It ends at once at its signal.
func (p *program) stop() {
	signalled := make(chan struct{})
	p.node.Shut(p.Ref, func() { p.host.Crash(); close(signalled) })
	<-signalled
	p.node.Close(p.Ref)
}

func (n *node) tryDial(port int) (net.Conn, error) {
	return n.machine.Loopback.Host(tree.Localhost).Dial(context.Background(), fmt.Sprint("127.0.0.1:", port))
}

func (n *node) dial() net.Conn {
	conn, err := n.tryDial(n.w.port.At)
	n.w.must(err)
	return conn
}

func ask(conn net.Conn) (tree.Epoch, error) {
	b := []byte{0}
	conn.Write(b)
	_, err := io.ReadFull(conn, b)
	return tree.Epoch(b[0]), err
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) reaches(conn net.Conn, p *program) net.Conn {
	w.Helper()
	if got, err := ask(conn); err != nil || got != p.Epoch {
		w.Fatalf("heard run %d, %v; want run %d", got, err, p.Epoch)
	}
	return conn
}

// isReset reads from a connection, which must be reset after a time, give or take the way through the network.
func (w *world) isReset(conn net.Conn, after time.Duration) {
	w.Helper()
	began := time.Now()
	conn.SetReadDeadline(began.Add(after + time.Second))
	if n, err := conn.Read([]byte{0}); !errors.Is(err, syscall.ECONNRESET) || (time.Since(began)-after).Abs() > 20*time.Millisecond {
		w.Fatalf("read %d bytes, %v after %v; want a reset after %v", n, err, time.Since(began), after)
	}
}

func (n *node) usage() map[string]relay.Usage {
	synctest.Wait()
	usage, err := n.Ask(n.w.Context(), relay.Request{Usage: true})
	n.w.must(err)
	return usage
}

func closeWrite(conn net.Conn) { conn.(interface{ CloseWrite() error }).CloseWrite() }
