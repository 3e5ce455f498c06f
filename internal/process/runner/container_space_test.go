package runner

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/imagetest"
)

// newSmallImageStore returns a store on a file system of its own.
func newSmallImageStore(t *testing.T) imageStore {
	imagetest.NeedOwnNetwork(t)
	s := imageStore{t.TempDir()}
	if err := errors.Join(os.Chmod(filepath.Dir(s.dir), 0o711), unix.Mount("tmpfs", s.dir, "tmpfs", 0, "size=160m,nr_inodes=3000,mode=711")); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = unix.Unmount(s.dir, unix.MNT_DETACH) })
	imagetest.Tiny(t, imagetest.Options{}).Unpack(t, filepath.Join(s.dir, "image"))
	return s
}

// memoryLayerSizes returns the size of each running container's layer in memory, by the name of its child.
func (g *rig) memoryLayerSizes() map[string]int64 {
	sizes := make(map[string]int64)
	for b, name := range g.Bundles() {
		_, sizes[name] = b.MeasureMemoryLayer()
	}
	return sizes
}

func TestContainerStartsOnAFullDisk(t *testing.T) {
	for name, fill := range map[string]string{
		"no blocks": "cat /dev/zero > /big",
		"no inodes": "i=0; while true > /f$i; do i=$((i+1)); done",
	} {
		t.Run(name, func(t *testing.T) {
			s := newSmallImageStore(t)
			g := newRig(t, Config{Store: s})
			filler, other := s.spec("exec sleep 1000"), s.spec("exec sleep 1000")
			other.Key, other.Name, other.Container.Scratch = "other", "other", []string{"/scratch"}
			s.addVolume(t, &other, "/data")
			g.start(filler)
			g.wait("c", Up)
			g.execIn(filler, fill, nil)
			if err := os.WriteFile(filepath.Join(s.dir, "probe"), []byte("x"), 0o600); !errors.Is(err, unix.ENOSPC) {
				t.Fatalf("the disk is not full: %v", err)
			}

			g.start(other)
			g.wait("other", Up)
			g.SetHosts("other", "127.0.0.1 renamed\n")
			eventually(g, "it can write, and has its new host names", func() bool {
				_, code := g.execIn(other, "echo x > /pid && echo x > /scratch/x && grep renamed /etc/hosts", nil)
				return code == 0
			})

			g.Kill("c")
			g.wait("c", Exited)
			g.seen = nil
			g.start(filler)
			g.wait("c", Up)
			if got, want := fmt.Sprint(g.memoryLayerSizes()), fmt.Sprint(map[string]int{"c": 0, "other": 128 << 20}); got != want {
				t.Errorf("after the restart of the container that has filled the disk, the layers in memory are %s, want %s", got, want)
			}

			g.Kill("c")
			g.Kill("other")
			g.expectNothingLeft(imageStore{s.ContainersDir()}) // s.dir itself is mounted
		})
	}
}
