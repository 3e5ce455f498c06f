package decide

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/wire/link"
)

// keptBackupLevel is the first level at which a restore keeps its backup.
const keptBackupLevel = 4

func (c *backupCluster) keepRestoredBackups() *backupCluster {
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: keptBackupLevel}})
	return c
}

// keepingRestoreCommand restores a copy into its own volumes, on the node that the API would choose.
func (c *backupCluster) keepingRestoreCommand(backup fsm.BackupCopy) fsm.Command {
	cmd := restoreCommand(c.copies(), backup.Number)
	r := cmd.Backup.Restore
	r.Sources, r.At = r.Volumes, max(backup.At, 1)
	c.M.View(func(v fsm.View) { cmd.Backup.Node, _ = NodeForRestore(v, r.Volumes, backup.Node) })
	return cmd
}

func (c *backupCluster) restoreAndKeep(backup fsm.BackupCopy) {
	c.T.Helper()
	c.do(c.keepingRestoreCommand(backup))
	c.finishTransfers()
	c.Clock += restAfterRestore
	c.schedule()
}

func TestRestoredBackupIsKeptForADay(t *testing.T) {
	c := newBackedUpCluster(t).keepRestoredBackups()
	good := c.copies()[0]
	for range 2 { // the day begins again
		c.restoreAndKeep(good)
		c.expectOn("n2", "shop/db")
		c.complete("n1")
		c.Clock += 23 * time.Hour
		c.schedule()
		c.expectCopies("shop/pg@n2 shop/pg@n1 shop/wal@n2 shop/wal@n1")
	}
	if c.copies()[0].HasReplacedData(c.volume("shop/pg")) {
		t.Error("the restored copy counts as outdated")
	}
	c.expectRefusal(leaveCommand("n2"), "--lose "+good.Name())
	c.do(lostCommand("n1"))
	c.Clock += 2 * time.Hour
	c.schedule()
	c.expectCopies("shop/pg@n2 shop/pg@n1 shop/wal@n2 shop/wal@n1") // the newer copy is out of reach
	c.request(backupPath)
	c.complete("n3")
	c.expectCopies("shop/pg@n3 shop/wal@n3")
}

func TestUsingUpABackupSparesAKeptOne(t *testing.T) {
	c := newBackupCluster(t, fmt.Sprintf(backupFile, "manual"), "n1").keepRestoredBackups()
	c.request(backupPath)
	c.complete("n1")
	good := c.copies()[0]
	c.restoreAndKeep(good)
	c.complete("n1")
	c.expectRefusal(restoreCommand(c.copies(), c.copies()[1].Number), "would also delete "+good.Name())

	c.do(c.keepingRestoreCommand(good))
	var last fsm.Restore
	readLast := func(v fsm.View) { last = v.Restores()[len(v.Restores())-1] }
	c.M.View(readLast)
	c.do(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeAbort, Transfer: last.Number, Why: "full", NoSpace: true}))
	c.M.View(readLast)
	if !last.MayUseUp {
		t.Errorf("without room, the restore is %+v", last)
	}
	c.do(restoreCommand(c.copies(), good.Number))
	c.finishTransfers()
	c.expectCopies("") // the newer copy has shared files with it
}

func TestBackupsGoOnDuringARehearsal(t *testing.T) {
	c := newBackedUpCluster(t).keepRestoredBackups()
	epoch, number := c.order("shop/db").Epoch, c.copies()[0].Number
	r := &fsm.Restore{Copy: number, At: 1, Sources: []string{"shop/pg"}, Volumes: []string{"staging/pg"}}
	c.do(backupCommand(fsm.BackupChange{Op: fsm.BackupRestore, Restore: r, Node: "n3"}))
	c.expectRefusal(restoreCommand(c.copies(), number), "is being restored")
	c.request(backupPath)
	c.complete("n2")
	c.Clock += 48 * time.Hour
	c.schedule()
	c.finishTransfers()
	c.schedule()
	c.expectVolumes("shop/pg@n1 shop/wal@n1 staging/pg@n3")
	if c.copies()[0].Number != number || c.order("shop/db").Epoch != epoch {
		t.Errorf("shop/db has restarted, or its backup has gone: %+v", c.copies())
	}
}

