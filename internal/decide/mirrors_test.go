package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

var mirroredFile = strings.Replace(databaseFile, "memory: 5GiB", "memory: 5GiB, mirror: 1GiB", 1)

var databaseVolumes = []string{"shop/pg", "shop/wal"}

func (c *testCluster) registerHosts(nodes ...string) {
	_ = c.Try(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 3}}) // it is stale the second time
	for _, node := range nodes {
		c.Apply(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Host: &record.Host{Node: node, Key: "key"}}})
	}
}

// changeFromNode returns what the home or the standby of a volume proposes after it has read the current record.
func (c *testCluster) changeFromNode(op record.Op, name string) fsm.Command {
	volume := c.volume(name)
	m := volume.Mirror
	change := record.Change{Op: op, Volume: name, Node: volume.Home, ID: m.ID, Epoch: m.Epoch, Version: m.Version, Number: max(m.ID, m.Next)}
	if op.IsFromStandby() {
		change.Node = m.Standby
	}
	if transfers := c.transfers(); op == record.Release {
		change.Number = transfers[0].Generation
	}
	return fsm.Command{Type: fsm.TypeMirror, Mirror: &change}
}

func (c *testCluster) proposeForDatabase(op record.Op) {
	c.T.Helper()
	for _, name := range databaseVolumes {
		c.do(c.changeFromNode(op, name))
	}
}

// proposeGrowth proposes a size for the home. The change is refused unless the tree asks for that size.
func (c *testCluster) proposeGrowth(size uint64) {
	cmd := c.changeFromNode(record.Grow, "shop/pg")
	cmd.Mirror.Number = size
	_ = c.Try(cmd)
}

func (c *testCluster) expectStandby(node string, sync record.Sync) {
	c.T.Helper()
	for _, name := range databaseVolumes {
		if m := c.volume(name).Mirror; m.Standby != node || m.Sync != sync {
			c.T.Fatalf("%s has the standby %q, which is %q; want %q and %q", name, m.Standby, m.Sync, node, sync)
		}
	}
}

func (c *testCluster) hasOrder(path string) (has bool) {
	c.M.View(func(v fsm.View) { _, _, has = v.Order(path) })
	return has
}

// newMirroredCluster returns four nodes, of which n4 cannot keep mirrors. shop/db is on n1, and n2 is in sync.
func newMirroredCluster(t *testing.T) *testCluster {
	c := newTestCluster(t, "n1", "n2", "n3", "n4")
	c.registerHosts("n1", "n2")
	c.applyFile(mirroredFile)
	c.finishTransfers()
	if c.hasOrder("shop/db") {
		t.Fatal("the worker may start before its volumes are converted")
	}
	c.proposeForDatabase(record.Converted)
	c.wait(2 * time.Second)
	c.proposeForDatabase(record.Add)
	c.registerHosts("n3")
	c.expectStandby("n2", record.InSync)
	if o := c.order("shop/db"); !o.Exclusive || !o.LeaseOnly {
		t.Fatalf("the order needs no lease, or is exclusive: %+v", o)
	}
	return c
}

func (c *testCluster) loseNode(id string, isLeased bool) {
	boot := c.M.Roster().Node(id).Boot
	c.do(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: id, Boot: boot, Leased: isLeased}})
}

func TestStandbyTakesOverAllVolumesAfterTheLease(t *testing.T) {
	c := newMirroredCluster(t)
	n1 := c.M.Roster().Node("n1")
	c.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: n1.ID, Boot: n1.Boot, Leased: true}})
	c.expectRefusal(c.changeFromNode(record.Offer, "shop/pg"), tree.ErrStale.Error())
	lateDrop := c.changeFromNode(record.Drop, "shop/pg")
	c.do(fsm.Command{Type: fsm.TypeNodeFenced, Node: &fsm.NodeRef{ID: n1.ID, Boot: n1.Boot}})
	c.do(c.changeFromNode(record.Offer, "shop/pg"))
	c.expectVolumes("shop/pg@n1 shop/wal@n1")
	c.do(c.changeFromNode(record.Offer, "shop/wal"))
	c.expectVolumes("shop/pg@n2 shop/wal@n2")
	c.expectOn("n2", "shop/db")
	c.expectStandby("n1", record.Behind)
	c.expectRefusal(lateDrop, tree.ErrStale.Error())

	c.wait(standbyPatience - time.Minute)
	c.expectStandby("n1", record.Behind)
	c.wait(time.Minute + 2*time.Second)
	c.expectStandby("n3", record.Behind)
}

