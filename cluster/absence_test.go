package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/need"
)

// write puts one entry into the log and tells how long it took until one went through.
func (l *lab) write(nodes ...*Node) time.Duration {
	l.t.Helper()
	began := time.Now()
	for time.Since(began) < time.Minute {
		for _, n := range nodes {
			ctx, cancel := context.WithTimeout(l.t.Context(), 5*time.Second)
			_, err := n.Submit(ctx, fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n1"}})
			cancel()
			if err == nil {
				return time.Since(began)
			}
		}
		l.pass(10 * time.Millisecond)
	}
	l.t.Fatal("no write for a minute")
	return 0
}

// TestVoterCountsOnceItIsBack: however long a voter was away, one second after its return the
// cluster can lose another one and continues without a pause.
func TestVoterCountsOnceItIsBack(t *testing.T) {
	need.NotShort(t)
	for _, away := range []time.Duration{3 * time.Second, 43 * time.Second, 10 * time.Minute} {
		t.Run("stopped for "+away.String(), func(t *testing.T) {
			inLab(t, func(l *lab) {
				nodes := l.three()
				l.ends["n3"]()
				l.pass(away)
				l.goesOn(nodes[0], l.again("n3")[0])
			})
		})
		t.Run("cut off for "+away.String(), func(t *testing.T) {
			inLab(t, func(l *lab) {
				nodes := l.three()
				l.net.Partition([]string{"10.0.0.3"}, []string{"10.0.0.1", "10.0.0.2"})
				l.pass(away)
				l.net.HealAll()
				l.goesOn(nodes[0], nodes[2])
			})
		})
	}
}

// goesOn loses n2 a second from now: the other two must not need an election for the
// next write.
func (l *lab) goesOn(leader, back *Node) {
	l.t.Helper()
	l.pass(time.Second)
	l.ends["n2"]()
	if took := l.write(leader, back); took > leader.times.Election/2 {
		l.t.Errorf("no write for %v", took)
	}
}

// TestProgressTellsWhoIsBehind: a voter that is away is shown as silent and behind, and has
// caught up soon after its return. Only the leader knows this.
func TestProgressTellsWhoIsBehind(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.three()
		l.net.Partition([]string{"10.0.0.3"}, []string{"10.0.0.1", "10.0.0.2"})
		l.pass(time.Minute)
		for range 5 {
			l.write(nodes[0])
		}
		l.pass(time.Second)
		p := nodes[0].Progress()
		if here, away := p["n2"], p["n3"]; len(p) != 2 || here.Behind > 0 || here.Silent > time.Second || away.Behind < 5 || away.Silent < time.Minute {
			t.Errorf("with n3 away: %+v", p)
		}
		l.net.HealAll()
		l.pass(time.Second)
		if back := nodes[0].Progress()["n3"]; back.Behind > 0 || back.Silent > time.Second {
			t.Errorf("with n3 back: %+v", back)
		}
		if p := nodes[1].Progress(); p != nil {
			t.Errorf("a follower knows: %+v", p)
		}
	})
}

// TestStopsBesideSilentVoters: a node that is told to stop does not wait for others that do not
// answer, whether it leads or looks for a leader.
func TestStopsBesideSilentVoters(t *testing.T) {
	for name, parts := range map[string][][]string{
		"leads":     {{"10.0.0.1", "10.0.0.2"}, {"10.0.0.3"}},
		"campaigns": {{"10.0.0.1"}, {"10.0.0.2", "10.0.0.3"}},
	} {
		t.Run(name, func(t *testing.T) {
			inLab(t, func(l *lab) {
				n := l.whole()
				l.pass(3 * time.Second)
				l.net.Partition(parts...)
				l.pass(2 * time.Second)
				began := time.Now()
				l.ends["n1"]()
				if took := time.Since(began); took > n.times.Election+n.times.Tick {
					t.Errorf("it ended after %v", took)
				}
				l.net.HealAll()
			})
		})
	}
}
