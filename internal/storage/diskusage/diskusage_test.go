package diskusage

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/diskreport"
)

// mountDisk mounts a file system of 1 MiB and 100 inodes at dir.
func mountDisk(t *testing.T, dir string) string {
	if err := errors.Join(os.MkdirAll(dir, 0o700), unix.Mount("tmpfs", dir, "tmpfs", 0, "size=1m,nr_inodes=100")); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
	return dir
}

func writeFile(t *testing.T, path string, kib int) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, make([]byte, kib<<10), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// watchFolders returns a watcher, and the number of its scans.
func watchFolders(dataDir, store string, folders ...diskreport.Consumer) (*Watcher, *int) {
	scans := new(int)
	return NewWatcher(Config{
		DataDir: dataDir, StoreDir: func() string { return store }, Threshold: 0.9,
		Folders: func(context.Context) []diskreport.Consumer { *scans++; return slices.Clone(folders) },
	}), scans
}

func describeConsumers(all []diskreport.Consumer, unit int64) string {
	var parts []string
	for _, c := range all {
		parts = append(parts, fmt.Sprintf("%s %s %d", c.Kind, c.Name, c.Amount/unit))
	}
	return strings.Join(parts, ", ")
}

func TestFullDiskIsReportedWithItsConsumers(t *testing.T) {
	disk := mountDisk(t, t.TempDir())
	elsewhere := mountDisk(t, disk+"/store/volume/mounted")
	w, scans := watchFolders(disk+"/data", disk+"/store",
		diskreport.Consumer{Kind: diskreport.Volume, Name: "shop/data", Folder: disk + "/store/volume"},
		diskreport.Consumer{Kind: diskreport.Volume, Name: "shop/elsewhere", Folder: elsewhere},
		diskreport.Consumer{Kind: diskreport.Files, Name: "shop", Folder: disk + "/store/files"},
		diskreport.Consumer{Kind: diskreport.Files, Name: "shop", Folder: disk + "/store/partial"},
		diskreport.Consumer{Kind: diskreport.Logs, Name: "shop", Folder: disk + "/data/shop"},
		diskreport.Consumer{Kind: diskreport.Logs, Name: "shop/web", Folder: disk + "/data/shop/web"},
	)
	for path, kib := range map[string]int{"store/volume/a/b": 448, "store/volume/mounted/c": 512, "store/files/d": 64, "store/partial/e": 64, "data/shop/web/f": 192} {
		writeFile(t, filepath.Join(disk, path), kib)
	}
	if err := errors.Join(os.Link(disk+"/store/volume/a/b", disk+"/store/volume/hard"), os.Symlink(disk, disk+"/store/volume/soft")); err != nil {
		t.Fatal(err)
	}
	w.checkDisks(t.Context())
	if len(w.FullDisks()) != 0 || *scans != 0 {
		t.Fatalf("a disk with room: %d scans, %+v", *scans, w.FullDisks())
	}

	writeFile(t, disk+"/foreign", 256)
	w.checkDisks(t.Context())
	full := w.FullDisks()
	if len(full) != 1 || full[0].StoreOnly || full[0].MountPoint != disk || full[0].Share() != 1 {
		t.Fatalf("got %+v", full)
	}
	if got, want := describeConsumers(full[0].Consumers, 1024), "volume shop/data 448, other  256, logs shop/web 192, files shop 128"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	writeFile(t, disk+"/foreign", 0)
	w.checkDisks(t.Context())
	if len(w.FullDisks()) != 0 {
		t.Errorf("there is room again, but got %+v", w.FullDisks())
	}
}

func TestStoreWithoutInodesIsFull(t *testing.T) {
	store := mountDisk(t, t.TempDir())
	w, _ := watchFolders(mountDisk(t, t.TempDir()), store, diskreport.Consumer{Kind: diskreport.Container, Name: "shop/web", Folder: store + "/c"})
	for i := range 98 {
		writeFile(t, fmt.Sprint(store, "/c/", i), 0)
	}
	w.checkDisks(t.Context())
	full := w.FullDisks()
	if len(full) != 1 || !full[0].StoreOnly || !full[0].OfInodes || describeConsumers(full[0].Consumers, 1) != "container shop/web 98, other  2" {
		t.Errorf("got %+v", full)
	}
}

func TestWalkEndsAtItsLimits(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir+"/a/b/c/d", 0)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, tc := range []struct {
		ctx     context.Context
		entries int
		want    int64
	}{{t.Context(), 4, 4}, {t.Context(), 2, 2}, {ended, 4, 0}} {
		c := diskreport.Consumer{Folder: dir}
		(&walk{device: deviceOf(dir), ofInodes: true, entriesLeft: tc.entries}).measureConsumer(tc.ctx, &c)
		if c.Amount != tc.want || c.Incomplete != (tc.want < 4) {
			t.Errorf("got %+v, want %d files", c, tc.want)
		}
	}
}

func TestLargeFolderIsReadToItsEnd(t *testing.T) {
	dir := t.TempDir()
	for i := range 2 * smallFolder {
		writeFile(t, fmt.Sprint(dir, "/", i), 0)
	}
	got := findConsumers(t.Context(), deviceOf(dir), diskreport.Fill{Used: 2 * smallFolder, OfInodes: true}, func(context.Context) []diskreport.Consumer {
		return []diskreport.Consumer{{Kind: diskreport.Volume, Folder: dir}}
	})
	if len(got) != 1 || got[0].Amount != 2*smallFolder || got[0].Incomplete {
		t.Errorf("got %+v", got)
	}
}

func TestUncountedFilesAreNotBlamedOnOtherPrograms(t *testing.T) {
	got := selectLargest([]diskreport.Consumer{{Kind: diskreport.Volume, Name: "a/b", Amount: 5, Incomplete: true}, {Kind: diskreport.State, Amount: 5}}, 1000)
	if describeConsumers(got, 1) != "volume a/b 5, other  990" || !got[1].Incomplete {
		t.Errorf("got %+v", got)
	}
}

func TestScansRestBetweenEachOther(t *testing.T) {
	before, after := diskreport.Fill{Used: 95, Size: 100}, diskreport.Fill{Used: 96, Size: 100}
	for _, tc := range []struct {
		rested time.Duration
		now    diskreport.Fill
		want   bool
	}{{50 * time.Minute, after, false}, {2 * time.Hour, after, true}, {2 * time.Hour, before, false}, {24 * time.Hour, before, true}} {
		last := scanResult{fill: before, took: time.Minute, ended: time.Now().Add(-tc.rested)}
		if last.isOutdated(tc.now) != tc.want {
			t.Errorf("wrong for %+v", tc)
		}
	}
}

func TestScanIsOutdatedSoonerIfAConsumerIsGone(t *testing.T) {
	fill, dir := diskreport.Fill{Used: 95, Size: 100}, t.TempDir()
	for folder, want := range map[string]bool{dir: false, dir + "/moved": true} {
		last := scanResult{fill: fill, took: time.Minute, ended: time.Now().Add(-2 * time.Hour), consumers: []diskreport.Consumer{{Folder: folder}}}
		if last.isOutdated(fill) != want {
			t.Errorf("wrong for %s", folder)
		}
	}
}
