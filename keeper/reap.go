package keeper

import (
	"cmp"
	"errors"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
)

// orphanAge is how often a keeper without children looks for orphans, which it gets as process 1.
const orphanAge = time.Second

// lingerTime is the limit of endSoon.
const lingerTime = time.Second

// reapAll reaps all children for ever: the keeper's own, and orphans.
func (k *Keeper) reapAll() {
	for {
		pid, err := nextDead()
		switch {
		case err == nil:
			k.reap(pid)
		case errors.Is(err, unix.EINTR):
		default: // no child
			select {
			case <-k.forked:
			case <-time.After(orphanAge):
			}
		}
	}
}

// reap reaps a process that has ended.
func (k *Keeper) reap(pid int) {
	k.reaping.Lock()
	defer k.reaping.Unlock()
	k.procs.lock()
	known, since := k.knows(pid), k.procs.inFork.since
	if known {
		k.reapKnown(pid)
	}
	k.procs.mu.Unlock()
	if known {
		return
	}
	// It is an orphan, or its fork has not returned yet. After that it is known.
	if mayBeInFork(pid, since) {
		k.forking.Lock()
		defer k.forking.Unlock()
	}
	k.procs.lock()
	defer k.procs.mu.Unlock()
	if !k.knows(pid) {
		unix.Wait4(pid, nil, unix.WNOHANG, nil)
		if pid == k.procs.watcher {
			k.procs.watcher = 0
			poke(k.wake)
		}
		return
	}
	k.reapKnown(pid)
}

func (k *Keeper) knows(pid int) bool { return pid == k.procs.agent || k.procs.byPID[pid] != nil }

// reapKnown reaps the agent, or a process for which the keeper waits. Under mu.
func (k *Keeper) reapKnown(pid int) {
	l := k.procs
	defer poke(k.wake)
	if c := l.byPID[pid]; c != nil {
		k.reapChild(c)
		return
	}
	unix.Kill(-pid, unix.SIGKILL) // before it is reaped, no other group can have its number
	if status, ok := takeStatus(pid); ok {
		l.agent, l.agentStatus = 0, &status
		if l.conn != nil {
			l.conn.Shut() // what it has sent can still be read, but nobody can send any more
		}
	}
}

// reapChild reaps c.pid. Then c has ended, or the keeper waits for another of its processes. Under mu.
func (k *Keeper) reapChild(c *proc) {
	l := k.procs
	// A daemon that fails before it is named as the main process says more than its starter did.
	unnamed := c.Follows && c.MainEnded && c.status == 0 && c.left != "" && c.StopSig == 0 && !c.Killed
	next, main := l.succeed(c)
	status, ok := takeStatus(c.pid)
	if !ok {
		return
	}
	switch {
	case !c.MainEnded:
		c.status, c.orphanStatus = status, 0
	case unnamed:
		if c.orphanStatus = cmp.Or(c.orphanStatus, status); next == 0 {
			c.status = c.orphanStatus
		}
	}
	if next == 0 {
		l.end(c)
		return
	}
	c.MainEnded = !main
	l.waitFor(c, next)
	k.endSoon(c)
}

// succeed deals with the other processes of c when c.pid has ended, and before it is reaped: until then
// no other group can have its number. It returns the one to wait for next, or 0, and whether that leads to
// the main process. Under mu.
func (l *procs) succeed(c *proc) (next int, main bool) {
	if c.Main == 0 && isEmpty(c.group) { // as a rule
		unix.Kill(-l.familyOf(c).Group(), unix.SIGKILL)
		return 0, false
	}
	rest := slices.DeleteFunc(l.members(c), func(pid int) bool { return pid == c.pid })
	if root := l.rootOfMain(c); root != 0 && root != c.pid {
		next, main = root, true
	}
	for i := 0; next == 0 && i < len(rest); i++ {
		next = l.rootOf(c, rest[i])
	}
	if !main && c.StopSig == 0 && c.left == "" {
		c.left = namesOf(rest)
	}
	switch {
	case next == 0:
		unix.Kill(-l.familyOf(c).Group(), unix.SIGKILL)
		killCgroup(c.group)
	case c.Killed || c.StopSig == 0 && !c.Follows:
		l.kill(c)
	case c.StopSig != 0:
		l.stopOrphans(c, rest)
	}
	return next, main
}

// endSoon bounds the wait for processes that were killed after the main one had ended. They may hold
// the port that the next run needs, but may also sleep in the kernel for ever. Under mu.
func (k *Keeper) endSoon(c *proc) {
	if !c.Killed || !c.MainEnded || c.linger != nil {
		return
	}
	c.linger = time.AfterFunc(lingerTime, func() {
		k.procs.lock()
		stuck := !c.ended
		if stuck {
			k.procs.kill(c)
			k.procs.end(c)
		}
		k.procs.mu.Unlock()
		if stuck {
			poke(k.wake)
			k.log.Warn("processes of a child that has ended are still there after SIGKILL", "key", c.key, "pid", c.pid)
		}
	})
}

// end reports the end of c. Under mu.
func (l *procs) end(c *proc) {
	c.ended = true
	c.oom = oomOf(c.group, c.status)
	delete(l.byPID, c.pid)
	delete(l.leased, c)
	l.unrecorded = append(l.unrecorded, c)
	l.send(c.exit())
}

// takeStatus reaps a process. ok is false if it has not ended yet.
func takeStatus(pid int) (status unix.WaitStatus, ok bool) {
	got, err := 0, error(unix.EINTR)
	for errors.Is(err, unix.EINTR) {
		got, err = unix.Wait4(pid, &status, unix.WNOHANG, nil)
	}
	return status, err != nil || got != 0
}

// mayBeInFork tells whether an unknown child of the keeper may come from a fork that has not returned.
// Other orphans are reaped without waiting for that fork, which may hang. since is inFork.since.
func mayBeInFork(pid int, since time.Duration) bool {
	stat, err := leftover.ReadStat(pid)
	return err != nil || stat.Start >= uint64(since/tick) && (stat.Group == pid || stat.Group == unix.Getpgrp())
}

// nextDead waits until a child has ended. It does not reap it.
func nextDead() (int, error) {
	var info unix.Siginfo
	if err := unix.Waitid(unix.P_ALL, 0, &info, unix.WEXITED|unix.WNOWAIT, nil); err != nil {
		return 0, err
	}
	// x/sys does not export the union in siginfo_t. It follows three ints, aligned like a pointer,
	// and for SIGCHLD it begins with si_pid.
	const union = (3*4 + unsafe.Sizeof(uintptr(0)) - 1) &^ (unsafe.Sizeof(uintptr(0)) - 1)
	return int(*(*int32)(unsafe.Add(unsafe.Pointer(&info), union))), nil
}

// poke wakes the receiver of c, a channel of capacity 1. One value is enough: it only means "look
// again".
func poke(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
