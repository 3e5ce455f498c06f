package decide

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
)

// state is one that is asked what follows from it.
type state struct{ *statetest.State }

func newState(t *testing.T) *state { return &state{statetest.New(t)} }

func (s *state) next(in inputs) (cmds []fsm.Command) {
	s.M.View(func(v fsm.View) { cmds = NewDecider(TimesOf(gossip.LAN)).dueCommands(v, in) })
	return cmds
}

// ask asks a Decider that keeps its memory.
func (s *state) ask(d *Decider) (cmds []fsm.Command) {
	s.M.View(func(v fsm.View) { cmds = d.Next(v, s.Clock, nil) })
	return cmds
}

func TestNextDeclaresLostBeforeItPlaces(t *testing.T) {
	s := newState(t)
	s.Node("n1", nil)
	s.Node("n2", nil)
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a", "b")})
	dead := Seen{Silent: time.Minute, Dead: true, DeadFor: time.Minute}
	cmds := s.next(inputs{seen: map[string]Seen{"n1": dead, "n2": {Session: true}}})
	if len(cmds) != 1 || cmds[0].Type != fsm.TypeNodeLost || *cmds[0].Node != (fsm.NodeRef{ID: "n1", Boot: "b1", Reason: cmds[0].Node.Reason, Apart: true}) {
		t.Fatalf("with a dead node and children to place: %+v", cmds)
	}
	if again := s.next(inputs{seen: map[string]Seen{"n1": dead}}); len(again) != 1 {
		t.Errorf("before it is in the state it is not proposed again: %+v", again)
	}
	s.Apply(cmds...)
	cmds = s.next(inputs{seen: map[string]Seen{"n1": dead, "n2": {Session: true}}})
	if len(cmds) != 1 || cmds[0].Type != fsm.TypeAssign || len(cmds[0].Assign) != 2 {
		t.Fatalf("after the loss: %+v", cmds)
	}
	for _, a := range cmds[0].Assign {
		if a.Node != "n2" || a.Why == "" {
			t.Errorf("%+v, want n2 and why", a)
		}
	}
	s.Apply(cmds...)
	if cmds := s.next(inputs{}); len(cmds) != 0 {
		t.Errorf("with nothing to do: %+v", cmds)
	}
}

func TestNextKnowsNothingOfUnheardNodes(t *testing.T) {
	s := newState(t)
	s.Node("n1", nil)
	if cmds := s.next(inputs{seen: map[string]Seen{}}); len(cmds) != 0 {
		t.Errorf("a node without signs: %+v", cmds)
	}
}

// TestNextLeavesAPausedNodeAlone: a paused node may be silent, and is only lost if none of its
// processes is left. When its time is over, the pause ends, and the node is treated like any
// other.
func TestNextLeavesAPausedNodeAlone(t *testing.T) {
	s := newState(t)
	s.Node("n1", nil)
	s.Apply(fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: "n1", For: time.Hour}})
	silent := Seen{Silent: time.Minute, Dead: true, DeadFor: time.Minute}
	off := Seen{Gone: time.Minute, Stayed: true, Refused: true}
	if cmds := s.next(inputs{seen: map[string]Seen{"n1": silent}}); len(cmds) != 0 {
		t.Errorf("silent: %+v", cmds)
	}
	if cmds := s.next(inputs{seen: map[string]Seen{"n1": off}}); len(cmds) != 1 || cmds[0].Type != fsm.TypeNodeLost {
		t.Errorf("off: %+v", cmds)
	}
	s.Clock = time.Hour
	s.Apply(s.next(inputs{now: s.Clock, seen: map[string]Seen{"n1": silent}})...)
	if cmds := s.next(inputs{now: s.Clock, seen: map[string]Seen{"n1": silent}}); len(cmds) != 1 || cmds[0].Type != fsm.TypeNodeLost {
		t.Errorf("when the time was over: %+v", cmds)
	}
}

func TestNextStartsFailedTreesAgain(t *testing.T) {
	s := newState(t)
	s.Node("n1", nil)
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a")})
	s.Apply(s.next(inputs{})...)
	var epoch tree.Epoch
	s.M.View(func(v fsm.View) { c, _ := v.Tree("shop").Child("shop/a"); epoch = c.Epoch })
	s.Clock = 5 * time.Second
	s.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
		{Path: "shop/a", Epoch: epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1},
	}})
	if cmds := s.next(inputs{now: 15*time.Second - 1}); len(cmds) != 0 {
		t.Errorf("before its time: %+v", cmds)
	}
	cmds := s.next(inputs{now: 15 * time.Second})
	if len(cmds) != 1 || cmds[0].Verb == nil || cmds[0].Verb.Path != "shop" || cmds[0].By != tree.RetryBy {
		t.Fatalf("at its time: %+v", cmds)
	}
	s.Clock = 15 * time.Second
	s.Apply(cmds...)
	if cmds := s.next(inputs{now: 20 * time.Second}); len(cmds) != 1 || cmds[0].Type != fsm.TypeAssign {
		t.Errorf("after it began again: %+v", cmds)
	}
}

