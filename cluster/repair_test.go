package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// damage makes a replica differ, as a bit that flips in memory does.
func damage(n *Node) { n.rep.m.Raise(0) }

// TestDivergedFollower: a follower finds out that its replica differs, soon has the leader's
// state even if nothing else happens, and reports the difference. No node stops.
func TestDivergedFollower(t *testing.T) {
	inLab(t, func(l *lab) {
		x := newTrio(l)
		damage(x.nodes[1])
		x.work(25)
		x.until("it is reported and repaired", func() bool { return x.nodes[1].Differed()["n2"] != "" && x.equal() })
		if x.leads() != x.nodes[0] || len(x.halted()) > 0 {
			t.Errorf("halted: %v; the leader was replaced: %v", x.halted(), x.leads() != x.nodes[0])
		}
		x.until("the leader tells of it", func() bool { return strings.Contains(x.nodes[0].Differed()["n2"], "generation: 1000 here, 1 there") })
		x.until("the comparison says so", func() bool { return x.nodes[1].Machine().Agreed() > 0 })
		x.untilSaved(x.nodes[1])
	})
}

// untilSaved waits until the disk of a node has the state that it was copied.
func (x *trio) untilSaved(n *Node) {
	x.t.Helper()
	x.until("the copied state is on the disk", func() bool {
		metas, err := n.cfg.Store.Snapshots().List()
		return err == nil && len(metas) > 0
	})
	m, err := Replay(n.cfg.Store)
	if err != nil {
		x.t.Fatal(err)
	}
	if _, want, _ := x.nodes[0].Machine().Hash(); want == "" {
		x.t.Fatal("no hash")
	} else if _, got, _ := m.Hash(); got != want {
		x.t.Error("what the disk holds leads to another state")
	}
}

// TestDivergedLeader: a leader whose replica differs hands over, and gets the state of its
// successor.
func TestDivergedLeader(t *testing.T) {
	inLab(t, func(l *lab) {
		x := newTrio(l)
		damage(x.nodes[0])
		x.work(25)
		x.until("another leads", func() bool { n := x.leads(); return n != nil && n != x.nodes[0] })
		x.until("all are equal", x.equal)
		x.work(25)
		if len(x.halted()) > 0 {
			t.Errorf("halted: %v", x.halted())
		}
	})
}

// TestRestartWhileItDiffers: a node that stops before its state is repaired finds the
// difference again, and has saved no wrong state.
func TestRestartWhileItDiffers(t *testing.T) {
	inLab(t, func(l *lab) {
		x := newTrio(l)
		x.deaf = true
		damage(x.nodes[1])
		x.work(25)
		x.until("the follower learns it", func() bool { return x.nodes[1].Machine().Odd() != nil })
		if err := x.nodes[1].raft.Snapshot().Error(); err == nil {
			t.Error("a state that differs was saved")
		}
		l.ends["n2"]()
		x.deaf = false
		x.again(1)
		x.work(25)
		x.until("all are equal", x.equal)
	})
}

