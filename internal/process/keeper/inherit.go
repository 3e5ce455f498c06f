package keeper

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/watcher"
)

// This file is the new binary's side of an upgrade (upgrade.go).

// inherited is the state from the previous binary. Inherited sets it.
var inherited *state

// Inherited reports whether another binary has executed this one in an upgrade, and returns that
// binary's Config.Words. Run uses the rest of the state.
func Inherited() (words []string, ok bool, err error) {
	text := os.Getenv(watcher.StateKey)
	if text == "" {
		return nil, false, nil
	}
	os.Unsetenv(watcher.StateKey)
	fd, err := strconv.Atoi(text)
	if err != nil {
		return nil, true, fmt.Errorf("cannot take over as keeper: %w", err)
	}
	in := os.NewFile(uintptr(fd), "state")
	defer in.Close()
	if _, err := in.Seek(0, io.SeekStart); err != nil {
		return nil, true, fmt.Errorf("cannot take over as keeper: %w", err)
	}
	s := new(state)
	if err := json.NewDecoder(in).Decode(s); err != nil {
		return nil, true, fmt.Errorf("cannot take over as keeper: state of version %d: %w", s.Version, err)
	}
	if s.Version != stateVersion {
		return nil, true, fmt.Errorf("cannot take over as keeper: this binary cannot read a state of version %d", s.Version)
	}
	keepOpenOnExec(s.listDescriptors(fd), false)
	inherited = s
	return s.Words, true, nil
}

// inheritChildren takes over the children of the previous binary and their deadline, without waiting for
// a disk. It returns the start times of the running children, by pid.
func (k *Keeper) inheritChildren(s *state) map[int]uint64 {
	k.swept, k.procs.marker = true, s.Head.Marker()
	live := make(map[int]uint64)
	k.groups = &cgroups{made: s.Groups}
	if s.Head.Cgroup != "" {
		k.groups.base = s.Head.Cgroup
		k.groups.createAndLockBase()
	}
	k.procs.lock()
	defer k.procs.mu.Unlock()
	k.procs.anyAgentRan, k.procs.watcher = true, s.Watcher
	for name, fd := range s.Stored {
		k.procs.stored[name] = k.procs.files.add(fd)[0]
	}
	busy := make(map[string]bool)
	for _, c := range s.Lives {
		now := &proc{
			key: c.Key, pid: c.PID, start: c.Start, forked: c.Born, exclusive: c.Exclusive, note: c.Note, kept: k.procs.files.add(c.Kept...),
			group: c.Group, ended: c.Ended, fenced: c.Fenced, status: unix.WaitStatus(c.Status), left: c.Left, oom: c.OOM, family: c.Family,
		}
		k.procs.addProcess(now)
		if !now.ended {
			live[now.pid], busy[now.group] = now.start, true
		}
	}
	k.groups.findUnused(busy)
	if s.Until != 0 {
		k.procs.setDeadline(s.Until)
	}
	return live
}

// inheritRecord takes over the upgrade request and the record of processes on disk.
func (k *Keeper) inheritRecord(s *state, live map[int]uint64) {
	k.upgrade = s.restoreRequest()
	var err error
	if k.record, err = leftover.Reopen(k.cfg.runPath(""), s.Lock, s.Head, live, k.log); err != nil {
		k.log.Error("cannot reopen the record of processes", "err", err)
	}
}
