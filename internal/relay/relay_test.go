package relay_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// nearAndFar runs a test with a client on the node of the program, which is b, and on another.
func nearAndFar(t *testing.T, test func(w *world, client *node)) {
	t.Run("near", func(t *testing.T) { inWorld(t, func(w *world) { test(w, w.b) }) })
	t.Run("far", func(t *testing.T) { inWorld(t, func(w *world) { test(w, w.a) }) })
}

func TestConnectionWaitsForTheProgram(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		conn := client.dial()
		pass(10 * time.Second)
		p := w.b.start(child, 0)
		w.route(p)
		pass(time.Second)
		began := time.Now()
		if w.reaches(conn, p.listen()); time.Since(began) > 8*time.Millisecond {
			w.Errorf("it was served after %v", time.Since(began))
		}
		pass(20 * time.Minute) // no connection ends for being idle
		w.reaches(conn, p)
	})
}

func TestNewClientDoesNotOvertakeThoseThatWait(t *testing.T) {
	inWorld(t, func(w *world) {
		const waiting = 400
		held := func() int { return w.a.usage()[child+":"+w.port.Name].Held }
		for range waiting {
			w.a.dial()
			synctest.Wait()
		}
		pass(time.Second)
		p := w.b.start(child, 0).listen()
		for w.route(p); held() == waiting; {
			pass(time.Millisecond)
		}
		if w.reaches(w.a.dial(), p); held() > waiting/4 {
			w.Errorf("it is served while %d still wait", held())
		}
	})
}

func TestHoldEndsWithReset(t *testing.T) {
	inWorld(t, func(w *world) {
		w.isReset(w.a.dial(), hold)
		w.port.Hold = time.Second
		w.declare(true)
		w.isReset(w.a.dial(), time.Second)
	})
}

func TestLimitsOfHeld(t *testing.T) {
	inWorld(t, func(w *world) {
		var more []tree.Port
		for i := range relay.MaxHeldInAll / relay.MaxHeld {
			more = append(more, tree.Port{Name: fmt.Sprint(i), At: 1000 + i})
		}
		w.declare(true, more...)
		for _, p := range more {
			var last net.Conn
			for range relay.MaxHeld + 1 {
				last, _ = w.a.tryDial(p.At)
				synctest.Wait()
			}
			if w.isReset(last, 0); w.a.usage()[child+":"+p.Name].Held != relay.MaxHeld {
				w.Fatal(w.a.usage())
			}
		}
		w.isReset(w.a.dial(), 0)
	})
}

func TestWhatIsNotToRunRefuses(t *testing.T) {
	inWorld(t, func(w *world) {
		held := w.a.dial()
		pass(time.Second)
		w.declare(false)
		w.isReset(held, 0)
		if _, err := w.a.tryDial(w.port.At); !errors.Is(err, syscall.ECONNREFUSED) {
			w.Fatal(err)
		}
		w.declare(true)
		w.reaches(w.a.dial(), w.a.start(child, 0).listen())
	})
}

// TestPlannedMovesLoseNothing is P18, for a program that dies at its signal.
func TestPlannedMovesLoseNothing(t *testing.T) {
	for _, lease := range []time.Duration{0, time.Hour} {
		inWorld(t, func(w *world) {
			nodes := []*node{w.a, w.b, w.c}
			p := w.a.start(child, lease).listen()
			w.route(p)
			var clients sync.WaitGroup
			for i := range 600 {
				clients.Go(func() {
					<-time.After(time.Duration(i) * time.Millisecond)
					conn := nodes[i%3].dial()
					defer conn.Close()
					if _, err := ask(conn); err != nil {
						w.Errorf("connection %d: %v", i, err)
					}
				})
			}
			for i := range 6 {
				pass(61 * time.Millisecond)
				p.stop()
				p = nodes[(i+1)%3].start(child, lease)
				w.route(p)
				pass(10 * time.Millisecond)
				p.listen()
			}
			clients.Wait()
			if pass(time.Second); w.a.usage()[id].Open != 0 {
				w.Error(w.a.usage())
			}
		})
	}
}

func TestOpenConnectionDelaysStopLittle(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.a.start(child, 0).listen()
		w.reaches(w.a.dial(), p)
		began := time.Now()
		if p.stop(); time.Since(began) != relay.DrainTime {
			w.Error(time.Since(began))
		}
	})
}

func TestHalfClose(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		accepted := make(chan net.Conn)
		w.route(w.b.start(child, 0).serve(func(conn net.Conn) { accepted <- conn; <-w.Context().Done() }))
		for _, programFirst := range []bool{false, true} {
			first, second := client.dial(), <-accepted
			if programFirst {
				first, second = second, first
			}
			for range 2 {
				io.WriteString(first, "text")
				closeWrite(first)
				if got, err := io.ReadAll(second); string(got) != "text" || err != nil {
					w.Fatalf("%q, %v", got, err)
				}
				pass(time.Minute)
				first, second = second, first
			}
		}
	})
}

