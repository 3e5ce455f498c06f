package keeper

import (
	"cmp"
	"errors"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
)

// orphanPollInterval is how often a keeper without children looks for orphans, which it can inherit as
// process 1.
const orphanPollInterval = time.Second

// maxWaitAfterKill is the limit that limitWaitAfterKill sets.
const maxWaitAfterKill = time.Second

// reapAll reaps the keeper's children and orphans, and never returns.
func (k *Keeper) reapAll() {
	for {
		pid, err := waitForExit()
		switch {
		case err == nil:
			k.reapProcess(pid)
		case errors.Is(err, unix.EINTR):
		default: // no child
			select {
			case <-k.forked:
			case <-time.After(orphanPollInterval):
			}
		}
	}
}

// reapProcess reaps a process that has exited.
func (k *Keeper) reapProcess(pid int) {
	k.reaping.Lock()
	defer k.reaping.Unlock()
	k.procs.lock()
	known, since := k.isKnownPID(pid), k.procs.inFork.since
	if known {
		k.reapKnown(pid)
	}
	k.procs.mu.Unlock()
	if known {
		return
	}
	// The process is an orphan, or its fork has not returned yet. Once the fork has returned, the
	// process is known.
	if mayBeInFork(pid, since) {
		k.forking.Lock()
		defer k.forking.Unlock()
	}
	k.procs.lock()
	defer k.procs.mu.Unlock()
	if !k.isKnownPID(pid) {
		k.procs.reapOrphan(pid)
		if pid == k.procs.watcher {
			k.procs.watcher = 0
			wait.Wake(k.wake)
		}
		return
	}
	k.reapKnown(pid)
}

func (k *Keeper) isKnownPID(pid int) bool { return pid == k.procs.agent || k.procs.byPID[pid] != nil }

// reapKnown reaps the agent, or a process for which the keeper waits. The caller holds procs.mu.
func (k *Keeper) reapKnown(pid int) {
	l := k.procs
	defer wait.Wake(k.wake)
	if c := l.byPID[pid]; c != nil {
		k.reapChild(c)
		return
	}
	unix.Kill(-pid, unix.SIGKILL) // until it is reaped, no other group can reuse its id
	if status, ok := reapAndGetStatus(pid); ok {
		l.agent, l.agentStatus = 0, &status
		if l.conn != nil {
			l.conn.Shut() // what the agent has sent can still be read, but nothing more can be sent
		}
	}
}

// reapChild reaps c.pid. Afterwards either c has ended, or the keeper waits for another of its
// processes. The caller holds procs.mu.
func (k *Keeper) reapChild(c *proc) {
	l := k.procs
	if c.RuntimeRuns && k.takeOverProgram(c) {
		return
	}
	isStopping := c.StopSig != 0 || c.Killed
	// If a daemon fails before it is named as the main process, its status is more useful than the 0 of
	// its starter.
	unnamed := c.Follows && c.MainEnded && c.status == 0 && c.left != "" && !isStopping
	next, main := l.nextProcessToAwait(c)
	status, ok := reapAndGetStatus(c.pid)
	if !ok {
		return
	}
	switch {
	case !c.MainEnded:
		c.status, c.orphanStatus = cmp.Or(status, c.EarlyMainStatus), 0
	case unnamed:
		c.orphanStatus = cmp.Or(c.orphanStatus, status)
		if next == 0 {
			c.status = c.orphanStatus
		}
	}
	if next == 0 {
		l.markEnded(c)
		return
	}
	c.MainEnded = !main
	l.setAwaitedProcess(c, next)
	k.limitWaitAfterKill(c)
}

// nextProcessToAwait kills or stops the other processes of c when c.pid has exited. Call it before c.pid
// is reaped: until then no other process group can reuse that id. It returns the process to wait for
// next, or 0, and whether that is the main process or its ancestor. The caller holds mu.
func (l *processTable) nextProcessToAwait(c *proc) (next int, main bool) {
	if c.Main == 0 && isCgroupEmpty(c.group) { // the common case
		unix.Kill(-l.familyOf(c).Group(), unix.SIGKILL)
		return 0, false
	}
	rest := slices.DeleteFunc(l.listMembers(c), func(pid int) bool { return pid == c.pid })
	if root := l.rootOfMain(c); root != 0 && root != c.pid {
		next, main = root, true
	}
	for i := 0; next == 0 && i < len(rest); i++ {
		next = l.rootOf(c, rest[i])
	}
	if !main && c.StopSig == 0 && c.left == "" {
		c.left = describeProcesses(rest)
	}
	switch {
	case next == 0:
		unix.Kill(-l.familyOf(c).Group(), unix.SIGKILL)
		killCgroup(c.group)
	case c.Killed || c.StopSig == 0 && !c.Follows:
		l.killChildren(c)
	case c.StopSig != 0:
		l.stopOrphans(c, rest)
	}
	return next, main
}

// limitWaitAfterKill limits the wait for processes that were killed after the main process had exited.
// They may hold the port that the next run needs, but they may also sleep in the kernel forever. The
// caller holds procs.mu.
func (k *Keeper) limitWaitAfterKill(c *proc) {
	if !c.Killed || !c.MainEnded || c.linger != nil {
		return
	}
	c.linger = time.AfterFunc(maxWaitAfterKill, func() {
		k.procs.lock()
		stuck := !c.ended
		if stuck {
			k.procs.killChildren(c)
			k.procs.markEnded(c)
		}
		k.procs.mu.Unlock()
		if stuck {
			wait.Wake(k.wake)
			k.log.Warn("a child has exited, but some of its processes are still there after SIGKILL", "key", c.key, "pid", c.pid)
		}
	})
}

// markEnded marks c as ended, and reports that to the agent. The caller holds mu.
func (l *processTable) markEnded(c *proc) {
	c.ended = true
	c.oom = detectOOMKill(c.group, c.status)
	delete(l.byPID, c.pid)
	delete(l.leased, c)
	l.shared.Remove(c.entry)
	c.entry = 0
	delete(l.runtimes, c)
	l.unrecorded = append(l.unrecorded, c)
	l.sendToAgent(c.exitedMessage())
}

// reapAndGetStatus reaps a process. ok is false if it has not exited yet.
func reapAndGetStatus(pid int) (status unix.WaitStatus, ok bool) {
	got, err := 0, error(unix.EINTR)
	for errors.Is(err, unix.EINTR) {
		got, err = unix.Wait4(pid, &status, unix.WNOHANG, nil)
	}
	return status, err != nil || got != 0
}

// mayBeInFork reports whether an unknown child of the keeper may come from a fork that has not returned.
// Other orphans are reaped without waiting for that fork, which may hang. since is inFork.since.
func mayBeInFork(pid int, since time.Duration) bool {
	stat, err := leftover.ReadStat(pid)
	return err != nil || stat.Start >= uint64(since/clockTick) && (stat.Group == pid || stat.Group == unix.Getpgrp())
}

// waitForExit waits until a child has exited, and returns its pid. It does not reap the child.
func waitForExit() (int, error) {
	var info unix.Siginfo
	if err := unix.Waitid(unix.P_ALL, 0, &info, unix.WEXITED|unix.WNOWAIT, nil); err != nil {
		return 0, err
	}
	// x/sys does not export the union in siginfo_t. It follows three ints, aligned like a pointer,
	// and for SIGCHLD it begins with si_pid.
	const union = (3*4 + unsafe.Sizeof(uintptr(0)) - 1) &^ (unsafe.Sizeof(uintptr(0)) - 1)
	return int(*(*int32)(unsafe.Add(unsafe.Pointer(&info), union))), nil
}
