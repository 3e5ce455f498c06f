package volume

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/plan"
)

// runOnFullDisk runs a test with a volume on node a, whose disk has neither a free block nor a free inode.
func runOnFullDisk(t *testing.T, test func(c *testCluster)) {
	need.Root(t)
	runCluster(t, func(c *testCluster) {
		store := c.a.place.Store
		c.must(os.MkdirAll(store, passMode))
		if err := unix.Mount("tmpfs", store, "tmpfs", 0, "size=256k,nr_inodes=64"); err != nil {
			c.Skipf("needs the right to mount: %v", err)
		}
		c.Cleanup(func() { _ = unix.Unmount(store, unix.MNT_DETACH) })
		c.recordsMarks = true
		c.create(c.a)
		c.must(os.Remove(filepath.Join(store, discardedFolder))) // as in a store of version 0.3
		if os.WriteFile(filepath.Join(c.a.data(), "big"), make([]byte, 1<<20), 0o600) == nil {
			c.Fatal("the disk is not full")
		}
		for range 64 {
			_, _ = os.MkdirTemp(c.a.data(), "") // it fails once the inodes are used up
		}
		test(c)
	})
}

func TestVolumeMovesOffAFullDisk(t *testing.T) {
	runOnFullDisk(t, func(c *testCluster) {
		c.useVolume()
		c.precopy()
		c.finishMove()
		if retired := c.a.place.listRetired(); len(retired) != 1 {
			c.Fatalf("the old home has the retired copies %v", retired)
		}
	})
}

func TestVolumeIsRemovedFromAFullDisk(t *testing.T) {
	runOnFullDisk(t, func(c *testCluster) {
		c.removed, c.released, c.home = []plan.Volume{c.volume}, []plan.Volume{c.volume}, nil
		c.publish()
		c.pass(time.Second)
		if !c.a.m.Report().Empty {
			c.Fatalf("the node still has %v", readFiles(c.a.place.Store))
		}
	})
}
