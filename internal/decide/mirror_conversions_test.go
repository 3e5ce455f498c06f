package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/tree"
)

// newConvertingCluster returns a cluster in which mirror has just been added to the running worker shop/db.
func newConvertingCluster(t *testing.T) (c *testCluster, epoch tree.Epoch) {
	c = newDatabaseCluster(t)
	c.registerHosts("n1", "n2")
	_ = c.Try(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 4}}) // it may have that level already
	epoch = c.order("shop/db").Epoch
	c.applyFile(mirroredFile)
	return c, epoch
}

func (c *testCluster) skipAnHour() {
	c.Clock += time.Hour
	c.settle()
}

func TestLongConversionIsMostlyDoneWhileTheWorkerRuns(t *testing.T) {
	c, epoch := newConvertingCluster(t)
	for _, wantsMirror := range []bool{true, false} {
		generation := c.volume("shop/pg").Mirror.GenerationBeingBuilt()
		for _, name := range databaseVolumes {
			c.skipAnHour()
			if !c.hasOrder("shop/db") || c.order("shop/db").Epoch != epoch {
				t.Fatalf("the worker has stopped before the early copy of %s has ended", name)
			}
			c.do(c.changeFromNode(record.EndEarlyCopy, name))
		}
		c.skipAnHour()
		if c.hasOrder("shop/db") || !c.volume("shop/pg").Mirror.IsConverting() {
			t.Fatal("the conversion has not begun, or has been rolled back")
		}
		c.Clock += time.Hour
		c.proposeForDatabase(record.Converted)
		c.skipAnHour()
		if v := c.volume("shop/pg"); v.Mirror.HasImage() != wantsMirror || v.Generation != generation || c.order("shop/db").Exclusive != wantsMirror {
			t.Fatalf("the volume is %+v with %+v, want the generation %d of its early copy", v, v.Mirror, generation)
		}
		epoch = c.order("shop/db").Epoch
		c.applyFile(databaseFile)
	}
}

func TestEarlyCopyFollowsTheTreeFile(t *testing.T) {
	c, epoch := newConvertingCluster(t)
	late := c.changeFromNode(record.EndEarlyCopy, "shop/pg")
	c.applyFile(strings.Replace(mirroredFile, "mirror: 1GiB", "mirror: 2GiB", 1))
	c.expectRefusal(late, tree.ErrStale.Error())
	if m := c.volume("shop/pg").Mirror; m.Size != 2<<30 || m.Early != record.EarlyCopyRunning {
		t.Fatalf("after a change of the size, the record is %+v", m)
	}
	c.applyFile(databaseFile)
	if c.volume("shop/pg").Mirror != nil || c.order("shop/db").Epoch != epoch {
		t.Fatal("without the key, the early copy goes on, or the worker has restarted")
	}
}

func TestUpdateGoesOnIfTheHomeCannotConvert(t *testing.T) {
	c, epoch := newConvertingCluster(t)
	c.do(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Host: &record.Host{Node: "n1"}}})
	if c.volume("shop/pg").Mirror != nil || c.order("shop/db").Epoch == epoch {
		t.Fatal("the update still waits for an early copy")
	}
}

func TestMirrorIsNewForOnlyOneImageOfAStandby(t *testing.T) {
	c, _ := newConvertingCluster(t)
	c.proposeForDatabase(record.EndEarlyCopy)
	c.proposeForDatabase(record.Converted)
	c.wait(2 * time.Second)
	wasNew, rejoin := c.volume("shop/pg").Mirror.IsNew, c.changeFromNode(record.Rejoin, "shop/pg")
	c.do(rejoin)
	c.expectRefusal(rejoin, tree.ErrStale.Error())
	if isNew := c.volume("shop/pg").Mirror.IsNew; !wasNew || isNew {
		t.Fatalf("IsNew is %v before the first Rejoin, and %v afterwards", wasNew, isNew)
	}
}

func TestRestoreKeepsTheSizeOfAMirror(t *testing.T) {
	c := newBackedUpCluster(t).keepRestoredBackups()
	c.registerHosts("n1", "n2", "n3")
	applySize := func(size string) {
		c.applyFile(strings.Replace(fmt.Sprintf(backupFile, "manual"), "backup:", "mirror: "+size+", backup:", 1))
	}
	applySize("2GiB")
	c.proposeForDatabase(record.EndEarlyCopy)
	c.proposeForDatabase(record.Converted)
	applySize("1GiB")
	for range 2 { // the second restore interrupts the conversion
		c.restoreAndKeep(c.copies()[0])
		if m := c.volume("shop/pg").Mirror; m.Phase != record.Filling || m.Size != 2<<30 {
			t.Fatalf("after a restore, the record is %+v", m)
		}
	}
	failure := c.changeFromNode(record.Converted, "shop/pg")
	failure.Mirror.Why = "not enough disk space"
	c.do(failure)
	if m := c.volume("shop/pg").Mirror; m.GenerationBeingBuilt() == 0 || m.Size != 1<<30 {
		t.Errorf("the size in the tree file is not tried: %+v", m)
	}
}
