package cluster

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// TestRegressionHeartbeatsWaitForNoReader: each heartbeat and handshake looked up its node under the lock of
// the state, so the status of a large cluster cost the leader its place.
func TestRegressionHeartbeatsWaitForNoReader(t *testing.T) {
	s := statetest.New(t)
	s.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "n2", Name: "n2", Address: "10.0.0.2:7401"}}})
	n := &Node{cfg: Config{Gossip: new(lab)}, rep: &replica{m: s.M}, starts: newStartTracker(s.M, nil)}
	s.M.View(func(fsm.View) {
		go s.M.ForgetChanged() // a writer that waits keeps further readers out
		<-time.After(50 * time.Millisecond)
		found := make(chan bool, 1)
		go func() {
			addr, _ := addressBook{n}.ServerAddr("n2")
			_, _, known := n.lookUpNodeKey("n2")
			found <- known && addr == "10.0.0.2:7401" && n.starts.Check("n2", mux.Start{Seq: 1}) == nil
		}()
		select {
		case ok := <-found:
			if !ok {
				t.Error("the node is not found")
			}
		case <-time.After(time.Minute):
			t.Error("they wait")
		}
	})
}

// TestSessionSaysOnlyWhatIsNew: a known start's runs stay out of the log, and it gets no order that it holds.
func TestSessionSaysOnlyWhatIsNew(t *testing.T) {
	inLab(t, func(l *lab) {
		var logged atomic.Int32
		l.config = func(c *Config) {
			c.Applied = func(_, _ uint64, data []byte) { logged.Add(int32(bytes.Count(data, []byte("marked/run")))) }
		}
		n := l.leader()
		open := func(held ...uint64) link.Down {
			s := l.dial("n2", "n1")
			hello := &link.Hello{Node: l.self("n2"), Level: fsm.MaxLevel, Held: held, Lives: []link.Life{{Path: "marked/run"}}}
			if err := s.Write(link.Up{Hello: hello}); err != nil {
				l.t.Fatal(err)
			}
			return l.recv(s)
		}
		open()
		if _, err := apply(n, statetest.Shop("a", "b", "c"), ""); err != nil {
			l.t.Fatal(err)
		}
		<-time.After(time.Second)
		all := open() // as an agent without orders does
		if len(all.Orders) != 3 || len(all.Kept) > 0 {
			l.t.Fatalf("with nothing held: %+v", all)
		}
		if _, err := n.Submit(l.t.Context(), fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "stop", Path: "shop/b"}}); err != nil {
			l.t.Fatal(err)
		}
		a, b := all.Orders[0].Digest, all.Orders[1].Digest
		d := open(b, a, 0, 7)
		if !d.Full || !slices.Equal(d.Kept, []uint64{a}) || len(d.Orders) != 2 || d.Orders[0].Action != tree.Halt || d.Orders[1].Path != "shop/c" {
			l.t.Errorf("a is held, b has changed, c is not held: %+v", d)
		}
		if logged.Load() != 1 {
			l.t.Errorf("the runs of one start are in the log %d times", logged.Load())
		}
	})
}

// TestProbesTakeTurns: many nodes without a session are not probed at once, but all of them soon.
func TestProbesTakeTurns(t *testing.T) {
	inLab(t, func(l *lab) {
		var dials atomic.Int32
		l.config = func(c *Config) {
			c.Dial = func(context.Context, string) (net.Conn, error) { dials.Add(1); return nil, syscall.ECONNREFUSED }
		}
		n := l.leader()
		dials.Store(0)
		for i := range 5 * maxProbes {
			if _, err := n.Submit(l.t.Context(), fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: l.self(fmt.Sprint("n", 10+i))}}); err != nil {
				l.t.Fatal(err)
			}
		}
		if <-time.After(n.times.Tick); dials.Load() != maxProbes {
			l.t.Errorf("%d probes in the first tick", dials.Load())
		}
		if <-time.After(time.Second); n.Machine().Roster().Alive() > 0 {
			l.t.Errorf("%d nodes are not lost yet", n.Machine().Roster().Alive())
		}
	})
}

// TestSessionsWaitForTheElection: in a large cluster nobody is sent to a leader that has just died.
func TestSessionsWaitForTheElection(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.three()
		for i := range manyNodes {
			id := fmt.Sprint("n", 10+i)
			s := l.dial(id, "n1")
			l.hello(s, id)
			l.recv(s)
		}
		<-time.After(2 * nodes[0].times.Commit)
		l.net.Pause(l.ip("n1"))
		defer l.net.Resume(l.ip("n1"))
		<-time.After(10 * time.Millisecond) // for what is on its way
		s, began := l.dial("n10", "n2"), time.Now()
		l.hello(s, "n10")
		d := l.recv(s)
		took, times := time.Since(began), nodes[1].times
		if decided := d.Full || d.Leader == l.addr("n3"); !decided && took < 3*times.Ping || took >= times.Hush() {
			l.t.Errorf("after %v: %+v", took, d)
		}
	})
}
