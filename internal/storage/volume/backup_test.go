package volume

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

const testMaxPause = 2 * time.Second

func (n *testNode) freeze(_ context.Context, _ []string, limit time.Duration) (thaw func() bool, err error) {
	var hook func(time.Duration) (func() bool, error)
	n.set(func() { hook = n.onFreeze })
	if hook == nil {
		return func() bool { return true }, nil
	}
	return hook(limit)
}

// runWriter gives the volume a user that calls change just before each freeze, and again just after the thaw. The result
// returns what the volume had during the last freeze.
func (c *testCluster) runWriter(change func()) (frozen func() map[string]string) {
	var tree map[string]string
	home := c.home
	home.set(func() {
		home.inUse = true
		home.onFreeze = func(time.Duration) (func() bool, error) {
			change()
			home.set(func() { tree = describeTree(c.T, home.data()) })
			return func() bool { change(); return true }, nil
		}
	})
	return func() (last map[string]string) {
		home.set(func() { last = tree })
		return last
	}
}

// beginBackup begins a backup from a to b.
func (c *testCluster) beginBackup() {
	c.last++
	c.transfer, c.target = &plan.Transfer{Generation: c.last, Kind: plan.Backup, Volumes: []plan.Volume{c.volume}, MaxPause: testMaxPause}, c.b
	c.publish()
}

// awaitBackup returns the report of a backup that is complete or has failed.
func (c *testCluster) awaitBackup() plan.TransferReport {
	c.Helper()
	c.transfer.Final = true // only for await, since no plan follows
	return c.await()
}

func (c *testCluster) recordBackup() {
	isReplaced := func(b plan.Volume) bool { return b.ID == c.volume.ID }
	c.backups = append(slices.DeleteFunc(slices.Clone(c.backups), isReplaced), plan.Volume{Name: pgdata, ID: c.volume.ID, Generation: c.transfer.Generation})
	c.transfer = nil
	c.publish()
}

// backUp makes and records a backup, and returns the folder of its data.
func (c *testCluster) backUp() string {
	c.Helper()
	c.beginBackup()
	if r := c.awaitBackup(); r.Failed != "" {
		c.Fatalf("the backup failed: %s", r.Failed)
	}
	c.recordBackup()
	return c.latestBackup()
}

func (c *testCluster) latestBackup() string {
	b := c.backups[len(c.backups)-1]
	return filepath.Join(c.b.place.backupDir(b.Name, b.ID, b.Generation), dataFolder)
}

func (c *testCluster) expectBackupFails(want string) {
	c.Helper()
	c.beginBackup()
	if r := c.awaitBackup(); !strings.Contains(r.Failed, want) {
		c.Fatalf("the backup ended with %+v, want the failure %q", r, want)
	}
	c.abort()
}

func (c *testCluster) beginRestore() plan.TransferReport {
	c.Helper()
	c.last++
	c.transfer = &plan.Transfer{Generation: c.last, Kind: plan.Restore, Volumes: []plan.Volume{c.volume}, FromCopy: c.backups[len(c.backups)-1].Generation}
	c.target = c.b
	c.publish()
	return c.await()
}

func (c *testCluster) commitRestore() {
	c.released = append(c.released, c.volume)
	c.commit()
	c.backups = c.backups[:len(c.backups)-1]
}

func TestBackupHasOneInstant(t *testing.T) {
	r := seed.Rand(t)
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		changes := rand.New(rand.NewPCG(r.Uint64(), 0))
		frozen := c.runWriter(func() { mutate(changes, c.a.data(), 4) })
		previous, previousTree := c.backUp(), frozen()
		for round := range 30 {
			mutate(r, c.a.data(), r.IntN(8))
			if round%2 == 0 {
				letFilesSettle()
			}
			if round%5 == 4 { // the target is interrupted at some point, and continues
				c.budget.Store(c.received.Load() + r.Int64N(4000))
			}
			c.beginBackup()
			if c.budget.Swap(unlimited) != unlimited {
				c.b.restart()
				c.publish()
			}
			if report := c.awaitBackup(); report.Failed != "" {
				c.Fatalf("backup %d failed: %s", round, report.Failed)
			}
			c.expectTree("P28: before the new backup is recorded, in the previous one", previous, previousTree)
			if round%7 == 6 {
				c.abort()
				continue
			}
			c.recordBackup()
			previous, previousTree = c.latestBackup(), frozen()
			c.expectTree("P28: in the backup", previous, previousTree)
		}
		if folders := c.b.place.listBackups(); len(folders) != 2 {
			c.Errorf("the target keeps %v, want a backup and a spare", folders)
		}
	})
}