func TestAssignAndExplain(t *testing.T) {
	s := newState(t)
	s.Node("n1", map[string]string{"disk": "ssd"})
	s.Node("n2", nil)
	spec := statetest.Shop("a", "b", "c")
	spec.Children[0].Placement.Needs = map[string]string{"disk": "ssd"}
	spec.Children[1].Placement.ApartFrom = []string{"shop/a"}
	spec.Children[2].Placement.Needs = map[string]string{"disk": "tape"}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
	s.M.View(func(v fsm.View) {
		assigns := new(Decider).assignWaitingRuns(v, inputs{})
		var got []string
		for _, a := range assigns {
			got = append(got, a.Path+" "+a.Node)
		}
		if slices.Sort(got); !slices.Equal(got, []string{"shop/a n1", "shop/b n2"}) {
			t.Errorf("assigned %v", got)
		}
		if r, ok := Explain(v, "shop/c"); !ok || r.Node != "" || len(r.Refusals) != 2 {
			t.Errorf("why c waits: %v %+v", ok, r)
		}
		if r, ok := Explain(v, "shop/a"); !ok || !strings.Contains(r.Why, "will go to n1") {
			t.Errorf("where a goes: %v %+v", ok, r)
		}
		for _, path := range []string{"shop", "shop/nobody", "other/a"} {
			if _, ok := Explain(v, path); ok {
				t.Errorf("%s waits for nothing", path)
			}
		}
	})
	s.Apply(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n1", On: true}})
	s.M.View(func(v fsm.View) {
		for _, a := range new(Decider).assignWaitingRuns(v, inputs{}) {
			if a.Node == "n1" {
				t.Errorf("%s goes to a node that is draining", a.Path)
			}
		}
		if r, _ := Explain(v, "shop/a"); !strings.Contains(fmt.Sprint(r), "draining") {
			t.Errorf("why a waits: %+v", r)
		}
	})
}

// TestRegressionBehindThoseThatFitNowhere: under the overload of jepsen-lite a child whose node
// was killed never got another one, because more children than fit into one entry waited before
// it for a node that did not exist.
func TestRegressionBehindThoseThatFitNowhere(t *testing.T) {
	s := newState(t)
	s.Node("n1", nil)
	var ids []string
	for i := range 2*maxAssigns + 1 {
		ids = append(ids, fmt.Sprint("x", i))
	}
	stuck := statetest.Shop(ids...)
	stuck.Name = "stuck"
	for i := range stuck.Children {
		stuck.Children[i].Placement.Needs = map[string]string{"disk": "tape"}
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: stuck})
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a")})
	d := NewDecider(TimesOf(gossip.LAN))
	for turn := range 3 {
		cmds := s.ask(d)
		if len(cmds) == 1 && len(cmds[0].Assign) == 1 && cmds[0].Assign[0].Path == "shop/a" {
			return
		}
		if len(cmds) > 0 {
			t.Fatalf("turn %d: %+v", turn, cmds)
		}
	}
	t.Error("nobody looks at what waits behind those that fit nowhere")
}

// TestInTurn: each waiting request is returned once per round, and no window is too large.
func TestInTurn(t *testing.T) {
	for _, n := range []int{0, 1, maxAssigns, maxAssigns + 1, 3 * maxAssigns, 3*maxAssigns + 7} {
		seen := make(map[string]int)
		reqs := make([]tree.Ref, n)
		var b backlog
		for i := range reqs {
			reqs[i].Path = fmt.Sprintf("%04d", i)
			b.markTried(reqs[i])
		}
		for range 10 { // one change, so one round
			some := slices.Concat(b.nextBatch(reqs, 1))
			if len(some) > maxAssigns {
				t.Errorf("%d at once", len(some))
			}
			for _, r := range some {
				seen[r.Path]++
			}
		}
		for path, times := range seen { // order-free: each by itself
			if times != 1 {
				t.Errorf("of %d, %s had %d turns", n, path, times)
			}
		}
		if len(seen) != n {
			t.Errorf("%d of %d had a turn", len(seen), n)
		}
	}
}

