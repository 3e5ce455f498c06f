package keeper

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
)

// This file kills a command that has joined a container below a reaper (internal/process/reaper). If the reaper were
// killed too, the container's first process would inherit the command's processes. So the keeper kills only those, and
// the reaper exits when it has reaped them.

const (
	// killInterval is how often the kill is repeated, because the reaper may not have started the command yet.
	killInterval = 20 * time.Millisecond
	// maxReaperWait is how long the keeper waits for the reaper of a killed command.
	maxReaperWait = 3 * time.Second
)

// sparesReaper reports whether a kill of c must leave its reaper alive. A fenced command dies with its whole container.
func (c *proc) sparesReaper() bool { return c.HasReaper && !c.fenced }

// killBelowReaper kills the processes of c except its runtime and its reaper, and repeats that until c has ended. waited is
// the time since the first attempt. The caller holds mu.
func (l *processTable) killBelowReaper(c *proc, waited time.Duration) {
	if c.nextKill != nil {
		c.nextKill.Stop()
	}
	hasCommand := l.killCommandProcesses(c)
	switch {
	case waited < maxReaperWait:
		c.nextKill = time.AfterFunc(killInterval, func() {
			l.lock()
			defer l.mu.Unlock()
			if !c.ended {
				l.killBelowReaper(c, waited+killInterval)
			}
		})
	case hasCommand: // a process sleeps in the kernel, or the container is frozen; the reaper stays until that is over
		c.status = unix.WaitStatus(unix.SIGKILL)
		l.markEnded(c)
	default: // the runtime hangs
		killCgroup(c.group)
	}
}

// killCommandProcesses sends SIGKILL to the descendants of the reaper of c, and reports whether there are any. The caller
// holds mu.
func (l *processTable) killCommandProcesses(c *proc) (found bool) {
	f := l.familyOf(c)
	inside := slices.DeleteFunc(l.listMembers(c), func(pid int) bool { return !isProgramOf(c, pid) })
	var others []int
	for _, pid := range inside {
		if !hasParentOutsideContainer(pid) {
			others = append(others, pid)
			continue
		}
		f.Signal(pid, unix.SIGCONT) // a suspended reaper would reap nothing
		found = found || len(leftover.Children(pid)) > 0
	}
	// All are suspended first, or a shell could run its next command when the current one is killed.
	for _, sig := range []unix.Signal{unix.SIGSTOP, unix.SIGKILL} {
		for _, pid := range others {
			f.Signal(pid, sig)
		}
	}
	return found
}

// hasParentOutsideContainer reports whether a process is in another pid namespace than its parent. Among the processes of
// a command, only the reaper is. It also returns true if the parent has just exited.
func hasParentOutsideContainer(pid int) bool {
	stat, err := leftover.ReadStat(pid)
	return err != nil || len(readStatusField(stat.Parent, "NSpid")) <= len(readStatusField(unix.Getpid(), "NSpid"))
}
