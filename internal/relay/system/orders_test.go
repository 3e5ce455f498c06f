package system

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const patience = 20 * time.Second

// realNode runs relays on real sockets, with one port for TCP and UDP. The test plays the agent and the child.
type realNode struct {
	*testing.T
	port    tree.Port
	running bool // the child
	epoch   tree.Epoch
	updates int
	relay   *realRelay
	udp     net.Conn // one client for the whole test, so that the relay remembers it
}

type realRelay struct {
	network *network
	agent   *link.Stream
	stop    func()
}

// newRealNode declares the port, for a child that runs or is stopped.
func newRealNode(t *testing.T, running bool) *realNode {
	t.Chdir(t.TempDir())
	n := &realNode{T: t, running: running, epoch: 1}
	n.port = tree.Port{Name: "main", Protocol: tree.ProtocolBoth, At: int(reserved(t)), Listen: int(reserved(t))}
	serveEcho(t, fmt.Sprint("127.0.0.1:", n.port.Listen))
	n.udp = must(net.Dial("udp", n.address()))
	t.Cleanup(func() { n.udp.Close() })
	n.relay = n.startRelay(newNetwork())
	n.update(n.relay)
	return n
}

func (n *realNode) address() string { return fmt.Sprint("127.0.0.1:", n.port.At) }

// serveEcho greets each client of TCP with one byte, and sends back whatever it receives.
func serveEcho(t *testing.T, addr string) {
	lis, packets := must(net.Listen("tcp", addr)), must(net.ListenPacket("udp", addr))
	t.Cleanup(func() { lis.Close(); packets.Close() })
	go func() {
		for conn, err := lis.Accept(); err == nil; conn, err = lis.Accept() {
			go func() {
				defer conn.Close()
				io.Copy(conn, io.MultiReader(strings.NewReader("!"), conn))
			}()
		}
	}()
	go func() {
		buf := make([]byte, 64)
		for size, from, err := packets.ReadFrom(buf); err == nil; size, from, err = packets.ReadFrom(buf) {
			packets.WriteTo(buf[:size], from)
		}
	}()
}

func (n *realNode) startRelay(nw *network) *realRelay {
	name := fmt.Sprint(n.updates, ".control")
	cfg := relay.Config{Control: must(listenUnix("unix", name)), Network: nw, Clock: wire.BootTime}
	ctx, cancel := context.WithCancel(n.Context())
	var serving sync.WaitGroup
	serving.Go(func() { relay.Serve(ctx, cfg) })
	conn := must(net.Dial("unix", name))
	conn.SetDeadline(time.Now().Add(3 * patience))
	r := &realRelay{nw, link.NewStream(conn), func() { cancel(); serving.Wait(); conn.Close() }}
	n.Cleanup(r.stop)
	node := &relay.Node{Cluster: "c", ID: "n1", Bind: localhost, Hold: patience, Token: make([]byte, 32)}
	if err := errors.Join(r.agent.Write(relay.Request{}), r.agent.Write(relay.Update{Node: node})); err != nil {
		n.Fatal(err)
	}
	return r
}

// update tells a relay whether the child runs, and waits until the relay has acted on it.
func (n *realNode) update(r *realRelay) {
	n.Helper()
	n.updates++
	addresses := &link.Addresses{Sum: fmt.Sprint(n.updates), List: []link.Address{{Path: "shop/web", Port: n.port, Wanted: n.running}}}
	runs := new(relay.Runs)
	if n.running {
		runs.List = []relay.Run{{Path: "shop/web", Epoch: n.epoch, Ports: []tree.Port{n.port}, Up: true}}
	}
	err := r.agent.Write(relay.Update{Ports: link.PortsDown{Addresses: addresses}, Runs: runs})
	var report relay.Report
	for err == nil && report.Sum != addresses.Sum {
		report = relay.Report{}
		err = r.agent.Read(&report)
	}
	if err != nil || len(report.Faults) > 0 {
		n.Fatalf("the relay reports %v, %v", report.Faults, err)
	}
}

// inheritSockets returns the network of the next relay.
func (n *realNode) inheritSockets() *network {
	heirs, next := must(listenUnix("unixpacket", "sockets")), newNetwork()
	defer heirs.Close()
	go n.relay.network.serveHandovers(heirs)
	if err := next.inheritSockets("sockets"); err != nil {
		n.Fatal(err)
	}
	n.Cleanup(next.closeUnclaimedSockets)
	return next
}

// onSocket calls do with the relay's socket for the port on 127.0.0.1.
func (n *realNode) onSocket(do func(fd int)) {
	nw := n.relay.network
	nw.mu.Lock()
	defer nw.mu.Unlock()
	for name, file := range nw.open {
		if strings.HasSuffix(name, "/tcp/"+n.address()) {
			withFD(file, func(fd int) error { do(fd); return nil })
			return
		}
	}
	n.Fatal("the relay has no socket for the port")
}

func (n *realNode) stopOrStartChild() {
	n.running, n.epoch = !n.running, n.epoch+1
	n.update(n.relay)
}

