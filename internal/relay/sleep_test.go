package relay_test

import (
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/tree"
)

// sleepyProgram plays the agent of a program with idle. The program drops its connections as soon as it is stopped.
type sleepyProgram struct {
	*program
	idle            time.Duration
	requests, stops atomic.Int32
	isAsleep        atomic.Bool
}

func (n *node) startSleepy(idle, lease time.Duration) *sleepyProgram {
	p := &sleepyProgram{program: n.start(child, lease), idle: idle}
	p.answerAndCount()
	n.w.route(p.program)
	ended, changed := n.w.Context().Done(), n.Changed()
	go func() {
		for {
			select {
			case <-changed:
				p.followSleepNews()
			case <-ended:
				return
			}
		}
	}()
	return p
}

func (p *sleepyProgram) answerAndCount() {
	p.serve(func(conn net.Conn) {
		for _, err := conn.Read([]byte{0}); err == nil; _, err = conn.Read([]byte{0}) {
			p.requests.Add(1)
			conn.Write([]byte{byte(p.Epoch)})
		}
	})
	p.node.SetIdle(p.Ref, p.idle, false)
}

func (p *sleepyProgram) followSleepNews() {
	idle, wanted := p.node.TakeSleepNews()
	if len(idle) > 0 {
		p.host.Crash()
		p.stops.Add(1)
		p.isAsleep.Store(true)
		p.node.Sleep(p.Ref, p.token)
	}
	if len(wanted) > 0 && p.isAsleep.CompareAndSwap(true, false) {
		_, listens, _, err := p.node.Open(p.Ref, &tree.Program{Ports: []tree.Port{p.node.w.port}, Readiness: new(tree.Readiness)}, p.token)
		if err != nil {
			p.node.w.Error(err)
			return
		}
		p.host, p.port = p.node.machine.Loopback.Host(tree.Localhost), listens[0].Number
		p.node.w.Cleanup(p.host.Crash)
		p.answerAndCount()
	}
}

func (p *sleepyProgram) expectAsleep(want bool, when string) {
	p.node.w.Helper()
	if p.isAsleep.Load() != want {
		p.node.w.Fatalf("%s: asleep is %v", when, !want)
	}
}

func (n *node) passesCheck() bool {
	usage, err := n.Ask(n.w.Context(), relay.Request{Check: id})
	n.w.must(err)
	return usage[id].Serves
}

func TestOnlyClientsKeepAProgramAwake(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.a.startSleepy(time.Minute, 0)
		conn := w.reaches(w.b.dial(), p.program)
		pass(time.Hour)
		p.expectAsleep(false, "with an open connection")
		conn.Close()
		pass(59 * time.Second)
		w.b.passesCheck()
		p.expectAsleep(false, "before idle has passed")
		pass(2 * time.Second)
		if !w.a.passesCheck() || !w.b.passesCheck() {
			t.Error("a sleeper fails the check of a load balancer")
		}
		pass(time.Second)
		p.expectAsleep(true, "after checks")
		w.reaches(w.c.dial(), p.program)
		if list := w.a.ListSleep(); len(list) != 1 || list[0].Wakes != 1 || list[0].IsAsleep() {
			t.Errorf("after a wake, the node reports %+v", list)
		}
	})
}

func TestExclusiveSleeperNeedsTheLease(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.a.startSleepy(time.Second, 5*time.Second)
		pass(6 * time.Second)
		conn := w.b.dial()
		pass(time.Second)
		p.expectAsleep(true, "without a lease")
		if w.b.passesCheck() {
			t.Error("a sleeper that cannot wake passes the check")
		}
		w.a.Hold(w.a.clock() + time.Minute)
		w.reaches(conn, p.program)
	})
}

func TestNoRequestIsLostAroundTheStop(t *testing.T) {
	const idle, rounds = 50 * time.Millisecond, 100
	inWorld(t, func(w *world) {
		p, random := w.a.startSleepy(idle, 0), rand.New(rand.NewPCG(1, 2))
		nodes, sent := []*node{w.a, w.b, w.c}, int32(0)
		for range rounds {
			var clients sync.WaitGroup
			for range 1 + random.IntN(2) {
				n, pause := nodes[random.IntN(len(nodes))], idle+time.Duration(random.IntN(7)-3)*time.Millisecond
				sent++
				clients.Go(func() {
					<-time.After(pause)
					conn := n.dial()
					defer conn.Close()
					if _, err := ask(conn); err != nil {
						t.Errorf("a client of %s: %v", n.ip, err)
					}
				})
			}
			clients.Wait()
		}
		if got, stops := p.requests.Load(), p.stops.Load(); got != sent || stops < rounds/10 || stops > rounds*9/10 {
			t.Errorf("the program got %d of %d requests, and was stopped %d times in %d rounds", got, sent, stops, rounds)
		}
	})
}
