package node

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/base/lineage"
)

// TestStartOnAFullDisk: an agent that starts while the disk is full can count its start, as long as
// an earlier one has been counted.
func TestStartOnAFullDisk(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=64k"); err != nil {
		t.Skipf("needs root, to mount a tmpfs: %v", err)
	}
	defer syscall.Unmount(dir, syscall.MNT_DETACH)
	start := func(seq uint64, id string, apart bool) {
		t.Helper()
		b := bootRecord{seq: seq, addr: "10.0.0.1:7401", notJoined: apart}
		if err := writeLineage(dir, lineage.Lineage{}.Next(seq, id)); err != nil {
			t.Fatal(err)
		}
		if err := b.write(dir); err != nil {
			t.Fatal(err)
		}
		if got, err := readLastBoot(dir); err != nil || got != b {
			t.Errorf("start %d is counted as %+v, %v", seq, got, err)
		}
		if l, err := readLineage(dir); err != nil || !l.Has(seq, id) {
			t.Errorf("the starts are %+v, %v", l, err)
		}
	}
	start(9, "first", true)
	if err := os.WriteFile(filepath.Join(dir, "other"), make([]byte, 64<<10), 0o600); err == nil {
		t.Fatal("the disk is not full")
	}
	start(10, "a longer name", true)
	start(11, "short", false)
	if err := writeFileAtomic(filepath.Join(dir, "token"), []byte("x"), 0o600); err == nil {
		t.Error("there was room for one more file")
	}
}
