package volume

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// backUpAndDamage makes a backup and a spare, and changes the content of their common file, but not its size or time.
func (c *testCluster) backUpAndDamage() {
	c.create(c.a)
	c.write("table", []byte("good"))
	c.backUp()
	table := filepath.Join(c.backUp(), "table")
	info, err := os.Stat(table)
	c.must(err)
	c.must(errors.Join(os.WriteFile(table, []byte("gold"), 0), os.Chtimes(table, info.ModTime(), info.ModTime())))
}

func (c *testCluster) expectGoodBackups() {
	c.Helper()
	for range 2 { // one in each folder
		c.expectTree("in a later backup", c.backUp(), describeTree(c.T, c.a.data()))
	}
}

func TestBackupWithWrongContentIsRefusedAndRepaired(t *testing.T) {
	for name, read := range map[string]func(*testCluster) string{
		"a restore on its node":     func(c *testCluster) string { defer c.abort(); return c.beginCopyingRestore(c.b).Failed },
		"a restore that uses it up": func(c *testCluster) string { defer c.abort(); return c.beginRestore().Failed },
		"an export": func(c *testCluster) string {
			return fmt.Sprint(c.b.m.exportCopy(c.Context(), pgdata, c.backups[0].Generation, io.Discard))
		},
	} {
		runCluster(t, func(c *testCluster) {
			c.backUpAndDamage()
			if failure := read(c); !strings.Contains(failure, `is damaged in "table"`) {
				c.Errorf("%s reports %q", name, failure)
			}
			c.expectGoodBackups()
		})
	}
}

func TestFirstBackupOfAWeekRepairsWrongContent(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.backUpAndDamage()
		dir := filepath.Dir(c.latestBackup())
		s, err := readStamp(dir)
		s.Instant.At = tree.WallTimeOf(s.Instant.At.Time().Add(-contentCheckPeriod))
		c.must(errors.Join(err, writeStamp(dir, s)))
		c.expectGoodBackups()
	})
}
