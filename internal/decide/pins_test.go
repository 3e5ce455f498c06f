package decide

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

func newPinCluster(t *testing.T) *testCluster {
	c := newTestCluster(t, volumeNodes...)
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	return c
}

// shopOf returns a tree file with these children. PIN stands for the keys that every pinned child has, up to its nodes.
func shopOf(children string) string {
	return "edition: 2\nname: shop\nchildren: [" + strings.ReplaceAll(children, "PIN", "run: x, move_after: never, nodes") + "]\n"
}

// expectPins checks that CheckPlacement refuses the children with an error that has want, or accepts them if want is empty.
func (c *testCluster) expectPins(children, want string) {
	c.T.Helper()
	next := c.applyCommand(shopOf(children)).Tree
	c.M.View(func(v fsm.View) {
		if err := CheckPlacement(v, next); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			c.T.Errorf("%s: got the error %v, want %q", children, err, want)
		}
	})
}

func TestPinnedChildWaitsForItsNode(t *testing.T) {
	c := newPinCluster(t)
	c.do(lostCommand("n2"))
	c.applyFile(shopOf("{id: db, PIN: [n2, n9]}, {id: files, PIN: [n2], volumes: [a]}, {id: web, run: x, nodes: [n2, n1]}"))
	c.expectOn("n1", "shop/web")
	c.expectWaitsFor("shop/db", "waits for n2, which is lost, or for n9, which is not a node of this cluster")
	c.expectWaitsFor("shop/files", "waits for n2, which is lost")
	(&volumeWorld{testCluster: c}).bringBack("n2")
	c.settle()
	c.finishTransfers()
	c.expectOn("n2", "shop/db shop/files")
}

func TestOnlyAnOperatorMovesAPinnedChild(t *testing.T) {
	c := newPinCluster(t)
	c.applyFile(shopOf("{id: db, PIN: [n1]}, {id: files, PIN: [n1], volumes: {a: {shared: true}}}, {id: web, run: x, volumes: {a: {shared: true}}}"))
	c.finishTransfers()
	c.do(verbCommand("move", "shop", "n3"))
	c.finishTransfers()
	c.do(verbCommand("stop", "shop", ""))
	c.do(verbCommand("start", "shop", ""))
	c.drain(fsm.NodeRef{ID: "n3", On: true})
	c.finishTransfers()
	c.expectOn("n3", "shop/db shop/files shop/web")
	c.expectPins("{id: db, PIN: [n1], cpu: 1}, {id: files, PIN: [n1], volumes: {a: {shared: true}}}", "")
	c.expectPins("{id: db, PIN: [n1], replicas: 2}", "shop/db has run on n3")
	c.M.View(func(v fsm.View) {
		if why := WhyVolumeStays(v, "shop/a"); !strings.Contains(why, "shop/files has move_after: never") {
			t.Errorf("the volume stays because %q", why)
		}
	})
}

func TestPinToUnknownNodesIsRefusedUnlessItIsUnchanged(t *testing.T) {
	c := newPinCluster(t)
	c.applyFile(shopOf("{id: db, PIN: [n3]}"))
	c.do(lostCommand("n2"))
	c.do(fsm.Command{Type: fsm.TypeNodeLeft, Node: &fsm.NodeRef{ID: "n3"}})
	c.expectPins("{id: db, PIN: [n3], cpu: 1}, {id: a, PIN: [n9, n2]}, {id: b, run: x, nodes: [n9]}", "")
	c.expectPins("{id: db2, PIN: [n3]}", "shop/db2 has move_after: never and runs only on n3, but the cluster has no such node; it has n1 and n2")
	c.expectPins("{id: s, supervisor: {}, children: [{id: j, PIN: [n9], schedule: manual}]}", "shop/s/j")
}

func TestPinAwayFromTheChildIsRefusedUntilItHasMoved(t *testing.T) {
	for _, keys := range []string{"", ", replicas: 1", ", volumes: [a]"} {
		c := newPinCluster(t)
		c.applyFile(shopOf("{id: db, run: x, nodes: [n1]" + keys + "}"))
		c.finishTransfers()
		path := map[bool]string{false: "shop/db", true: "shop/db/1"}[strings.Contains(keys, "replicas")]
		c.expectPins("{id: db, PIN: [n2]"+keys+"}", "`selfware-node move "+path+" --to n2`")
		c.expectPins("{id: db, PIN: [n2, n1]"+keys+"}", "")
		c.do(verbCommand("move", path, "n2"))
		c.wait(time.Minute)
		c.finishTransfers()
		c.expectPins("{id: db, PIN: [n2]"+keys+"}", "")
	}
}

func TestPinMayDropTheNodeOfARemovedInstance(t *testing.T) {
	c := newPinCluster(t)
	c.applyFile(shopOf("{id: db, PIN: [n1, n2, n3], replicas: 3}"))
	c.expectPins("{id: db, PIN: [n1, n2], replicas: 2}", "")
	c.expectPins("{id: db, PIN: [n1, n2], replicas: 3}", "shop/db/3 has run on n3")
}

