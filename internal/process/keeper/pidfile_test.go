package keeper_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/poll"
)

// runningPID waits until a pid file of the run folder names a running process, and returns its pid.
func (k *kept) runningPID(file string) (pid int) {
	k.Helper()
	eventually(k, file+" names a running process", func() bool {
		text, _ := os.ReadFile(filepath.Join(k.dir, "run", file))
		pid, _ = strconv.Atoi(strings.TrimSpace(string(text)))
		return pid > 0 && running(pid)
	})
	return pid
}

// waitForAgentPIDFile waits until agent.pid names the agent. The keeper writes it after the agent has started.
func (k *kept) waitForAgentPIDFile(agent int) {
	k.Helper()
	poll.Wait(k, "agent.pid names the agent", func() string {
		text, err := os.ReadFile(filepath.Join(k.dir, "run", "agent.pid"))
		if err != nil || strings.TrimSpace(string(text)) != strconv.Itoa(agent) {
			return fmt.Sprintf("it says %q (%v), want %d", text, err, agent)
		}
		return ""
	})
}

// TestPIDFileOnAFullDisk: agent.pid names the new agent even if removing the old file would make no room. Here
// the file is open for reading; on a real node, another program may also take the room first.
func TestPIDFileOnAFullDisk(t *testing.T) {
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=1m"); err != nil {
		t.Skipf("needs root, to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
	k := keep(t, dir, "children:1")
	agent := k.pid("agent")
	k.children(1)
	k.waitForAgentPIDFile(agent)
	reader, err := os.Open(filepath.Join(dir, "run", "agent.pid"))
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if err := os.WriteFile(filepath.Join(dir, "other"), make([]byte, 1<<20), 0o600); err == nil {
		t.Fatal("the disk is not full")
	}

	kill(t, agent, unix.SIGKILL)
	k.waitForAgentPIDFile(k.pid("agent"))
}
