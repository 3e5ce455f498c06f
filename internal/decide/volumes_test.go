package decide

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

const databaseFile = `edition: 2
name: shop
children:
  - {id: db, run: x, volumes: [pg, wal], nodes: [n1], memory: 5GiB}
`

// newDatabaseCluster returns three nodes, with shop/db and its volumes on n1.
func newDatabaseCluster(t *testing.T) *testCluster {
	c := newTestCluster(t, "n1", "n2", "n3")
	c.applyFile(databaseFile)
	c.finishTransfers()
	c.expectOn("n1", "shop/db")
	return c
}

func (c *testCluster) transfers() (all []fsm.Transfer) {
	c.M.View(func(v fsm.View) { all = v.Transfers() })
	return all
}

// report proposes a step for each transfer in a phase, as the leader does when the target reports it.
func (c *testCluster) report(phase tree.TransferPhase, step fsm.VolumeChange) (reported bool) {
	c.T.Helper()
	for _, t := range c.transfers() {
		if t.Phase == phase {
			step.Transfer, reported = t.Generation, true
			c.Apply(volumeCommand(step))
		}
	}
	c.settle()
	return reported
}

func (c *testCluster) reportCopied() bool {
	c.T.Helper()
	return c.report(tree.TransferCopying, fsm.VolumeChange{Op: fsm.VolumeCopied})
}

func (c *testCluster) reportReady() bool {
	c.T.Helper()
	return c.report(tree.TransferFinal, fsm.VolumeChange{Op: fsm.VolumeCommit})
}

func (c *testCluster) finishTransfers() {
	c.T.Helper()
	for range 20 {
		if !c.reportCopied() && !c.reportReady() {
			return
		}
	}
	c.T.Fatalf("the transfers do not end: %+v", c.transfers())
}

func verbCommand(verb, path, to string) fsm.Command {
	return fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: verb, Path: path, To: to}, By: "ann"}
}

func (c *testCluster) do(cmd fsm.Command) {
	c.T.Helper()
	c.Apply(cmd)
	c.settle()
}

func (c *testCluster) expectRefusal(cmd fsm.Command, want string) {
	c.T.Helper()
	if err := c.Try(cmd); err == nil || !strings.Contains(err.Error(), want) {
		c.T.Fatalf("got the error %v, want %q", err, want)
	}
}

// expectVolumes checks the homes of all volumes, written as name@node.
func (c *testCluster) expectVolumes(want string) {
	c.T.Helper()
	var got []string
	c.M.View(func(v fsm.View) {
		for _, volume := range v.Volumes() {
			got = append(got, volume.Name+"@"+volume.Home)
		}
	})
	if strings.Join(got, " ") != want {
		c.T.Fatalf("the volumes are %q, want %q", got, want)
	}
}

func (c *testCluster) expectWaitsFor(path, want string) {
	c.T.Helper()
	c.M.View(func(v fsm.View) {
		if r, waits := Explain(v, path); !waits || !strings.Contains(r.Why, want) {
			c.T.Errorf("%s waits (%v) because %q, want %q", path, waits, r.Why, want)
		}
	})
}

func (c *testCluster) volume(name string) (volume fsm.Volume) {
	c.M.View(func(v fsm.View) { volume, _ = v.Volume(name) })
	return volume
}

func (c *testCluster) order(path string) (o tree.Order) {
	c.M.View(func(v fsm.View) { _, o, _ = v.Order(path) })
	return o
}

func lostCommand(node string) fsm.Command {
	return fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: node, Boot: "b1"}}
}

func TestWorkerStartsAfterItsVolumesAreCreated(t *testing.T) {
	c := newTestCluster(t, "n1", "n2")
	c.applyFile(databaseFile)
	c.expectOn("n1", "")
	c.do(lostCommand("n1")) // nothing has run, so the volumes may be created elsewhere
	c.expectVolumes("")
	c.finishTransfers()
	c.expectVolumes("shop/pg@n2 shop/wal@n2")
	c.expectOn("n2", "shop/db")
	if got, want := c.order("shop/db").Program.Volumes[0], c.volume("shop/pg"); got.Generation != want.Generation || got.Generation == 0 {
		t.Errorf("the order has %+v for the volume %+v", got, want)
	}
}

