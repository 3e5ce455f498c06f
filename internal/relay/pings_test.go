package relay_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

// avoidTime is how soon after a suspicion a relay must avoid a node that does not answer.
const avoidTime = 450 * time.Millisecond

// suspect makes the leader suspect exactly the given nodes.
func (w *world) suspect(nodes ...*node) {
	absent := new(link.Absent)
	for _, n := range nodes {
		absent.Suspect = append(absent.Suspect, n.ip)
	}
	w.tell(link.PortsDown{Absent: absent})
}

// pauseAndSuspect pauses a node, and returns when the leader has suspected it.
func (w *world) pauseAndSuspect(n *node) {
	w.net.Pause(n.ip)
	pass(2 * time.Second)
	w.suspect(n)
}

// resume ends the pause of a node and its suspicion.
func (w *world) resume(n *node) {
	w.net.Resume(n.ip)
	w.suspect()
}

// expectServedWithin opens a connection through the node a, which must reach p in time.
func (w *world) expectServedWithin(limit time.Duration, p *program) {
	w.Helper()
	began, conn := time.Now(), w.a.dial()
	defer conn.Close()
	if got, err := ask(conn); got != p.Epoch || time.Since(began) > limit {
		w.Errorf("P18: run %d has answered after %v (%v); want run %d within %v", got, time.Since(began), err, p.Epoch, limit)
	}
}

// classifyTunnels gives the tunnels the class "old", until the test calls the result.
func (w *world) classifyTunnels() (endOld func()) {
	var hasEnded atomic.Bool
	w.net.Classify(func(uint16, []byte) string {
		if hasEnded.Load() {
			return "new"
		}
		return "old"
	})
	return func() { hasEnded.Store(true) }
}

func TestNewClientsAvoidUnreachableNode(t *testing.T) {
	inWorld(t, func(w *world) {
		p, standIn := w.b.start(child+"/1", 0).listen(), w.c.start(child+"/2", 0).listen()
		for range 3 {
			w.route(p)
			pass(100 * time.Millisecond)
			w.expectServedWithin(10*time.Millisecond, p)

			w.net.Pause(w.b.ip)
			time.AfterFunc(100*time.Millisecond, func() { w.a.Learn(suspicionWith(p, standIn)) })
			w.expectServedWithin(100*time.Millisecond+avoidTime, standIn) // it has asked the paused node first
			for range 50 {
				w.expectServedWithin(10*time.Millisecond, standIn)
				pass(200 * time.Millisecond)
			}
			w.resume(w.b)
		}
	})
}

// suspicionWith returns the leader's news that the node of p is suspect, and that p has a stand-in.
func suspicionWith(p, standIn *program) *link.Down {
	route := []link.Backend{p.asBackend(false), standIn.asBackend(false)}
	return &link.Down{Ports: &link.PortsDown{Absent: &link.Absent{Suspect: []string{p.node.ip}}, Routes: map[string][]link.Backend{id: route}}}
}

// The leader may be of version 0.9, or have a profile without suspicions, or hold them back.
func TestRelayFindsUnreachableNodeWithoutLeader(t *testing.T) {
	inWorld(t, func(w *world) {
		p, other := w.b.start(child+"/1", 0).listen(), w.c.start(child+"/2", 0).listen()
		w.route(other)
		w.reaches(w.a.dial(), other) // while this connection is open, new clients prefer p
		w.route(p, other)
		w.net.Pause(w.b.ip)
		w.expectServedWithin(2100*time.Millisecond, other)
		pass(avoidTime)
		w.suspect() // news about other nodes changes nothing
		for range 100 {
			w.expectServedWithin(10*time.Millisecond, other)
			pass(200 * time.Millisecond)
		}
		w.net.Resume(w.b.ip)
		pass(100 * time.Millisecond)
		w.expectServedWithin(10*time.Millisecond, p)
	})
}

func TestWrongSuspicionMovesNoTraffic(t *testing.T) {
	for _, latency := range []time.Duration{time.Millisecond, 100 * time.Millisecond} {
		inWorld(t, func(w *world) {
			w.net.SetLatency(latency, 0)
			p, other := w.b.start(child+"/1", 0).listen(), w.c.start(child+"/2", 0).listen()
			w.route(other)
			w.reaches(w.a.dial(), other) // while this connection is open, new clients prefer p
			w.route(p, other)
			pass(2 * time.Second)
			w.suspect(w.a, w.b)
			for range 20 {
				pass(410 * time.Millisecond)
				w.expectServedWithin(12*latency, p)
				pass(4 * latency) // until the connection has closed
			}
		})
	}
}

