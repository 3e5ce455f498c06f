package imagetest

import (
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// NeedContainers skips the test under -short, and unless a node on this machine could run images. A test must not start
// containers in the machine's own network; see [RerunInNamespaces] and [RestartInNamespaces].
func NeedContainers(t testing.TB) {
	t.Helper()
	need.NotShort(t)
	need.Root(t)
	need.Program(t, "runc", "busybox", "unshare", "ip")
	if unix.Access("/sys/fs/cgroup/cgroup.procs", unix.W_OK) != nil && unix.Access("/sys/fs/cgroup/unified/cgroup.procs", unix.W_OK) != nil {
		t.Skip("needs a writable cgroup v2")
	}
	if !canCreateNamespaces() {
		t.Skip("needs the right to create namespaces")
	}
}

// NeedOwnNetwork is NeedContainers for a test that is about to start containers. It fails the test if the process is in the
// machine's own network, because a node with containers changes the firewall and the forwarding of its network.
func NeedOwnNetwork(t testing.TB) {
	t.Helper()
	NeedContainers(t)
	if !HasOwnNetwork() {
		t.Fatal("this test would change the machine's network; call imagetest.RerunInNamespaces, or imagetest.RestartInNamespaces in TestMain")
	}
}
