package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// badNode is a cluster of n1, n2 and n3 whose n2 five children have failed on, and
// twelve others that wait for a node.
func badNode(t *testing.T) *state {
	s := newState(t)
	for _, id := range []string{"n1", "n2", "n3"} {
		s.Node(id, nil)
	}
	spec := statetest.Shop("a", "b", "c", "d", "e")
	spec.RestartPolicy.MaxRestarts = 9
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
	var assigns []tree.Assign
	var crashes []tree.ChildEvent
	s.M.View(func(v fsm.View) {
		for _, r := range v.Pending(9) {
			assigns = append(assigns, tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: "n2"})
			crashes = append(crashes, tree.ChildEvent{Path: r.Path, Epoch: r.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
		}
	})
	s.Apply(fsm.Command{Type: fsm.TypeAssign, Assign: assigns}, fsm.Command{Type: fsm.TypeEvents, Events: crashes})
	more := statetest.Shop("1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12")
	more.Name = "more"
	for i := range more.Children {
		more.Children[i].Placement.Nodes = []string{"n2"}
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: more})
	return s
}

// placed counts what the leader would place now, by node, and gives the last reason.
func (s *state) placed(now time.Duration) (count map[string]int, why string) {
	count = make(map[string]int)
	for _, cmd := range s.next(inputs{now: now}) {
		for _, a := range cmd.Assign {
			count[a.Node]++
			why = a.Why
		}
	}
	return count, why
}

// TestBadNodeGetsNothing: the leader places no children on a node whose circuit is open, three
// once it is half-open, and gives the reason. This follows cluster time, even without new
// entries.
func TestBadNodeGetsNothing(t *testing.T) {
	s := badNode(t)
	count, why := s.placed(29 * time.Second)
	if count["n2"] != 0 || count["n1"]+count["n3"] != 12 || !strings.Contains(why, "without n2 (its circuit is open: 5 children failed there") {
		t.Errorf("open: %v, %q", count, why)
	}
	cmds := s.next(inputs{now: 30 * time.Second})
	if count, why = s.placed(30 * time.Second); count["n2"] != 3 || count["n1"]+count["n3"] != 9 {
		t.Errorf("half-open: %v, %q", count, why)
	}
	s.Clock = 30 * time.Second
	s.Apply(cmds...)
	s.M.View(func(v fsm.View) {
		if c := v.Circuit("n2", s.Clock); c.Room != 0 {
			t.Errorf("with three trials under way there is room for %d", c.Room)
		}
	})
}

// TestUnhealthyNodes: no child is placed on an unhealthy node, and on a degraded one only those
// that fit nowhere else. Both give the reason.
func TestUnhealthyNodes(t *testing.T) {
	s := newState(t)
	for _, id := range []string{"n1", "n2", "n3"} {
		s.Node(id, nil)
	}
	s.Says("n1", link.Health{Level: link.HealthUnhealthy, Reason: "disk: full"})
	s.Says("n2", link.Health{Level: link.HealthDegraded, Reason: "memory: tight"})
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a", "b", "c", "d")})
	count, why := s.placed(100 * time.Second)
	if count["n3"] != 4 || !strings.Contains(why, "without n1 (its circuit is open: the node is unhealthy: disk: full)") {
		t.Errorf("placed %v, %q", count, why)
	}
	s.Apply(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n3", On: true}})
	if count, why = s.placed(100 * time.Second); count["n2"] != 4 {
		t.Errorf("with n3 draining: %v, %q", count, why)
	}
}

// TestOnlyBadNodesAreLeft: if no other node fits, the bad one is used, with the reason.
func TestOnlyBadNodesAreLeft(t *testing.T) {
	s := badNode(t)
	for _, id := range []string{"n1", "n3"} {
		s.Apply(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: id, On: true}})
	}
	count, why := s.placed(time.Second)
	if count["n2"] != 12 || !strings.Contains(why, "the least bad node, since none with a closed circuit fits (its circuit is open") {
		t.Errorf("placed %v, %q", count, why)
	}
	s.M.View(func(v fsm.View) {
		if r, ok := Explain(v, "more/1"); !ok || !strings.Contains(fmt.Sprint(r), "the least bad") {
			t.Errorf("explained as %+v", r)
		}
	})
}
