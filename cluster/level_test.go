package cluster

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// soon is how long the leader waits in these tests.
const soon = 2 * time.Minute

// pass lets time pass in the bubble, and what follows from it happen.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// build says what the nodes that start from now on know: level 0 only, or all of it.
func (l *lab) build(old bool, hold int) {
	l.config = func(c *Config) {
		if c.Hold, c.RaiseAfter = hold, soon; old {
			c.Level = new(int)
		}
	}
}

// renewed starts a node again, and puts it in session.
func (l *lab) renewed(id string) *Node {
	l.ends[id]()
	n := l.node(id)
	l.join(n)
	return n
}

// led has a node lead, and waits until the others are in session with it.
func (l *lab) led(by string) *Node {
	l.t.Helper()
	n := l.nodes[by]
	for range 1000 {
		if u, ok := n.Upgrade(); ok && !strings.Contains(formatBlockers(u.Blocked), "not there") {
			return n
		}
		for id, other := range l.nodes {
			if id != by && other.Leads() {
				_ = other.Transfer(l.t.Context(), by)
			}
		}
		pass(100 * time.Millisecond)
	}
	l.t.Fatalf("%s never leads all nodes", by)
	return nil
}

// TestANewClusterHasTheNewestLevel at once, because no older node is in it.
func TestANewClusterHasTheNewestLevel(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.whole()
		if u, ok := n.Upgrade(); !ok || u.Level != fsm.MaxLevel || u.Next != u.Level {
			t.Errorf("it is at level %+v", u)
		}
	})
}

// TestTheLevelRisesOnceAllKnowIt: not before the last node is upgraded, and then only after the
// time in which somebody may want to go back.
func TestTheLevelRisesOnceAllKnowIt(t *testing.T) {
	need.NotShort(t)
	inLab(t, func(l *lab) {
		l.build(true, 0)
		l.whole()
		l.build(false, 0)
		l.renewed("n1")
		l.renewed("n2")
		n := l.led("n1")
		pass(2 * soon)
		if u, _ := n.Upgrade(); n.level() != 0 || u.Ready || len(u.Blocked) != 1 || u.Blocked[0].ID != "n3" {
			t.Fatalf("with n3 of the old build: level %d, %+v", n.level(), u)
		}
		l.renewed("n3")
		n, began := l.led("n1"), time.Now()
		pass(soon - 20*time.Second)
		if u, _ := n.Upgrade(); n.level() != 0 || !u.Ready || u.In == 0 {
			t.Errorf("%v after the last upgrade: level %d, %+v", time.Since(began), n.level(), u)
		}
		pass(30 * time.Second)
		hashes := make(map[string]bool)
		for _, n := range l.nodes {
			_, hash, err := n.Machine().Hash()
			if hashes[hash] = true; err != nil || n.level() != fsm.MaxLevel {
				t.Errorf("%s is at level %d, %v", n.cfg.Self.ID, n.level(), err)
			}
		}
		if len(hashes) != 1 {
			t.Errorf("replicas differ: %v", hashes)
		}
	})
}

// TestFinishUpgrade: it raises the level at once and overrides --hold, but fails if a node is
// too old or away.
func TestFinishUpgrade(t *testing.T) {
	need.NotShort(t)
	inLab(t, func(l *lab) {
		l.build(true, 0)
		l.whole()
		l.build(false, fsm.MaxLevel)
		l.renewed("n1")
		l.renewed("n2")
		pass(2 * soon) // all have a session
		n := l.led("n1")
		if _, err := n.FinishUpgrade(l.t.Context(), ""); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), "n3 runs an older version") {
			t.Errorf("with an old node: %v", err)
		}
		l.net.Partition([]string{"10.0.0.3"}, []string{"10.0.0.1", "10.0.0.2"})
		pass(time.Minute)
		if _, err := n.FinishUpgrade(l.t.Context(), ""); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), "leave n3") {
			t.Errorf("with a node away: %v", err)
		}
		l.net.HealAll()
		l.renewed("n3")
		pass(2 * soon)
		n = l.led("n1")
		if u, _ := n.Upgrade(); n.level() != 0 || u.Ready || len(u.Held) != 3 {
			t.Errorf("held: level %d, %+v", n.level(), u)
		}
		level, err := n.FinishUpgrade(l.t.Context(), "")
		if err != nil || level != fsm.MaxLevel || n.level() != level {
			t.Errorf("finished: level %d, %v", level, err)
		}
		if again, err := n.FinishUpgrade(l.t.Context(), ""); err != nil || again != level {
			t.Errorf("finished again: level %d, %v", again, err)
		}
	})
}

// TestTheLevelThatAllKnow is the next one, even if the leader knows a higher one.
func TestTheLevelThatAllKnow(t *testing.T) {
	inLab(t, func(l *lab) {
		l.build(true, 0)
		l.join(l.leader())
		pass(time.Second) // the cluster records its first node at level 0
		newest := fsm.MaxLevel + 1
		l.config = func(c *Config) { c.Level = &newest }
		n := l.renewed("n1")
		l.until("it leads again", n.Leads)
		l.build(false, 0)
		l.join(l.node("n2"))
		pass(10 * time.Second)
		if u, _ := n.Upgrade(); u.Next != fsm.MaxLevel || !u.Ready {
			t.Errorf("next is %+v", u)
		}
	})
}

// TestTooOldANodeIsToldWhy: it is refused, with the reason.
func TestTooOldANodeIsToldWhy(t *testing.T) {
	inLab(t, func(l *lab) {
		l.leader()
		s := l.dial("n2", "n1")
		self := l.self("n2")
		self.Version = "042555e"
		if err := s.Write(link.Up{Hello: &link.Hello{Node: self}}); err != nil {
			t.Fatal(err)
		}
		if d := l.recv(s); !strings.Contains(d.Refused, "runs 042555e") || !strings.Contains(d.Refused, "newer selfware-node") {
			t.Errorf("an old node was told %+v", d)
		}
	})
}

// TestSeveralTreesWaitForTheLevel: while an older node may be in the cluster, trees are changed one
// by one, and the log gets nothing that it does not know.
func TestSeveralTreesWaitForTheLevel(t *testing.T) {
	inLab(t, func(l *lab) {
		l.build(true, 0)
		n := l.leader()
		both := fsm.Command{Type: fsm.TypeBatch, Batch: []fsm.Command{{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a")}}}
		want := "a change of several trees at once needs level 1, and the cluster is at level 0"
		if _, err := n.Submit(l.t.Context(), both); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if _, err := apply(n, statetest.Shop("a"), ""); err != nil {
			t.Errorf("a single tree: %v", err)
		}
	})
}
