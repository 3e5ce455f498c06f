package keeper

import (
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
)

// inForkStep is how often watch looks for the new process of a fork that is under way.
const inForkStep = 5 * time.Millisecond

// tick is the unit of start times in /proc.
const tick = 10 * time.Millisecond

// inFork is the exclusive process that the main thread is forking. Until fork returns, which is
// after the exec, nobody knows its pid. If a file system hangs at the exec, the deadline may pass
// meanwhile. Later the program would run for a moment, when another node has long taken over.
type inFork struct {
	expected bool          // there is one, and it was not killed
	since    time.Duration // when the fork began, of wire.BootTime
	late     bool          // its deadline came during the fork
	// When the fork has returned, and until the process is in procs:
	pid    int
	cgroup string
}

// setInFork notes that the main thread begins to fork an exclusive process, or that no such fork is
// under way any more. Under mu.
func (l *procs) setInFork(exclusive bool) {
	l.inFork = inFork{expected: exclusive, since: wire.BootTime()}
}

// noteForked records the process of a fork that has returned. Before it is added to procs, files are
// closed, which may wait for a disk.
func (l *procs) noteForked(pid int, cgroup string) {
	l.mu.Lock() // not lock, which would not find the process yet
	defer l.mu.Unlock()
	l.inFork.pid, l.inFork.cgroup = pid, cgroup
	if l.inFork.late {
		l.killInFork()
	}
}

// killInFork kills the process that the main thread is forking, and tells whether it was there yet.
// Until the fork returns, it is a child of the keeper that is not known, has started since the fork
// began, and still executes this program. Under mu; reading /proc waits for no disk.
func (l *procs) killInFork() (found bool) {
	l.inFork.late = true
	if pid := l.inFork.pid; pid != 0 { // it is not reaped before it is in procs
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
		if err != nil || stat.Parent != os.Getpid() || stat.Start < uint64(l.inFork.since/tick) {
			continue
		}
		if exe, err := os.Readlink("/proc/" + strconv.Itoa(pid) + "/exe"); err == nil && exe != self {
			continue // an orphan
		}
		unix.Kill(pid, unix.SIGKILL) // the pid is still its own: during a fork no unknown child is reaped
		found = true
	}
	l.inFork.expected = !found
	return found
}