func TestMoveCopiesThenStopsThenCommits(t *testing.T) {
	c := newDatabaseCluster(t)
	before := c.order("shop/db")
	c.do(verbCommand("move", "shop", "n2"))
	if c.order("shop/db").Ref != before.Ref {
		t.Fatal("the worker was restarted before its volumes were copied")
	}
	c.slow["shop/db"] = true
	c.reportCopied()
	c.expectOn("n1", "shop/db!")
	if c.reportReady() {
		t.Fatal("the last pass began while the worker was stopping")
	}
	clear(c.slow)
	c.settle()
	c.expectWaitsFor("shop/db", "shop/pg is being moved to n2")
	c.applyFile("name: big\nchildren:\n  - {id: a, run: x, memory: 5GiB, nodes: [n1, n2]}\n")
	c.expectOn("n3", "big/a") // both n1 and n2 keep room for the worker
	c.reportReady()
	c.expectVolumes("shop/pg@n2 shop/wal@n2")
	c.expectOn("n2", "shop/db")
}

func TestFailedLastPassRestartsWorkerAtItsDrainedHome(t *testing.T) {
	c := newDatabaseCluster(t)
	c.drain(fsm.NodeRef{ID: "n1", On: true, Force: true})
	c.expectOn("n1", "shop/db")
	c.reportCopied()
	failed := c.transfers()[0]
	c.report(tree.TransferFinal, fsm.VolumeChange{Op: fsm.VolumeAbort, Why: "the disk is full"})
	c.expectOn("n1", "shop/db")
	if got := c.order("shop/db").Program.Volumes[0]; got.Opened <= failed.Generation {
		t.Errorf("the order has %+v, which does not open what move %d has sealed", got, failed.Generation)
	}
	c.expectRefusal(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: failed.Generation}), "stale")
	c.wait(firstMoveRetry - time.Second)
	c.M.View(func(v fsm.View) {
		if why := WhyVolumeStays(v, "shop/pg"); !strings.Contains(why, "the disk is full") {
			t.Errorf("the volume stays because %q", why)
		}
	})
	c.wait(time.Second)
	if again := c.transfers(); len(again) != 1 || again[0].To == failed.To {
		t.Fatalf("after a failed move to %s the drain tries %+v", failed.To, again)
	}
}

func TestLostTargetEndsMove(t *testing.T) {
	c := newDatabaseCluster(t)
	c.do(verbCommand("move", "shop/db", "n2"))
	c.reportCopied()
	move := c.transfers()[0]
	c.Apply(lostCommand("n2"))
	c.expectRefusal(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: move.Generation}), "stale")
	c.settle()
	c.expectOn("n1", "shop/db")
	if failure := c.volume("shop/pg").Failure; failure == nil || failure.Why != "n2 is not running" {
		t.Errorf("the failure is %+v", failure)
	}
}

func TestMoveToNodeWithoutRoomLeavesWorkerRunning(t *testing.T) {
	c := newDatabaseCluster(t)
	c.applyFile("name: big\nchildren:\n  - {id: a, run: x, memory: 5GiB, nodes: [n2]}\n")
	before := c.order("shop/db").Ref
	c.do(verbCommand("move", "shop/db", "n2"))
	if failure := c.volume("shop/pg").Failure; failure == nil || !strings.Contains(failure.Why, "memory") || c.order("shop/db").Ref != before {
		t.Errorf("the failure is %+v, and the order %+v", failure, c.order("shop/db"))
	}
	c.do(verbCommand("move", "shop/db", ""))
	c.finishTransfers()
	c.expectOn("n3", "shop/db")
}

func TestMovesThatBeginTogetherDoNotShareTheRoomOfOneNode(t *testing.T) {
	c := newTestCluster(t, "n1", "n2", "n3", "n4")
	c.applyFile("name: shop\nchildren:\n  - {id: db, run: x, volumes: [pg], replicas: 2, nodes: [n1, n2], memory: 5GiB}\n")
	c.finishTransfers()
	c.do(verbCommand("move", "shop/db", ""))
	if moves := c.transfers(); len(moves) != 2 || moves[0].To == moves[1].To {
		t.Fatalf("the moves are %+v", moves)
	}
	c.finishTransfers()
	c.do(verbCommand("move", "shop/db", "n1"))
	if moves := c.transfers(); len(moves) != 1 {
		t.Errorf("n1 has room for one instance, but the moves are %+v", moves)
	}
}