func TestRollbackDoesNotPinAChildOnAnotherNode(t *testing.T) {
	for update, isRefused := range map[string]bool{"run: x, nodes: [n2]": true, "run: y": false, "PIN: [n2]": false} {
		c := newPinCluster(t)
		pinned := c.applyCommand(shopOf("{id: db, PIN: [n1]}"))
		c.do(pinned)
		if strings.HasPrefix(update, "PIN") {
			c.do(verbCommand("move", "shop/db", "n2"))
		}
		c.applyFile(shopOf("{id: db, " + update + "}"))
		c.M.View(func(v fsm.View) {
			if err := CheckPlacementOfRollback(v, pinned.Tree); (err != nil) != isRefused {
				t.Errorf("after an update to %s, the rollback gets %v", update, err)
			}
		})
	}
}

func TestRestoreOfPinnedChildNeedsANodeInItsPin(t *testing.T) {
	c := newPinCluster(t)
	c.applyFile(shopOf("{id: db, PIN: [n1], volumes: [a]}"))
	c.finishTransfers()
	c.M.View(func(v fsm.View) {
		if r := chooseOtherNode(v, v.Clock(), v.Volumes(), ""); r.Node == "" {
			t.Errorf("the backup gets no node: %s", r.Why)
		}
	})
	c.do(lostCommand("n1"))
	c.M.View(func(v fsm.View) {
		if node, why := NodeForRestore(v, []string{"shop/a"}, "n2"); node != "" || !strings.Contains(why, "with that node in nodes") {
			t.Errorf("the restore goes to %q: %s", node, why)
		}
	})
	c.expectPins("{id: db, PIN: [n3], volumes: [a]}", "")
	c.applyFile(shopOf("{id: db, PIN: [n3], volumes: [a]}"))
	c.M.View(func(v fsm.View) {
		if node, why := NodeForRestore(v, []string{"shop/a"}, "n2"); node != "n3" {
			t.Errorf("the restore goes to %q: %s", node, why)
		}
	})
}

// askWithSessions is ask for a leader that has a session with each living node. Without one, a node gets no jobs.
func (c *testCluster) askWithSessions() (cmds []fsm.Command) {
	c.M.View(func(v fsm.View) {
		seen := make(map[string]Seen)
		for _, n := range v.Roster().All() {
			if n.State == fsm.NodeAlive {
				seen[n.ID] = Seen{Session: true}
			}
		}
		cmds = c.decider.Next(v, c.Clock, seen)
	})
	return cmds
}

// replaceNode loses the node with this id, and lets a machine with an empty disk join under the name.
func (c *testCluster) replaceNode(id, name, newID string) {
	c.do(lostCommand(id))
	c.do(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: newID, Name: name, Boot: "b1", BootSeq: 1}}})
}

func TestPinnedJobWaitsAfterItsMachineIsReplaced(t *testing.T) {
	c := newPinCluster(t)
	run := fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/job"}}
	place := func() {
		for _, cmd := range c.askWithSessions() {
			c.do(cmd)
		}
	}
	finishOn := func(node string) {
		t.Helper()
		place()
		c.expectOn(node, "shop/job")
		exit := tree.ChildEvent{Path: "shop/job", Epoch: c.order("shop/job").Epoch, Type: tree.EventExited, Reason: tree.ExitNormal}
		c.do(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{exit}})
	}
	c.replaceNode("n2", "n2", "n2-00000009") // as in a real cluster, its id differs from its name
	c.applyFile(shopOf("{id: job, PIN: [n2], schedule: manual}"))
	c.do(run)
	finishOn("n2-00000009")

	c.replaceNode("n2-00000009", "n2", "n2-0000000a")
	c.do(run)
	place()
	c.expectOn("n2-0000000a", "")
	c.do(verbCommand("move", "shop/job", "n2"))
	finishOn("n2-0000000a")

	c.replaceNode("n2-0000000a", "n2", "n2-0000000b")
	c.do(verbCommand("move", "shop/job", "n2")) // between two runs
	c.do(run)
	place()
	c.expectRefusal(verbCommand("move", "shop/job", "n1"), "a run stays where it began")
	c.applyFile(shopOf("{id: job, PIN: [n3], schedule: manual}"))
	finishOn("n2-0000000b")
	c.do(run)
	finishOn("n3")
}

func TestWaitNamesTheReplacedMachine(t *testing.T) {
	c := newPinCluster(t)
	c.replaceNode("n3", "db.lan", "db-lan-0000000a")
	c.applyFile(shopOf("{id: db, PIN: [db.lan]}"))
	c.replaceNode("db-lan-0000000a", "db.lan", "db-lan-0000000b")
	c.expectWaitsFor("shop/db", "db.lan was replaced by a new machine, and the child's data is on the old one")
	c.do(verbCommand("move", "shop/db", "db.lan"))
	c.expectOn("db-lan-0000000b", "shop/db")
}

