package keeper

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// A child consists of all processes that descend from the process that was forked. The keeper waits for
// one of them at a time, proc.pid, which is a direct child of the keeper and is not reaped yet. When
// that process exits, the keeper waits for one of the orphans, and so on. The child has ended when no
// process is left. The remaining processes are killed at once, unless the child is being stopped, or one
// of them is or may become its main process.
//
// All code in this file runs under processTable.mu. It reads only kernel files, which never wait for a
// disk.

// maxNamedProcesses is how many processes an Exited message names.
const maxNamedProcesses = 4

// family is what the keeper knows of the processes of a child. It is part of the state in an upgrade.
type family struct {
	First     int    // the pid that the fork returned
	Follows   bool   // see wire.Message
	Main      int    // set by wire.Follow; 0 = none
	MainStart uint64 // its start time
	MainEnded bool   // the main process has exited with proc.status, and others are left
	// EarlyMainStatus is set if the main process was reaped while the keeper waited for its starter.
	EarlyMainStatus unix.WaitStatus `json:",omitempty"`

	StopSig   unix.Signal // set by wire.Stop; 0 = no stop yet
	Signalled []int       // the process groups that were sent StopSig
	Killed    bool
	// SignalsFirst is true if only the main process gets the stop signal.
	SignalsFirst bool `json:",omitempty"`

	handoverState
}

func (l *processTable) familyOf(c *proc) leftover.Family {
	return leftover.Family{Keeper: os.Getpid(), First: c.First, PID: c.pid, Cgroup: c.group, Mark: leftover.MarkOf(l.marker, c.key)}
}

// listOrphans lists the keeper's direct children other than the agent, the watcher and the processes
// that it waits for.
func (l *processTable) listOrphans() []int {
	return slices.DeleteFunc(leftover.Children(os.Getpid()), func(pid int) bool {
		return pid == l.agent || pid == l.watcher || l.byPID[pid] != nil
	})
}

// listMembers lists the processes of c.
func (l *processTable) listMembers(c *proc) []int { return l.familyOf(c).Members(l.listOrphans) }

// killChildren sends SIGKILL to all processes of the given children: first to all their process groups,
// because that is faster, and then to the rest.
func (l *processTable) killChildren(children ...*proc) {
	for _, c := range children {
		c.Killed = true
		if !c.sparesReaper() {
			unix.Kill(-l.familyOf(c).Group(), unix.SIGKILL)
		}
	}
	orphans := sync.OnceValue(l.listOrphans)
	for _, c := range children {
		if c.sparesReaper() {
			l.killBelowReaper(c, 0)
			continue
		}
		unix.Kill(c.pid, unix.SIGKILL)
		if c.group != "" {
			killCgroup(c.group)
			continue
		}
		f := l.familyOf(c)
		for _, pid := range f.Members(orphans) { // processes forked meanwhile are found when these have exited
			f.Signal(pid, unix.SIGKILL)
		}
	}
}

// sendStopSignal sends the stop signal to the process group of c, and to the group of its main process.
// With SignalsFirst, only the main process gets it. Suspended processes are continued, or they
// could not act on the signal.
func (l *processTable) sendStopSignal(c *proc, sig unix.Signal) error {
	f, members := l.familyOf(c), l.listMembers(c)
	group := f.Group()
	c.StopSig, c.Signalled = sig, []int{group}
	switch {
	case c.RuntimeRuns: // takeOverProgram sends it
		return nil
	case c.InContainer && !hasDescendant(f, members) && ignoresSignalAsInit(c.pid, sig):
		l.killChildren(c)
		return nil
	}
	target, hasNamedMain := -group, c.Main != 0 && leftover.Runs(c.Main, c.MainStart)
	switch {
	case !c.SignalsFirst:
	case hasNamedMain && !c.InContainer:
		target = c.Main
		if its, err := unix.Getpgid(c.Main); err == nil {
			c.Signalled = append(c.Signalled, its) // which makes stopGroupOf skip it
		}
	case !c.MainEnded && !ignoresSignalAsInit(c.pid, sig): // a shell without a handler would pass nothing on
		target = c.pid
	}
	err := unix.Kill(target, sig)
	if hasNamedMain {
		l.stopGroupOf(c, c.Main, members)
	}
	if c.MainEnded {
		l.stopOrphans(c, members)
	}
	unix.Kill(-group, unix.SIGCONT)
	for _, pid := range members {
		if other, _ := unix.Getpgid(pid); other != group {
			f.Signal(pid, unix.SIGCONT)
		}
	}
	return err
}

