package keeper

import (
	"os"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file replaces an agent that hangs. The main thread sends checks, which the agent answers from its main loop, and
// kills an agent that has missed too many in a row. It counts checks rather than time, because a pause of the whole
// machine is not the fault of the agent. While the main thread itself hangs, it counts nothing: it could not start
// another agent then.

// checkInterval is the time between two checks. Tests set a shorter time.
var checkInterval = time.Second

const (
	// maxMissedChecks is how many checks in a row an agent may miss without an excuse. With the default profile, the next
	// agent then has 7 s before the node counts as lost.
	maxMissedChecks = 10
	// maxExcusedChecks is how many checks in a row an agent may miss, whatever its excuse. See isExcused.
	maxExcusedChecks = 120
	// Each kill doubles both limits, because the next agent may be slow for the same reason. They return to normal when
	// an agent has answered stableChecks in a row.
	stableChecks = 600
)

// checkCounter decides when an agent counts as hung.
type checkCounter struct {
	kills int // since an agent was last stable

	// Of the current agent:
	answered  int // checks in a row
	missed    int // checks in a row
	unexcused int // those of missed that had no excuse
	isHung    bool
}

// startOver is called for each new agent.
func (c *checkCounter) startOver() { *c = checkCounter{kills: c.kills} }

func (c *checkCounter) countAnswer() {
	c.missed, c.unexcused = 0, 0
	c.answered++
	if c.answered >= stableChecks {
		c.kills = 0
	}
}

// countMiss sets isHung if the agent must be killed.
func (c *checkCounter) countMiss(isExcused bool) {
	c.answered = 0
	c.missed++
	if !isExcused {
		c.unexcused++
	}
	if c.unexcused >= maxMissedChecks<<c.kills || c.missed >= maxExcusedChecks<<c.kills {
		c.isHung = true
		c.kills++
	}
}

// killUnresponsiveAgent counts the result of the previous check. Then it either kills the agent or sends the next check.
func (k *Keeper) killUnresponsiveAgent() {
	k.procs.lock()
	pid, loopRuns := k.procs.agent, k.procs.agentLoopRuns
	k.procs.mu.Unlock()
	switch {
	case pid == 0 || k.checks.isHung:
		return
	case k.ending: // advanceStop watches the agent
		return
	case k.takeAnswer():
		k.checks.countAnswer()
	case k.busyReaders.Load() > 0: // the answer may be waiting to be read
		return
	default:
		k.checks.countMiss(k.isExcused(pid, loopRuns))
	}
	if k.checks.isHung {
		k.log.Error("the agent does not answer; replacing it", "pid", pid, "missed_checks", k.checks.missed)
		k.procs.signalAgent(unix.SIGKILL)
		return
	}
	k.sendCheck()
}

// takeAnswer reports whether the agent has answered since the previous call.
func (k *Keeper) takeAnswer() bool {
	select {
	case <-k.answers:
		return true
	default:
		return false
	}
}

func (k *Keeper) sendCheck() {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	k.procs.sendToAgent(&wire.Message{Op: wire.Check})
}

// isExcused reports whether an agent that has missed a check may only be slow, so that another agent would do no better.
// That is so while it starts or exits, and while it waits for a disk.
func (k *Keeper) isExcused(pid int, loopRuns bool) bool {
	if k.isOnTrial() && k.upgrade.runs {
		return false // the command is waiting, and the previous binary is known to work
	}
	const waitsForDisk, stoppedBySignal = 'D', 'T' // see proc_pid_stat(5)
	states := readThreadStates(pid)
	return slices.Contains(states, waitsForDisk) || !loopRuns && !slices.Contains(states, stoppedBySignal)
}

// readThreadStates returns the states of the threads of a process, as far as they can be read.
func readThreadStates(pid int) (states []byte) {
	threads, _ := os.ReadDir("/proc/" + strconv.Itoa(pid) + "/task")
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name())
		if stat, err := leftover.ReadStat(id); err == nil {
			states = append(states, stat.State)
		}
	}
	return states
}
