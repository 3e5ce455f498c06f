package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// soon is how long the leader waits in these tests.
const soon = 2 * time.Minute

// pass lets time pass in the bubble, and what follows from it happen.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// build says what the nodes that start from now on know: the level of the previous release, or the newest.
func (l *lab) build(old bool, hold int) {
	l.config = func(c *Config) {
		if c.Hold, c.RaiseAfter = hold, soon; old {
			c.Level = new(release.PreviousLevel)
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
		if u, _ := n.Upgrade(); n.level() != release.PreviousLevel || u.Ready || len(u.Blocked) != 1 || u.Blocked[0].ID != "n3" {
			t.Fatalf("with n3 of the old build: level %d, %+v", n.level(), u)
		}
		l.renewed("n3")
		n, began := l.led("n1"), time.Now()
		pass(soon - 20*time.Second)
		if u, _ := n.Upgrade(); n.level() != release.PreviousLevel || !u.Ready || u.In == 0 {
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
		p := &tree.Program{Argv: []string{"a"}, FillsInstance: true} // needs the newest level
		_, err := n.Submit(l.t.Context(), fsm.Command{Type: fsm.TypeApplyTree, Tree: &tree.Spec{
			Name: "shop", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(),
			Children: []tree.ChildSpec{{ID: "a", RestartType: tree.Permanent, Program: p}},
		}})
		if text := fmt.Sprint(err); !strings.Contains(text, "n3 runs an older version") || !strings.Contains(text, "upgrade --finish`, after which no node can go back") {
			t.Errorf("a command of the next level, with an old node: %v", err)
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
		if u, _ := n.Upgrade(); n.level() != release.PreviousLevel || u.Ready || len(u.Held) != 3 {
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

// TestTooOldANodeIsRefused: the refusal names both versions. A newcomer must exit, and a member must not, because it may have children.
func TestTooOldANodeIsRefused(t *testing.T) {
	inLab(t, func(l *lab) {
		l.build(true, 0)
		n := l.leader()
		l.join(n)
		l.join(l.node("n2"))
		l.until("n2 is a member", func() bool { _, err := n.findNode("n2"); return err == nil })
		for _, tt := range []struct {
			id        string
			mustLeave bool
		}{{"n2", false}, {"n3", true}} {
			s := l.dial(tt.id, "n1")
			if err := s.Write(link.Up{Hello: &link.Hello{Node: l.self(tt.id), Level: 6}}); err != nil {
				t.Fatal(err)
			}
			d := l.recv(s)
			want := fmt.Sprintf("it runs version 0.7, the leader runs version %s, and the cluster is at level %d", release.Name(release.Level), n.level())
			if !strings.Contains(d.Refused, want) || d.Left != tt.mustLeave {
				t.Errorf("%s got %+v", tt.id, d)
			}
		}
		l.ends["n2"]()
		pass(time.Minute)
		if why, _ := n.leading.Load().whyBlocksUpgrade(&fsm.Node{Node: l.self("n2")}, Upgrade{}); !strings.Contains(why, "it ran version 0.7") {
			t.Errorf("the status says that n2 %s", why)
		}
		if _, err := n.findNode("n3"); err == nil {
			t.Error("the refused newcomer is in the state")
		}
	})
}
