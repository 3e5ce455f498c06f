package agent_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/internal/wire/link"
)

// endChildren stops all children, and waits for them.
func (n *node) endChildren() {
	for _, l := range n.procs.Live() {
		n.procs.Stop(l.Ref, "the node stops")
	}
	for len(n.procs.Live()) > 0 {
		time.Sleep(10 * time.Millisecond)
	}
}

// stopped is a node with a child "fast" that ends at once and a child "slow" that needs 5 s, at the
// beginning of its stop.
func stopped(t *testing.T, n *node) *peer {
	t.Helper()
	n.world.Script("slow", simproc.Script{StopTime: 5 * time.Second})
	n.run(func(c *agent.Config) { c.End = n.endChildren })
	p := n.connect(1, 1, run("fast", 1), run("slow", 1))
	p.event()
	p.event()
	synctest.Wait()
	n.stop()
	n.stop = nil
	if up := p.next(); !up.Stops || up.Bye || len(up.Events) > 0 {
		t.Fatalf("it says first: %+v", up)
	}
	return p
}

// last waits for the agent's last message, and returns how long that took.
func (n *node) last(p *peer) (took time.Duration) {
	n.t.Helper()
	begun := time.Now()
	if p.bye == nil {
		p.next()
	}
	if p.bye == nil || p.bye.Holds || len(p.got) > 0 {
		n.t.Errorf("it says last: %+v, with events %+v", p.bye, p.got)
	}
	if err := <-n.done; err != nil {
		n.t.Error(err)
	}
	return time.Since(begun)
}

// TestStopReportsEachEnd: as soon as the leader has ordered the children to stop, it hears of each
// that has ended.
func TestStopReportsEachEnd(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := stopped(t, n)
		begun := time.Now()
		p.send(link.Down{Term: 1, Index: 2, Orders: []link.Order{halt("fast", 1), halt("slow", 1), run("new", 2)}})
		e := p.event()
		if is(t, e, exited, "fast", 1); !e.Ordered || time.Since(begun) > time.Second {
			t.Errorf("after %v: %+v", time.Since(begun), e)
		}
		if e = p.event(); e.Path != "slow" || !e.Ordered {
			t.Errorf("%+v", e)
		}
		n.last(p)
		if lives := n.world.Lives(); len(lives) != 2 {
			t.Errorf("something new has started: %v", lives)
		}
	})
}

// TestStopLeavesTheOrderToTheNode: the leader may order all children to stop at once, but the node decides
// when each does.
func TestStopLeavesTheOrderToTheNode(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		release := make(chan struct{})
		n.run(func(c *agent.Config) { c.End = func() { <-release; n.endChildren() } })
		p := n.connect(1, 1, run("shop/db", 1))
		p.event()
		synctest.Wait()
		n.stop()
		n.stop = nil
		p.next()
		p.send(link.Down{Term: 1, Index: 2, Orders: []link.Order{halt("shop/db", 1)}})
		synctest.Wait()
		if len(n.procs.Live()) != 1 {
			t.Error("the child was stopped before the node asked for it")
		}
		close(release)
		is(t, p.event(), exited, "shop/db", 1)
		n.last(p)
	})
}

// TestStopWithAnEarlierLeader, which orders nothing: it hears of no end, which it would take for a
// failure, until the last message.
func TestStopWithAnEarlierLeader(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := stopped(t, n)
		p.send(link.Down{Term: 1, Index: 2, Orders: []link.Order{run("fast", 1)}}) // some detail of it has changed
		if took := n.last(p); took < 4*time.Second {
			t.Errorf("it has gone after %v", took)
		}
		if lives := n.world.Lives(); len(lives) != 2 {
			t.Errorf("something new has started: %v", lives)
		}
	})
}

// TestStopWithANewLeader: each session hears that the node stops.
func TestStopWithANewLeader(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := stopped(t, n)
		p.Close()
		p = n.connect(2, 2, halt("fast", 1), halt("slow", 1))
		if up := p.next(); !up.Stops {
			t.Errorf("it says first: %+v", up)
		}
		for ended := 0; ended < 2; {
			if e := p.event(); e.Type == exited { // the others were not acknowledged
				ended++
			}
		}
		n.last(p)
	})
}

// TestStopKeepsTheLease: an exclusive child has all of its time to stop, too.
func TestStopKeepsTheLease(t *testing.T) {
	leased(t, func(t *testing.T, n *tenant) {
		n.world.Script("a", simproc.Script{StopTime: 9 * time.Second})
		n.run(func(c *agent.Config) {
			c.Lease, c.Clock, c.Runner, c.End = leaseTimes, n.clock, noted{c.Runner, n}, n.endChildren
		})
		p := n.connect(1, 1, exclusive("a", 1))
		p.grant(1, 1)
		is(t, p.event(), started, "a", 1)
		n.stop()
		n.stop = nil
		order := halt("a", 1)
		order.Exclusive = true
		p.send(link.Down{Term: 1, Index: 2, Orders: []link.Order{order}})
		for len(p.got) == 0 {
			if up := p.next(); up.Renew != 0 {
				p.send(link.Down{Term: 1, Index: 2, Grant: up.Renew})
			}
		}
		if e := p.event(); e.Type != exited || e.Signal != "SIGTERM" {
			t.Errorf("%+v", e)
		}
		n.last(p)
	})
}