// TestNoMajority: two voters differ and the third is away. The leader makes no decisions and
// says so, but renews the leases of existing sessions. When the third voter is back, everything
// continues.
func TestNoMajority(t *testing.T) {
	for _, diverged := range []int{0, 1} {
		inLab(t, func(l *lab) {
			x := newTrio(l)
			x.work(25)
			l.ends["n3"]()
			damage(x.nodes[diverged])
			x.work(25)
			x.until("nobody decides", func() bool { return x.nodes[0].NoMajority() != nil && x.nodes[1].NoMajority() != nil })
			_, err := x.leads().Submit(x.t.Context(), fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n2", On: true}})
			if !errors.Is(err, ErrNoMajority) {
				t.Errorf("n%d differs: a request got %v", diverged+1, err)
			}
			index := appliedIndexOf(x.nodes[0].Machine())
			time.Sleep(3 * time.Minute)
			if now := appliedIndexOf(x.nodes[0].Machine()); now > index+4 {
				t.Errorf("%d entries in 3 minutes in which nothing is decided", now-index)
			}
			x.again(2)
			x.until("all are equal", x.equal)
			if x.nodes[0].NoMajority() != nil || len(x.halted()) > 0 {
				t.Errorf("no majority: %v, halted: %v", x.nodes[0].NoMajority(), x.halted())
			}
			x.work(5)
		})
	}
}

// TestLeasesWithoutMajority: while no decisions are made, an exclusive child keeps running, in
// the present session of its node and in the next one.
func TestLeasesWithoutMajority(t *testing.T) {
	inLab(t, func(l *lab) {
		x := newTrio(l)
		s := l.tenant("n4")
		shop := statetest.Shop("a")
		shop.Children[0].Placement.Nodes, shop.Exclusive = []string{"n4"}, true
		x.submit(fsm.Command{Type: fsm.TypeApplyTree, Tree: shop})
		d := l.recv(s)
		if len(d.Orders) != 1 {
			x.t.Fatalf("n4 got %+v", d)
		}
		ref := d.Orders[0].Ref
		l.ends["n3"]()
		damage(x.nodes[1])
		x.work(1)
		at := int64(1)
		renew := func() {
			l.renew(s, at)
			if d := l.recv(s); d.Grant != at {
				x.t.Fatalf("no majority: %v; a renewal of %d was answered by %+v", x.nodes[0].NoMajority(), at, d)
			}
			at++
		}
		for x.nodes[0].NoMajority() == nil {
			if renew(); at > 100 {
				x.t.Fatal("they decide on")
			}
			time.Sleep(time.Second)
		}
		renew()
		s = l.dial("n4", "n1")
		hello := &link.Hello{Node: l.self("n4"), Level: fsm.MaxLevel, Lives: []link.Life{{Ref: ref, Up: true}}}
		if err := s.Write(link.Up{Hello: hello}); err != nil {
			x.t.Fatal(err)
		}
		if d := l.recv(s); !d.Full || len(d.Orders) != 1 || d.Orders[0].Ref != ref {
			x.t.Errorf("a new session began with %+v", d)
		}
		renew()
	})
}

// TestRestoreEndsNoMajority: the state of one node replaces that of all.
func TestRestoreEndsNoMajority(t *testing.T) {
	inLab(t, func(l *lab) {
		x := newTrio(l)
		x.work(25)
		for i, n := range x.nodes[1:] {
			for range i + 1 {
				damage(n)
			}
		}
		x.work(1)
		time.Sleep(checksumAfter)
		x.until("nobody decides", func() bool { return x.nodes[2].NoMajority() != nil })
		if err := x.leads().Transfer(x.t.Context(), "n2"); err != nil {
			t.Fatal(err)
		}
		x.until("n2 leads", func() bool { return x.leads() == x.nodes[1] })
		saved, err := x.nodes[1].SaveSnapshot(x.t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if err := x.nodes[1].RestoreSnapshot(x.t.Context(), saved); err != nil {
			t.Fatal(err)
		}
		x.until("all are equal", x.equal)
		x.nodes[0].Machine().View(func(v fsm.View) {
			if v.Generation() <= 1000 {
				t.Errorf("the generation is %d: not the state of n2", v.Generation())
			}
		})
		x.work(25)
		synctest.Wait()
	})
}

// TestAllDiffer from what a majority once had, as after an upgrade of all nodes to a build that
// decides differently. They agree with each other, so they continue.
func TestAllDiffer(t *testing.T) {
	inLab(t, func(l *lab) {
		x := newTrio(l)
		x.work(25)
		for _, n := range x.nodes {
			n.rep.m.Convict(&fsm.Diverged{Index: 1, Ours: "a", Theirs: "b"})
			n.rep.requestRepair()
		}
		x.until("they go on", x.equal)
		x.work(5)
		if got := fmt.Sprint(x.halted()); got != "[]" {
			t.Errorf("halted: %s", got)
		}
	})
}

// TestKeepLeased: while no decisions are made, a node that reconnects keeps its exclusive
// children if the state has them there. It gets no order for anything that it does not hold
// already.
func TestKeepLeased(t *testing.T) {
	st := statetest.New(t)
	st.Node("n1", nil)
	shop := statetest.Shop("a", "b")
	shop.Exclusive = true
	st.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: shop})
	st.Apply(due(st, map[string]decide.Seen{"n1": {Session: true, Leased: true}})...)
	var refs []tree.Ref
	st.M.View(func(v fsm.View) {
		for _, o := range v.Orders("n1") {
			refs = append(refs, o.Ref)
		}
	})
	if len(refs) == 0 {
		t.Fatal("nothing is ordered")
	}
	for name, tt := range map[string]struct {
		node  string
		lives []tree.Ref
		want  int
	}{
		"all it was told to run":      {"n1", refs, len(refs)},
		"one of them":                 {"n1", refs[:1], 1},
		"nothing":                     {"n1", nil, 0},
		"what is not there any more":  {"n1", []tree.Ref{refs[0], {Path: refs[0].Path, Epoch: 1}}, 0},
		"a node that nobody knows of": {"n9", refs, 0},
	} {
		l := &leader{n: &Node{rep: &replica{m: st.M}}}
		var hello link.Hello
		for _, ref := range tt.lives {
			hello.Lives = append(hello.Lives, link.Life{Ref: ref})
		}
		c := &contact{session: newSession(nil, nil, hello)}
		l.admitWhileHalted(tt.node, c)
		if out := c.session.takeOutbox(); len(out.orders) != tt.want || c.admitted != (tt.want > 0) || out.full != c.admitted {
			t.Errorf("%s: admitted %v, %d orders, want %d", name, c.admitted, len(out.orders), tt.want)
		}
	}
}
