package raftstore

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestFirstOpenOnFullDisk: when the disk has room again, the store opens. A part of the new file
// would look like a damaged log.
func TestFirstOpenOnFullDisk(t *testing.T) {
	disk := t.TempDir()
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=12k"); err != nil {
		t.Skipf("cannot mount a tmpfs: %v", err)
	}
	defer syscall.Unmount(disk, syscall.MNT_DETACH)
	dir := filepath.Join(disk, "raft")
	if _, err := Open(Config{Dir: dir}); err == nil {
		t.Fatal("it opens on a full disk")
	}
	if err := syscall.Mount("tmpfs", disk, "tmpfs", syscall.MS_REMOUNT, "size=1m"); err != nil {
		t.Fatal(err)
	}
	s, err := Open(Config{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
	if left, _ := os.ReadDir(dir); len(left) != 3 {
		t.Errorf("the folder has more than raft.db, its bounds file and the snapshots: %v", left)
	}
}
