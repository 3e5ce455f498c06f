package keeper

import (
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
)

// fork does what a Spawn asks for, or answers Failed. Only the main thread forks, because the death
// signal of a child belongs to the thread that forked it.
func (k *Keeper) fork(m *wire.Message) {
	refused, why := k.refuse(m), ""
	if refused == 0 {
		refused, why = k.spawn(m)
	}
	if refused != 0 {
		closeAll(m.FDs)
		k.procs.lock()
		defer k.procs.mu.Unlock()
		k.procs.setInFork(false)
		k.procs.send(&wire.Message{Op: wire.Failed, Key: m.Key, Number: int64(refused), Fenced: refused == unix.EKEYEXPIRED, Note: []byte(why)})
	}
}

// refuse returns why a process cannot start now, whatever its program; 0 = it can.
func (k *Keeper) refuse(m *wire.Message) syscall.Errno {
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
	case m.Exclusive && !k.procs.mayRun():
		return unix.EKEYEXPIRED
	}
	k.procs.setInFork(m.Exclusive)
	return 0
}

// late tells whether the deadline has come for the exclusive process that is being forked.
func (k *Keeper) late() bool {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	return k.procs.inFork.late
}

// spawn starts a process in a cgroup with its limits. If it fails because of these, it says why.
func (k *Keeper) spawn(m *wire.Message) (_ syscall.Errno, why string) {
	group, dir := k.groups.take()
	if dir >= 0 {
		defer unix.Close(dir)
	}
	limits := m.Spec.Limits
	unenforced := k.groups.limit(group, limits)
	if unenforced != "" && limits.Required {
		k.groups.give(group)
		return unix.EOPNOTSUPP, unenforced
	}
	if limits != nil && limits.Helper {
		m.Spec.Env = slices.Insert(m.Spec.Env, 0, wire.CgroupKey+"="+group)
	}
	if limits != nil && limits.Join {
		dir = -1
	}
	return k.spawnIn(m, group, dir, unenforced), ""
}

// spawnIn forks into the cgroup that dir is a descriptor of, unless that is -1.
func (k *Keeper) spawnIn(m *wire.Message, group string, dir int, unenforced string) syscall.Errno {
	s := m.Spec
	files := make([]uintptr, len(s.Files))
	for i, at := range s.Files {
		files[i] = k.null.Fd()
		if at >= 0 {
			files[i] = uintptr(m.FDs[at])
		}
	}
	attr := syscall.ProcAttr{Dir: s.Dir, Env: s.Env, Files: files, Sys: &syscall.SysProcAttr{
		Setsid: k.terminal, Setpgid: !k.terminal, Pdeathsig: syscall.SIGKILL, Credential: s.Cred, UseCgroupFD: dir >= 0, CgroupFD: dir,
	}}
	k.forking.Lock()
	defer k.forking.Unlock()
	began := wire.BootTime()
	pid, err := k.forkExec(m.Key, s, &attr)
	if err != nil && dir >= 0 && s.Limits == nil { // perhaps a sandbox has no clone3
		k.groups.give(group)
		if k.late() {
			return unix.EKEYEXPIRED
		}
		attr.Sys.UseCgroupFD, group = false, ""
		pid, err = k.forkExec(m.Key, s, &attr)
	}
	poke(k.forked)
	if err != nil {
		k.groups.give(group)
		var no syscall.Errno
		errors.As(err, &no)
		return max(no, 1)
	}
	k.register(m, pid, began, group, unenforced)
	return 0
}

func (k *Keeper) forkExec(key string, s *wire.Spec, attr *syscall.ProcAttr) (pid int, err error) {
	if !attr.Sys.UseCgroupFD {
		defer leftover.MarkForks(leftover.MarkOf(k.procs.marker, key))()
	}
	if s.Umask >= 0 {
		defer unix.Umask(unix.Umask(s.Umask)) // no other thread creates files meanwhile
	}
	k.score.suspend()
	defer k.score.resume()
	return syscall.ForkExec(s.Path, s.Argv, attr)
}

// register adds a new process to procs and to the record, and reports it to the agent.
func (k *Keeper) register(m *wire.Message, pid int, began time.Duration, group, unenforced string) {
	now := wire.BootTime()
	if m.Exclusive {
		k.procs.noteForked(pid, group)
	}
	start := k.clock.startOf(pid, began, now)
	c := &proc{
		key: m.Key, pid: pid, start: start, forked: now, exclusive: m.Exclusive,
		note: m.Note, kept: k.procs.files.add(m.FDs[m.Spec.Keep:]...), group: group, family: family{First: pid, Follows: m.Follows},
	}
	closeAll(m.FDs[:m.Spec.Keep])
	k.procs.lock()
	c.fenced = c.exclusive && (k.procs.inFork.late || !k.procs.mayRun()) // its deadline came during the fork
	k.procs.add(c)
	if c.fenced {
		k.procs.kill(c)
	}
	k.procs.setInFork(false)
	k.procs.send(&wire.Message{Op: wire.Spawned, Key: c.key, PID: pid, Start: c.start, Cgroup: group, Note: []byte(unenforced)})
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
		return slices.Contains(ofManager, name) || name == privateLockKey
	})
	attr := syscall.ProcAttr{
		// The connection is descriptor 3.
		Files: []uintptr{0, 1, 2, uintptr(theirs)}, Env: append(env, agentKey+"=3"),
		// It has a group of its own, so that Ctrl-C in a terminal only reaches the keeper, which
		// passes it on.
		Sys: &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL},
	}
	k.forking.Lock()
	defer k.forking.Unlock()
	keepOpen(k.hidden, true)
	pid, err := syscall.ForkExec("/proc/self/exe", argv, &attr)
	keepOpen(k.hidden, false)
	if err != nil {
		unix.Close(ours)
		return err
	}
	poke(k.forked)
	k.procs.lock()
	k.procs.agent, k.procs.agentStatus, k.procs.ran, k.procs.lastWord = pid, nil, false, ""
	k.procs.mu.Unlock()
	k.serve(ours)
	k.note("agent.pid", pid)
	return nil
}

// note writes a pid to a file in the run folder, for people and tests.
func (k *Keeper) note(name string, pid int) {
	path, text := k.cfg.run(name), []byte(strconv.Itoa(pid)+"\n")
	err := os.WriteFile(path+".new", text, 0o644)
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil { // if the disk is full, the old file makes room, and must not stay anyway
		os.Remove(path)
		err = os.WriteFile(path, text, 0o644)
	}
	if err != nil {
		k.log.Warn("cannot write a pid file", "file", path, "err", err)
	}
}
