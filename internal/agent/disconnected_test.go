package agent_test

import (
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const (
	restarted = tree.EventRestarted
	solo      = 3 * time.Second
)

// runWithLocalRestarts starts an agent that is disconnected after solo, and then restarts children
// itself.
func (n *node) runWithLocalRestarts() *node { return n.run(func(c *agent.Config) { c.Alone = solo }) }

// withBudget is an order with a local budget of two restarts a minute.
func withBudget(path string, epoch uint64) link.Order {
	o := run(path, epoch)
	o.Attempt = 4
	o.Local = &tree.LocalBudget{Left: 2, Share: 2, Period: time.Minute, Backoff: tree.Backoff{Base: time.Second}}
	return o
}

// cutOff ends the session, and refuses new ones.
func (n *node) cutOff(p *peer) {
	n.down.Store(true)
	p.Close()
}

// kill kills a process, and returns how long it took until the next one has started. If that takes
// longer than d, it returns zero.
func (n *node) kill(path string, d time.Duration) time.Duration {
	n.t.Helper()
	begun, before := time.Now(), len(n.world.Lives())
	if !n.procs.Kill(path, "SIGSEGV") {
		n.t.Fatalf("%s does not run", path)
	}
	for time.Since(begun) < d {
		time.Sleep(10 * time.Millisecond)
		synctest.Wait()
		if lives := n.world.Lives(); len(lives) > before {
			return lives[before].Begun.Sub(begun)
		}
	}
	return 0
}

// restarts takes the next event, which must report local restarts.
func (p *peer) restarts(path string, epoch uint64) tree.ChildEvent {
	p.t.Helper()
	e := p.event()
	is(p.t, e, restarted, path, epoch)
	return e
}

func TestRestartsWhileDisconnected(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1), run("b", 1))
		is(t, p.event(), started, "a", 1)
		is(t, p.event(), started, "b", 1)
		n.cutOff(p)
		cut := time.Now()
		n.procs.Kill("b", "SIGSEGV") // it has no local budget
		if d := n.kill("a", time.Minute); d != solo {
			t.Errorf("restarted %v after the cut, not when the node was disconnected", d)
		}
		time.Sleep(10 * time.Second)
		if d := n.kill("a", time.Minute); d != time.Second { // its back-off
			t.Errorf("restarted after %v", d)
		}
		env := n.world.Lives()[3].Env
		for _, want := range []string{"SELFWARE_EPOCH=1", "SELFWARE_START_REASON=autonomy", "SELFWARE_ATTEMPT=6"} {
			if !slices.Contains(env, want) {
				t.Errorf("no %s in %v", want, env)
			}
		}
		time.Sleep(time.Second)
		// Both are used: the next comes when the first has left the window.
		if d := n.kill("a", 2*time.Minute); time.Since(cut) < solo+time.Minute || d == 0 {
			t.Errorf("restarted a third time after %v, %v after the cut", d, time.Since(cut))
		}
		n.oracle()
	})
}

func TestLocalRestartsAreReported(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1))
		is(t, p.event(), started, "a", 1)
		n.cutOff(p)
		time.Sleep(solo)
		n.kill("a", time.Minute)
		time.Sleep(5 * time.Second)
		n.kill("a", time.Minute)
		time.Sleep(time.Second)
		n.down.Store(false)
		p = n.accept()
		if h := p.hello(); len(h.Lives) != 1 || h.Lives[0].Ref != ref("a", 1) {
			t.Errorf("hello: %+v", h)
		}
		p.quiet(2 * time.Second) // nothing is reported before the orders are known
		p.send(link.Down{Term: 2, Index: 5, Full: true, Orders: []link.Order{withBudget("a", 1)}})
		e := p.restarts("a", 1)
		first := e
		if e.Restarts != 2 || len(e.Ages) != 2 || e.Ages[0]-e.Ages[1] < 6*time.Second || e.Ages[1] < 3*time.Second {
			t.Errorf("told: %+v", e)
		}
		if e = p.event(); e.Restarts != 2 || e.PID == 0 {
			t.Errorf("told: %+v", e)
		}
		is(t, e, started, "a", 1)
		p.Close() // it is not acknowledged, so it is reported again, and is older by then
		time.Sleep(time.Second)
		p = n.connect(2, 5, withBudget("a", 1))
		if again := p.restarts("a", 1); again.Restarts != 2 || again.Ages[1] <= first.Ages[1] {
			t.Errorf("told again: %+v", again)
		}
		is(t, p.event(), started, "a", 1)
		// A crash in touch with the leader is the leader's.
		if d := n.kill("a", 5*time.Second); d != 0 {
			t.Errorf("restarted after %v, with a leader", d)
		}
		if e := p.event(); e.Restarts != 2 {
			t.Errorf("told: %+v", e)
		} else {
			is(t, e, exited, "a", 1)
		}
		n.oracle()
	})
}

