package watcher

import (
	"testing"

	"golang.org/x/sys/unix"
)

// TestHideMemory: the kernel writes no core file of such a process.
func TestHideMemory(t *testing.T) {
	defer unix.Prctl(unix.PR_SET_DUMPABLE, 1, 0, 0, 0)
	HideMemory()
	if is, err := unix.PrctlRetInt(unix.PR_GET_DUMPABLE, 0, 0, 0, 0); err != nil || is != 0 {
		t.Errorf("PR_GET_DUMPABLE is %d, %v", is, err)
	}
}
