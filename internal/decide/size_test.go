package decide

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// sized is a cluster at rest in which three of five children have a node, and the others fit nowhere.
type sized struct {
	state
	d *Decider
}

var sizes = []struct{ nodes, children int }{{10, 1000}, {1000, 1000}, {10, 100_000}, {1000, 100_000}}

func newSized(t testing.TB, nodes, children int) *sized {
	s := &sized{state{statetest.New(t)}, NewDecider(TimesOf(gossip.LAN))}
	cmds := []fsm.Command{{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}}}
	for i := range nodes {
		id := fmt.Sprint("n", i)
		cmds = append(cmds, fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: id, Name: id, Boot: "b1", BootSeq: 1}}})
	}
	s.Apply(cmds...)
	for i := range children / 200 {
		var needs tree.Placement
		if i%5 < 2 {
			needs.Memory, needs.Needs = 1, map[string]string{"disk": "tape"}
		}
		s.add(fmt.Sprint("t", i), 200, needs)
	}
	s.rest()
	return s
}

func (s *sized) add(name string, children int, p tree.Placement) {
	spec := statetest.Shop(make([]string, children)...)
	spec.Name = name
	for i := range spec.Children {
		spec.Children[i].ID, spec.Children[i].Placement = fmt.Sprint("c", i), p
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
}

// rest does what is due until no child is tried any more, and returns how many got a node.
func (s *sized) rest() (placed int) {
	for {
		before := s.d.backlog
		if cmds := s.ask(s.d); len(cmds) > 0 {
			if placed += len(cmds[0].Assign); len(cmds[0].Assign) > maxAssigns {
				s.T.Errorf("%d placements in one entry", len(cmds[0].Assign))
			}
			s.Apply(cmds...)
		} else if s.d.backlog == before {
			return placed
		}
	}
}

// each visits the kinds of the leader's work. Each can be repeated.
func (s *sized) each(visit func(name string, work func())) {
	visit("tick", func() { s.ask(s.d) })
	visit("commit", func() { s.M.View(func(v fsm.View) { s.d.NextOfTrees(v, s.Clock, nil) }) })
	s.add("new", 1, tree.Placement{ApartFrom: []string{"new"}})
	var b backlog
	s.M.View(func(v fsm.View) { b = backlog{newest: s.d.backlog.newest, roomAt: v.RoomAt()} })
	visit("place", func() {
		if s.d.backlog = b; len(s.ask(s.d)) != 1 {
			s.T.Error("the new child gets no node")
		}
	})
	visit("retry", func() {
		s.d.backlog.again = true
		s.ask(s.d)
	})
}

func BenchmarkNext(b *testing.B) {
	for _, size := range sizes {
		newSized(b, size.nodes, size.children).each(func(name string, work func()) {
			b.Run(fmt.Sprintf("%s/nodes=%d/children=%d", name, size.nodes, size.children), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					work()
				}
			})
		})
	}
}

// TestAllocationsDoNotGrow compares the smallest size with the largest.
func TestAllocationsDoNotGrow(t *testing.T) {
	need.NoRaceDetector(t, "it changes allocations")
	children := 100_000
	if testing.Short() {
		children = 5000
	}
	small := make(map[string]float64)
	newSized(t, 10, 1000).each(func(name string, work func()) { small[name] = testing.AllocsPerRun(50, work) })
	if small["tick"] != 0 || small["commit"] != 0 {
		t.Errorf("allocations while nothing is due: %v", small)
	}
	// A map of 1,000 nodes has more than one table, and Go has ready texts only for numbers below 100.
	more := map[string]float64{"place": 4, "retry": 4}
	newSized(t, 1000, children).each(func(name string, work func()) {
		if large := testing.AllocsPerRun(50, work); large > small[name]+more[name] {
			t.Errorf("%s: %v allocations, and %v in a small cluster", name, large, small[name])
		}
	})
}

// TestWaitingChildrenGetRoom: without any time passing, they are tried again when a node comes or a child ends.
func TestWaitingChildrenGetRoom(t *testing.T) {
	s := newSized(t, 2, 3000)
	tape := map[string]string{"disk": "tape"}
	s.Node("tape", tape)
	s.add("first", 1, tree.Placement{Needs: tape, CPU: 4000})
	s.add("second", 1, tree.Placement{Needs: tape, CPU: 4000})
	if placed := s.rest(); placed != 1201 {
		t.Fatalf("%d children got the new node, want 1,201", placed)
	}
	end := tree.ChildEvent{Path: "first/c0", Type: tree.EventExited, Reason: tree.ExitError, Code: 1}
	s.M.View(func(v fsm.View) { _, o, _ := v.Order(end.Path); end.Epoch = o.Epoch })
	s.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{end}})
	if placed := s.rest(); placed != 1 {
		t.Errorf("%d children got the room of one that has failed", placed)
	}
}
