package supervisor

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestStepChecksOnlyWhomItFrees: 1,000 children start and stop in order, and no event makes release look
// at more than the next one.
func TestStepChecksOnlyWhomItFrees(t *testing.T) {
	r := benchTree(t, tree.RestForOne, 1000)
	all := r.tree.root.children
	event := func(n *node, typ tree.EventType) {
		if err := r.tree.dispatchInput(tree.ChildEvent{Path: n.path, Epoch: n.life.Epoch, Type: typ, Ordered: true}); err != nil {
			t.Fatalf("%s %s: %v", n.path, typ, err)
		}
		if checks := len(r.tree.orderQueue) + len(r.tree.blocked[blocker{kind: byNextStep}]); checks > 2 {
			t.Fatalf("%s %s: %d children are checked", n.path, typ, checks)
		}
		r.tree.releaseOrders()
	}
	r.quick(tree.ChildEvent{Path: all[0].path, Epoch: all[0].life.Epoch, Type: tree.EventCrashed})
	for i := len(all) - 1; i > 0; i-- {
		event(all[i], tree.EventExited)
	}
	for _, n := range all {
		event(n, tree.EventStarted)
	}
	if r.tree.Status() != tree.TreeRunning || r.tree.blockedEntries > 0 {
		t.Errorf("the tree is %s, and %d children are blocked", r.tree.Status(), r.tree.blockedEntries)
	}
}

// TestScaleTouchesOnlyNewInstances: the orders of the others are not sent again, nor are they hashed.
func TestScaleTouchesOnlyNewInstances(t *testing.T) {
	r := started(t, "shop\n  a\n  jobs pool=5:10")
	if _, err := r.tree.Step(tree.Scale{Path: "shop/jobs", Size: 6}, tree.Stamp{Index: r.index + 1}); err != nil {
		t.Fatal(err)
	}
	if changed := sortedChanges(r.tree); len(changed) != 3 || changed[2] != "shop/jobs/6" {
		t.Errorf("changed: %q", changed)
	}
}
