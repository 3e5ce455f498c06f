package folder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"testing"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/test/thindisk"
)

// syncAndDropCache does what a program can do to hide a failed write from all who open the file later, or to reveal it.
func syncAndDropCache(t *testing.T, path string, dropCache bool) {
	f, err := os.Open(path)
	check(t, err)
	defer f.Close()
	_ = f.Sync()
	if dropCache {
		check(t, linux.DropCache(f))
	}
}

func TestFailedWriteNeverLeavesAWrongFolder(t *testing.T) {
	large := fileNode(randomText(seed.Rand(t), thindisk.LargeFile))
	for name, test := range map[string]struct {
		moreFiles         int
		restarts, overlay bool
	}{
		"few files":  {},
		"many files": {moreFiles: maxSeparateSyncs},
		"overlayfs":  {moreFiles: maxSeparateSyncs, overlay: true},
		"restart":    {moreFiles: maxSeparateSyncs, restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			disk, want := thindisk.Mount(t), nodes{".": dirNode(), "large": large}
			for i := range test.moreFiles {
				want[fmt.Sprint("file", i)] = fileNode("")
			}
			dir := disk.Dir
			if test.overlay {
				dir = disk.Overlay
			}
			source, to := newSource(t, want), newDestination(t, dir)
			w := to.openWriter(t, source.manifest, realDisk{})
			disk.LoseWrites(func() { check(t, receiveStream(w, source.streamOf(t, w.Missing()))) })
			if !test.overlay {
				syncAndDropCache(t, to.partial+"/large", false)
			}
			if test.restarts {
				check(t, w.Close())
			} else if err := w.Finish(t.Context()); err == nil {
				t.Fatal("P22: Finish has succeeded although the disk has refused a write")
			}
			if _, err := os.Lstat(to.final); !errors.Is(err, fs.ErrNotExist) {
				t.Fatalf("P22: the folder has its final name: %v", err)
			}
			to.completeFrom(t, source, realDisk{})
			syncAndDropCache(t, to.final+"/large", true)
			wantFolder(t, to.final, want)
		})
	}
}
