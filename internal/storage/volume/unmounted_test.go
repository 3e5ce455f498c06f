package volume

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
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

// After a conversion is committed, its source stays in place until the agent replaces it. Nobody may be advised to accept it.
func TestSourceOfAConversionIsNoOlderCopy(t *testing.T) {
	for _, want := range []Finding{Unmounted, Installing} {
		runCluster(t, func(c *testCluster) {
			c.create(c.a)
			c.pass(time.Second)
			c.a.stop()
			place, converted := c.a.place, c.volume.Generation+1
			c.expectFinding(place.Check(pgdata, converted, converted, 0), Older)
			result := place.MirrorDir(converted)
			if want == Installing {
				result = filepath.Join(place.MirrorDir(c.volume.Generation), PlainFolder)
			}
			c.must(os.MkdirAll(result, 0o700))
			c.must(NewImageHelper(place, nil, nil).Stamp(result, c.volume.ID, converted))
			c.expectFinding(place.Check(pgdata, converted, converted, 0), want)
			c.expectFinding(place.Check(pgdata, converted+1, converted+1, 0), Older)
		})
	}
}

func TestStoreLeavesARemovedMirrorToTheAgent(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.pass(time.Second)
		mirror := c.a.place.MirrorDir(c.volume.Generation)
		c.must(os.MkdirAll(filepath.Join(mirror, "image"), 0o700))
		c.home, c.removed, c.released = nil, []plan.Volume{c.volume}, []plan.Volume{c.volume}
		c.publish()
		c.pass(time.Minute)
		c.must(c.check(c.a))

		c.must(os.RemoveAll(mirror))
		c.pass(retryEvery)
		if got := c.a.whereabouts(); got != "" {
			c.Errorf("without the mirror, the copies are %q", got)
		}
	})
}