// TestMoveToWhereItDoesNotFit: a child that an operator moves to a node which cannot take it
// goes elsewhere. It must not stay down.
func TestMoveToWhereItDoesNotFit(t *testing.T) {
	for name, spoil := range map[string]func(s *state){
		"apart": func(*state) {},
		"lost": func(s *state) {
			s.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "n1", Boot: "b1", Reason: "test"}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newState(t)
			s.Node("n1", map[string]string{"disk": "ssd"})
			s.Node("n2", nil)
			s.Node("n3", nil)
			spec := statetest.Shop("a", "b")
			spec.Children[0].Placement.Nodes = []string{"n1"}
			spec.Children[1].Placement.ApartFrom = []string{"shop/a"}
			s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
			s.Apply(s.next(inputs{})...)
			s.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "move", Path: "shop/b", To: "n1"}})
			s.stopped("shop/b")
			spoil(s)
			s.M.View(func(v fsm.View) {
				r, waits := Explain(v, "shop/b")
				if !waits || r.Node == "" || !strings.Contains(r.Why, "asked for") {
					t.Errorf("why: %v %+v", waits, r)
				}
				assigns := new(Decider).assignWaitingRuns(v, inputs{})
				i := slices.IndexFunc(assigns, func(a tree.Assign) bool { return a.Path == "shop/b" })
				if i < 0 || assigns[i].Node == "n1" || !strings.Contains(assigns[i].Why, "; instead: ") {
					t.Errorf("assigned %+v", assigns)
				}
			})
		})
	}
}

// stopped reports the end that a move waits for.
func (s *state) stopped(path string) {
	s.T.Helper()
	var ev tree.ChildEvent
	s.M.View(func(v fsm.View) {
		if _, o, ok := v.Order(path); ok && o.Action == tree.Halt {
			ev = tree.ChildEvent{Path: path, Epoch: o.Epoch, Type: tree.EventExited, Reason: tree.ExitKilled}
		}
	})
	if ev.Path == "" {
		s.T.Fatalf("%s is not told to stop", path)
	}
	s.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{ev}})
}

func TestNextAdvancesRollouts(t *testing.T) {
	s := newState(t)
	s.Node("n1", nil)
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Rolling("v1", "a", "b")})
	s.Apply(s.next(inputs{})...)
	if cmds := s.next(inputs{now: time.Hour}); len(cmds) != 0 {
		t.Errorf("without a rollout: %+v", cmds)
	}
	s.Clock = time.Hour
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Rolling("v2", "a", "b")})
	if cmds := s.next(inputs{now: time.Hour + time.Minute - 1}); len(cmds) != 0 {
		t.Errorf("before the deadline: %+v", cmds)
	}
	cmds := s.next(inputs{now: time.Hour + time.Minute})
	if len(cmds) != 1 || cmds[0].Verb == nil || *cmds[0].Verb != (fsm.Verb{Verb: fsm.VerbAdvance, Path: "shop"}) {
		t.Fatalf("at the deadline: %+v", cmds)
	}
	s.Clock += time.Minute
	s.Apply(cmds...)
	s.M.View(func(v fsm.View) {
		if r, ok := v.Tree("shop").Rollout(); !ok || r.Phase != tree.RolloutReverting {
			t.Errorf("after it: %+v", r)
		}
	})
}

func TestPatientProfileWaitsForAnOutage(t *testing.T) {
	deadFor := func(d time.Duration) Seen { return Seen{Silent: d, Dead: true, DeadFor: d} }
	for _, c := range []struct {
		seen   Seen
		isLost bool
	}{
		{deadFor(18*time.Second - 1), false},
		{deadFor(18 * time.Second), true},
		{Seen{Worker: true, Silent: 20*time.Second - 1}, false},
		{Seen{Worker: true, Silent: 20 * time.Second}, true},
		{Seen{Gone: 250 * time.Millisecond, Stayed: true, Refused: true}, true},
		{Seen{Bye: true, Returns: true, Gone: 18*time.Second - 1}, false},
		{Seen{Bye: true, Returns: true, Gone: 18 * time.Second}, true},
	} {
		s := newState(t)
		s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
		s.Node("n1", nil)
		s.M.View(func(v fsm.View) {
			cmds := NewDecider(TimesOf(gossip.Patient)).Next(v, 0, map[string]Seen{"n1": c.seen})
			if slices.ContainsFunc(cmds, func(cmd fsm.Command) bool { return cmd.Type == fsm.TypeNodeLost }) != c.isLost {
				t.Errorf("%+v: %+v", c, cmds)
			}
		})
	}
}