func TestResetIsPassedOn(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		w.route(w.b.start(child, 0).serve(func(conn net.Conn) { conn.(interface{ SetLinger(int) error }).SetLinger(0) }))
		for range 3 {
			w.isReset(client.dial(), 0)
		}
	})
}

func TestReaderThatStops(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		text := bytes.Repeat([]byte("0123456"), 1<<20)
		var written atomic.Bool
		w.route(w.b.start(child, 0).serve(func(conn net.Conn) { conn.Write(text); written.Store(true) }))
		conn := client.dial()
		if pass(time.Minute); written.Load() {
			w.Fatal("the relay has kept all of it")
		}
		if got, err := io.ReadAll(conn); err != nil || !bytes.Equal(got, text) {
			w.Fatal(len(got), err)
		}
	})
}

func TestInstances(t *testing.T) {
	inWorld(t, func(w *world) {
		one, two := w.b.start(child+"/1", 0).listen(), w.c.start(child+"/2", 0).listen()
		w.route(one, two)
		reached := make(map[tree.Epoch][]net.Conn)
		for range 10 {
			conn := w.a.dial()
			epoch, _ := ask(conn)
			reached[epoch] = append(reached[epoch], conn)
		}
		if len(reached[one.Epoch]) != 5 || len(reached[two.Epoch]) != 5 {
			w.Fatal(reached)
		}
		for _, fault := range []func(){func() { w.b.unready.Store(true) }, func() { w.b.unready.Store(false); w.net.Pause(w.b.ip) }} {
			fault()
			pass(time.Second)
			for range 3 {
				w.reaches(w.a.dial(), two)
			}
		}
		w.tell(link.PortsDown{Absent: &link.Absent{Lost: []string{w.b.ip}}})
		w.isReset(reached[one.Epoch][0], 0)
		w.reaches(reached[two.Epoch][0], two)
	})
}

// TestOlderRunIsNotHeard is P19, with a node that still believes in its lease, and a route that goes back.
func TestOlderRunIsNotHeard(t *testing.T) {
	inWorld(t, func(w *world) {
		older, later := w.b.start(child, time.Hour).listen(), w.c.start(child, time.Hour).listen()
		w.route(older)
		conn := w.reaches(w.a.dial(), older)
		w.route(later)
		w.reaches(w.a.dial(), later)
		w.isReset(conn, 0)
		w.route(older)
		conn = w.a.dial()
		conn.Write([]byte{0})
		w.isReset(conn, hold)
	})
}

func TestNoByteAfterTheLease(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		p := w.b.start(child, 5*time.Second).listen()
		w.route(p)
		w.isReset(w.reaches(client.dial(), p), 5*time.Second)
		w.isReset(client.dial(), hold)
		w.b.Hold(w.b.clock() + time.Minute)
		conn := w.reaches(client.dial(), p)
		w.b.frozen.Add(int64(time.Hour))
		conn.Write([]byte{0})
		w.isReset(conn, 0)
	})
}

func TestAgentAndRelayEnd(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		p := w.b.start(child, time.Hour).listen()
		w.route(p)
		conn := w.reaches(client.dial(), p)
		w.a.end()
		w.b.end()
		w.reaches(client.dial(), p)
		w.a.startAgent() // and no leader tells them anything
		w.b.startAgent(p.memo)
		pass(time.Second)
		w.reaches(conn, p)
		w.a.machine.KillRelay(1)
		w.b.machine.KillRelay(1)
		w.isReset(conn, 0)
		pass(20 * time.Millisecond)
		w.reaches(client.dial(), p)
	})
}

func TestRelayEndsWithTheLastPort(t *testing.T) {
	inWorld(t, func(w *world) {
		w.a.end()
		w.a.startAgent()
		pass(time.Second)
		w.a.Learn(&link.Down{Full: true}) // the tree was deleted meanwhile
		if pass(time.Second); len(w.a.machine.Relays()) > 0 {
			w.Fatal("it runs on")
		}
	})
}

func TestPublishedWithProxyHeader(t *testing.T) {
	inWorld(t, func(w *world) {
		w.port.Proxy = true
		w.route(w.b.start(child, 0).serve(func(conn net.Conn) {
			io.CopyN(conn, conn, 28)
			fmt.Fprint(conn, conn.RemoteAddr().(*net.TCPAddr).IP)
		}))
		conn, err := w.net.Host("192.0.2.7").Dial(w.Context(), w.a.ip+":80")
		w.must(err)
		port := conn.LocalAddr().(*net.TCPAddr).Port
		want := "\r\n\r\n\x00\r\nQUIT\n" + string([]byte{0x21, 0x11, 0, 12, 192, 0, 2, 7, 10, 0, 0, 1, byte(port >> 8), byte(port), 0, 80}) + "127.66.0.1"
		if got, _ := io.ReadAll(conn); string(got) != want {
			w.Errorf("%q", got)
		}
	})
}

