package keeper

import (
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/leaseguard"
)

// inForkPollInterval is how often enforceDeadlines looks for the new process of a fork in progress.
const inForkPollInterval = 5 * time.Millisecond

// clockTick is the unit of start times in /proc.
const clockTick = 10 * time.Millisecond

// inFork describes the exclusive process that the main thread is forking. Its pid is unknown until fork
// returns, which is after the exec. If a file system hangs during the exec, the deadline may pass
// meanwhile. Unless the process is killed then, its program would later run for a moment, long after
// another node has taken over.
type inFork struct {
	expected bool             // such a process is being forked, and was not killed yet
	since    time.Duration    // the wire.BootTime at which the fork began
	late     bool             // its deadline came during the fork
	entry    leaseguard.Entry // see listBeforeFork
	// These are set from when the fork returns until the process is in the process table:
	pid    int
	cgroup string
}

// setInFork records that the main thread begins to fork an exclusive process, or with false, that no
// such fork is in progress. The caller holds mu.
func (l *processTable) setInFork(exclusive bool) {
	l.shared.Remove(l.inFork.entry)
	l.inFork = inFork{expected: exclusive, since: wire.BootTime()}
}

// noteForked records the process of a fork that has returned. This is needed because files are closed
// before the process is added to the process table, and that may wait for a disk.
func (l *processTable) noteForked(pid int, cgroup string) {
	l.mu.Lock() // not l.lock, which would not find the process yet
	defer l.mu.Unlock()
	l.inFork.pid, l.inFork.cgroup = pid, cgroup
	if l.inFork.late {
		l.killInFork()
	}
}

// killInFork kills the process that the main thread is forking, and reports whether that process existed
// yet. Until the fork returns, the process is recognized as an unknown child of the keeper that has
// started since the fork began and still executes this binary. The caller holds mu; reading /proc never
// waits for a disk.
func (l *processTable) killInFork() (found bool) {
	l.inFork.late = true
	if pid := l.inFork.pid; pid != 0 { // it is not reaped before it is in the process table
		unix.Kill(-pid, unix.SIGKILL)
		unix.Kill(pid, unix.SIGKILL)
		killCgroup(l.inFork.cgroup)
		l.inFork.expected = false
		return true
	}
	pids, _ := leftover.AllPIDs()
	self, _ := os.Readlink("/proc/self/exe")
	for _, pid := range pids {
		if pid == l.agent || pid == l.watcher || l.byPID[pid] != nil {
			continue
		}
		stat, err := leftover.ReadStat(pid)
		if err != nil || stat.Parent != os.Getpid() || stat.Start < uint64(l.inFork.since/clockTick) {
			continue
		}
		if exe, err := os.Readlink("/proc/" + strconv.Itoa(pid) + "/exe"); err == nil && exe != self {
			continue // an orphan
		}
		unix.Kill(pid, unix.SIGKILL) // the pid cannot be reused: no unknown child is reaped during a fork
		found = true
	}
	l.inFork.expected = !found
	return found
}
