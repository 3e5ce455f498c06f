package fsm

import (
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// lending is a cluster of two nodes with one child, on n1, and a budget of 5 in 60 s.
func lending(t *testing.T) (*harness, tree.Ref) {
	t.Helper()
	h := newHarness(t, "n1", "n2")
	h.must(applyTree(tree.Spec{
		Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.RestartPolicy{MaxRestarts: 5, MaxSeconds: time.Minute},
		Children: []tree.ChildSpec{{ID: "a", RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"x"}}}},
	}))
	h.placeAll("n1")
	return h, h.ref("t/a")
}

// budget fails unless the child's budget has so many used and held, and n1 is to
// say that it is back.
func (h *harness) budget(used, held int, lent bool) {
	h.Helper()
	h.m.View(func(v View) {
		if st, _ := v.Tree("t").Child("t/a"); st.Budget.Used != used || st.Budget.Held != held || v.Lent("n1") != lent {
			h.Fatalf("budget %v, lent %v; want %d used, %d held, %v", st.Budget, v.Lent("n1"), used, held, lent)
		}
	})
}

// crash ends the child and starts it again where it was.
func (h *harness) crash() {
	h.Helper()
	ref := h.ref("t/a")
	h.must(Command{Type: TypeEvents, Events: []tree.ChildEvent{{
		Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1,
	}}})
	h.must(event(h.ref("t/a"), tree.EventStarted))
}

func apart(id string, seq uint64) Command {
	c := lost(id, seq)
	c.Node.Apart = true
	return c
}

func backAgain(id string, seq uint64) Command {
	return Command{Type: TypeReturned, Node: &NodeRef{ID: id, Boot: boot(id, seq)}}
}

// TestRestartsOfLostNodeAreReserved: the restarts delegated to a lost node are reserved until it
// has reported what it did.
func TestRestartsOfLostNodeAreReserved(t *testing.T) {
	h, was := lending(t)
	h.must(apart("n1", 1))
	h.placeAll("n2")
	h.budget(0, 2, true)
	h.refused(tree.ErrStale, backAgain("n1", 1)) // it is lost
	h = h.restored()
	h.must(nodeUp("n1", 1))
	h.budget(0, 2, true) // it has not told yet
	told := tree.ChildEvent{
		Path: was.Path, Epoch: was.Epoch, Type: tree.EventRestarted, Restarts: 2,
		Ages: []time.Duration{2 * time.Second, time.Second},
	}
	h.must(Command{Type: TypeEvents, Events: []tree.ChildEvent{told, told}})
	h.budget(2, 2, true)
	h.refused(tree.ErrStale, backAgain("n1", 2))
	h = h.restored()
	h.must(backAgain("n1", 1))
	h.budget(2, 0, false)
	h.refused(tree.ErrStale, backAgain("n1", 1))
}

// TestLostNodeCannotReport: if its agent was restarted, if it left for good, or if another node
// took its place, the delegated restarts are reserved for one more period.
func TestLostNodeCannotReport(t *testing.T) {
	for name, cmd := range map[string]Command{
		"another agent": nodeUp("n1", 2), "left": left("n1"), "succeeded": nodeAs("n9", "n1", 1),
	} {
		t.Run(name, func(t *testing.T) {
			h, _ := lending(t)
			h.must(apart("n1", 1))
			h.placeAll("n2")
			h.index += 1000
			h.must(cmd)
			h.budget(0, 2, false)
			h.apply(backAgain("n1", 2)) // does not end it early
			h.index += 50
			h.crash()
			h.budget(1, 2, false)
			h = h.restored()
			h.index += 20
			h.crash()
			h.budget(2, 0, false)
		})
	}
}

// TestRestartedAgentCannotReport: a node that was not lost may have been without a leader
// all the same.
func TestRestartedAgentCannotReport(t *testing.T) {
	for _, apart := range []bool{false, true} {
		h, ref := lending(t)
		up := nodeUp("n1", 2, ref)
		up.Up.Apart = apart
		h.must(up)
		if h.ref("t/a") != ref {
			t.Error("it was kept and yet has a new life")
		}
		if apart {
			h.budget(0, 2, false)
		} else {
			h.budget(0, 0, false)
		}
	}
}

// TestRestartedAgentCannotReportMovedChildren: the child may have left a healthy node without the
// node knowing it. If the node's agent was restarted since, the one before may have restarted the
// child, and nobody can report that.
func TestRestartedAgentCannotReportMovedChildren(t *testing.T) {
	h, ref := lending(t)
	h.must(verb("move", "t/a", "n2"))
	h.must(Command{Type: TypeEvents, Events: []tree.ChildEvent{{
		Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1,
	}}})
	h.placeAll("n2")
	h.budget(0, 2, true)
	up := nodeUp("n1", 2)
	up.Up.Apart = true
	h.must(up)
	h.budget(0, 2, false)
	h.refused(tree.ErrStale, backAgain("n1", 2)) // does not end it early
	h.budget(0, 2, false)
}

// TestAgentThatReportedEverything: from level 2 on, no restarts stay reserved for an agent that ended
// with all its restarts reported, whether its node was lost meanwhile or not.
func TestAgentThatReportedEverything(t *testing.T) {
	for level, held := range []int{2, 2, 0} {
		for _, wasLost := range []bool{false, true} {
			h, ref := lending(t)
			if level > 0 {
				h.must(raiseTo(level))
			}
			if wasLost {
				h.must(apart("n1", 1))
				h.placeAll("n2")
			}
			up := nodeUp("n1", 2, ref)
			up.Up.Apart, up.Up.Reported = true, true
			if err := up.Lower(level); err != nil { // as the leader does
				t.Fatal(err)
			}
			h.must(up)
			h.budget(0, held, false)
		}
	}
}