func TestChildThatFitsOneNodeGetsACopy(t *testing.T) {
	c := &backupCluster{testCluster: newTestCluster(t, "n2")}
	c.Node("n1", map[string]string{"disk": "ssd"})
	c.keepRestoredBackups()
	token := access.Hash("token")
	for _, change := range []fsm.AccessChange{
		{Close: true}, {WorkerToken: &fsm.WorkerToken{Hash: token}}, {Enroll: &fsm.Enrollment{Token: token, ID: "w", Name: "w", Key: []byte("w")}},
	} {
		c.Apply(fsm.Command{Type: fsm.TypeAccess, Access: &change})
	}
	c.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Worker: true, Node: link.Node{ID: "w", Name: "w", Boot: "b", BootSeq: 1}}})
	c.applyFile("name: shop\nchildren: [{id: db, run: x, volumes: pg, needs: {disk: ssd}, backup: {schedule: manual}}]")
	c.finishTransfers()
	c.schedule()
	c.request(backupPath)
	c.complete("n2")
	c.restoreAndKeep(c.copies()[0])
	c.expectOn("n1", "shop/db")
	c.complete("n2")
	c.do(lostCommand("n2"))
	c.request(backupPath)
	if job := c.job(backupPath); job.Run != nil || job.Failed != 1 {
		t.Errorf("with only a worker node that could not run the child, the job is %+v", job)
	}
}

func TestCopyOfAMirrorGoesToAThirdNode(t *testing.T) {
	c := newBackedUpCluster(t).keepRestoredBackups()
	volume := c.volume("shop/pg")
	volume.Mirror = &record.Mirror{Standby: "n2", Phase: record.Active}
	var got []string
	c.M.View(func(v fsm.View) {
		for _, failedNode := range []string{"", "n3"} {
			got = append(got, chooseOtherNode(v, c.Clock, []fsm.Volume{volume}, failedNode).Node)
		}
	})
	if !slices.Equal(got, []string{"n3", "n2"}) {
		t.Errorf("the copy goes to %q, want the third node, and the standby only if that fails", got)
	}
}

func TestCopyLeavesTheHomeSoonAfterAFailedRun(t *testing.T) {
	c := newBackedUpCluster(t).keepRestoredBackups()
	c.restoreAndKeep(c.copies()[0])
	c.do(backupCommand(fsm.BackupChange{Op: fsm.BackupFail, Path: backupPath, Step: c.job(backupPath).Run.Step}))
	c.Clock += firstReplacementRetry
	c.schedule()
	c.complete("n1")
}

func TestLimitOfKeptCopies(t *testing.T) {
	c := newBackupCluster(t, fmt.Sprintf(backupFile, "manual"), "n1").keepRestoredBackups()
	c.request(backupPath)
	c.complete("n1")
	for i := range 32 {
		c.restoreAndKeep(c.copies()[i])
		c.complete("n1")
	}
	c.expectRefusal(c.keepingRestoreCommand(c.copies()[32]), "volumes remove "+c.copies()[0].Name())
	c.restoreAndKeep(c.copies()[0])
}

func TestLastBackupBeforeARestoreIsKept(t *testing.T) {
	c := newBackupCluster(t, fmt.Sprintf(backupFile, "manual"), "n1")
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	c.request(backupPath)
	c.complete("n1")
	good := c.copies()[0]
	c.restoreAndKeep(good)
	c.complete("n1")
	c.expectRefusal(restoreCommand(c.copies(), good.Number), "would also delete "+c.copies()[1].Name())
	for i := 1; i <= 2; i++ {
		previous := c.copies()[i]
		c.restoreAndKeep(good)
		c.complete("n1")
		c.M.View(func(v fsm.View) {
			r := v.Restores()[i]
			if kept, found := v.LastCopyBefore(r); !found || kept.Number != previous.Number || r.PreviousKeptUntil < c.Clock+6*24*time.Hour {
				t.Errorf("restore %+v keeps %+v, want %s", r, kept, previous.Name())
			}
		})
	}
	c.Clock += 23 * time.Hour
	c.schedule()
	if copies := c.copies(); len(copies) != 2*4 || !copies[1].HasReplacedData(c.volume("shop/pg")) {
		t.Errorf("the copies are %+v, want the restored one, two with replaced data, and the latest", copies)
	}
	c.Clock += 2 * time.Hour
	c.schedule()
	c.expectCopies("shop/pg@n1 shop/wal@n1")
}

func TestMoveAndDrainKeepTheLastRegularBackup(t *testing.T) {
	c := newBackedUpCluster(t)
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	good := c.copies()[0]
	c.do(verbCommand("move", "shop/db", "n2"))
	c.finishTransfers()
	c.schedule()
	c.complete("n1")
	c.expectCopies("shop/pg@n2 shop/pg@n1 shop/wal@n2 shop/wal@n1")

	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.schedule()
	c.complete("n3")
	c.expectCopies("shop/pg@n2 shop/pg@n3 shop/wal@n2 shop/wal@n3")
	if c.copies()[0] != good {
		t.Errorf("the backup %+v has become %+v", good, c.copies()[0])
	}

	c.request(backupPath)
	c.complete("n3")
	c.expectCopies("shop/pg@n3 shop/wal@n3")
}
