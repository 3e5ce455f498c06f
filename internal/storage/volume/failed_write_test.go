package volume

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/thindisk"
	"github.com/selfware/selfware/internal/wire/plan"
)

// useStore restarts a node with an empty store in dir.
func (n *testNode) useStore(dir string) {
	n.stop()
	n.place.Store = dir + "/store"
	n.start()
}

// syncForReal makes a node sync its disk until its next restart.
func (n *testNode) syncForReal() { n.m.syncData = syncEntries }

// syncAndDropCache takes the error of a failed write from all who open the file later, and may reveal what the disk has.
func (c *testCluster) syncAndDropCache(path string, dropCache bool) {
	f, err := os.Open(path)
	c.must(err)
	defer f.Close()
	_ = f.Sync()
	if dropCache {
		c.must(linux.DropCache(f))
	}
}

func TestMoveNoticesAFailedWrite(t *testing.T) {
	for name, test := range map[string]struct {
		moreFiles int
		restarts  bool
	}{"small pass": {}, "large pass": {moreFiles: maxSeparateSyncs}, "restart": {restarts: true}} {
		t.Run(name, func(t *testing.T) {
			disk := thindisk.Mount(t)
			runCluster(t, func(c *testCluster) {
				c.b.useStore(disk.Dir)
				c.create(c.a)
				c.write("large", randomBytes(1, 2*thindisk.LargeFile))
				for i := range test.moreFiles {
					c.write(fmt.Sprint("file", i), nil)
				}
				c.b.syncForReal()
				c.budget.Store(thindisk.LargeFile)
				disk.LoseWrites(func() { c.begin(plan.Move, c.b) })
				c.syncAndDropCache(c.b.place.incomingDir(pgdata, c.last)+"/data/large", false)
				c.budget.Store(unlimited)
				if test.restarts {
					c.b.restart()
					c.b.syncForReal()
					c.publish()
				} else {
					if r := c.await(); !strings.Contains(r.Failed, "cannot sync") {
						c.Fatalf("P23: the disk has refused a write, but the report is %+v", r)
					}
					c.abort()
					c.begin(plan.Move, c.b)
				}
				want := describeTree(c.T, c.a.data())
				c.freeze()
				c.complete()
				c.syncAndDropCache(c.path("large"), true)
				c.expectTree("P23: on the disk", c.b.data(), want)
			})
		})
	}
}

func TestImportNoticesAFailedWrite(t *testing.T) {
	disk := thindisk.Mount(t)
	runCluster(t, func(c *testCluster) {
		c.a.useStore(disk.Dir)
		c.a.syncForReal()
		c.begin(plan.Import, c.a)
		archive, sent := archiveOf(tar.Header{Name: "large", Size: 2 * thindisk.LargeFile}), make(chan error)
		input, feed := io.Pipe()
		go func() { sent <- Import(c.Context(), c.a.client("leader"), "http://store", c.last, input) }()
		disk.LoseWrites(func() {
			_, _ = feed.Write(archive[:thindisk.LargeFile])
			c.pass(0)
		})
		_, err := io.Copy(feed, bytes.NewReader(archive[thindisk.LargeFile:]))
		c.must(errors.Join(err, feed.Close()))
		if err := <-sent; err == nil || !strings.Contains(err.Error(), "cannot sync") {
			c.Errorf("the disk has refused a write, but Import returned %v", err)
		}
	})
}

func TestMoveFromOverlayCopiesWritesThroughMmap(t *testing.T) {
	disk := thindisk.Mount(t)
	runCluster(t, func(c *testCluster) {
		c.a.useStore(disk.Overlay)
		c.moveWhileMapped()
	})
}

func TestChangedLinkNeedsASyncOfTheFileSystem(t *testing.T) {
	need.Root(t)
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.must(os.Symlink("target", c.path("link")))
		c.precopy()
		c.must(unix.Lchown(c.path("link"), 7, 7))
		synced := []string{"nothing"}
		c.b.m.syncData = func(_ *linux.WriteWatch, paths []string) error {
			synced = paths
			return nil
		}
		c.freeze()
		c.awaitSuccess()
		if synced != nil {
			c.Errorf("the last pass synced only %q, which need not save the owner of the link", synced)
		}
	})
}