func TestPinnedJobNeedsLevel8(t *testing.T) {
	cmd := newPinCluster(t).applyCommand(shopOf("{id: job, PIN: [n1], schedule: manual}"))
	if need := cmd.Needs(); need.Level != 8 {
		t.Errorf("it needs %+v", need)
	}
}

// pinRevisions rename children, change their form and their nodes, and add and remove pins.
var pinRevisions = []string{
	"{id: db, PIN: [n2]}, {id: job, PIN: [n2], schedule: manual}",
	"{id: db, PIN: [n2], memory: 1MiB, exclusive: true}, {id: job, PIN: [n3], schedule: manual, move_on: [3]}",
	"{id: db, PIN: [n2, n3], replicas: 3}, {id: job, run: x, schedule: manual}",
	"{id: db2, PIN: [n3], move_on: [3]}, {id: db, pool: {size: 2, template: {PIN: [n2]}}}",
	"{id: db, PIN: [n2], volumes: [a]}, {id: job, PIN: [n2], schedule: manual}",
	"{id: db, run: x}, {id: db2, PIN: [n1]}",
}

// TestPinsUnderRandomSteps checks that the leader never gives a pinned child a node outside its pin, as long as no operator
// moves the child and the leader's check of each tree file is respected. Automatic rollbacks are off, because one may pin a
// child on the node to which an update without the pin has taken it.
func TestPinsUnderRandomSteps(t *testing.T) {
	rng, starts := seed.Rand(t), 0
	for range 60 {
		w := &volumeWorld{testCluster: newPinCluster(t), rng: rng}
		for range 200 {
			w.takeStepAroundPins(rng)
			for _, cmd := range w.askWithSessions() {
				w.M.View(func(v fsm.View) { starts += checkPinnedAssigns(t, v, cmd.Assign) })
				_ = w.Try(cmd) // an earlier command can make it stale
			}
		}
	}
	if starts < 300 {
		t.Errorf("only %d pinned children were placed", starts)
	}
}

func checkPinnedAssigns(t *testing.T, v fsm.View, assigns []tree.Assign) (count int) {
	for _, a := range assigns {
		worker, found := v.Tree("shop").Find(a.Path)
		r, _ := v.Tree("shop").Asks(a.Path)
		if !found || !r.Pinned {
			continue
		}
		count++
		volume, _ := v.Volume("shop/a") // a pin may change while the home is lost
		followsVolume := len(worker.Spec().Program.Volumes) > 0 && volume.Home == a.Node
		if nodes := r.Placement.Nodes; !slices.Contains(nodes, a.Node) && !followsVolume {
			t.Fatalf("%s is pinned to %v, but goes to %s: %s\n%s", a.Path, nodes, a.Node, a.Why, formatHistory(v, worker))
		}
	}
	return count
}

func formatHistory(v fsm.View, worker core.Inspected) (text string) {
	for _, d := range v.Tree("shop").Decisions(worker, nil) {
		text += fmt.Sprintf("%s on %q, because of %s: %s\n", d.Verdict, d.Node, d.Cause.Kind, d.Cause.Detail)
	}
	return text
}

func (w *volumeWorld) takeStepAroundPins(rng *rand.Rand) {
	node := pick(rng, volumeNodes...)
	switch n := rng.IntN(100); {
	case n < 35:
		w.Apply(w.nodeEvents()...)
	case n < 45:
		w.crashWorkerOn(node)
	case n < 52:
		w.reportRandomStep()
	case n < 60:
		_ = w.Try(verbCommand(pick(rng, "stop", "start", "start", "restart"), pick(rng, "shop", "shop/db", "shop/db2"), ""))
	case n < 65:
		_ = w.Try(fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/job"}})
	case n < 70:
		_ = w.Try(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: node, On: rng.IntN(3) == 0}})
	case n < 74:
		_ = w.Try(lostCommand(node))
	case n < 83:
		w.bringBack(node)
	case n < 84:
		_ = w.Try(fsm.Command{Type: fsm.TypeDeleteTree, Name: "shop"})
	case n < 93:
		cmd := w.applyCommand(shopOf(pick(rng, pinRevisions...)) + "update: {auto_revert: false}\n")
		var refusal error
		w.M.View(func(v fsm.View) { refusal = CheckPlacement(v, cmd.Tree) })
		if refusal == nil {
			_ = w.Try(cmd)
		}
	default:
		w.Clock += time.Duration(rng.IntN(20)) * time.Second
	}
}

// crashWorkerOn lets a worker on the node exit with the code that move_on has in pinRevisions.
func (w *volumeWorld) crashWorkerOn(node string) {
	var orders []tree.Order
	w.M.View(func(v fsm.View) { orders = v.Orders(node) })
	if len(orders) > 0 {
		o := pick(w.rng, orders...)
		exit := tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 3}
		_ = w.Try(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{exit}})
	}
}
