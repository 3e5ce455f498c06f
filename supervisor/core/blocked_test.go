package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestStepChecksOnlyWhomItFrees: 1,000 children start and stop in order, and no event makes release look
// at more than the next one.
func TestStepChecksOnlyWhomItFrees(t *testing.T) {
	r := benchTree(t, tree.RestForOne, 1000)
	all := r.tree.nodes.root.children
	event := func(n *node, typ tree.EventType) {
		if err := r.tree.dispatchInput(tree.ChildEvent{Path: n.path, Epoch: n.life.Epoch, Type: typ, Ordered: true}); err != nil {
			t.Fatalf("%s %s: %v", n.path, typ, err)
		}
		if checks := len(r.tree.queue.due) + len(r.tree.queue.blocked[blocker{kind: byNextStep}]); checks > 2 {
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
	if r.tree.Status() != tree.TreeRunning || r.tree.queue.blockedEntries > 0 {
		t.Errorf("the tree is %s, and %d children are blocked", r.tree.Status(), r.tree.queue.blockedEntries)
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

// TestUnblockedInStartOrder checks that children which were blocked change in start order, whichever was
// blocked first. Replicas must agree on that order, although the blockers are in a map.
func TestUnblockedInStartOrder(t *testing.T) {
	p := newPlayer(t, "shop after=base\n  a\n  b", "start", "place shop/b n1", "place shop/a n1")
	if _, err := p.tree.Step(tree.Depend{On: []tree.Dependency{{Path: "base", Begun: 1, Up: true}}}, tree.Stamp{Index: p.index + 1}); err != nil {
		t.Fatal(err)
	}
	p.expect("[shop shop/a shop/b]", p.tree.Changed())
}

// TestSecondRestartChecksBlockedJob restarts a supervisor twice while the next attempt of its job is
// blocked. The second restart leaves that attempt as it is, but changes what blocks it. The rig fails
// the test unless the tree then agrees with a restored tree, which checks all blocked children.
func TestSecondRestartChecksBlockedJob(t *testing.T) {
	newPlayer(t, "shop\n  job transient schedule=manual", "start", "run-job shop/job", "settle",
		"followed shop clear", "restart shop", "stopped shop/job", "restart shop")
}

// TestStartWaitsOnlyForOtherSubtrees has an edit add shop/s/new, and restart a worker beside it and a
// worker after its supervisor. The new worker waits only for the latter to stop.
func TestStartWaitsOnlyForOtherSubtrees(t *testing.T) {
	p := newPlayer(t, "shop rest_for_one\n  s supervisor\n    a\n  b", "start", "settle")
	p.edit("shop rest_for_one\n  s supervisor\n    a run=v2\n    new\n  b run=v2")
	p.play("place shop/s/new n2")
	p.expect("0", len(p.tree.Orders("n2")))
	p.play("stopped shop/b")
	p.expect("1", len(p.tree.Orders("n2")))
}

// TestOutdatedEntriesAreDropped restarts a blocked child again and again, which lists it once more each
// time. The list is rebuilt when it has more than twice as many entries as the tree has nodes.
func TestOutdatedEntriesAreDropped(t *testing.T) {
	p := newPlayer(t, "shop after=base\n  a", "start", "place shop/a n1")
	var entries []int
	for range 6 {
		p.play("restart shop/a")
		entries = append(entries, p.tree.queue.blockedEntries)
	}
	p.expect("[2 3 4 5 1 2]", entries)
}

// TestScaleUnblocksLaterSibling removes the instance that a later sibling waits for.
func TestScaleUnblocksLaterSibling(t *testing.T) {
	p := newPlayer(t, "shop rest_for_one\n  jobs pool=1:5\n  web", "start", "place shop/web n1")
	p.expect("0", len(p.tree.Orders("n1")))
	p.play("scale shop/jobs 0")
	p.expect("1", len(p.tree.Orders("n1")))
}

// TestSecondStartChecksBlockedChild is like TestSecondRestartChecksBlockedJob, for a tree that gets its
// initial Start twice.
func TestSecondStartChecksBlockedChild(t *testing.T) {
	p := newPlayer(t, "shop\n  a", "start", "followed shop", "place shop/a n1")
	p.refresh()
	p.must(tree.Start{Path: "shop"})
}

func TestStartWaitsForAnEarlierSiblingThatIsNotItsNeighbour(t *testing.T) {
	p := newPlayer(t, "shop rest_for_one\n  a\n  b\n  c", "boot", "restart shop/a", "restart shop/c", "stopped shop/c", "stopped shop/a")
	p.expect("running 2", p.child("shop/b").Phase, len(p.tree.Orders("n1")))
	p.play("up shop/a")
	p.expect("3", len(p.tree.Orders("n1")))
}
