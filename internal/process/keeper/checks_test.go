package keeper_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

const killOfHungAgent = "the agent does not answer; replacing it"

// onCheck answers a check of the keeper, unless the test wants something else.
func (a *agent) onCheck(what string) {
	a.checks++
	answer := &wire.Message{Op: wire.Answer}
	switch what {
	case "hangs", "never-answers", "starts-slowly":
	case "stalls", "exits-slowly", "waits-for-disk", "close-hangs":
		if a.checks == 1 {
			a.send(answer)
			a.stopAnswering(what)
		}
	case "counts":
		a.send(answer)
		fmt.Println("answered")
	default:
		a.send(answer)
	}
}

// stopAnswering creates the reason why the agent answers no more checks.
func (a *agent) stopAnswering(what string) {
	switch what {
	case "exits-slowly":
		a.send(&wire.Message{Op: wire.Exiting})
	case "close-hangs":
		a.send(&wire.Message{Op: wire.Store, Key: "socket", FDs: []int{slowToClose()}}, &wire.Message{Op: wire.Store, Key: "socket"})
	}
	fmt.Println("stalled")
	if what == "waits-for-disk" {
		// Until the exec of a child returns, the kernel shows the parent's thread as it shows a wait for a disk.
		_ = exec.Command(filepath.Join(a.dir, "stuck")).Run()
	}
}

func TestHungAgentIsReplaced(t *testing.T) {
	need.NotShort(t) // waits for 10 checks
	t.Parallel()
	t.Run("stopped", func(t *testing.T) {
		t.Parallel()
		k := keep(t, t.TempDir(), "children:4")
		hung := k.pid("agent")
		all := k.children(4)
		poll.StopProcess(t, hung)
		k.expectReplacement(hung)
		k.adopted(all)
		k.undisturbed(all)
	})
	t.Run("main loop is stuck", func(t *testing.T) {
		t.Parallel()
		k := keep(t, t.TempDir(), "stalls")
		k.expectReplacement(k.pid("agent"))
	})
}

func (k *kept) expectReplacement(hung int) {
	k.Helper()
	k.word("agent")
	if running(hung) || !strings.Contains(read(k.T, k.log), killOfHungAgent) {
		k.Errorf("agent %d still runs, or its kill was not logged", hung)
	}
}

// TestAgentThatNeverAnswersIsReplaced: the keeper does not give up, although no agent has ever run. The second agent gets twice
// as many checks as the first.
func TestAgentThatNeverAnswersIsReplaced(t *testing.T) {
	k := keep(t, t.TempDir(), "never-answers")
	eventually(t, "P5: the second agent is killed", func() bool { return strings.Count(read(t, k.log), killOfHungAgent) >= 2 })
	for _, want := range []string{"missed_checks=120", "missed_checks=240"} {
		if !strings.Contains(read(t, k.log), want) {
			t.Errorf("the log lacks %q", want)
		}
	}
}

// TestSlowAgentIsSpared: several agents do not answer, for longer than another keeper needs to replace a stopped agent.
func TestSlowAgentIsSpared(t *testing.T) {
	need.NotShort(t) // waits for 13 checks
	diskDir := t.TempDir()
	copyOf(t, "/bin/true", filepath.Join(diskDir, "stuck"))
	t.Parallel() // after the copy, which the fork of another test could keep open
	defer hang(t, filepath.Join(diskDir, "stuck"))()
	stalled := []*kept{keep(t, diskDir, "waits-for-disk"), keep(t, t.TempDir(), "exits-slowly"), keep(t, t.TempDir(), "close-hangs")}
	starting, paused, clock := keep(t, t.TempDir(), "starts-slowly"), keep(t, t.TempDir(), "counts"), keep(t, t.TempDir(), "counts")
	for _, k := range stalled {
		k.word("stalled")
	}
	pausedAgent := paused.pid("agent")
	paused.word("answered")
	poll.StopProcess(t, paused.cmd.Process.Pid)
	poll.StopProcess(t, pausedAgent)

	poll.StopProcess(t, clock.pid("agent"))
	clock.word("agent")
	clock.word("answered")
	kill(t, paused.cmd.Process.Pid, unix.SIGCONT) // the keeper continues first
	clock.word("answered")
	kill(t, pausedAgent, unix.SIGCONT)
	paused.word("answered")
	for _, k := range append(stalled, starting, paused) {
		if strings.Contains(read(t, k.log), killOfHungAgent) {
			t.Errorf("the agent was killed: %v", k.cmd.Args)
		}
	}
}

// TestRollbackOfHungAgent: the new agent reports that it runs and answers once, but not at the end of its trial.
func TestRollbackOfHungAgent(t *testing.T) {
	need.NotShort(t) // waits for 10 checks
	next := copyAs(t, actsAs+"stalls")
	t.Parallel()
	k := keep(t, t.TempDir(), "children:4")
	all := k.children(4)
	err := keeper.Upgrade(k.dir, next)
	const want = "cannot upgrade: the new agent hung, and was killed after 10 checks without an answer; the node was rolled back to the previous binary (v9)"
	if err == nil || err.Error() != want {
		t.Fatalf("P5: got %v, want %s", err, want)
	}
	k.word("stalled")
	k.word("agent")
	k.adopted(all)
	k.undisturbed(all)
}
