package keeper_test

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/priority"
	"github.com/selfware/selfware/internal/test/need"
)

// TestOnlyTheNodeIsRaised: all threads of the keeper and of each agent have precedence, and no child has.
func TestOnlyTheNodeIsRaised(t *testing.T) {
	need.Root(t)
	own, err := unix.SchedGetAttr(0, 0)
	if err != nil || own.Nice != 0 || own.Policy != unix.SCHED_NORMAL {
		t.Skip("needs the normal priority")
	}
	k := keep(t, t.TempDir(), "children:2")
	agent := k.pid("agent")
	all := k.children(2)
	expectNice(t, "the keeper", k.cmd.Process.Pid, priority.Highest)
	expectNice(t, "the agent", agent, priority.Highest)
	for _, c := range all {
		expectNice(t, "a child", c.pid, 0)
		ours, _ := unix.Getsid(agent)
		theirs, _ := unix.Getsid(c.pid)
		if ours == theirs {
			t.Error("a child is in the agent's session, which has a high priority")
		}
	}
}

func expectNice(t *testing.T, who string, pid, want int) {
	t.Helper()
	threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	var got []int
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name())
		if attr, err := unix.SchedGetAttr(id, 0); err == nil {
			got = append(got, int(attr.Nice))
		}
	}
	if !slices.Equal(slices.Compact(slices.Clone(got)), []int{want}) {
		t.Errorf("the threads of %s have the nice values %v, want %d", who, got, want)
	}
}
