package imagetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

// ownNetwork gives a new network namespace the default route that pasta needs. It leads nowhere.
const ownNetwork = `ip link set lo up
ip link add out up type veth peer name nowhere
ip link set nowhere up
ip address add 192.0.2.1/24 dev out
ip route add default via 192.0.2.2
exec "$@"`

// RerunInNamespaces runs a test of the calling package in another process, with additional environment variables. That
// process has its own network and mounts, because nodes with images add a route and mount file systems. t fails or is
// skipped if that test is.
func RerunInNamespaces(t *testing.T, test string, env ...string) {
	t.Helper()
	NeedContainers(t)
	need.Program(t, "unshare", "ip")
	cmd := exec.CommandContext(t.Context(), "unshare", "--net", "--mount", "sh", "-ec", ownNetwork, "sh", os.Args[0], "-test.v", "-test.run=^"+test+"$")
	cmd.Env = append(os.Environ(), env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread() // the kernel sends Pdeathsig when this thread exits
	defer runtime.UnlockOSThread()
	output, err := cmd.CombinedOutput()
	switch {
	case err == nil && strings.Contains(string(output), "--- SKIP: "+test):
		t.Skipf("%s", output)
	case err != nil || !strings.Contains(string(output), "--- PASS: "+test):
		t.Fatalf("%v\n%s", err, output)
	}
}

// LetContainersPass lets the root of containers reach the temporary folders of a test.
func LetContainersPass(t *testing.T) {
	t.Helper()
	check(t, os.Chmod(filepath.Dir(t.TempDir()), 0o711))
}
