package relay_test

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const (
	acme = child + "/acme"
	bolt = child + "/bolt"
)

// declarePool turns the child into a named pool without names.
func (w *world) declarePool() {
	w.port.Publish = 0
	list := []link.Address{{Path: child, Port: w.port, Pool: child, Wanted: true}}
	w.tell(link.PortsDown{Addresses: &link.Addresses{Sum: "pool", List: list}, Named: link.NamedInstances{IsComplete: true}})
}

func (w *world) setNamed(path string, instance *link.NamedInstance) {
	w.tell(link.PortsDown{Named: link.NamedInstances{ByPath: map[string]*link.NamedInstance{path: instance}}})
}

func (w *world) routeNamed(p *program) *program {
	b := tree.Backend{Path: p.Path, Node: p.node.ip, Generation: p.token.Generation, Epoch: tree.Epoch(p.token.Epoch)}
	w.setNamed(p.Path, &link.NamedInstance{Wanted: true, Route: []link.Backend{{Backend: b, Gate: p.node.Tell(true).Gate}}})
	return p
}

// dialNamed connects to the port of a path as the API does. It returns nil if the relay knows no such address.
func (n *node) dialNamed(path string) net.Conn {
	usage, err := n.Ask(n.w.Context(), relay.Request{Open: path + ":main"})
	n.w.must(err)
	listens := usage[path+":main"].Listens
	if listens == "" {
		return nil
	}
	conn, err := n.machine.Loopback.Host(tree.Localhost).Dial(context.Background(), listens)
	n.w.must(err)
	return conn
}

func TestNameLeadsOnlyToItsInstance(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		w.declarePool()
		other := w.routeNamed(w.b.start(bolt, 0).listen())
		w.setNamed(acme, &link.NamedInstance{Wanted: true})
		waiting := client.dialNamed(acme)
		pass(time.Second)
		if got := client.usage()[id]; got.Held != 1 || got.Open != 0 {
			w.Errorf("while acme starts, the pool has %+v", got)
		}
		w.reaches(waiting, w.routeNamed(w.b.start(acme, 0).listen()))
		w.reaches(client.dialNamed(bolt), other)

		w.setNamed(acme, &link.NamedInstance{Wanted: true})
		waiting = client.dialNamed(acme)
		pass(time.Second)
		w.setNamed(acme, nil)
		w.isReset(waiting, 0)
		if _, err := client.tryDial(w.port.At); err == nil || client.dialNamed(acme) != nil || client.dialNamed(child) != nil {
			w.Error("the pool or a removed name accepts a connection")
		}
	})
}

func TestNodeConfirmsTheNamesThatItsRelayServes(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		w.declarePool()
		client.Tell(false)
		w.tell(link.PortsDown{Named: link.NamedInstances{Index: 7, ByPath: map[string]*link.NamedInstance{acme: {Wanted: true}}}})
		if up := client.Tell(false); up == nil || up.NamedIndex != 7 {
			w.Errorf("the leader receives %+v", up)
		}
	})
}

func TestOlderRunOfANameIsNotHeard(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declarePool()
		older := w.routeNamed(w.b.start(acme, time.Hour).listen())
		conn := w.reaches(w.a.dialNamed(acme), older)
		later := w.routeNamed(w.c.start(acme, time.Hour).listen())
		w.reaches(w.a.dialNamed(acme), later).Close()
		w.isReset(conn, 0)
		pass(time.Minute)
		w.routeNamed(older)
		w.isReset(w.a.dialNamed(acme), hold)
	})
}

func TestNamesOutlastAgentAndRelay(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declarePool()
		p := w.routeNamed(w.b.start(acme, 0).listen())
		w.a.end()
		w.a.startAgent() // and no leader tells it anything
		pass(time.Second)
		w.a.machine.KillRelay(1)
		pass(time.Second)
		w.reaches(w.a.dialNamed(acme), p)
		w.tell(link.PortsDown{Named: link.NamedInstances{IsComplete: true}})
		if w.a.dialNamed(acme) != nil {
			w.Error("a name that was removed while the node had no session accepts a connection")
		}
	})
}

// Each attempt to connect reads the clock twice.
func TestManyWaitingClientsRetryLessOften(t *testing.T) {
	const names, maxReadsPerSecond = 200, 10_000
	inWorld(t, func(w *world) {
		w.declarePool()
		var programs []*program
		for i := range names {
			programs = append(programs, w.routeNamed(w.b.start(fmt.Sprint(child, "/c", i), 0)))
		}
		var waiting []net.Conn
		for _, p := range programs {
			waiting = append(waiting, w.b.dialNamed(p.Path))
		}
		before := w.b.clockReads.Load()
		pass(time.Second)
		if reads := w.b.clockReads.Load() - before; reads > maxReadsPerSecond {
			w.Errorf("in a second, the relay has read its clock %d times", reads)
		}
		for _, p := range programs {
			p.listen()
		}
		for i, p := range programs {
			w.reaches(waiting[i], p)
		}
	})
}