// TestLeaderHadDecided: the end of a life was reported before the node was cut off, and the node
// has restarted it itself. If the leader has started another life meanwhile, that one counts. Never
// do two run.
func TestLeaderHadDecided(t *testing.T) {
	for name, orders := range map[string][]link.Order{
		"not": {withBudget("a", 1)}, "restarted here": {withBudget("a", 2)}, "moved": nil, "stopped": {halt("a", 1)},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, n *node) {
				p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1))
				is(t, p.event(), started, "a", 1)
				n.procs.Kill("a", "SIGSEGV")
				is(t, p.event(), exited, "a", 1) // and no acknowledgement
				n.cutOff(p)
				time.Sleep(10 * time.Second)
				n.running(ref("a", 1))
				n.down.Store(false)
				p = n.connect(1, 9, orders...)
				if e := p.restarts("a", 1); e.Restarts != 1 {
					t.Errorf("told: %+v", e)
				}
				time.Sleep(time.Second)
				var want []tree.Ref
				if len(orders) > 0 && orders[0].Action == tree.Run {
					want = append(want, orders[0].Ref)
				}
				n.running(want...)
				n.oracle()
			})
		})
	}
}

// TestAcknowledgedEndIsTheLeaders: if the end is acknowledged, only the leader restarts the child.
func TestAcknowledgedEndIsTheLeaders(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1))
		is(t, p.event(), started, "a", 1)
		n.procs.Kill("a", "SIGSEGV")
		is(t, p.event(), exited, "a", 1)
		p.send(link.Down{Term: 1, Index: 2, Ack: p.seq})
		n.cutOff(p)
		time.Sleep(time.Hour)
		n.running()
	})
}

func TestWhatIsNotRestartedLocally(t *testing.T) {
	transient := withBudget("a", 1)
	transient.Local.Transient = true
	hasty := withBudget("a", 1)
	hasty.Local.MoveAfter = 1
	spent := withBudget("a", 1)
	spent.Local.Left = 0
	for name, tt := range map[string]struct {
		order link.Order
		code  int
		want  bool // within half a minute
	}{
		"one that ended as it should": {transient, 0, false},
		"one that failed":             {transient, 1, true},
		"one that would move":         {hasty, 1, false},
		"one whose budget is spent":   {spent, 1, false},
		"one that is lent nothing":    {run("a", 1), 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, n *node) {
				p := n.runWithLocalRestarts().connect(1, 1, tt.order)
				is(t, p.event(), started, "a", 1)
				n.world.Script("a", simproc.Script{})
				n.cutOff(p)
				time.Sleep(solo)
				n.procs.Exit("a", tt.code)
				time.Sleep(30 * time.Second)
				if got := len(n.world.Running()) == 1; got != tt.want {
					t.Errorf("it runs: %v", got)
				}
				n.oracle()
			})
		})
	}
}

// TestDisconnectedForHours: the report stays small, and a start that fails counts as a restart.
func TestDisconnectedForHours(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1))
		is(t, p.event(), started, "a", 1)
		n.world.Script("a", simproc.Script{Fail: "no such file"})
		n.cutOff(p)
		n.procs.Kill("a", "SIGKILL")
		time.Sleep(4 * time.Hour)
		n.down.Store(false)
		p = n.connect(2, 2, withBudget("a", 1))
		e := p.restarts("a", 1)
		if e.Restarts < 400 || e.Restarts > 2*4*60 || len(e.Ages) > 2 {
			t.Errorf("told: %d restarts, ages %v", e.Restarts, e.Ages)
		}
		if last := p.event(); last.Restarts != e.Restarts {
			t.Errorf("told: %+v", last)
		} else {
			is(t, last, crashed, "a", 1)
		}
		p.quiet(time.Second)
		n.oracle()
	})
}

// TestElectionIsNoDisconnection: if there is a new leader in time, the node restarts nothing
// itself.
func TestElectionIsNoDisconnection(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1))
		is(t, p.event(), started, "a", 1)
		n.cutOff(p)
		if d := n.kill("a", solo-time.Second); d != 0 {
			t.Errorf("restarted after %v", d)
		}
		n.down.Store(false)
		p = n.connect(2, 2, withBudget("a", 1))
		is(t, p.event(), started, "a", 1) // again: it was not acknowledged
		is(t, p.event(), exited, "a", 1)
		time.Sleep(time.Minute)
		n.running()
	})
}

// TestReportsWhatItLacks, and does not try again without a leader once it has: the leader may have
// placed the child elsewhere.
func TestReportsWhatItLacks(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		n.world.Script("a", simproc.Script{Absent: []string{"n1"}})
		p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1))
		e := p.event()
		is(t, e, crashed, "a", 1)
		if !e.Unfit || e.Detail != "there is no such program" {
			t.Errorf("%+v", e)
		}
		n.cutOff(p)
		time.Sleep(time.Minute)
		if lives := n.world.Lives(); len(lives) != 1 {
			t.Errorf("it has tried again: %v", lives)
		}
	})
}

// TestAllReported: a restart counts as reported when the leader has acknowledged it, not when it is sent.
func TestAllReported(t *testing.T) {
	for _, acknowledged := range []bool{false, true} {
		bubble(t, func(t *testing.T, n *node) {
			p := n.runWithLocalRestarts().connect(1, 1, withBudget("a", 1))
			is(t, p.event(), started, "a", 1)
			n.cutOff(p)
			n.kill("a", time.Minute)
			n.down.Store(false)
			p = n.connect(1, 2, withBudget("a", 1))
			p.restarts("a", 1)
			if acknowledged {
				p.send(link.Down{Term: 1, Index: 2, Ack: math.MaxUint64})
			}
			synctest.Wait()
			n.halt()
			if got := n.agent.AllReported(); got != acknowledged {
				t.Errorf("acknowledged is %v, AllReported %v", acknowledged, got)
			}
		})
	}
}