func TestStandbyThatLacksOneVolumeNeedsPromote(t *testing.T) {
	c := newMirroredCluster(t)
	c.do(c.changeFromNode(record.Drop, "shop/wal"))
	c.loseNode("n1", false)
	c.expectRefusal(c.changeFromNode(record.Offer, "shop/pg"), tree.ErrStale.Error())
	c.expectRefusal(mirrorCommand(record.Force, "shop/pg", "n3")[0], "n3 has no complete copy")
	c.do(mirrorCommand(record.Force, "shop/pg", "n2")[0])
	c.expectVolumes("shop/pg@n2 shop/wal@n2")
	c.expectOn("n2", "shop/db")
}

func TestMoveSwapsTheRoles(t *testing.T) {
	c := newMirroredCluster(t)
	generation := c.volume("shop/pg").Generation
	c.do(verbCommand("move", "shop/db", ""))
	c.reportCopied()
	commit := volumeCommand(fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: c.transfers()[0].Generation})
	c.do(c.changeFromNode(record.Release, "shop/pg"))
	c.expectRefusal(commit, tree.ErrStale.Error())
	c.do(c.changeFromNode(record.Release, "shop/wal"))
	c.do(commit)
	c.expectOn("n2", "shop/db")
	c.expectStandby("n1", record.InSync)
	if now := c.volume("shop/pg").Generation; now != generation {
		t.Errorf("the generation has changed from %d to %d, but the image has the stamp", generation, now)
	}
}

func TestMoveToThirdNodeWaitsForTheDrop(t *testing.T) {
	c := newMirroredCluster(t)
	c.do(verbCommand("move", "shop/db", "n4"))
	if f := c.volume("shop/pg").Failure; f == nil || !strings.Contains(f.Why, "cannot keep a mirrored volume") {
		t.Fatalf("a move to a node without DRBD has the failure %+v", f)
	}
	c.do(verbCommand("move", "shop/db", "n3"))
	c.wait(2 * time.Second)
	c.expectStandby("n2", record.InSync)
	c.proposeForDatabase(record.Drop)
	c.expectStandby("n3", record.Behind)
	refusal := c.changeFromNode(record.Refuse, "shop/pg")
	refusal.Mirror.Why = "no room"
	c.do(refusal)
	if f := c.volume("shop/pg").Failure; len(c.transfers()) > 0 || f == nil || f.Why != "n3: no room" {
		t.Fatalf("the move goes on, or has the failure %+v", f)
	}
	c.wait(2 * time.Second)
	c.expectStandby("n2", record.Behind)
}

func TestMirrorGrowsWithoutRestartAndIsRemovedWithOne(t *testing.T) {
	c := newMirroredCluster(t)
	epoch := c.order("shop/db").Epoch
	c.applyFile(strings.Replace(mirroredFile, "mirror: 1GiB", "mirror: 100GiB", 1))
	if got := c.volume("shop/pg").Mirror.Size; got != 1<<30 {
		t.Fatalf("the mirror has %d bytes, although its home has not confirmed that it has room", got)
	}
	for _, size := range []string{"2GiB", "1GiB"} {
		c.applyFile(strings.Replace(mirroredFile, "mirror: 1GiB", "mirror: "+size, 1))
		c.proposeGrowth(100 << 30) // it is late
		c.proposeGrowth(2 << 30)
		if got := c.volume("shop/pg").Mirror.Size; got != 2<<30 || c.order("shop/db").Epoch != epoch {
			t.Fatalf("with %s, the mirror has %d bytes, or the worker has restarted", size, got)
		}
	}
	c.applyFile(databaseFile)
	if c.hasOrder("shop/db") {
		t.Fatal("the worker may start while its volumes are converted")
	}
	c.proposeForDatabase(record.Converted)
	if c.volume("shop/pg").Mirror != nil || c.order("shop/db").Exclusive {
		t.Fatal("the volume is still mirrored, or its worker needs a lease")
	}
}

func TestWorkerRunsOnPlainVolumeAfterFailedConversion(t *testing.T) {
	c := newDatabaseCluster(t)
	c.registerHosts("n1")
	generation := c.volume("shop/pg").Generation
	c.applyFile(mirroredFile)
	for _, name := range databaseVolumes {
		failure := c.changeFromNode(record.Converted, name)
		failure.Mirror.Why = "no room"
		c.do(failure)
	}
	c.wait(time.Minute)
	if got := c.order("shop/db").Program.Volumes[0].Generation; got != generation {
		t.Fatalf("the worker gets generation %d, want %d", got, generation)
	}
	c.do(verbCommand("stop", "shop/db", ""))
	if !c.volume("shop/pg").Mirror.IsConverting() {
		t.Fatal("a stop does not try the conversion again")
	}
}

