package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
)

// relabel restarts a node with other labels.
func (s *state) relabel(name string, labels map[string]string) {
	s.T.Helper()
	up := &fsm.NodeUp{Node: link.Node{ID: name, Name: name, Boot: "b2", BootSeq: 2, Labels: labels, CPU: 4000, Memory: 8 << 30}}
	s.M.View(func(v fsm.View) {
		for _, o := range v.Orders(name) {
			up.Lives = append(up.Lives, o.Ref)
		}
	})
	s.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: up})
}

// TestChildrenLeaveANodeThatLostTheirLabel: they move once another node fits, and until then go on
// where they are. Those that do not need the label stay, and so do paused ones.
func TestChildrenLeaveANodeThatLostTheirLabel(t *testing.T) {
	s := newState(t)
	s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 1}})
	ssd := map[string]string{"disk": "ssd"}
	s.Node("n1", ssd)
	spec := statetest.Shop("a", "b", "c", "d")
	for i := range 3 {
		spec.Children[i].Placement.Needs = ssd
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
	s.Apply(s.next(inputs{})...)
	s.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "pause", Path: "shop/c"}, By: "ann"})
	if list := s.unfit(); len(list) > 0 {
		t.Fatalf("with the label: %q", list)
	}
	s.relabel("n1", map[string]string{"disk": "hdd"})
	s.Node("n2", nil)
	s.told("shop/a stays: none of 2 nodes fits", "shop/b stays: none of 2 nodes fits", "shop/c stays: shop/c is paused by ann")
	if cmds := s.next(inputs{searchUnfit: true}); len(cmds) > 0 {
		t.Fatalf("with nowhere to go: %+v", cmds)
	}
	s.relabel("n2", ssd)
	s.told("shop/a leaves n1: needs disk=ssd, the node has disk=hdd", "shop/b leaves", "shop/c stays: shop/c is paused by ann")
	if cmds := s.next(inputs{}); len(cmds) > 0 {
		t.Errorf("when it is not time to look: %+v", cmds)
	}
	cmds := s.next(inputs{searchUnfit: true})
	if len(cmds) != 1 || cmds[0].Evict == nil || len(cmds[0].Evict.Lives) != 2 {
		t.Fatalf("got %+v", cmds)
	}
	s.Apply(cmds...)
	s.told("shop/c stays: shop/c is paused by ann")
	s.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "resume", Path: "shop/c"}, By: "ann"})
	if cmds := s.next(inputs{searchUnfit: true}); len(cmds) != 1 || cmds[0].Evict == nil {
		t.Errorf("after the resume: %+v", cmds)
	}
}

// TestFitIsCheckedEverySecond: the search looks at all children.
func TestFitIsCheckedEverySecond(t *testing.T) {
	s, d := newState(t), NewDecider(TimesOf(gossip.LAN))
	var at []time.Duration
	for now := time.Hour; now < time.Hour+3*time.Second; now += 100 * time.Millisecond {
		s.M.View(func(v fsm.View) { d.Next(v, now, nil) })
		if d.lastUnfitSearch == now {
			at = append(at, now-time.Hour)
		}
	}
	if !slices.Equal(at, []time.Duration{0, time.Second, 2 * time.Second}) {
		t.Errorf("it looks after %v", at)
	}
}

// unfit says of each child on a node that does not fit it whether it leaves.
func (s *state) unfit() (list []string) {
	s.M.View(func(v fsm.View) {
		for _, u := range ListUnfit(v) {
			if u.Stays != "" {
				list = append(list, u.Path+" stays: "+u.Stays)
			} else {
				list = append(list, u.Path+" leaves "+u.Node+": "+u.Why)
			}
		}
	})
	return list
}

func (s *state) told(want ...string) {
	s.T.Helper()
	if got := s.unfit(); !slices.EqualFunc(got, want, strings.HasPrefix) {
		s.T.Errorf("got %q, want %q", got, want)
	}
}
