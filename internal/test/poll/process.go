package poll

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
)

// StopProcess sends SIGSTOP to a process and waits until it has stopped. The signal alone is not enough:
// the kernel gives it to one thread, and the others keep running until that thread gets a processor.
func StopProcess(t testing.TB, pid int) {
	t.Helper()
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		t.Fatalf("cannot stop process %d: %v", pid, err)
	}
	Until(t, fmt.Sprintf("process %d has stopped", pid), func() bool {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		if err != nil {
			t.Fatalf("process %d has exited instead of stopping: %v", pid, err)
		}
		return strings.Contains(string(status), "\nState:\tT")
	})
}
