package keeper

import (
	"errors"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/priority"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// handleSpawn starts the process that a Spawn message asks for, or answers Failed. Only the main thread
// forks, because the parent-death signal of a child belongs to the thread that forked it.
func (k *Keeper) handleSpawn(m *wire.Message) {
	refused, why := k.admitSpawn(m), ""
	if refused == 0 {
		refused, why = k.spawnWithLimits(m)
	}
	if refused != 0 {
		closeAll(m.FDs)
		k.procs.lock()
		defer k.procs.mu.Unlock()
		k.procs.setInFork(false)
		k.procs.sendToAgent(&wire.Message{Op: wire.Failed, Key: m.Key, Number: int64(refused), Fenced: refused == unix.EKEYEXPIRED, Note: []byte(why)})
	}
}

// admitSpawn returns why no process can be started for m now, whatever its program. Otherwise it records
// that a fork begins, and returns 0.
func (k *Keeper) admitSpawn(m *wire.Message) syscall.Errno {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	switch {
	case !k.swept || !m.Short && !m.Check():
		return unix.EINVAL
	case m.Short:
		return unix.EMFILE
	case k.procs.byKey[m.Key] != nil:
		return unix.EEXIST
	case len(k.procs.byKey) >= maxProcs || k.procs.notes+len(m.Note) > maxNotes:
		return unix.EAGAIN
	case m.Exclusive && !k.procs.mayRunExclusive():
		return unix.EKEYEXPIRED
	}
	k.procs.setInFork(m.Exclusive)
	return 0
}

// deadlinePassedInFork reports whether the deadline has passed for the exclusive process that is being
// forked.
func (k *Keeper) deadlinePassedInFork() bool {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	return k.procs.inFork.late
}

// spawnWithLimits starts a process in a cgroup that has its limits. If required limits cannot be
// enforced, why explains that.
func (k *Keeper) spawnWithLimits(m *wire.Message) (_ syscall.Errno, why string) {
	group, dir, err := k.groups.takeFor(m.Spec)
	if err != nil {
		k.groups.markUnused(group)
		return errnoOf(err), ""
	}
	if dir >= 0 {
		defer unix.Close(dir)
	}
	limits := m.Spec.Limits
	unenforced := k.groups.applyLimits(group, limits)
	if unenforced != "" && limits.Required {
		k.groups.markUnused(group)
		return unix.EOPNOTSUPP, unenforced
	}
	if m.Spec.Cgroup != "" {
		k.groups.showLimitsToProgram(group, limits)
	}
	if limits != nil && limits.Helper {
		m.Spec.Env = slices.Insert(m.Spec.Env, 0, wire.CgroupKey+"="+group)
	}
	if limits != nil && limits.Join {
		dir = -1
	}
	return k.spawnInCgroup(m, group, dir, unenforced), ""
}

// spawnInCgroup forks the process into the cgroup of which dir is a descriptor. If dir is -1, the
// process starts in the keeper's cgroup.
func (k *Keeper) spawnInCgroup(m *wire.Message, group string, dir int, unenforced string) syscall.Errno {
	s := m.Spec
	files := make([]uintptr, len(s.Files))
	for i, at := range s.Files {
		files[i] = k.null.Fd()
		if at >= 0 {
			files[i] = uintptr(m.FDs[at])
		}
	}
	if m.Exclusive {
		k.procs.listBeforeFork(m.Key, group)
	}
	ownSession := k.terminal || m.Terminal
	attr := syscall.ProcAttr{Dir: s.Dir, Env: s.Env, Files: files, Sys: &syscall.SysProcAttr{
		Setsid: ownSession, Setpgid: !ownSession, Setctty: m.Terminal,
		Pdeathsig: syscall.SIGKILL, Credential: s.Cred, UseCgroupFD: dir >= 0, CgroupFD: dir,
	}}
	k.forking.Lock()
	defer k.forking.Unlock()
	began := wire.BootTime()
	pid, err := k.forkExec(m, &attr)
	if err != nil && dir >= 0 && s.Limits == nil && s.Cgroup == "" { // perhaps a sandbox forbids clone3
		k.groups.markUnused(group)
		if k.deadlinePassedInFork() {
			return unix.EKEYEXPIRED
		}
		attr.Sys.UseCgroupFD, group = false, ""
		pid, err = k.forkExec(m, &attr)
	}
	wait.Wake(k.forked)
	if err != nil {
		k.groups.markUnused(group)
		return errnoOf(err)
	}
	k.registerChild(m, pid, began, group, unenforced)
	return 0
}

// errnoOf returns the number in an error, which is never 0.
func errnoOf(err error) syscall.Errno {
	no, _ := errors.AsType[syscall.Errno](err)
	return max(no, 1)
}

func (k *Keeper) forkExec(m *wire.Message, attr *syscall.ProcAttr) (pid int, err error) {
	s := m.Spec
	if !attr.Sys.UseCgroupFD {
		defer leftover.MarkForks(leftover.MarkOf(k.procs.marker, m.Key))()
	}
	if s.Umask >= 0 {
		defer unix.Umask(unix.Umask(s.Umask)) // no other thread creates files meanwhile
	}
	defer k.score.takeScoreOfChild(m.Number&wire.Stateless == 0)()
	return syscall.ForkExec(s.Path, s.Argv, attr)
}

// registerChild adds a new process to the process table and to the record, and reports it to the agent.
func (k *Keeper) registerChild(m *wire.Message, pid int, began time.Duration, group, unenforced string) {
	now := wire.BootTime()
	if m.Exclusive {
		k.procs.noteForked(pid, group)
	}
	start := k.clock.startTimeOf(pid, began, now)
	c := &proc{
		key: m.Key, pid: pid, start: start, forked: now, exclusive: m.Exclusive, endsWithAgent: m.EndsWithAgent,
		note: m.Note, kept: k.procs.files.add(m.FDs[m.Spec.Keep:]...), group: group, First: pid, Follows: m.Follows,
	}
	c.InContainer, c.RuntimeRuns = m.Spec.Detaches, m.Spec.Detaches
	c.SignalsFirst = m.Number&wire.SignalsFirst != 0
	c.HasReaper = m.Number&wire.HasReaper != 0
	c.RuntimeStays = m.Spec.Cgroup != "" && !m.Spec.Detaches
	closeAll(m.FDs[:m.Spec.Keep])
	k.procs.lock()
	c.fenced = c.exclusive && (k.procs.inFork.late || !k.procs.mayRunExclusive()) // its deadline came during the fork
	k.procs.addProcess(c)
	if c.fenced || c.endsWithAgent && k.procs.conn == nil {
		k.procs.killChildren(c)
	}
	k.procs.setInFork(false)
	k.procs.sendToAgent(&wire.Message{Op: wire.Spawned, Key: c.key, PID: pid, Start: c.start, Cgroup: group, Note: []byte(unenforced)})
	k.procs.mu.Unlock()
	k.record.Born(pid, start)
}

// forkAgent starts an agent and serves it over a socket pair.
func (k *Keeper) forkAgent() error {
	ours, theirs, err := wire.Pair()
	if err != nil {
		return err
	}
	defer unix.Close(theirs)
	argv := k.cfg.Agent
	env := slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(serviceManagerEnv, name) || name == privateLockKey
	})
	attr := syscall.ProcAttr{
		// The connection is descriptor 3.
		Files: []uintptr{0, 1, 2, uintptr(theirs)}, Env: append(env, agentFDEnv+"=3"),
		// The agent has its own session, so that Ctrl-C in a terminal reaches only the keeper, which passes it on,
		// and so that it can raise its session's priority without raising the children.
		Sys: &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL},
	}
	k.procs.lock()
	k.procs.agentStatus = nil
	k.procs.agentRan = false
	k.procs.agentLoopRuns = false
	k.procs.lastWord = ""
	k.procs.isNewRelease = k.isOnTrial() && k.upgrade.formerLevel < release.Level
	k.procs.mu.Unlock()
	k.serveAgent(ours) // before the fork, so that the agent gets the table of leases even if the keeper is frozen then
	k.forking.Lock()
	defer k.forking.Unlock()
	keepOpenOnExec(k.hidden, true)
	pid, err := syscall.ForkExec("/proc/self/exe", argv, &attr)
	keepOpenOnExec(k.hidden, false)
	if err != nil {
		return err // the connection ends when theirs is closed
	}
	priority.PassOn(pid)
	wait.Wake(k.forked)
	k.procs.lock()
	k.procs.agent = pid
	k.procs.mu.Unlock()
	k.writePIDFile("agent.pid", pid)
	return nil
}

// requiredAgreements is how often the clock must have agreed with /proc before startClock relies on it.
const requiredAgreements = 4

// startClock finds the start times of new processes. Reading a start time from /proc costs a fifth of a
// fork. But the start time is just the tick of wire.BootTime in which the process was created, and most
// forks begin and end in the same tick.
type startClock struct {
	agreed  int
	differs bool // this kernel counts differently, as a sandbox's kernel may
}

// startTimeOf returns leftover.Stat.Start of a process that was forked between before and after. It
// returns 0 without /proc.
func (c *startClock) startTimeOf(pid int, before, after time.Duration) uint64 {
	first, last := uint64(before/clockTick), uint64(after/clockTick)
	if first == last && c.agreed >= requiredAgreements && !c.differs {
		return first
	}
	stat, _ := leftover.ReadStat(pid)
	if stat.Start < first || stat.Start > last {
		c.differs = true
	} else if first == last {
		c.agreed++
	}
	return stat.Start
}
