package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/volume"
)

// makeStoreWithVolume creates what a store with one volume has on disk.
func makeStoreWithVolume(t *testing.T, dir string) {
	t.Helper()
	if err := os.MkdirAll(volume.Path(dir, "shop/db"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "format"), []byte("1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestBadStoresAreRefused(t *testing.T) {
	top := t.TempDir()
	data, home := filepath.Join(top, "nodes", "n1"), filepath.Join(top, "home")
	if err := os.MkdirAll(filepath.Join(home, "photos"), 0o755); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]string{
		data:                         "inside the data dir",
		filepath.Join(data, "store"): "inside the data dir",
		filepath.Dir(data):           "contains the data dir",
		home:                         `it holds "photos"`,
		os.DevNull:                   "not a directory",
	} {
		_, initErr := Init(data, Options{Store: dir})
		_, joinErr := Join(data, "127.0.0.1", tokenFor("c-1"), Options{Store: dir})
		for _, err := range []error{initErr, joinErr} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("--store %s: %v, want %q", dir, err, want)
			}
		}
	}
	if _, err := os.Stat(data); err == nil {
		t.Error("a refused command has created the data dir")
	}
}

func TestStoreChangesOnlyWithItsVolumes(t *testing.T) {
	top := t.TempDir()
	t.Chdir(top)
	s, err := Init("data/", Options{})
	first, second := filepath.Join(top, "data.store"), filepath.Join(top, "big")
	if err != nil || s.Store != "" || s.storeDir("data/") != first {
		t.Fatalf("the default store is %s (%q): %v", s.storeDir("data/"), s.Store, err)
	}
	if found := examineStore("data", s, ""); store.Exists(first) || found != nil {
		t.Errorf("a new node has a store, or doctor finds %v", found)
	}
	started(t, "data", bootRecord{seq: 1, addr: "127.0.0.1:7401"})
	makeStoreWithVolume(t, first)
	if _, err := Init("data", Options{Store: "big"}); err == nil || !strings.Contains(err.Error(), "has volumes") {
		t.Fatalf("a change that leaves volumes behind: %v", err)
	}
	if err := os.Rename(first, second); err != nil {
		t.Fatal(err)
	}
	for _, o := range []Options{{Store: "big"}, {}} {
		_, err := Init("data", o)
		if saved, _ := Load("data"); err != nil || saved.Store != second || saved.ID != s.ID {
			t.Errorf("after init with %+v: %+v, %v", o, saved, err)
		}
	}
}

func TestPreparingADataDirAgainKeepsVolumes(t *testing.T) {
	data := filepath.Join(t.TempDir(), "data")
	makeStoreWithVolume(t, data+".store")
	for _, cluster := range []string{"c-1", "c-2"} {
		if _, err := Join(data, "127.0.0.1", tokenFor(cluster), Options{}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := os.Stat(volume.Path(data+".store", "shop/db")); err != nil {
		t.Error(err)
	}
}

func TestFindingsAboutTheStore(t *testing.T) {
	roomy := store.Disk{Size: 100 << 30, Free: 50 << 30}
	for want, d := range map[string]storeDisk{
		"ok /s has room":          {Disk: roomy, kind: unix.TMPFS_MAGIC, isTemporary: true},
		"ok /s has room for":      {Disk: roomy, kind: unix.OVERLAYFS_SUPER_MAGIC},
		"watch /s is on an over":  {Disk: roomy, kind: unix.OVERLAYFS_SUPER_MAGIC, hasVolumes: true},
		"watch /s is in memory":   {Disk: roomy, kind: unix.TMPFS_MAGIC},
		"act /s is on NFS":        {Disk: roomy, kind: unix.NFS_SUPER_MAGIC, hasVolumes: true},
		"watch /s is on a file":   {Disk: roomy, noExec: true},
		"act /s is on a file":     {Disk: roomy, readOnly: true},
		"watch /s has too little": {Disk: store.Disk{Size: 100 << 30, Free: 100 << 20}},
	} {
		d.dir = "/s"
		found := d.findings()
		if len(found) != 1 || !strings.HasPrefix(fmt.Sprint(found[0].Level, " ", found[0].Text), want) {
			t.Errorf("%+v: found %v, want %q", d, found, want)
		}
	}
	if found := examineStore(t.TempDir(), Settings{}, "it is locked"); len(found) != 1 || found[0].Text != "it is locked" {
		t.Errorf("a store that cannot start: %v", found)
	}
}
