package volume

import (
	"log/slog"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// runOnMountedCopy runs a test with a volume on node a that is mounted at home, like a mirrored volume. The node is stopped.
func runOnMountedCopy(t *testing.T, test func(c *testCluster, home string)) {
	need.Root(t)
	runWithMarks(t, func(c *testCluster) {
		c.useVolume()
		c.a.stop()
		home, image := homeDir(c.a.place.Store, pgdata), c.a.place.Store+"/image"
		c.must(os.Rename(home, image))
		c.must(os.Mkdir(home, passMode))
		if err := unix.Mount(image, home, "", unix.MS_BIND, ""); err != nil {
			c.Skipf("needs the right to mount: %v", err)
		}
		c.Cleanup(func() { _ = unix.Unmount(home, unix.MNT_DETACH) })
		test(c, home)
	})
}

// unmountingWriter tries to unmount a folder at every write.
type unmountingWriter struct {
	dir      string
	hasTried bool
}

func (w *unmountingWriter) Write(text []byte) (int, error) {
	w.hasTried = true
	_ = unix.Unmount(w.dir, 0) // the folder should be busy
	return len(text), nil
}

func TestMarkReachesACopyThatIsBeingUnmounted(t *testing.T) {
	runOnMountedCopy(t, func(c *testCluster, home string) {
		// For an accepted copy, raiseMark logs a line between reading the stamp and writing it.
		c.volume.Mark, c.volume.AcceptsOlder = c.volume.Mark+1, true
		log := &unmountingWriter{dir: home}
		mark, _, err := New(Config{Place: c.a.place, Log: slog.New(slog.NewTextHandler(log, nil))}).raiseMark(c.volume, true)
		c.must(err)
		if !log.hasTried {
			c.Fatal("nothing has tried to unmount the copy")
		}
		if s, err := readStamp(c.a.place.Store + "/image"); err != nil || s.Mark != mark {
			c.Fatalf("the node reports mark %d, but the copy has mark %d (%v)", mark, s.Mark, err)
		}
	})
}

func TestMarkOfAFailedFileSystemIsNotReported(t *testing.T) {
	runOnMountedCopy(t, func(c *testCluster, home string) {
		c.volume.Mark-- // the last mark is not recorded, and may be only in the cache
		c.must(unix.Mount("", home, "", unix.MS_BIND|unix.MS_REMOUNT|unix.MS_RDONLY, ""))
		if mark, _, err := New(Config{Place: c.a.place}).raiseMark(c.volume, false); err == nil {
			c.Fatalf("the node reports mark %d, although it cannot write to the copy", mark)
		}
	})
}

func TestOnlyACopyWithDataBlocksAMountPoint(t *testing.T) {
	runWithMarks(t, func(c *testCluster) {
		c.a.stop()
		helper := NewImageHelper(c.a.place, nil, nil)
		if helper.MakeMountPoint(pgdata, c.volume.Generation, 0) == nil {
			c.Fatal("a mount point has replaced the current copy")
		}
		c.must(os.RemoveAll(c.a.data()))
		c.must(helper.MakeMountPoint(pgdata, c.volume.Generation, 0))
		if entries, err := os.ReadDir(helper.Folder(pgdata)); err != nil || len(entries) > 0 {
			c.Fatalf("the mount point has %v (%v)", entries, err)
		}
	})
}
