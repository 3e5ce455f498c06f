package keeper

import (
	"os"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/leaseguard"
)

// The keeper shares the deadline and the list of exclusive processes with the agent and the watcher, so that each of
// them can kill those processes if the keeper is frozen. See package leaseguard.

// shareLeases creates the shared table, and lists the exclusive processes that this binary has inherited. It waits for no
// disk.
func (l *processTable) shareLeases(cgroups string) error {
	table, err := newLeaseTable(cgroups)
	if err != nil {
		return err
	}
	l.lock()
	defer l.mu.Unlock()
	l.shared = table
	table.SetDeadline(l.until)
	for _, c := range l.byPID {
		l.listIfExclusive(c)
	}
	return nil
}

func newLeaseTable(cgroups string) (table *leaseguard.Table, err error) {
	files := leaseguard.Files{Memory: -1, Timer: -1}
	defer func() {
		if err != nil {
			closeAll([]int{files.Memory, files.Timer})
		}
	}()
	if files.Memory, err = unix.MemfdCreate("selfware-leases", unix.MFD_CLOEXEC); err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	if err := unix.Ftruncate(files.Memory, leaseguard.Size); err != nil {
		return nil, os.NewSyscallError("ftruncate", err)
	}
	if files.Timer, err = unix.TimerfdCreate(unix.CLOCK_BOOTTIME, unix.TFD_CLOEXEC); err != nil {
		return nil, os.NewSyscallError("timerfd_create", err)
	}
	if table, err = leaseguard.Open(files, cgroups); err != nil {
		return nil, err
	}
	table.SetKeeper(os.Getpid())
	return table, nil
}

// listIfExclusive adds c to the shared table, or updates its entry. The caller holds mu.
func (l *processTable) listIfExclusive(c *proc) {
	if c.exclusive {
		l.replaceEntry(&c.entry, leaseguard.Process{PID: c.pid, Start: c.start, Mark: leftover.MarkOf(l.marker, c.key), Cgroup: c.group})
	}
}

// listBeforeFork adds an exclusive process to the shared table before it exists, because the keeper may be frozen before
// the fork has returned. setInFork removes the entry.
func (l *processTable) listBeforeFork(key, cgroup string) {
	l.lock()
	defer l.mu.Unlock()
	l.replaceEntry(&l.inFork.entry, leaseguard.Process{Mark: leftover.MarkOf(l.marker, key), Cgroup: cgroup})
}

// replaceEntry lists p in place of an entry, which may be 0. The caller holds mu.
func (l *processTable) replaceEntry(entry *leaseguard.Entry, p leaseguard.Process) {
	old := *entry
	*entry = l.shared.Add(p)
	l.shared.Remove(old)
}

// sendLeaseTable sends the shared table to a new agent. The caller holds mu.
func (l *processTable) sendLeaseTable(cgroups string) {
	if l.shared != nil {
		files := l.shared.Files()
		l.sendToAgent(&wire.Message{Op: wire.Leases, Cgroup: cgroups, FDs: []int{files.Memory, files.Timer}, Lent: true})
	}
}
