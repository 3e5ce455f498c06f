package volume

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/plan"
)

// beginCopyingRestore begins to copy the first recorded backup to a node.
func (c *testCluster) beginCopyingRestore(target *testNode) plan.TransferReport {
	c.Helper()
	c.last++
	c.transfer, c.target = &plan.Transfer{Generation: c.last, Kind: plan.Restore, Volumes: []plan.Volume{c.volume}, Sources: c.backups[:1]}, target
	c.publish()
	return c.await()
}

func TestRestoreSharesNoFileWithItsBackup(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		c.write("orders", []byte("good"))
		want, backup := describeTree(c.T, c.a.data()), c.backUp()
		for _, target := range []*testNode{c.b, c.a} {
			c.beginCopyingRestore(target)
			target.cutPower()
			c.freeze()
			c.awaitSuccess()
			target.cutPower()
			c.publish()
			c.complete()
			c.expectTree("P28: after the restore", target.data(), want)
			c.must(os.WriteFile(filepath.Join(target.data(), "orders"), []byte("damaged"), 0))
			c.expectTree("P28: after a write to the restored volume, in the backup", backup, want)
		}
	})
}

func TestRestoreReportsLackOfSpaceAndDamage(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", randomBytes(1, 1<<20))
		table := filepath.Join(c.backUp(), "table")
		c.b.set(func() { c.b.free = 1 << 19 })
		if r := c.beginCopyingRestore(c.b); r.NoSpace == canClone(c.T, c.b.place.Store) {
			c.Errorf("without room, the restore reports %+v", r)
		}
		c.abort()
		info, err := os.Stat(table)
		c.must(err)
		c.must(errors.Join(os.WriteFile(table, randomBytes(2, 1<<20), 0), os.Chtimes(table, info.ModTime(), info.ModTime())))
		if r := c.beginCopyingRestore(c.a); r.NoSpace || !strings.Contains(r.Failed, `is damaged in "table"`) {
			c.Errorf("the restore of a damaged backup reports %+v", r)
		}
	})
}

func TestExportOfABackupOutlastsLaterBackups(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("large", randomBytes(1, 1<<20)) // the export waits for its reader in this file
		c.write("small", []byte("first"))
		want := describeTree(c.T, c.backUp())
		stream, err := ExportBackup(c.Context(), c.b.client("leader"), "http://store", pgdata, BackupExport{Copy: c.backups[0].Generation})
		c.must(err)
		for round := range uint64(3) {
			c.write("small", randomBytes(round, 10))
			c.backUp()
		}
		archive, err := io.ReadAll(stream)
		c.must(errors.Join(err, stream.Close()))
		c.begin(plan.Import, c.b)
		c.must(c.sendArchive(c.b, c.last, archive))
		c.complete()
		c.expectTree("in the archive", c.b.data(), want)
	})
}
