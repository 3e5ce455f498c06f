package relay_test

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
)

func (w *world) declareOnceListening(wasReady bool) {
	w.port.OnceListening = true
	list := []link.Address{{Path: child, Port: w.port, Wanted: true, WasReady: wasReady}}
	w.tell(link.PortsDown{Addresses: &link.Addresses{Sum: fmt.Sprint(list), List: list}})
}

// startUnready starts a program on node b that listens, and fails its readiness check.
func (w *world) startUnready() *program {
	w.b.unready.Store(true)
	p := w.b.start(child, 0).listen()
	w.route(p)
	pass(time.Second)
	return p
}

// reachesAfter fails unless a new client of node a reaches p after this time.
func (w *world) reachesAfter(p *program, want time.Duration) {
	w.Helper()
	began := time.Now()
	w.reaches(w.a.dial(), p).Close()
	if got := time.Since(began); (got - want).Abs() > 300*time.Millisecond {
		w.Fatalf("the client has waited for %v, want %v", got, want)
	}
}

func TestChildThatWasNeverReadyGetsConnectionsOnceItListens(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareOnceListening(false)
		w.reachesAfter(w.startUnready(), 0)
	})
}

func TestLaterStartHoldsConnectionsUntilItIsReady(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareOnceListening(true)
		p := w.startUnready()
		time.AfterFunc(3*time.Second, func() { w.b.unready.Store(false) })
		w.reachesAfter(p, 3*time.Second)
	})
}

func TestConnectionsPassWhenTheHoldEnds(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareOnceListening(true)
		p := w.startUnready()
		w.reachesAfter(p, hold)
		w.reachesAfter(p, 0) // a health check with a short timeout would never get through otherwise
		p.stop()
		w.reachesAfter(w.startUnready(), hold)
	})
}

func TestSocketForOneClient(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.b.start(child, 0).listen()
		w.route(p)
		usage, err := w.a.Ask(w.Context(), relay.Request{Open: id})
		w.must(err)
		port := int(netip.MustParseAddrPort(usage[id].Listens).Port())
		conn, err := w.a.tryDial(port)
		w.must(err)
		w.reaches(conn, p).Close()
		if _, err := w.a.tryDial(port); err == nil {
			t.Error("a second client got a connection")
		}
	})
}

func TestConnectionsWaitForASlowUpdate(t *testing.T) {
	inWorld(t, func(w *world) {
		list := []link.Address{{Path: child, Port: w.port, Wanted: true, Updating: true}}
		w.tell(link.PortsDown{Addresses: &link.Addresses{Sum: fmt.Sprint(list), List: list}})
		p := w.startUnready()
		time.AfterFunc(5*hold/2, func() { w.b.unready.Store(false) })
		w.reachesAfter(p, 5*hold/2)
	})
}