func TestTakenNumbers(t *testing.T) {
	inWorld(t, func(w *world) {
		other, _ := w.a.machine.Loopback.Host(tree.Localhost).Listen(5432)
		w.declare(true, tree.Port{Name: "sql", At: 5432}, tree.Port{Name: "api", At: 7402})
		for _, p := range []tree.Program{{Uses: map[string]string{"DB": child + ":sql"}}, {Ports: []tree.Port{{Name: "p", Listen: 5432}}}} {
			if _, _, _, err := w.a.Open(tree.Ref{Path: "t/x"}, &p, fence.Token{}); !strings.Contains(fmt.Sprint(err), "5432/tcp") {
				w.Error(err)
			}
		}
		other.Close()
		pass(2 * time.Second)
		if labels := w.a.Labels(nil); len(labels) != 1 || !strings.Contains(labels[tree.TakenLabel+child+":api"], "the node itself") {
			w.Error(labels)
		}
	})
}

func TestGateTakesAnotherPort(t *testing.T) {
	inWorld(t, func(w *world) {
		w.b.machine.KillRelay(1)
		_, err := w.net.Host(w.b.ip).Listen(7403)
		w.must(err)
		pass(time.Second)
		p := w.b.start(child, 0).listen()
		w.route(p)
		w.reaches(w.a.dial(), p)
	})
}

func TestNodeThatHasLeftIsShutOut(t *testing.T) {
	inWorld(t, func(w *world) {
		w.port.Hold = 100 * time.Millisecond
		w.declare(true)
		p := w.b.start(child, 0).listen()
		w.route(p)
		conn := w.reaches(w.a.dial(), p)
		w.b.Learn(&link.Down{Ports: &link.PortsDown{Absent: &link.Absent{Lost: []string{w.a.ip}}}})
		pass(time.Second)
		w.reaches(conn, p)
		w.b.Learn(&link.Down{Ports: &link.PortsDown{Absent: &link.Absent{Gone: []string{w.a.ip}}}})
		w.isReset(conn, 0)
		w.isReset(w.a.dial(), w.port.Hold)
	})
}

func TestThoseThatWaitFollowTheFirstAnswer(t *testing.T) {
	for answerTime, want := range map[time.Duration]time.Duration{2 * time.Millisecond: 3 * time.Millisecond, time.Second: 5 * time.Millisecond} {
		inWorld(t, func(w *world) {
			p, came := w.a.start(child, 0), make(chan time.Time, 2)
			w.route(p)
			w.a.dial()
			w.a.dial()
			pass(time.Second)
			p.serve(func(conn net.Conn) {
				came <- time.Now()
				<-time.After(answerTime)
				conn.Write([]byte{0})
			})
			if first, second := <-came, <-came; second.Sub(first).Round(time.Millisecond) != want {
				w.Errorf("with an answer after %v the second came after %v, not %v", answerTime, second.Sub(first), want)
			}
		})
	}
}

func TestGateWaitsForAProgramThatStarts(t *testing.T) {
	inWorld(t, func(w *world) {
		const latency = 5 * time.Millisecond
		w.b.unready.Store(true)
		p, came := w.b.start(child, 0), make(chan time.Time, 1)
		w.route(p)
		pass(time.Second)
		w.net.SetLatency(latency, 0)
		w.a.dial()
		pass(4 * latency) // its second question is at the gate
		w.b.unready.Store(false)
		listened := time.Now()
		p.serve(func(net.Conn) { came <- time.Now() })
		if after := (<-came).Sub(listened); after > 2*time.Millisecond {
			w.Errorf("it came after %v", after)
		}
	})
}

func TestThoseThatWaitAreServedOldestFirst(t *testing.T) {
	nearAndFar(t, func(w *world, client *node) {
		const waiting = 200
		p, came := w.b.start(child, 0), make([]time.Time, waiting)
		w.route(p)
		pass(time.Second)
		for i := range waiting {
			client.dial().Write([]byte{byte(i)})
			pass(5 * time.Millisecond)
		}
		p.serve(func(conn net.Conn) {
			which := []byte{0}
			conn.Read(which)
			came[which[0]] = time.Now()
		})
		pass(time.Second)
		if !slices.IsSortedFunc(came, time.Time.Compare) || came[0].IsZero() || !came[1].Before(came[10]) || came[waiting-1].Sub(came[0]) > 20*time.Millisecond {
			for i := range came {
				w.Log(i, came[i].Sub(came[0]))
			}
			w.Fail()
		}
	})
}

func TestClientOfAnotherMachineHasNoLoopbackAddress(t *testing.T) {
	inWorld(t, func(w *world) {
		w.route(w.b.start(child, 0).serve(func(conn net.Conn) { fmt.Fprint(conn, conn.RemoteAddr().(*net.TCPAddr).IP) }))
		for _, entry := range []*node{w.a, w.b} {
			conn, err := w.net.Host("192.0.2.7").Dial(w.Context(), entry.ip+":80")
			w.must(err)
			if got, _ := io.ReadAll(conn); string(got) != "198.19.255.2" {
				w.Errorf("through %s, the program sees %q", entry.ip, got)
			}
			conn.Close()
		}
	})
}