func TestWorkerWaitsForLostHomeUntilLossIsAccepted(t *testing.T) {
	c := newDatabaseCluster(t)
	c.do(lostCommand("n1"))
	c.wait(3 * time.Second)
	c.expectWaitsFor("shop/db", "its volume shop/pg is on n1, which is lost")
	c.expectRefusal(verbCommand("move", "shop/db", "n2"), "n1 is not running")
	leave := fsm.Command{Type: fsm.TypeNodeLeft, Node: &fsm.NodeRef{ID: "n1"}, Lose: []string{"shop/pg"}}
	c.expectRefusal(leave, "restore a backup with volumes restore")
	c.expectRefusal(leave, "on another node with volumes import --replace, or give up the data with --lose shop/wal")
	c.expectRefusal(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{"shop/gp"}, Node: "n3", Replace: true}), "there is no volume")
	c.expectVolumes("shop/pg@n1 shop/wal@n1")

	replace := fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{"shop/pg"}, Node: "n3"}
	c.expectRefusal(volumeCommand(replace), "--replace")
	replace.Replace = true
	c.do(volumeCommand(replace))
	c.expectWaitsFor("shop/db", "being imported")
	c.finishTransfers()
	c.expectWaitsFor("shop/db", "shop/pg is on n3, but shop/wal is on n1")

	leave.Lose = []string{"shop/wal"}
	c.do(leave)
	c.finishTransfers()
	c.expectVolumes("shop/pg@n3 shop/wal@n3")
	c.expectOn("n3", "shop/db")
}

func TestOnlyRemoveDeletesVolume(t *testing.T) {
	c := newDatabaseCluster(t)
	remove := volumeCommand(fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{"shop/pg"}})
	c.expectRefusal(remove, "shop/db is using")
	c.do(fsm.Command{Type: fsm.TypeDeleteTree, Name: "shop"})
	c.expectVolumes("shop/pg@n1 shop/wal@n1")
	c.drain(fsm.NodeRef{ID: "n1", On: true}) // unused volumes move too
	c.finishTransfers()
	pg := c.volume("shop/pg")
	c.do(remove)
	c.M.View(func(v fsm.View) {
		if got := v.RemovedVolumes(); !slices.Equal(got, []fsm.RemovedVolume{{Name: "shop/pg", ID: pg.ID}}) || pg.Home == "n1" || pg.ID == pg.Generation {
			t.Errorf("removed %+v after the drain left %+v", got, pg)
		}
	})
}

func TestWorkerFollowsVolumeOfNewRevision(t *testing.T) {
	c := newDatabaseCluster(t)
	c.applyFile("name: shop\nchildren:\n  - {id: other, run: x, nodes: [n2]}\n")
	c.expectOn("n2", "shop/other")
	c.applyFile("name: shop\nchildren:\n  - {id: other, run: x, nodes: [n2], volumes: [pg], replicas: 1}\n")
	c.expectOn("n1", "shop/other/1")
	c.applyFile("name: shop\nchildren:\n  - {id: third, run: x, nodes: [n2]}\n")
	c.applyFile("name: shop\nchildren:\n  - {id: third, run: x, nodes: [n2], volumes: [pg]}\n")
	c.expectOn("n2", "")
	c.expectOn("n1", "shop/third")
}

func TestInstancesStopOneAtATimeAndUndrainCancels(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile("edition: 2\nname: shop\nchildren:\n  - {id: kv, run: x, replicas: 3, volumes: [d]}\n")
	c.finishTransfers()
	c.Node("n2", nil)
	c.wait(10 * time.Minute) // nothing moves them for balance
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.reportCopied()
	c.wait(time.Minute)
	c.expectOn("n1", "shop/kv/2 shop/kv/3")
	waiting := c.order("shop/kv/3").Ref
	c.drain(fsm.NodeRef{ID: "n1"})
	c.finishTransfers()
	c.expectVolumes("shop/d@n2 shop/d/2@n1 shop/d/3@n1")

	c.do(verbCommand("move", "shop/kv", "n2"))
	c.reportCopied()
	c.do(verbCommand("move", "shop/kv/3", "n1"))
	c.finishTransfers()
	c.expectOn("n2", "shop/kv/1 shop/kv/2")
	if c.order("shop/kv/3").Ref != waiting {
		t.Error("an instance was restarted for a move that was cancelled")
	}
}

