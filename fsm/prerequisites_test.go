package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// lacking is a harness at level 1 with a tree "shop" of one child that waits for a node.
func lacking(t *testing.T, nodes ...string) *harness {
	t.Helper()
	h := newHarness(t, nodes...)
	h.must(raiseTo(1))
	h.must(applyTree(treeOf("shop", "a")))
	return h
}

// tries places the child on a node, which lacks its program, and returns what was decided.
func (h *harness) tries(node string) tree.Decision {
	h.Helper()
	if h.child("shop/a").Phase == tree.PhasePending {
		h.must(assign(h.ref("shop/a"), node))
	}
	if on := h.child("shop/a").Node; on != node {
		h.Fatalf("it is on %q, not %s", on, node)
	}
	return h.must(unfit(h.ref("shop/a"), `cannot start "api": not found in PATH /bin`))[0].InWords().Decisions[0]
}

func unfit(r tree.Ref, why string) Command {
	c := event(r, tree.EventCrashed)
	c.Events[0].Unfit, c.Events[0].Detail = true, why
	return c
}

func (h *harness) lacks(node string) (paths []string) {
	h.Helper()
	h.m.View(func(v View) {
		for _, l := range h.node(node).Lacking(v.Clock()) {
			paths = append(paths, l.Path)
		}
	})
	return paths
}

// TestLacks: a child that a node cannot start tries every other node, uncharged. When none can
// start it, the budget counts.
func TestLacks(t *testing.T) {
	h := lacking(t, "n1", "n2", "n3")
	for _, node := range []string{"n1", "n2"} {
		d := h.tries(node)
		if d.Verdict != tree.VerdictMove || d.After.Used != 0 || len(h.lacks(node)) != 1 {
			t.Fatalf("%+v; %s lacks %v", d, node, h.lacks(node))
		}
	}
	for used := 1; used <= 5; used++ {
		if d := h.tries("n3"); d.Verdict != tree.VerdictRestart || d.After.Used != used || !strings.Contains(d.Sentence, "not found in PATH /bin; no other node can start it)") {
			t.Fatalf("%+v", d)
		}
	}
	if d := h.tries("n3"); d.Verdict != tree.VerdictEscalate {
		t.Fatalf("%+v", d)
	}
	if r := h.restored(); len(r.lacks("n3")) != 1 {
		t.Errorf("restored, n3 lacks %v", r.lacks("n3"))
	}
}

// TestLacksAlone: with one node there is nothing to say about others.
func TestLacksAlone(t *testing.T) {
	h := lacking(t, "n1")
	if d := h.tries("n1"); d.After.Used != 1 || strings.Contains(d.Sentence, "other") {
		t.Errorf("%+v", d)
	}
}

// TestLacksOtherThings: what the others lack is said if it is something else.
func TestLacksOtherThings(t *testing.T) {
	h := lacking(t, "n1", "n2")
	h.must(assign(h.ref("shop/a"), "n1"))
	h.must(unfit(h.ref("shop/a"), `user "redis" does not exist on this node`))
	if d := h.tries("n2"); !strings.Contains(d.Sentence, `no other node can start it (n1: user "redis" does not exist on this node)`) {
		t.Errorf("%+v", d)
	}
}

// TestLacksAreForgotten: a node is tried again after a while, when it has a new session, and when an
// operator asks for it.
func TestLacksAreForgotten(t *testing.T) {
	for what, cmds := range map[string][]Command{
		"session": {nodeUp("n1", 1)}, "start": {nodeUp("n1", 2)}, "apply": {applyTree(treeOf("shop", "a"))},
		"by start": {verb("start", "shop", "")}, "by reset": {verb("reset", "shop/a", "")}, "by move": {verb("move", "shop/a", "n1")},
		"of another": {applyTree(treeOf("other", "b"))},
	} {
		h := lacking(t, "n1", "n2")
		h.tries("n1")
		h.must(cmds...)
		if got := h.lacks("n1"); got != nil {
			t.Errorf("%s: n1 lacks %v", what, got)
		}
	}
	h := lacking(t, "n1", "n2")
	h.tries("n1")
	h.index += uint64(lackTime.Seconds()) - 2
	h.must(drain("n1", false))
	if h.lacks("n1") == nil {
		t.Error("it was forgotten too early")
	}
	h.must(drain("n1", false))
	if got := h.lacks("n1"); got != nil {
		t.Errorf("n1 lacks %v for ever", got)
	}
}

