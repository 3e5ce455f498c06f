package relay_test

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

func (p *program) asBackend(isKept bool) link.Backend {
	return link.Backend{Path: p.Path, Node: p.node.ip, Gate: p.node.Tell(true).Gate, Kept: isKept}
}

// loseAndKeep declares the node of a program lost, and keeps the program behind the others.
func (w *world) loseAndKeep(p *program, others ...link.Backend) {
	kept := []link.Backend{p.asBackend(true)}
	w.tell(link.PortsDown{Absent: &link.Absent{Lost: []string{p.node.ip}, Kept: kept}, Routes: map[string][]link.Backend{id: append(others, kept...)}})
}

func TestKeptRunServesIfNoOtherIsReady(t *testing.T) {
	inWorld(t, func(w *world) {
		kept, other := w.b.start(child+"/1", 0).listen(), w.c.start(child+"/2", 0).listen()
		w.route(kept)
		conn := w.reaches(w.a.dial(), kept)
		w.loseAndKeep(kept, other.asBackend(false))
		pass(time.Minute)
		w.reaches(conn, kept)
		for range 4 {
			w.reaches(w.a.dial(), other)
		}
		w.c.unready.Store(true)
		pass(time.Second)
		w.reaches(w.a.dial(), kept)
		w.tell(link.PortsDown{Absent: &link.Absent{Lost: []string{w.b.ip}}})
		w.isReset(conn, 0)
	})
}

func TestKeptRunOnSilentNodeHoldsNobodyUp(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.b.start(child, 0).listen()
		w.route(p)
		conn := w.reaches(w.a.dial(), p)
		w.net.Pause(w.b.ip)
		w.loseAndKeep(p)
		pass(400 * time.Millisecond)
		w.isReset(conn, 0)
		w.isReset(w.a.dial(), hold)

		w.net.Resume(w.b.ip)
		pass(3 * time.Second)
		conn = w.reaches(w.a.dial(), p)
		w.net.Pause(w.b.ip)
		pass(2500 * time.Millisecond)
		w.isReset(conn, 0)
	})
}

// With the profile patient, a dead node stays in the routes for a long time.
func TestSilentNodeThatIsNotLostFailsNoHealthCheck(t *testing.T) {
	inWorld(t, func(w *world) {
		w.route(w.a.start(child+"/1", 0).listen(), w.b.start(child+"/2", 0).listen())
		w.net.Pause(w.b.ip)
		defer w.net.Resume(w.b.ip)
		for began := time.Now(); time.Since(began) < 18*time.Second; pass(100 * time.Millisecond) {
			if !w.a.isHealthy() {
				w.Errorf("the health route fails after %v", time.Since(began))
			}
		}
	})
}
