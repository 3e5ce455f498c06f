package keeper_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
)

// namesOf says what descriptors of a process are: "pipe:[7] pipe:[8]".
func namesOf(pid int, fds ...int) string {
	names := make([]string, len(fds))
	for i, fd := range fds {
		names[i], _ = os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", pid, fd))
	}
	return strings.Join(names, " ")
}

// getsPipes checks that the next agent gets stdout and stderr of each child, in this order.
func (k *kept) getsPipes(pids map[string]int) {
	k.Helper()
	for range pids {
		key, got, _ := strings.Cut(k.word("files"), " ")
		if want := namesOf(pids[key], 1, 2); got != want || !strings.HasPrefix(got, "pipe:") {
			k.Fatalf("child %s writes to %q, the agent has %q", key, want, got)
		}
	}
	k.word("runs")
}

// forksCheaply waits until the main thread has no descriptor above 63, but for those that the test was
// started with. Only root sees them.
func (k *kept) forksCheaply() {
	k.Helper()
	eventually(k, "the thread that forks has a small table", func() bool {
		all, _ := os.ReadDir(fmt.Sprintf("/proc/%d/fd", k.cmd.Process.Pid))
		for _, entry := range all {
			if fd, _ := strconv.Atoi(entry.Name()); fd >= 64 && namesOf(k.cmd.Process.Pid, fd) != namesOf(os.Getpid(), fd) {
				return false
			}
		}
		return true
	})
}

// TestEveryPipeOutlivesAgentsAndBinaries, though they are not in the table of the main thread.
func TestEveryPipeOutlivesAgentsAndBinaries(t *testing.T) {
	const children = 300 // their pipes take several messages, and more than a socket holds
	k := keep(t, t.TempDir(), fmt.Sprint("sleepers:", children))
	agent, pids := k.pid("agent"), make(map[string]int)
	for i := range children {
		pids[strconv.Itoa(i)] = k.pid("spawned")
	}
	kill(t, agent, unix.SIGKILL)
	k.getsPipes(pids)

	if err := keeper.Upgrade(k.dir, copyOfMe(t)); err != nil {
		t.Fatal(err)
	}
	k.getsPipes(pids)
	k.forksCheaply()

	if err := keeper.Upgrade(k.dir, copyAs(t, actsAs+"fails")); err == nil || !strings.Contains(err.Error(), "rolled back to the previous binary") {
		t.Fatalf("no rollback: %v", err)
	}
	k.getsPipes(pids)
	k.forksCheaply()

	pipes := make(map[string]bool)
	for _, pid := range pids {
		pipes[namesOf(pid, 1)], pipes[namesOf(pid, 2)] = true, true
		kill(t, pid, unix.SIGKILL)
	}
	eventually(t, "no thread has a pipe of a child that is forgotten", func() bool {
		links, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/fd/*", k.cmd.Process.Pid))
		for _, link := range links {
			if to, _ := os.Readlink(link); pipes[to] {
				return false
			}
		}
		return true
	})
}
