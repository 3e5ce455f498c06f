package imagetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// ownNetworkVariable is set for a process that this package has put into namespaces, and for its children.
const ownNetworkVariable = "SELFWARE_TEST_OWN_NETWORK"

// ownNetwork makes a new network namespace look like a machine, and then runs its arguments. The default route leads nowhere.
// Forwarding is turned off, because a new namespace inherits it from the real machine.
const ownNetwork = `echo 0 >/proc/sys/net/ipv4/ip_forward
ip link set lo up
ip link add out up type veth peer name nowhere
ip link set nowhere up
ip address add 192.0.2.1/24 dev out
ip route add default via 192.0.2.2
export ` + ownNetworkVariable + `=1
exec "$@"`

// inNamespaces returns a command line that runs argv with its own network and mounts.
func inNamespaces(argv ...string) []string {
	return append([]string{"unshare", "--net", "--mount", "sh", "-ec", ownNetwork, "sh"}, argv...)
}

var canCreateNamespaces = sync.OnceValue(func() bool {
	argv := inNamespaces("true")
	return HasOwnNetwork() || os.Geteuid() == 0 && exec.Command(argv[0], argv[1:]...).Run() == nil
})

// HasOwnNetwork reports whether RerunInNamespaces or RestartInNamespaces has started this process.
func HasOwnNetwork() bool { return os.Getenv(ownNetworkVariable) != "" }

// RestartInNamespaces replaces the process with a copy that has its own network and mounts. It returns in that copy, and on a
// machine that cannot create namespaces. Call it in TestMain, for a package in which many tests start containers.
func RestartInNamespaces() {
	if HasOwnNetwork() || !canCreateNamespaces() {
		return
	}
	unshare, _ := exec.LookPath("unshare") // canCreateNamespaces has run it
	panic(syscall.Exec(unshare, inNamespaces(os.Args...), os.Environ()))
}

// RerunInNamespaces runs a test of the calling package in another process, with additional environment variables. That
// process has its own network and mounts, because nodes with containers change the firewall and the forwarding of their
// network, and mount file systems. t fails or is skipped if that test is.
func RerunInNamespaces(t *testing.T, test string, env ...string) {
	t.Helper()
	NeedContainers(t)
	argv := inNamespaces(os.Args[0], "-test.v", "-test.run=^"+strings.ReplaceAll(test, "/", "$/^")+"$")
	if deadline, has := t.Deadline(); has { // the other process must time out first, or its output would be lost
		argv = append(argv, "-test.timeout="+(time.Until(deadline)*9/10).String())
	}
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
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
