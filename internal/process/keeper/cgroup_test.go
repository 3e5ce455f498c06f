package keeper_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/test/need"
)

// keeperCgroupOf returns the folder of the keeper's cgroup that contains a child, or "" if the child has no cgroup.
func keeperCgroupOf(t *testing.T, child int) string {
	t.Helper()
	home, _ := keeper.Home()
	_, path, _ := strings.Cut(read(t, "/proc/"+strconv.Itoa(child)+"/cgroup"), "0::")
	name := filepath.Base(filepath.Dir(strings.TrimSpace(path)))
	if !strings.HasPrefix(name, "selfware-") {
		return ""
	}
	return filepath.Join(home, name)
}

// keepWithCgroups starts a keeper with one child, and returns the child's pid and the keeper's cgroup.
func keepWithCgroups(t *testing.T) (k *kept, child int, base string) {
	t.Helper()
	k = keep(t, t.TempDir(), "sleepers:1")
	child = k.pid("spawned")
	base = keeperCgroupOf(t, child)
	if base == "" {
		t.Skip("the keeper cannot create cgroups here")
	}
	return k, child, base
}

// waitForSpare returns the empty cgroup that a keeper has created for its next child.
func waitForSpare(t *testing.T, base string) (spare string) {
	t.Helper()
	eventually(t, "the keeper has created exactly one empty cgroup", func() bool {
		all, _ := filepath.Glob(filepath.Join(base, "[0-9]*"))
		empty := 0
		for _, path := range all {
			if events, _ := os.ReadFile(path + "/cgroup.events"); strings.Contains(string(events), "populated 0") {
				spare = path
				empty++
			}
		}
		return empty == 1
	})
	return spare
}

// TestKeeperInAnotherPIDNamespaceLeavesCgroupsAlone starts a keeper that cannot see the pid of the first keeper. The
// first keeper's empty cgroups must stay, also after it was upgraded.
func TestKeeperInAnotherPIDNamespaceLeavesCgroupsAlone(t *testing.T) {
	const unshare = "unshare --pid --fork --mount-proc --kill-child"
	need.Root(t)
	need.Program(t, "unshare")
	if out, err := exec.Command("sh", "-c", unshare+" true").CombinedOutput(); err != nil {
		t.Skipf("no pid namespaces here: %s", out)
	}
	k, _, base := keepWithCgroups(t)
	startOther := func(when string) {
		spare := waitForSpare(t, base)
		other := keepVia(t, unshare, "ends")
		other.code()
		if _, err := os.Stat(spare); err != nil {
			t.Errorf("%s, the other keeper has removed a cgroup: %v", when, err)
		}
	}
	startOther("before an upgrade")
	if err := keeper.Upgrade(k.dir, copyOfMe(t)); err != nil {
		t.Fatal(err)
	}
	startOther("after an upgrade")
}

// TestChildGetsACgroupAfterEmptyOnesWereRemoved removes a keeper's empty cgroups, as an older keeper in another pid
// namespace does.
func TestChildGetsACgroupAfterEmptyOnesWereRemoved(t *testing.T) {
	k, child, base := keepWithCgroups(t)
	if err := leftover.RemoveCgroup(waitForSpare(t, base)); err != nil {
		t.Fatal(err)
	}
	child = k.nextChild(child)
	if keeperCgroupOf(t, child) != base {
		t.Error("the child that started after the spare was removed has no cgroup")
	}

	kill(t, child, unix.SIGKILL)
	k.word("exited")
	eventually(t, "the keeper's cgroup is removed", func() bool { return leftover.RemoveCgroup(base) == nil })
	kill(t, k.runningPID("agent.pid"), unix.SIGKILL)
	if keeperCgroupOf(t, k.pid("spawned")) != base {
		t.Error("the child that started after the keeper's cgroup was removed has no cgroup")
	}
}

// TestNextKeeperRemovesTheCgroupsOfADeadKeeper kills a keeper and its watcher, so that neither can clean up.
func TestNextKeeperRemovesTheCgroupsOfADeadKeeper(t *testing.T) {
	k, _, base := keepWithCgroups(t)
	watcher := k.watcher()
	kill(t, k.cmd.Process.Pid, unix.SIGSTOP) // so that it does not replace the watcher
	kill(t, watcher, unix.SIGKILL)
	kill(t, k.cmd.Process.Pid, unix.SIGKILL)
	<-k.ended
	eventually(t, "the cgroups of the dead keeper are removed", func() bool {
		keep(t, t.TempDir(), "ends").code()
		_, err := os.Stat(base)
		return os.IsNotExist(err)
	})
}
