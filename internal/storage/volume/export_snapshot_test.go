package volume

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/plan"
)

func TestExportOfAVolumeInUse(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("base/table", randomBytes(1, 200_000))
		writes := uint64(1)
		frozen := c.runWriter(func() { writes++; c.write("log", randomBytes(writes, 100)) })
		stream, err := Export(c.Context(), c.a.client("leader"), "http://store", pgdata, c.volume.Generation, testMaxPause)
		c.must(err)
		c.must(c.check(c.a)) // a restart does not wait
		archive, err := io.ReadAll(stream)
		c.must(errors.Join(err, stream.Close()))
		want := maps.Clone(frozen())
		c.a.set(func() { c.a.inUse = false })
		c.begin(plan.Import, c.b)
		c.must(c.sendArchive(c.b, c.last, archive))
		c.complete()
		c.expectTree("P28: in the archive", c.b.data(), want)
	})
}

func (c *testCluster) exportInUse() ([]byte, error) {
	stream, err := Export(c.Context(), c.a.client("leader"), "http://store", pgdata, c.volume.Generation, testMaxPause)
	c.must(err)
	defer stream.Close()
	return io.ReadAll(stream)
}

func TestExportInUseEqualsAnExportAtTheFreeze(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		// rewrite keeps the size, so that only the ctime shows the change.
		rewrite := func(seed uint64, dirs ...string) {
			for i, dir := range dirs {
				c.write(dir+"/small", randomBytes(seed+uint64(i), 100))
				c.write(dir+"/large", randomBytes(seed+uint64(i), maxSharedSpoolBytes+1))
			}
		}
		rewrite(10, "before", "after", "renamed", "replaced", "removed")
		if os.Geteuid() == 0 {
			c.must(errors.Join(unix.Mknod(c.path("device"), unix.S_IFCHR, int(unix.Mkdev(1, 3))), os.Link(c.path("device"), c.path("device 2"))))
		}
		letFilesSettle()
		var want []byte
		c.a.set(func() {
			c.a.inUse = true
			c.a.onFreeze = func(time.Duration) (func() bool, error) {
				rewrite(20, "before", "new")
				c.must(errors.Join(os.RemoveAll(c.path("replaced")), os.Rename(c.path("renamed"), c.path("replaced"))))
				want = c.packData(c.a.data())
				return func() bool {
					rewrite(30, "before", "after", "new", "replaced")
					c.must(os.RemoveAll(c.path("removed")))
					return true
				}, nil
			}
		})
		if got, err := c.exportInUse(); err != nil || !bytes.Equal(got, want) {
			c.Errorf("P28: the archive of %d bytes differs from the %d bytes at the freeze (%v)", len(got), len(want), err)
		}
	})
}

func TestExportCopiesSmallSettledFilesIntoOneFile(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		if !canSettleFiles(c.a.data()) {
			c.Skip("on this file system, the pause copies every file")
		}
		const files = 200
		for i := range files {
			c.write(fmt.Sprint("file ", i), []byte("content"))
		}
		letFilesSettle()
		var inScratch int
		c.a.set(func() {
			c.a.inUse = true
			c.a.onFreeze = func(time.Duration) (func() bool, error) {
				return func() bool { inScratch = len(describeTree(c.T, c.a.place.scratchPath(""))); return true }, nil
			}
		})
		_, err := c.exportInUse()
		if err != nil || inScratch > 10 {
			c.Errorf("for %d files, the scratch folder has %d entries at the thaw (%v)", files, inScratch, err)
		}
	})
}

func TestExportOfAMirrorReadsItsSnapshot(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		var writes uint64
		change := func() { writes++; c.write("table", randomBytes(writes, 100_000)) }
		change()
		letFilesSettle()
		frozen := c.runWriter(change)
		for _, d := range []*fakeDevice{{}, {prepareError: errors.New("no dmsetup")}, {checkError: errors.New("filled up")}} {
			d.dir = c.TempDir()
			c.a.set(func() { c.a.device = d })
			archive, err := c.exportInUse()
			if d.checkError == nil {
				c.must(err)
				if got := describeTree(c.T, c.unpackData(archive))["table"]; got != frozen()["table"] {
					c.Errorf("P28: the archive has %s, want %s", got, frozen()["table"])
				}
			} else if err == nil || !strings.Contains(err.Error(), "filled up") {
				c.Errorf("a failed snapshot gives the error %v", err)
			}
			if d.open.Load() != 0 {
				c.Error("the snapshot outlives its export")
			}
		}
	})
}

func TestExportInUseNeedsRoomBeforeItFreezes(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("table", randomBytes(1, 200_000))
		c.runWriter(func() { c.Error("the volume was frozen") })
		c.a.set(func() { c.a.free = 100_000 })
		if _, err := c.exportInUse(); err == nil || !strings.Contains(err.Error(), errNoSpace.Error()) {
			c.Errorf("got the error %v", err)
		}
	})
}
