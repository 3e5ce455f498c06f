package relay_test

import (
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

const defaultDrain = 5 * time.Second

// declareAddress declares the world's port with the settings of a.
func (w *world) declareAddress(a link.Address) {
	a.Path, a.Port, a.Wanted = child, w.port, true
	w.tell(link.PortsDown{Addresses: &link.Addresses{Sum: fmt.Sprint(a), List: []link.Address{a}}})
}

// answerSlowly answers each byte with one byte after each of the pauses.
func (p *program) answerSlowly(pauses ...time.Duration) *program {
	return p.serve(func(conn net.Conn) {
		for _, err := conn.Read([]byte{0}); err == nil; _, err = conn.Read([]byte{0}) {
			for _, pause := range pauses {
				<-time.After(pause)
				conn.Write([]byte{0})
			}
		}
	})
}

func (w *world) expectStopAfter(p *program, want time.Duration) {
	w.Helper()
	began := time.Now()
	if p.stop(); (time.Since(began) - want).Abs() > 30*time.Millisecond {
		w.Errorf("the stop signal came after %v, want %v", time.Since(began), want)
	}
}

func TestStopWaitsForConnectionsInUse(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		own, byDefault time.Duration
		pauses         []time.Duration // the stop begins 2 s after the request
		want           time.Duration
		isCut          bool
	}{
		"idle":            {0, defaultDrain, []time.Duration{0}, 0, false},
		"slow answer":     {0, defaultDrain, []time.Duration{5000 * ms}, 3000 * ms, false},
		"answer in parts": {0, defaultDrain, []time.Duration{1900 * ms, 400 * ms, 400 * ms}, 1200 * ms, false},
		"too slow":        {0, defaultDrain, []time.Duration{30 * time.Second}, defaultDrain, true},
		"own drain":       {20 * time.Second, defaultDrain, []time.Duration{30 * time.Second}, 20 * time.Second, true},
		"edition 1":       {0, 0, []time.Duration{5000 * ms}, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			nearAndFar(t, func(w *world, client *node) {
				w.port.Drain = c.own
				p := w.b.start(child, 0).answerSlowly(c.pauses...)
				w.declareAddress(link.Address{DefaultDrain: c.byDefault}) // as for a run from before an upgrade
				w.route(p)
				conn, answered := client.dial(), make(chan error)
				conn.Write([]byte{0})
				go func() {
					_, err := io.ReadFull(conn, make([]byte, len(c.pauses)))
					if name == "slow answer" {
						conn.Close()
					}
					answered <- err
				}()
				pass(2 * time.Second)
				w.expectStopAfter(p, c.want)
				if err := <-answered; (err != nil) != c.isCut {
					w.Errorf("the request ended with %v", err)
				}
			})
		})
	}
}

func TestBusyConnectionIsStoppedBetweenRequests(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareAddress(link.Address{DefaultDrain: defaultDrain})
		p := w.a.start(child, 0).answerSlowly(200 * time.Millisecond)
		conn := w.a.dial()
		go func() {
			for _, err := ask(conn); err == nil; _, err = ask(conn) {
				<-time.After(100 * time.Millisecond)
			}
		}()
		pass(50 * time.Millisecond)
		w.expectStopAfter(p, 1350*time.Millisecond) // the answer to the first request that came after more than a second
	})
}

func TestEndDrainStopsAtOnce(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareAddress(link.Address{DefaultDrain: defaultDrain})
		p := w.a.start(child, 0).answerSlowly(30 * time.Second)
		w.a.EndDrain(p.Ref) // it is not stopping, so this must not shorten its later drain
		w.a.dial().Write([]byte{0})
		pass(time.Second)
		time.AfterFunc(time.Second, func() { w.a.EndDrain(p.Ref) })
		w.expectStopAfter(p, time.Second)
	})
}

func TestDrainedNodePassesPublishedPortOfEachNodeChildOn(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareAddress(link.Address{EachNode: true})
		own, other := w.a.start(child+"/a", 0).listen(), w.b.start(child+"/b", 0).listen()
		dialPublished := func() net.Conn {
			conn, err := w.net.Host("10.0.0.9").Dial(w.Context(), fmt.Sprint(w.a.ip, ":", w.port.Publish))
			w.must(err)
			return conn
		}
		w.route(other)
		w.tell(link.PortsDown{Absent: &link.Absent{Draining: []string{w.a.ip}}})
		w.reaches(dialPublished(), own).Close()
		own.stop()
		inside := w.a.dial()
		pass(time.Second)
		w.reaches(dialPublished(), other)
		w.isReset(inside, hold-time.Second-10*time.Millisecond)
		w.tell(link.PortsDown{Absent: new(link.Absent)})
		w.isReset(dialPublished(), hold)
	})
}
