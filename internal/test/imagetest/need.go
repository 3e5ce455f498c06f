package imagetest

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// NeedContainers skips the test unless a node on this machine could run images.
func NeedContainers(t testing.TB) {
	t.Helper()
	need.Root(t)
	need.Program(t, "runc", "pasta", "busybox")
	if unix.Access("/sys/fs/cgroup/cgroup.procs", unix.W_OK) != nil && unix.Access("/sys/fs/cgroup/unified/cgroup.procs", unix.W_OK) != nil {
		t.Skip("needs a writable cgroup v2")
	}
	if unix.Access("/dev/net/tun", unix.F_OK) != nil {
		t.Skip("needs /dev/net/tun")
	}
	routes, _ := os.ReadFile("/proc/net/route")
	for line := range strings.Lines(string(routes)) {
		if words := strings.Fields(line); len(words) > 1 && words[1] == "00000000" {
			return
		}
	}
	t.Skip("needs a default route")
}
