package drbd

import (
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// TestImageThatFitsGetsItsSpace uses an image that is larger than the free space beside it.
func TestImageThatFitsGetsItsSpace(t *testing.T) {
	need.NotShort(t)
	need.Root(t)
	for _, mkfs := range []string{"mkfs.xfs", "mkfs.ext4"} {
		t.Run(mkfs, func(t *testing.T) {
			need.Program(t, mkfs)
			mount := exec.Command("sh", "-ec", "truncate -s 7G disk; $0 -q disk; mkdir store; mount -o loop disk store", mkfs)
			mount.Dir = t.TempDir()
			if output, err := mount.CombinedOutput(); err != nil {
				t.Skipf("needs that file system on a loop device: %s", output)
			}
			d := Device{Dir: filepath.Join(mount.Dir, "store")}
			t.Cleanup(func() { _ = unix.Unmount(d.Dir, unix.MNT_DETACH) })
			expectImage := func(err error, size int64) {
				t.Helper()
				if err != nil || d.ImageSize() != size || d.MeasureHoles() != 0 {
					t.Fatalf("the image has %d bytes and lacks %d, want %d: %v", d.ImageSize(), d.MeasureHoles(), size, err)
				}
			}
			const first, grown = 4 << 30, 5<<30 + 4096
			expectImage(d.Extend(t.Context(), first), first)
			for _, hole := range []string{"4M", "200M"} {
				if output, err := exec.Command("fallocate", "--punch-hole", "--offset=1G", "--length="+hole, d.imagePath()).CombinedOutput(); err != nil {
					t.Fatalf("%v: %s", err, output)
				}
				expectImage(d.FillHoles(), first)
			}
			expectImage(d.Extend(t.Context(), grown), grown)
			if d.Extend(t.Context(), 6<<30) == nil {
				t.Error("the image has taken the store's reserve")
			}
		})
	}
}