func TestForcedRecoveryWaitsForPromote(t *testing.T) {
	c := newMirroredCluster(t)
	drop := c.changeFromNode(record.Drop, "shop/pg")
	c.M.Raise(time.Second)
	c.expectRefusal(drop, tree.ErrStale.Error())
	if c.hasOrder("shop/db") {
		t.Fatal("the worker may run on a copy that may be outdated")
	}
	c.Apply(mirrorCommand(record.Force, "shop/pg", "n1")[0])
	if !c.hasOrder("shop/db") {
		t.Fatal("the worker does not run on the promoted copy")
	}
}

func TestMirrorIsRefusedWithoutHost(t *testing.T) {
	c := newTestCluster(t, "n1")
	parsed, err := spec.Parse("shop.yaml", []byte(mirroredFile))
	if err != nil {
		t.Fatal(err)
	}
	c.expectRefusal(fsm.Command{Type: fsm.TypeApplyTree, Tree: &parsed}, "drbd-utils")
}

func (c *testCluster) changeHost(host record.Host) {
	c.do(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Host: &host}})
}

func TestStandbyWithoutDRBDIsReplaced(t *testing.T) {
	c := newMirroredCluster(t)
	c.changeHost(record.Host{Node: "n2"})
	c.proposeForDatabase(record.Drop)
	c.wait(standbyPatience - time.Minute)
	c.expectStandby("n2", record.Behind)
	c.wait(time.Minute + 2*time.Second)
	c.expectStandby("n3", record.Behind)
}

func TestAllVolumesLeaveAStandbyThatRefusesOne(t *testing.T) {
	for i, name := range databaseVolumes {
		c := newMirroredCluster(t)
		c.do(c.changeFromNode(record.Drop, name))
		c.do(c.changeFromNode(record.Refuse, name))
		c.wait(2 * time.Second)
		c.do(c.changeFromNode(record.Drop, databaseVolumes[1-i]))
		c.expectStandby("n3", record.Behind)
	}
}

func TestHomeWithHungDiskLosesItsLeaseUntilItsWorkerHasMoved(t *testing.T) {
	c := newMirroredCluster(t)
	expectHoldUp := func(want bool) {
		t.Helper()
		c.M.View(func(v fsm.View) {
			if HoldsUpFailover(v, "n1") != want {
				t.Errorf("HoldsUpFailover is %v", !want)
			}
		})
	}
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 4}})
	c.changeHost(record.Host{Node: "n1", Key: "key", Fault: "it hangs"})
	expectHoldUp(false)
	for _, name := range databaseVolumes {
		c.Apply(c.changeFromNode(record.Offer, name))
	}
	expectHoldUp(true)
	c.do(fsm.Command{Type: fsm.TypeNodeFenced, Node: &fsm.NodeRef{ID: "n1", Boot: c.M.Roster().Node("n1").Boot}})
	c.expectOn("n2", "shop/db")
	expectHoldUp(false)
}

// newMirrorWithLostHome returns a cluster that has lost the home of a mirror just after a backup has begun.
func newMirrorWithLostHome(t *testing.T) *backupCluster {
	c := &backupCluster{testCluster: newMirroredCluster(t)}
	c.applyFile(strings.Replace(mirroredFile, "mirror: 1GiB", "mirror: 1GiB, backup: {schedule: manual}", 1))
	c.proposeForDatabase(record.Mounted)
	c.request(backupPath)
	c.loseNode("n1", false)
	c.schedule()
	c.expectRun(backupPath, fsm.BackupWaiting, "")
	return c
}

func TestBackupWaitsForAFailover(t *testing.T) {
	c := newMirrorWithLostHome(t)
	c.proposeForDatabase(record.Offer)
	c.proposeForDatabase(record.Mounted)
	c.schedule()
	if job := c.job(backupPath); len(job.Results) > 0 || job.Run.Phase != fsm.BackupCopying || job.Run.From != "n2" {
		t.Errorf("the run is %+v after %+v", job.Run, job.Results)
	}
}

func TestBackupOfAMirrorFailsIfItsHomeStaysLost(t *testing.T) {
	c := newMirrorWithLostHome(t)
	c.Clock += 5 * time.Minute
	c.schedule()
	if results := c.job(backupPath).Results; len(results) != 1 || results[0].Status != tree.RunFailed {
		t.Errorf("the results are %+v", results)
	}
}

func TestDecisionMentionsTheStandby(t *testing.T) {
	for level, want := range map[int]string{5: "it waits for its node", 6: "it starts on its standby"} {
		c := newMirroredCluster(t)
		c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: level}})
		c.loseNode("n1", false)
		c.M.View(func(v fsm.View) {
			db, _ := v.Tree("shop").Find("shop/db")
			if all := v.Tree("shop").Decisions(db, nil); !strings.Contains(fmt.Sprintf("%+v", all[len(all)-1].InWords()), want) {
				t.Errorf("level %d: the decisions are %+v", level, all)
			}
		})
	}
}
