package relay_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// announce sends addresses that all lead to p.
func (w *world) announce(p *program, list ...link.Address) {
	routes := make(map[string][]link.Backend)
	for i := range list {
		list[i].Path, list[i].Wanted = child, true
		routes[list[i].ID()] = []link.Backend{{Path: p.Path, Node: p.node.ip, Gate: p.node.Tell(true).Gate}}
	}
	w.tell(link.PortsDown{Addresses: &link.Addresses{Sum: fmt.Sprint(list), List: list}, Routes: routes})
}

func (n *node) isHealthy() bool {
	usage, err := n.Ask(n.w.Context(), relay.Request{Check: id})
	n.w.must(err)
	return usage[id].Serves
}

func TestOldInstanceServesAChangedPort(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		p := w.b.start(child+"/1", 0).listen()
		for _, ports := range [][]tree.Port{
			{{Name: "renamed", At: 6379}, {Name: "main", At: 6379}},
			{{Name: "main", At: 6380}, {Name: "main@old", At: 6379}},
		} {
			w.announce(p, link.Address{Port: ports[0]}, link.Address{Port: ports[1], Lingering: true})
			for _, port := range ports {
				conn, err := client.tryDial(port.At)
				w.must(err)
				w.reaches(conn, p)
			}
		}
	})
}

func TestOwnAddressReachesAnInstanceThatIsNotReady(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		w.port.Each = true
		p := w.b.start(child, 0).listen()
		w.announce(p, link.Address{Port: w.port})
		w.b.unready.Store(true)
		pass(time.Second)
		w.reaches(client.dial(), p)
		if client.isHealthy() {
			w.Error("the health route passes")
		}
	})
}

func TestDrainedNodeIsUnhealthyButServes(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.b.start(child, 0).listen()
		w.tell(link.PortsDown{Absent: &link.Absent{Draining: []string{w.a.ip}}})
		for _, unhealthy := range []bool{false, true} {
			w.announce(p, link.Address{Port: w.port, UnhealthyWhenDrained: unhealthy})
			if w.a.isHealthy() == unhealthy || !w.c.isHealthy() {
				w.Errorf("with %v: drained node %v, other node %v", unhealthy, w.a.isHealthy(), w.c.isHealthy())
			}
			w.reaches(w.a.dial(), p)
		}
	})
}