// TestLacksAndNodesThatAreAway: the child waits for a node that may have its program, also if that
// is down; not for one that has left, or whose labels do not fit.
func TestLacksAndNodesThatAreAway(t *testing.T) {
	h := lacking(t, "n1", "n2")
	h.must(lost("n2", 1))
	if d := h.tries("n1"); d.Verdict != tree.VerdictMove || h.child("shop/a").Phase != tree.PhasePending {
		t.Errorf("%+v", d)
	}
	h.must(left("n2"))
	h.must(verb("reset", "shop", ""))
	if d := h.tries("n1"); d.After.Used != 1 {
		t.Errorf("with nobody to wait for: %+v", d)
	}
	spec := treeOf("web", "a")
	spec.Children[0].Placement.Needs = map[string]string{"disk": "ssd"}
	h = newHarness(t, "n1", "n2")
	up := nodeUp("n1", 2)
	up.Up.Node.Labels = spec.Children[0].Placement.Needs
	h.must(raiseTo(1), up, applyTree(spec))
	h.must(assign(h.ref("web/a"), "n1"))
	if d := h.must(unfit(h.ref("web/a"), "no"))[0].Decisions[0]; d.After.Used != 1 {
		t.Errorf("no other node has the label: %+v", d)
	}
}

// TestLacksOnEachNode: an instance waits for its node as long as another node has the program.
func TestLacksOnEachNode(t *testing.T) {
	spec := treeOf("shop", "a")
	spec.Children[0].EachNode = true
	h := newHarness(t, "n1", "n2")
	h.must(raiseTo(1), applyTree(spec))
	for _, node := range []string{"n1", "n2"} {
		h.must(assign(h.ref("shop/a/"+node), node))
	}
	if d := h.must(unfit(h.ref("shop/a/n1"), "no"))[0].Decisions[0]; d.Verdict != tree.VerdictWait || d.After.Used != 0 {
		t.Errorf("%+v", d)
	}
	if d := h.must(unfit(h.ref("shop/a/n2"), "no"))[0].Decisions[0]; d.After.Used != 1 {
		t.Errorf("both lack it: %+v", d)
	}
}

// TestLacksLimit: what a node lacks beyond the limit counts as a crash, and stale reports teach
// nothing.
func TestLacksLimit(t *testing.T) {
	h := newHarness(t, "n1", "n2")
	spec := treeOf("shop")
	for i := range MaxLacks + 1 {
		c := worker(fmt.Sprintf("c%d", i))
		c.Program.Dir = c.ID
		spec.Children = append(spec.Children, c)
	}
	h.must(raiseTo(1), applyTree(spec))
	var all []Command
	for i, r := range h.pending() {
		h.must(assign(r.Ref, "n1"))
		all = append(all, unfit(r.Ref, "no"))
		if d := h.must(all[i])[0].Decisions[0]; d.After.Used != i/MaxLacks {
			t.Fatalf("%d: %+v", i, d)
		}
	}
	h.must(nodeUp("n1", 1), all[0])
	if got := h.lacks("n1"); got != nil {
		t.Errorf("a late report: n1 lacks %v", got)
	}
}

// TestLacksNeedLevel1: below that, a failed start is a crash, as commit 042555e has it.
func TestLacksNeedLevel1(t *testing.T) {
	c := unfit(tree.Ref{Path: "shop/a"}, "no")
	if c.Needs().Level != 1 {
		t.Errorf("it needs %+v", c.Needs())
	}
	if err := c.Lower(0); err != nil || c.Events[0].Unfit || c.Events[0].Detail != "no" {
		t.Errorf("%+v: %v", c.Events[0], err)
	}
}