// stopOrphans sends the stop signal to those members that have left the process group and have no parent
// to pass the signal on. The workers of a server are left to that server, which knows in which order
// they must exit.
func (l *processTable) stopOrphans(c *proc, members []int) {
	for _, pid := range members {
		if stat, err := leftover.ReadStat(pid); err == nil && stat.Parent == os.Getpid() {
			l.stopGroupOf(c, pid, members)
		}
	}
}

// stopGroupOf sends the stop signal to those members that are in the same process group as member, unless
// that group was signalled before.
func (l *processTable) stopGroupOf(c *proc, member int, members []int) {
	group, err := unix.Getpgid(member)
	if err != nil || slices.Contains(c.Signalled, group) || len(c.Signalled) >= maxProcs {
		return
	}
	c.Signalled = append(c.Signalled, group)
	for _, pid := range members {
		if its, _ := unix.Getpgid(pid); its == group {
			l.familyOf(c).Signal(pid, c.StopSig)
		}
	}
}

// setMainProcess makes a process of c its main process.
func (l *processTable) setMainProcess(c *proc, pid int, start uint64) {
	if c.ended || c.Killed || !l.familyOf(c).Has(pid) {
		return
	}
	c.Main, c.MainStart, c.Follows, c.EarlyMainStatus = pid, start, true, 0
	if root := l.rootOfMain(c); c.MainEnded && root != 0 {
		c.MainEnded, c.left = false, ""
		l.setAwaitedProcess(c, root)
	}
}

// findChildWithMain returns the child whose main process has this pid, or nil.
func (l *processTable) findChildWithMain(pid int) *proc {
	for _, c := range l.byPID {
		if c.Main != pid {
			continue
		}
		if stat, err := leftover.ReadStat(pid); err == nil && stat.Start == c.MainStart {
			return c
		}
	}
	return nil
}

// rootOfMain returns the direct child of the keeper that is the main process of c or its ancestor. It
// returns 0 if no main process was named, or if that process is gone.
func (l *processTable) rootOfMain(c *proc) int {
	if c.Main == 0 {
		return 0
	}
	if stat, err := leftover.ReadStat(c.Main); err != nil || stat.Start != c.MainStart {
		return 0
	}
	return l.rootOf(c, c.Main)
}

// rootOf returns the direct child of the keeper from which a process of c descends. It returns 0 if
// there is none, or if that process cannot belong to c.
func (l *processTable) rootOf(c *proc, pid int) int {
	root := l.familyOf(c).Root(pid)
	if other := l.byPID[root]; root == l.agent || root == l.watcher || other != nil && other != c {
		return 0
	}
	return root
}

// setAwaitedProcess makes an orphan the process of c that the keeper waits for.
func (l *processTable) setAwaitedProcess(c *proc, pid int) {
	stat, _ := leftover.ReadStat(pid)
	l.handovers = append(l.handovers, handover{c.pid, pid, stat.Start})
	delete(l.byPID, c.pid)
	c.pid, c.start = pid, stat.Start
	l.byPID[pid] = c
	l.listIfExclusive(c)
	l.sendToAgent(c.waitsMessage())
}

// handover is a change of proc.pid that leftover.Record does not know yet.
type handover struct {
	from, to int
	start    uint64
}

func (c *proc) waitsMessage() *wire.Message {
	m := &wire.Message{Op: wire.Waits, Key: c.key, PID: c.pid, Number: -1}
	if c.MainEnded {
		m.Number = int64(c.status)
	}
	return m
}

// describeProcesses names some processes for people: "nginx (pid 7), nginx (pid 8)". It skips zombies.
func describeProcesses(pids []int) string {
	var names []string
	for i, pid := range pids {
		if len(names) == maxNamedProcesses {
			return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), len(pids)-i)
		}
		if stat, err := leftover.ReadStat(pid); err == nil && stat.State != 'Z' {
			var buf [64]byte
			name := strings.TrimSpace(readKernelFile("/proc/"+strconv.Itoa(pid)+"/comm", buf[:]))
			names = append(names, fmt.Sprintf("%s (pid %d)", name, pid))
		}
	}
	return strings.Join(names, ", ")
}