func (n *realNode) restart() {
	n.relay.stop()
	n.relay = n.startRelay(newNetwork())
	n.update(n.relay)
}

func (n *realNode) upgrade() {
	next := n.startRelay(n.inheritSockets())
	n.update(next)
	n.relay.stop()
	n.relay = next
}

// upgradeAndLoseOldRelay ends the old relay before the new one has used the sockets.
func (n *realNode) upgradeAndLoseOldRelay() {
	sockets := n.inheritSockets()
	n.relay.stop()
	n.relay = n.startRelay(sockets)
	n.update(n.relay)
}

// upgradeAfterSecondShutdown first shuts down the socket of a stopped child again, as two relays can do at once.
func (n *realNode) upgradeAfterSecondShutdown() {
	if !n.running {
		n.onSocket(func(fd int) { unix.Shutdown(fd, unix.SHUT_RD) })
	}
	n.upgrade()
}

// tryTCP talks to the child as a client that sends nothing until it has been greeted, and waits for each answer.
func (n *realNode) tryTCP() error {
	conn, err := net.Dial("tcp", n.address())
	if err != nil {
		return err
	}
	defer conn.Close()
	return talk(conn)
}

func talk(conn net.Conn) error {
	conn.SetDeadline(time.Now().Add(patience))
	b := []byte{0}
	for range 5 {
		if _, err := io.ReadFull(conn, b); err != nil {
			return err
		}
		if _, err := conn.Write(b); err != nil {
			return err
		}
	}
	return nil
}

func (n *realNode) tryUDP() error {
	want, got := fmt.Sprint(n.updates), make([]byte, 64)
	n.udp.SetDeadline(time.Now().Add(100 * time.Millisecond))
	_, err := n.udp.Write([]byte(want))
	for size := 0; err == nil && string(got[:size]) != want; {
		size, err = n.udp.Read(got)
	}
	return err
}

// eventually repeats try until it returns the wanted error.
func (n *realNode) eventually(try func() error, want error) {
	n.Helper()
	poll.Wait(n, fmt.Sprint("the result ", want), func() string {
		if err := try(); !errors.Is(err, want) {
			return fmt.Sprint("got ", err)
		}
		return ""
	})
}

// checkPort expects the first client to be served if the child runs, and to be refused otherwise.
func (n *realNode) checkPort() {
	n.Helper()
	err := n.tryTCP()
	switch {
	case !n.running && !errors.Is(err, syscall.ECONNREFUSED):
		n.Fatalf("the child is stopped, and a client gets %v", err)
	case n.running && err != nil:
		n.Fatalf("the child runs, and a client gets %v", err)
	case n.running:
		n.eventually(n.tryUDP, nil) // a datagram may be lost
	}
}

// TestPortWorksAfterEveryOrder runs every sequence of three steps, and then stops and starts the child.
func TestPortWorksAfterEveryOrder(t *testing.T) {
	need.NotShort(t)
	steps := []struct {
		name string
		do   func(*realNode)
	}{
		{"child", (*realNode).stopOrStartChild},
		{"restart", (*realNode).restart},
		{"upgrade", (*realNode).upgrade},
		{"lost", (*realNode).upgradeAndLoseOldRelay},
		{"shutdown", (*realNode).upgradeAfterSecondShutdown},
	}
	count := len(steps)
	for i := range 2 * count * count * count {
		running, a, b, c := i%2 == 1, steps[i/2%count], steps[i/2/count%count], steps[i/2/count/count]
		t.Run(fmt.Sprintf("running=%v,%s,%s,%s", running, a.name, b.name, c.name), func(t *testing.T) {
			n := newRealNode(t, running)
			n.checkPort()
			for _, do := range []func(*realNode){a.do, b.do, c.do, (*realNode).stopOrStartChild, (*realNode).stopOrStartChild} {
				do(n)
				n.checkPort()
			}
		})
	}
}

// TestUpgradeKeepsWaitingClients: a new relay does not reset a socket that listens.
func TestUpgradeKeepsWaitingClients(t *testing.T) {
	n := newRealNode(t, true)
	sockets := n.inheritSockets()
	n.relay.stop()
	waiting := must(net.Dial("tcp", n.address()))
	defer waiting.Close()
	n.update(n.startRelay(sockets))
	if err := talk(waiting); err != nil {
		t.Error(err)
	}
}

// TestOldRelayActsLate: during an upgrade two relays have one socket, and the old one may be an update behind.
func TestOldRelayActsLate(t *testing.T) {
	n := newRealNode(t, true)
	n.onSocket(func(fd int) { unix.Shutdown(fd, unix.SHUT_RD) })
	n.eventually(n.tryTCP, nil)

	n.stopOrStartChild()
	n.onSocket(func(fd int) { unix.Listen(fd, 16) })
	n.eventually(func() error {
		conn, err := net.Dial("tcp", n.address())
		if err == nil {
			conn.Close()
		}
		return err
	}, syscall.ECONNREFUSED)
}