func TestRestoreKeepsCurrentVolumes(t *testing.T) {
	c := newDatabaseCluster(t)
	saved, err := c.M.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	c.do(verbCommand("move", "shop/db", "n2"))
	c.finishTransfers()
	c.restore(saved)
	for _, node := range []string{"n1", "n2", "n3"} {
		c.Node(node, nil)
	}
	c.settle()
	c.expectOn("n1", "")
	c.expectOn("n2", "shop/db")

	other := newTestClusterWithID(t, "another", "m1")
	other.restore(saved)
	other.wait(2 * time.Second)
	other.expectWaitsFor("shop/db", "no longer in this cluster")
}

func (c *testCluster) restore(saved []byte) {
	c.T.Helper()
	next, err := c.M.Successor(fsm.Resealed{}, "", saved, c.Clock, 0)
	if err == nil {
		err = c.Restore(next)
	}
	if err != nil {
		c.T.Fatal(err)
	}
}

func TestFailoverPrefersNodeWithFiles(t *testing.T) {
	for _, ready := range []string{"n2", "n3"} {
		c := newTestCluster(t, "n1", "n2", "n3")
		c.decider.SetFileIndex(filesOn(ready))
		c.applyFile(fmt.Sprintf("name: shop\nchildren:\n  - {id: api, run: x, nodes: [n1], files: {digest: 'sha256:%064d'}}\n", 1))
		c.do(lostCommand("n1"))
		c.expectOn(ready, "shop/api")
	}
}

// filesOn is a FileIndex in which one node has all files.
type filesOn string

func (f filesOn) HasFiles(node, _ string, _ []tree.Files) bool { return node == string(f) }

func TestVolumesAvoidHomeOfIdleWorkerThatMustBeApart(t *testing.T) {
	for _, home := range []string{"n2", "n3"} {
		c := newDatabaseCluster(t)
		c.applyFile("name: ops\nchildren:\n  - {id: backup, run: x, volumes: [dumps], apart_from: [shop/db], nodes: [" + home + "]}\n")
		c.finishTransfers()
		c.do(verbCommand("stop", "ops/backup", ""))
		c.drain(fsm.NodeRef{ID: "n1", On: true})
		c.finishTransfers()
		c.expectOn(home, "")

		c.do(verbCommand("stop", "shop/db", ""))
		for _, name := range []string{"shop/pg", "shop/wal"} {
			c.do(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{name}}))
		}
		c.applyFile(strings.Replace(databaseFile, "[n1]", "["+home+"]", 1))
		c.do(verbCommand("start", "shop/db", ""))
		c.finishTransfers()
		if got := c.volume("shop/pg").Home; got == home || got == "" {
			t.Errorf("the new volume is on %q, and the backups are on %s", got, home)
		}
	}
}

func TestNewVolumesAvoidUnusableAndFullStores(t *testing.T) {
	c := newTestCluster(t, "n1", "n2", "n3")
	id := func(name string) (id string) {
		c.M.View(func(v fsm.View) {
			n, _ := v.Node(name)
			id = n.ID
		})
		return id
	}
	unusable, full := map[string]string{id("n1"): "it is missing"}, map[string]bool{id("n2"): true}
	c.M.SetStoreChecks(func(node string) string { return unusable[node] }, func(node string) bool { return full[node] })
	c.applyFile("name: shop\nchildren: [{id: a, run: x, volumes: [a]}, {id: b, run: x, volumes: [b]}, {id: c, run: x, volumes: [c], nodes: [n2]}]")
	c.finishTransfers()
	c.expectOn("n3", "shop/a shop/b") // without the rule, the second child would go to a node with fewer children
	c.expectOn("n2", "shop/c")
}

func TestLimitOfVolumes(t *testing.T) {
	c := newDatabaseCluster(t) // it has two volumes
	applyReplicas := func(count int) fsm.Command {
		text := fmt.Sprintf("name: many\nchildren:\n  - {id: a, run: x, volumes: [data], replicas: %d}\n", count)
		parsed, err := spec.Parse("tree.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return fsm.Command{Type: fsm.TypeApplyTree, Tree: &parsed}
	}
	c.expectRefusal(applyReplicas(999), "limit of 1000 volumes")
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	c.expectRefusal(applyReplicas(fsm.MaxVolumes-1), "limit of 20000 volumes")
	c.Apply(applyReplicas(fsm.MaxVolumes - 2))
}
