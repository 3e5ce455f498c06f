package volume

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
)

// runWithMarks runs a test with a volume on node a, whose marks are recorded.
func runWithMarks(t *testing.T, test func(c *testCluster)) {
	runCluster(t, func(c *testCluster) {
		c.recordsMarks = true
		c.create(c.a)
		test(c)
	})
}

func (c *testCluster) homeCopy() plan.Copy { return c.home.m.Report().Copies[0] }

// recordMark does what the leader does with the home's report, and returns whether the mark has risen.
func (c *testCluster) recordMark() bool {
	c.pass(time.Millisecond)
	reported := c.homeCopy()
	if reported.Generation != c.volume.Generation || reported.Mark <= c.volume.Mark {
		return false
	}
	c.volume.Mark, c.volume.AcceptsOlder = reported.Mark, false
	c.publish()
	return true
}

// useVolume stands for a short run of a worker.
func (c *testCluster) useVolume() {
	c.Helper()
	c.home.m.NoteUse([]string{c.home.data()})
	if !c.recordMark() {
		c.Fatal("the use of the volume has not raised its mark")
	}
}

// snapshotStore copies the store of a node. putBack restarts the node on that copy.
func (c *testCluster) snapshotStore(n *testNode) (putBack func()) {
	saved := filepath.Join(c.TempDir(), "snapshot")
	c.must(exec.Command("cp", "-a", n.place.Store, saved).Run())
	return func() {
		n.stop()
		c.must(os.RemoveAll(n.place.Store))
		c.must(exec.Command("cp", "-a", saved, n.place.Store).Run())
		n.start()
		c.publish()
	}
}

func (c *testCluster) expectOlderCopy() {
	c.Helper()
	c.expectFinding(c.check(c.home), Older)
	if reported := c.homeCopy(); !reported.Older || !strings.Contains(reported.Fault, "older copy") {
		c.Fatalf("P23: the node reports %+v for an older copy", reported)
	}
}

func (c *testCluster) acceptOlderCopy() {
	c.Helper()
	c.volume.AcceptsOlder = true
	c.publish()
	if !c.recordMark() || c.homeCopy().Fault != "" {
		c.Fatalf("the accepted copy is reported as %+v", c.homeCopy())
	}
	c.must(c.check(c.home))
}

func TestOlderCopyIsUsedOnlyAfterItIsAccepted(t *testing.T) {
	runWithMarks(t, func(c *testCluster) {
		c.useVolume()
		putBackFirst := c.snapshotStore(c.a)
		c.useVolume()
		c.useVolume()
		putBackLast := c.snapshotStore(c.a)
		putBackFirst()
		c.expectOlderCopy()

		c.begin(plan.Move, c.b)
		if r := c.await(); !strings.Contains(r.Failed, "older copy") {
			c.Fatalf("P23: the move of an older copy reports %+v", r)
		}
		c.abort()
		_, err := Export(c.Context(), c.a.client("leader"), "http://store", pgdata, c.volume.Generation, 0)
		if err == nil || !strings.Contains(err.Error(), "older copy") {
			c.Fatalf("the export of an older copy returned %v", err)
		}

		c.acceptOlderCopy()
		putBackLast() // it was the newest copy, but lacks what has happened since
		c.expectOlderCopy()
	})
}

func TestSnapshotFromBeforeATransferCanBeAccepted(t *testing.T) {
	runWithMarks(t, func(c *testCluster) {
		putBack := c.snapshotStore(c.a)
		for range 2 {
			c.precopy()
			c.finishMove()
		}
		putBack()
		c.expectOlderCopy()
		c.acceptOlderCopy()
	})
}

func TestSnapshotFromTheSameRunIsOlderAfterAMinute(t *testing.T) {
	runWithMarks(t, func(c *testCluster) {
		c.pass(3 * markEvery)
		if c.recordMark() {
			c.Fatal("the mark of an unused volume has risen")
		}
		c.a.set(func() { c.a.inUse = true })
		putBack := c.snapshotStore(c.a)
		c.pass(markEvery)
		c.recordMark()
		putBack()
		c.pass(10 * markEvery) // a process that a snapshot of the memory has brought back must not hide the loss
		c.expectOlderCopy()
	})
}

func TestMarkStaysOneAheadOfTheLogAtMost(t *testing.T) {
	runWithMarks(t, func(c *testCluster) {
		for range 3 {
			c.a.m.NoteUse([]string{c.a.data()})
			c.pass(time.Second)
		}
		if got := c.homeCopy().Mark; got != 1 {
			c.Fatalf("without a leader, the mark has risen to %d", got)
		}
		c.recordMark()
		c.a.restart() // the mark of the later uses is on disk, and is reported again
		c.publish()
		if !c.recordMark() || c.recordMark() || c.volume.Mark != 2 {
			c.Fatalf("the recorded mark is %d, want 2", c.volume.Mark)
		}
	})
}

func TestCopyOfAnEarlierNodeIsReported(t *testing.T) {
	runWithMarks(t, func(c *testCluster) {
		c.useVolume()
		c.b.stop()
		c.b.place.Store = c.a.place.Store
		c.b.start()
		c.publish(c.b)
		want := []plan.Orphan{{Name: pgdata, Path: c.a.data(), Generation: c.volume.Generation, Mark: 1}}
		if got := c.b.m.Report().Orphans; !slices.Equal(got, want) || len(c.a.m.Report().Orphans) > 0 {
			c.Fatalf("the new node reports %+v, want %+v", got, want)
		}
	})
}
