package simtest

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// liveEdits are done to a tree of five one after another.
var liveEdits = []struct {
	what string
	do   func([]tree.ChildSpec) []tree.ChildSpec
}{
	{"add", func(c []tree.ChildSpec) []tree.ChildSpec {
		return slices.Insert(c, 2, fleetTree("v1").Children[5])
	}},
	{"remove", func(c []tree.ChildSpec) []tree.ChildSpec { return slices.Delete(c, 0, 1) }},
	{"reorder", func(c []tree.ChildSpec) []tree.ChildSpec { slices.Reverse(c); return c }},
	{"change one", func(c []tree.ChildSpec) []tree.ChildSpec {
		c[1].Program.Argv = []string{"sim", "v2"}
		return c
	}},
}

// TestEditsOverLeaders: the agent that leads dies while its tree is edited. All children that
// the edit does not concern live on, those of its machine and of ordered groups too.
func TestEditsOverLeaders(t *testing.T) {
	editedWhile(t, []tree.Strategy{tree.RestForOne, tree.OneForAll, tree.OneForOne}, func(s *sim, _ int) (lost string) {
		m := s.leader()
		m.killAgent()
		time.Sleep(100 * time.Millisecond)
		m.boot()
		return ""
	})
}

// TestEditsOfLostMachines: a machine dies while the tree is edited, the leader's or another.
// Its children run elsewhere as the edit says, and all others that it does not concern live
// on.
func TestEditsOfLostMachines(t *testing.T) {
	editedWhile(t, []tree.Strategy{tree.OneForOne, tree.OneForOne}, func(s *sim, i int) (lost string) {
		m := s.leader()
		if i%2 == 1 {
			m = s.followers()[0]
		}
		m.crash()
		s.waitUntil(10*time.Second, "all run elsewhere", func() bool { s.oracle.checkNewEvents(); return s.client.idle() && s.whyChildrenUnsettled() == "" })
		m.boot()
		return m.id
	})
}

// editedWhile edits a tree of each strategy in every way, while something happens that may
// cost the children of one machine their lives.
func editedWhile(t *testing.T, strategies []tree.Strategy, happens func(s *sim, edit int) (lost string)) {
	t.Helper()
	unanswered := 0
	for seed, strategy := range strategies {
		bubble(t, options{seed: uint64(seed) + 1, nodes: 3, profile: gossip.LAN, verbose: verbose()}, func(s *sim) {
			r, spec := chanceOf(uint64(seed)), fleetTree("v1")
			spec.Strategy, spec.Update, spec.Children = strategy, nil, spec.Children[:5]
			s.formCluster()
			s.apply(spec)
			s.waitUntilSettled(20 * time.Second)
			for i, edit := range liveEdits {
				var next tree.Spec
				copySpec(spec, &next)
				next.Children = edit.do(next.Children)
				before := s.everyWorker()
				answer := s.client.send(fsm.Command{Type: fsm.TypeApplyTree, Tree: &next})
				time.Sleep(r.between(0, 2*time.Millisecond))
				unanswered += 1 - len(answer)
				lost := happens(s, i)
				if a := <-answer; a.err != nil {
					s.failf("%s: %v", edit.what, a.err)
				}
				s.waitUntilSettled(30 * time.Second)
				s.checkPromises()
				was, is := childrenByPath(spec), childrenByPath(next)
				kept := s.liveOn(before, func(c tree.Status) bool {
					return c.Node == lost || is[c.Path] == nil || !reflect.DeepEqual(is[c.Path].Program, was[c.Path].Program)
				})
				if kept == 0 {
					s.failf("%s: nobody lives on, so nothing is shown", edit.what)
				}
				spec = next
			}
			if n := s.versions(); n["v1"] != 4 || n["v2"] != 1 {
				s.failf("one of five children was changed, and %v run", n)
			}
			s.fillOutcome(&outcome{})
		})
	}
	if unanswered == 0 {
		t.Error("no edit was under way when something happened: nothing is shown")
	}
}
