package volume

import (
	"errors"
	"os"
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

func TestOnlyAMoveFromAWorkerNodeDropsPrivileges(t *testing.T) {
	needContainerIDs(t)
	runCluster(t, func(c *testCluster) {
		c.b.isWorker = true
		c.create(c.a)
		c.must(startOn(c.a.data(), 0))
		c.write("tool", []byte("program"))
		c.write("shared/file", nil)
		if unix.Mknod(c.path("null"), unix.S_IFCHR|0o666, int(unix.Mkdev(1, 3))) != nil {
			c.Skip("needs the right to create devices")
		}
		c.must(errors.Join(
			unix.Setxattr(c.path("tool"), capabilityXattr, []byte(netRaw), 0), unix.Chmod(c.path("tool"), 0o6755),
			unix.Chmod(c.path("shared"), 0o3777), os.Link(c.path("null"), c.path("second-null")), unix.Mkfifo(c.path("pipe"), 0o600),
		))
		c.precopy()
		c.finishMove()
		expectPrivileges(c.T, c.path("tool"), true)

		c.must(startOn(c.b.data(), 5)) // the record now asks a rollback to restore the privileges
		c.write("late", nil)
		c.must(errors.Join(unix.Setxattr(c.path("late"), capabilityXattr, []byte(netRaw), 0), unix.Chmod(c.path("late"), 0o6755)))
		c.precopy()
		c.freeze()
		c.complete()
		expectPrivileges(c.T, c.path("late"), false)
		c.must(startOn(c.a.data(), 0))
		expectPrivileges(c.T, c.path("tool"), false)
		info, err := os.Stat(c.path("shared"))
		c.must(err)
		if names := listNames(c.a.data()); !slices.Equal(names, []string{"late", "pipe", "shared", "tool"}) || statOf(info).Mode&0o7777 != 0o3777 {
			c.Errorf("the volume has %q, and the shared folder has the mode %v", names, info.Mode())
		}
	})
}
