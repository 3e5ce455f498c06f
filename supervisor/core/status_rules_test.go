package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// editFirstChild is like edit. change sets keys of the first child that parseSpec cannot read.
func (p player) editFirstChild(text string, change func(*tree.ChildSpec)) {
	p.t.Helper()
	spec, err := parseSpec(text)
	if err != nil {
		p.t.Fatal(err)
	}
	change(&spec.Children[0])
	p.must(tree.Edit{Spec: spec, By: "ann", Members: p.members})
}

func TestOrderSaysWhetherTheLeaseIsOnlyForAMirror(t *testing.T) {
	for keys, want := range map[string]string{"volume": "true true false", "volume exclusive": "true false true"} {
		p := newPlayerAt(t, 8, "t\n  other", "start")
		p.editFirstChild("t\n  db "+keys, func(c *tree.ChildSpec) { c.Program.Mirror = tree.MinMirror })
		p.play("place t/db n1")
		_, o, _ := p.tree.Order("t/db")
		p.expect(want, o.Exclusive, o.LeaseOnly, p.child("t/db").Exclusive)
	}
}

func TestOrderSaysWhetherAContainerIsTheOnlyReplica(t *testing.T) {
	for replicas, want := range map[string]string{"1": "true", "2": "false"} {
		p := newPlayerAt(t, 8, "t\n  other", "start")
		p.editFirstChild("t\n  web replicas="+replicas, func(c *tree.ChildSpec) { c.Program.Container = &tree.Container{Image: "web"} })
		p.play("place t/web/1 n1")
		_, o, _ := p.tree.Order("t/web/1")
		p.expect(want, o.OnlyReplica)
	}
}

func TestOrderHasTheBackoffOnlyUntilTheWorkerRuns(t *testing.T) {
	p := newPlayerAt(t, 8, "t backoff=fixed:5s\n  a", "boot", "crash t/a")
	p.expect("5s", p.tree.Orders("n1")[0].NotBefore)
	p.play("settle")
	p.expect("0s", p.tree.Orders("n1")[0].NotBefore)
}

func TestOnlyAJobWithoutVolumesFollowsItsPin(t *testing.T) {
	for keys, want := range map[string]string{"": "false", "schedule=manual": "true", "schedule=manual volume": "false"} {
		p := newPlayerAt(t, 8, "t\n  a "+keys)
		p.expect(want, p.tree.placementRequest(p.inspect("t/a").n).FollowsPin)
	}
}

func TestRequestIsPinnedEvenBeforeTheUpdateThatPinsTheWorker(t *testing.T) {
	p := newPlayerAt(t, 8, "t update=1:10s\n  a", "boot", "rest t/a")
	p.editFirstChild("t update=1:10s\n  a stays", func(c *tree.ChildSpec) { c.Placement.Nodes = []string{"n2"} })
	r, _ := p.tree.Asks("t/a")
	p.expect("true [n2] n1", r.Pinned, r.Placement.Nodes, r.Last)

	p.play("wake t/a", "settle nodes=(n2)")
	r, _ = p.tree.Asks("t/a")
	p.expect("false true [n2] n2", p.inspect("t/a").n.isInUpdate(), r.Pinned, r.Placement.Nodes, r.Last)
}

func TestRequestOfAMoveAvoidsTheNodeAndSaysIfMemoryRanOut(t *testing.T) {
	for crash, want := range map[string]string{"crash t/a": "[n1] false", "crash t/a oom=machine": "[n1] true"} {
		p := newPlayerAt(t, 8, "t\n  a move_after=1 memory=1000", "boot", crash)
		r, _ := p.tree.Request("t/a")
		p.expect(want, r.Avoid, r.OutOfMemory)
	}
}

func TestWorkerIsInItsBackoffWhileItWaitsForANode(t *testing.T) {
	p := newPlayerAt(t, 8, "t backoff=fixed:5s\n  a move_after=1", "boot", "crash t/a")
	p.expect("pending backoff", p.inspect("t/a").n.life.Phase, p.child("t/a").Phase)
}

func TestOnlyTheStatusOfAWorkerHasARevision(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  users named=5", "start", "names t/users add=(ann)")
	pool, instance := p.child("t/users"), p.child("t/users/ann")
	p.expect("0 false", pool.Revision, pool.Named)
	p.expect("1 true false", instance.Revision, instance.Named, instance.Exclusive)
}

func TestPhaseOfASupervisorFollowsFromItsChildren(t *testing.T) {
	for steps, want := range map[string]string{
		"start":                  "starting",
		"boot":                   "running",
		"boot, stop t/g":         "stopping",
		"boot, stop t/g, settle": "stopped",
	} {
		p := newPlayerAt(t, 8, "t\n  g supervisor\n    a", strings.Split(steps, ", ")...)
		p.expect(want, p.child("t/g").Phase)
	}
}

func TestTreeHasFinishedOnlyWhenAllWorkersHaveStopped(t *testing.T) {
	p := newPlayerAt(t, 8, "t auto_shutdown=any\n  a transient significant\n  b", "boot", "exit t/a")
	p.expect("degraded", p.tree.Status())
	p.play("stopped t/b")
	p.expect("finished", p.tree.Status())
}

func TestTreeIsDeletedBeforeItIsGone(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  a", "boot")
	p.expect("false false", p.tree.IsDeleted(), p.tree.Gone())
	p.play("delete")
	p.expect("true false", p.tree.IsDeleted(), p.tree.Gone())
}