func TestPauseBreaksNoConnection(t *testing.T) {
	inWorld(t, func(w *world) {
		p, other := w.b.start(child+"/1", 0).listen(), w.c.start(child+"/2", 0).listen()
		w.route(p)
		idle, busy := w.reaches(w.a.dial(), p), w.reaches(w.a.dial(), p)
		w.route(p, other)
		w.pauseAndSuspect(w.b)
		time.AfterFunc(13*time.Second, func() { w.net.Resume(w.b.ip) })
		if _, err := ask(busy); err != nil {
			w.Fatalf("P18: the connection has not survived the pause: %v", err)
		}
		w.suspect()
		w.reaches(idle, p)
	})
}

// TCP resends data with growing delays. A ping in the tunnel of an idle connection would hold it up after the pause.
func TestPingsStayOutOfOpenTunnels(t *testing.T) {
	inWorld(t, func(w *world) {
		endOld := w.classifyTunnels()
		p := w.b.start(child, 0).listen()
		w.route(p)
		w.reaches(w.a.dial(), p)
		endOld()
		w.net.CutClass(w.a.ip, w.b.ip, "old", true)
		defer w.net.HealAll()
		w.suspect(w.b)
		if pass(10 * time.Second); w.net.Stopped() > 0 {
			w.Error("the relay has written to the tunnel of the idle connection")
		}
	})
}

func TestClientsWaitForOnlyInstance(t *testing.T) {
	for name, returns := range map[string]func(w *world){
		"with the leader's news":    func(w *world) { w.resume(w.b) },
		"without the leader's news": func(w *world) { w.net.Resume(w.b.ip) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				p := w.b.start(child, 0).listen()
				w.route(p)
				w.pauseAndSuspect(w.b)
				w.isReset(w.a.dial(), hold)
				conn := w.a.dial()
				pass(hold - 100*time.Millisecond)
				returns(w)
				w.reaches(conn, p)
			})
		})
	}
}

func TestSuspectNodeServesItsOwnClients(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.a.start(child, 0).listen()
		w.route(p)
		w.pauseAndSuspect(w.a)
		defer w.net.Resume(w.a.ip)
		pass(time.Second)
		w.expectServedWithin(0, p)
	})
}

func TestLossOfSuspectNodeResetsConnections(t *testing.T) {
	for name, lose := range map[string]func(w *world, p *program){
		"lost":            func(w *world, _ *program) { w.tell(link.PortsDown{Absent: &link.Absent{Lost: []string{w.b.ip}}}) },
		"with a kept run": func(w *world, p *program) { w.loseAndKeep(p) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				p := w.b.start(child, 0).listen()
				w.route(p)
				conn := w.reaches(w.a.dial(), p)
				w.pauseAndSuspect(w.b)
				pass(16 * time.Second)
				lose(w, p)
				w.isReset(conn, 0)

				w.resume(w.b)
				w.route(p)
				conn = w.reaches(w.a.dial(), p)
				w.pauseAndSuspect(w.b)
				pass(5 * time.Second)
				w.resume(w.b)
				w.reaches(conn, p)
			})
		})
	}
}

func TestNextRelayAvoidsUnreachableNode(t *testing.T) {
	inWorld(t, func(w *world) {
		p, other := w.b.start(child+"/1", 0).listen(), w.c.start(child+"/2", 0).listen()
		w.route(p, other)
		w.pauseAndSuspect(w.b)
		defer w.net.Resume(w.b.ip)
		w.a.end()
		w.a.startAgent()
		pass(time.Second)
		w.a.machine.KillRelay(1)
		pass(200*time.Millisecond + avoidTime)
		for range 10 {
			w.expectServedWithin(10*time.Millisecond, other)
			pass(100 * time.Millisecond)
		}
	})
}

// A handshake may take longer than a ping may wait for it.
func TestSlowNodeBecomesReachableAgain(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.b.start(child, 0).listen()
		w.route(p)
		pass(time.Second)
		w.net.SetLatency(700*time.Millisecond, 0)
		w.suspect(w.b)
		w.expectServedWithin(hold, p)
	})
}