func TestBackupHasWritesToFilesThatStayOpen(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", randomBytes(1, 4*folder.BlockSize))
		table, err := os.OpenFile(c.path("table"), os.O_RDWR, 0)
		c.must(err)
		defer table.Close()
		letFilesSettle()
		writes := uint64(1)
		frozen := c.runWriter(func() {
			writes++
			_, _ = table.WriteAt(randomBytes(writes, 100), int64(writes%4)*folder.BlockSize)
		})
		for range 3 {
			c.expectTree("P28: in the backup", c.backUp(), frozen())
		}
	})
}

func TestBackupSendsOnlyChanges(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("same", randomBytes(1, 2<<20))
		content := randomBytes(2, 2<<20)
		c.write("changed", content)
		first := c.backUp()
		inodeOfSame := func(dir string) uint64 {
			info, err := os.Stat(filepath.Join(dir, "same"))
			c.must(err)
			return statOf(info).Ino
		}
		shared := inodeOfSame(first)
		for round := range 3 {
			content[round*folder.BlockSize]++
			c.write("changed", content)
			c.received.Store(0)
			latest := c.backUp()
			if got := c.received.Load(); got > 2*folder.BlockSize || inodeOfSame(latest) != shared {
				c.Fatalf("one changed block took %d bytes, or the unchanged file was copied", got)
			}
			c.expectTree("in the backup", latest, describeTree(c.T, c.a.data()))
		}
	})
}

func TestHashesAreKeptBetweenBackups(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		if !canSettleFiles(c.a.data()) {
			c.Skip("needs a temporary folder on ext4, XFS or Btrfs")
		}
		c.write("table", randomBytes(1, 1000))
		letFilesSettle()
		c.backUp()
		if settled := c.a.m.findSettled(c.volume, plan.Transfer{}); len(settled) != 1 {
			c.Errorf("after a backup, the settled files are %v", settled)
		}
		c.a.restart()
		if settled := c.a.m.findSettled(c.volume, plan.Transfer{}); len(settled) != 0 {
			c.Errorf("after a restart, the settled files are %v", settled)
		}
	})
}

func TestBackupNeedsAFreezeThatHolds(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", []byte("old"))
		want, previous := describeTree(c.T, c.a.data()), c.backUp()
		c.write("table", []byte("new"))
		freezes := 0
		setFreeze := func(hold time.Duration, err error) {
			c.a.set(func() {
				c.a.inUse, freezes = true, 0
				c.a.onFreeze = func(time.Duration) (func() bool, error) {
					c.a.set(func() { freezes++ })
					return func() bool { wait.Sleep(c.Context(), hold); return false }, err
				}
			})
		}
		for _, test := range []struct {
			hold    time.Duration
			err     error
			want    string
			freezes int
		}{
			{0, nil, "started or stopped each time", maxSnapshotAttempts},
			{testMaxPause, nil, "did not end within max_pause (2s)", 1},
			{0, errors.New("the node has no cgroups"), "the node has no cgroups", 1},
		} {
			setFreeze(test.hold, test.err)
			c.expectBackupFails(test.want)
			c.a.set(func() {
				if freezes != test.freezes {
					c.Errorf("%s: the users were frozen %d times, want %d", test.want, freezes, test.freezes)
				}
			})
			c.expectTree("after a failed backup, in the previous one", previous, want)
		}
		if left := slices.DeleteFunc(listNames(c.a.place.scratchPath("")), func(name string) bool { return strings.HasPrefix(name, settledPrefix) }); len(left) > 0 {
			c.Errorf("the snapshots %v are left", left)
		}
	})
}

