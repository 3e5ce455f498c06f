package volume

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// unmountMirror leaves the home as a reboot leaves the home of a mirror: with an image, and an empty mount point.
func (c *testCluster) unmountMirror() (mount func()) {
	home, dir := homeDir(c.a.place.Store, pgdata), c.a.place.MirrorDir(c.volume.Generation)
	image := filepath.Join(dir, "image")
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.Rename(home, image), os.Mkdir(home, 0o700)); err != nil {
		c.Fatal(err)
	}
	return func() {
		if err := syscall.Rename(image, home); err != nil {
			c.Fatal(err)
		}
	}
}

func TestBackupWaitsForTheMountOfAMirror(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.pass(time.Second)
		mount := c.unmountMirror()
		c.expectFinding(c.a.place.Check(pgdata, c.volume.Generation, 1, 0), Unmounted)
		c.expectFinding(c.a.place.Check(pgdata, c.volume.Generation+9, 1, 0), Missing)
		c.beginBackup()
		c.pass(mountPatience)
		if r := c.awaitBackup(); !strings.Contains(r.Failed, "was not mounted within") {
			c.Fatalf("without a mount, the backup ended with %+v", r)
		}
		c.abort()

		c.beginBackup()
		c.pass(mountPatience / 2)
		mount()
		if r := c.awaitBackup(); !r.Ready {
			c.Fatalf("after the mount, the backup ended with %+v", r)
		}
	})
}
