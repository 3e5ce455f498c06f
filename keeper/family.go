package keeper

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
)

// A child is all processes that descend from the one that was forked. The keeper waits for one of them
// at a time, proc.pid, which is its own child and not reaped yet. When that ends, it waits for one of the
// orphans, and so on; the child has ended when none is left. These others are killed at once, unless
// the child is being stopped, or one of them is or may become its main process.
//
// All of this is under procs.mu, and reads only files of the kernel, which wait for no disk.

// maxNamed is how many processes an Exited names.
const maxNamed = 4

// family is what the keeper knows of the processes of a child. It is part of the state in an upgrade.
type family struct {
	First     int    // the pid that the fork returned
	Follows   bool   // see wire.Message
	Main      int    // of wire.Follow; 0 = none
	MainStart uint64 // its start time
	MainEnded bool   // proc.status is that of the main process, and others are left

	StopSig   unix.Signal // of wire.Stop; 0 = there was none
	Signalled []int       // the process groups that have got it
	Killed    bool
}

func (l *procs) familyOf(c *proc) leftover.Family {
	return leftover.Family{Keeper: os.Getpid(), First: c.First, PID: c.pid, Cgroup: c.group, Mark: leftover.MarkOf(l.marker, c.key)}
}

// orphans lists the children of the keeper for which it does not wait.
func (l *procs) orphans() []int {
	return slices.DeleteFunc(leftover.Children(os.Getpid()), func(pid int) bool {
		return pid == l.agent || pid == l.watcher || l.byPID[pid] != nil
	})
}

// members lists the processes of c.
func (l *procs) members(c *proc) []int { return l.familyOf(c).Members(l.orphans) }

// kill sends SIGKILL to all processes of some children: first to all their groups, because that is
// faster, then to the rest.
func (l *procs) kill(children ...*proc) {
	for _, c := range children {
		c.Killed = true
		unix.Kill(-l.familyOf(c).Group(), unix.SIGKILL)
	}
	orphans := sync.OnceValue(l.orphans)
	for _, c := range children {
		unix.Kill(c.pid, unix.SIGKILL)
		if c.group != "" {
			killCgroup(c.group)
			continue
		}
		f := l.familyOf(c)
		for _, pid := range f.Members(orphans) { // what they fork meanwhile is found when they have ended
			f.Signal(pid, unix.SIGKILL)
		}
	}
}

// stop sends the stop signal to the process group of c, and to that of its main process. Suspended
// processes are continued, or they could not act on it.
func (l *procs) stop(c *proc, sig unix.Signal) error {
	f, members := l.familyOf(c), l.members(c)
	group := f.Group()
	c.StopSig, c.Signalled = sig, []int{group}
	err := unix.Kill(-group, sig)
	if c.Main != 0 && leftover.Runs(c.Main, c.MainStart) {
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

// stopOrphans sends the stop signal to those members that have left the group and have no parent to
// pass it on. The workers of a server are left to that server, which knows in which order they end.
func (l *procs) stopOrphans(c *proc, members []int) {
	for _, pid := range members {
		if stat, err := leftover.ReadStat(pid); err == nil && stat.Parent == os.Getpid() {
			l.stopGroupOf(c, pid, members)
		}
	}
}

// stopGroupOf sends the stop signal to the members in the group of one, unless they have had it.
func (l *procs) stopGroupOf(c *proc, one int, members []int) {
	group, err := unix.Getpgid(one)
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

// follow makes a process of c its main process.
func (l *procs) follow(c *proc, pid int, start uint64) {
	if c.ended || c.Killed || !l.familyOf(c).Has(pid) {
		return
	}
	c.Main, c.MainStart, c.Follows = pid, start, true
	if root := l.rootOfMain(c); c.MainEnded && root != 0 {
		c.MainEnded, c.left = false, ""
		l.waitFor(c, root)
	}
}

// rootOfMain returns the child of the keeper that is the main process of c, or its ancestor; 0 if no
// main process was named, or it is gone.
func (l *procs) rootOfMain(c *proc) int {
	if c.Main == 0 {
		return 0
	}
	if stat, err := leftover.ReadStat(c.Main); err != nil || stat.Start != c.MainStart {
		return 0
	}
	return l.rootOf(c, c.Main)
}

// rootOf returns the child of the keeper from which a process of c descends; 0 = none that c may have.
func (l *procs) rootOf(c *proc, pid int) int {
	root := l.familyOf(c).Root(pid)
	if other := l.byPID[root]; root == l.agent || root == l.watcher || other != nil && other != c {
		return 0
	}
	return root
}

// waitFor makes an orphan the process of c that the keeper waits for.
func (l *procs) waitFor(c *proc, pid int) {
	stat, _ := leftover.ReadStat(pid)
	l.handovers = append(l.handovers, handover{c.pid, pid, stat.Start})
	delete(l.byPID, c.pid)
	c.pid, c.start, l.byPID[pid] = pid, stat.Start, c
	l.send(c.waits())
}

// handover is a change of proc.pid that leftover.Record does not know yet.
type handover struct {
	from, to int
	start    uint64
}

func (c *proc) waits() *wire.Message {
	m := &wire.Message{Op: wire.Waits, Key: c.key, PID: c.pid, Number: -1}
	if c.MainEnded {
		m.Number = int64(c.status)
	}
	return m
}

// namesOf names some processes for people: "nginx (pid 7), nginx (pid 8)". Zombies do not count.
func namesOf(pids []int) string {
	var names []string
	for i, pid := range pids {
		if len(names) == maxNamed {
			return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), len(pids)-i)
		}
		if stat, err := leftover.ReadStat(pid); err == nil && stat.State != 'Z' {
			var buf [64]byte
			name := strings.TrimSpace(readSome("/proc/"+strconv.Itoa(pid)+"/comm", buf[:]))
			names = append(names, fmt.Sprintf("%s (pid %d)", name, pid))
		}
	}
	return strings.Join(names, ", ")
}