func TestNothingIsFrozenIfThePauseWouldNotFit(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", randomBytes(1, 2<<20))
		if canClone(c.T, c.a.place.Store) {
			c.Skip("needs a temporary folder whose file system cannot clone")
		}
		c.runWriter(func() { c.Error("the users were frozen") })
		c.a.m.cfg.Free = func() (int64, error) { // each step of a copy looks at the free space
			wait.Sleep(c.Context(), testMaxPause)
			return unlimited, nil
		}
		earlier := &scanResult{manifest: new(folder.Manifest), took: testMaxPause, unsettledBytes: 2 << 20}
		transfer := plan.Transfer{Kind: plan.Backup, Volumes: []plan.Volume{c.volume}, MaxPause: testMaxPause}
		_, err := c.a.m.captureFrozen(c.Context(), transfer, map[string]*scanResult{pgdata: earlier})
		for _, want := range []string{"nothing was frozen", "2.0 MiB", "raise max_pause", "dump"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				c.Errorf("got %v, want %q", err, want)
			}
		}
	})
}

func TestRestoreTransfersNothingAndSurvivesRestarts(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		c.backUp()
		want, backup := describeTree(c.T, c.a.data()), c.backUp()
		c.write("later", []byte("is lost"))
		c.received.Store(0)

		c.beginRestore()
		c.freeze()
		c.awaitSuccess()
		c.abort()
		c.expectTree("after a restore that was aborted, in the backup", backup, want)

		c.beginRestore()
		c.freeze()
		c.awaitSuccess()
		c.b.cutPower()
		c.commitRestore()
		c.publish()
		c.must(c.check(c.b))
		c.expectTree("after the restore", c.b.data(), want)
		if left := c.b.place.listBackups(); len(left) > 0 || c.received.Load() > 0 {
			c.Errorf("the backups %v share files with the volume, or %d bytes were sent", left, c.received.Load())
		}
		notices := c.a.m.Report().Notices
		if len(notices) != 1 || notices[0].Kind != notice.ReplacedDataKept {
			c.Fatalf("the previous home reports %+v", notices)
		}
		if kept, _ := os.ReadFile(filepath.Join(notices[0].Detail, "later")); string(kept) != "is lost" {
			c.Errorf("the replaced data has %q", kept)
		}
		c.pass(keepRetired + 2*reviewEvery)
		if notices := c.a.m.Report().Notices; len(notices) > 0 {
			c.Errorf("after a day, the previous home reports %+v", notices)
		}
	})
}

func TestDamagedBackupIsNotRestoredAndIsRepaired(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", randomBytes(1, 1000))
		c.must(os.Truncate(filepath.Join(c.backUp(), "table"), 10))
		if r := c.beginRestore(); !strings.Contains(r.Failed, "is damaged") {
			c.Fatalf("the restore reports %+v", r)
		}
		c.abort()
		c.expectTree("in the next backup", c.backUp(), describeTree(c.T, c.a.data()))

		c.must(os.RemoveAll(filepath.Dir(c.latestBackup())))
		c.pass(reviewEvery)
		if r := c.b.m.Report(); len(r.MissingBackups) != 1 || len(r.Notices) != 1 || r.Notices[0].Kind != notice.BackupMissing {
			c.Errorf("the node reports %+v", r)
		}
	})
}

func TestNewVolumeLeavesTheBackupOfALostOne(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", []byte("precious"))
		want, lost := describeTree(c.T, c.a.data()), c.backUp()
		c.removed, c.home = []plan.Volume{c.volume}, nil
		c.publish()
		c.create(c.a)
		for range 3 {
			c.backUp()
		}
		c.pass(2 * keepUnfinished)
		c.expectTree("in the backup of the lost volume", lost, want)
		c.backups = nil // an operator removes both
		c.publish()
		synctest.Wait()
		if left := c.b.place.listBackups(); len(left) > 0 {
			c.Errorf("%v are left", left)
		}
	})
}

func TestCopyOfAnotherRunWithTheSameNumberIsMadeAgain(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		for i, content := range []string{"monday", "wednesday"} {
			if err := os.WriteFile(filepath.Join(c.a.data(), "day"), []byte(content), 0o600); err != nil {
				c.Fatal(err)
			}
			c.last++
			c.target = c.b
			c.transfer = &plan.Transfer{Generation: c.last, Kind: plan.Backup, Volumes: []plan.Volume{c.volume}, MaxPause: testMaxPause, Began: tree.WallTime(i + 1)}
			c.publish()
			c.awaitBackup()
			c.recordBackup()
			if got, err := os.ReadFile(filepath.Join(c.latestBackup(), "day")); string(got) != content {
				c.Fatalf("the copy has %q (%v), want %q", got, err, content)
			}
			c.last-- // the log goes back
			c.backups = nil
			c.publish()
			synctest.Wait()
		}
	})
}
