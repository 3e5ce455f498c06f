package cluster

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// obedient is a node that does at once what it is told, and notes what it runs when.
type obedient struct {
	l     *lab
	s     *link.Stream
	seq   uint64
	lives map[tree.Ref]bool
	began map[string]time.Time // path and version
}

func (o *obedient) obey(d link.Down) {
	for _, order := range d.Orders {
		ev := tree.ChildEvent{Path: order.Path, Epoch: order.Epoch, Type: tree.EventStarted, PID: 5}
		switch {
		case order.Action == tree.Halt:
			ev.Type, ev.Reason, ev.Ordered = tree.EventExited, tree.ExitNormal, true
		case o.lives[order.Ref]:
			continue
		default:
			o.lives[order.Ref] = true
			o.began[order.Path+" "+order.Program.Argv[0]] = time.Now()
		}
		o.seq++
		if err := o.s.Write(link.Up{Seq: o.seq, Events: []tree.ChildEvent{ev}}); err != nil {
			o.l.t.Fatal(err)
		}
	}
}

// TestLeaderAdvancesRollouts: only the leader's clock advances a rolling update, when min_ready
// has passed and not much later.
func TestLeaderAdvancesRollouts(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.leader()
		o := &obedient{l: l, s: l.dial("n2", "n1"), lives: make(map[tree.Ref]bool), began: make(map[string]time.Time)}
		l.hello(o.s, "n2")
		o.obey(l.recv(o.s))
		for _, version := range []string{"v1", "v2"} {
			if _, err := apply(n, statetest.Rolling(version, "a", "b", "c"), ""); err != nil {
				t.Fatal(err)
			}
			for o.began["shop/c "+version].IsZero() {
				o.obey(l.recv(o.s))
			}
		}
		for _, pair := range [][2]string{{"shop/a", "shop/b"}, {"shop/b", "shop/c"}} {
			took := o.began[pair[1]+" v2"].Sub(o.began[pair[0]+" v2"])
			if took < 10*time.Second || took > 10*time.Second+4*n.times.Tick {
				t.Errorf("%s begins %v after %s, want 10 s and little more", pair[1], took, pair[0])
			}
		}
		over := false
		for end := time.Now().Add(12 * time.Second); !over; <-time.After(100 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatal("after all that the rollout is not over")
			}
			n.Machine().View(func(v fsm.View) {
				_, under := v.Tree("shop").Rollout()
				over = !under
			})
		}
	})
}
