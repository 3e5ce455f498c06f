package lab

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// procStat holds the fields of /proc/PID/stat that the lab uses.
type procStat struct {
	Proc
	parent int
	state  byte // R, S, D, T, Z, ...
}

// readStat reads /proc/PID/stat. It returns os.ErrNotExist if there is no such process.
func readStat(pid int) (procStat, error) {
	line, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	if errors.Is(err, syscall.ESRCH) {
		err = os.ErrNotExist
	}
	if err != nil {
		return procStat{}, err
	}
	return parseStat(pid, line)
}

func parseStat(pid int, line []byte) (procStat, error) {
	// The program's name is in parentheses and may contain any character.
	f := strings.Fields(string(line[bytes.LastIndexByte(line, ')')+1:]))
	if len(f) < 20 {
		return procStat{}, fmt.Errorf("cannot read the stat of pid %d: %q", pid, line)
	}
	s := procStat{PID: pid, state: f[0][0]}
	var errs [2]error
	s.parent, errs[0] = strconv.Atoi(f[1])
	s.Start, errs[1] = strconv.ParseUint(f[19], 10, 64)
	return s, errors.Join(errs[:]...)
}

// procOf identifies the process that has the pid now.
func procOf(pid int) (Proc, error) {
	s, err := readStat(pid)
	if err == nil && s.state == 'Z' {
		err = os.ErrNotExist
	}
	return s.Proc, err
}

// State returns the state letter of a process (T is stopped), or an error if the process has exited.
func State(p Proc) (byte, error) {
	s, err := readStat(p.PID)
	if err != nil || s.Start != p.Start || s.state == 'Z' || s.state == 'X' {
		return 0, fmt.Errorf("process %d has ended: %w", p.PID, os.ErrProcessDone)
	}
	return s.state, nil
}

// Signal sends a signal to p, but not to a later process with the same pid.
func Signal(p Proc, sig syscall.Signal) error {
	// The check and the signal are not atomic. But the pid would have to be reused between them, which
	// takes tens of thousands of new processes.
	if _, err := State(p); err != nil {
		return err
	}
	if err := syscall.Kill(p.PID, sig); err != nil {
		return fmt.Errorf("cannot send %v to pid %d: %w", sig, p.PID, err)
	}
	return nil
}

// Await polls a process until it is in one of the states. If states is empty, it waits for the process
// to exit.
func Await(p Proc, states string, limit time.Duration) error {
	deadline := time.Now().Add(limit)
	for {
		state, err := State(p)
		if states == "" && err != nil {
			return nil
		}
		if states != "" && err != nil {
			return err
		}
		if states != "" && strings.IndexByte(states, state) >= 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("process %d is in state %c after %v, want one of %q", p.PID, state, limit, states)
		}
		time.Sleep(2 * time.Millisecond)
	}
}

// listDescendants lists the processes below rootPID, parents before their children.
func listDescendants(rootPID int) ([]procStat, error) {
	dir, err := os.Open("/proc")
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	names, err := dir.Readdirnames(-1)
	if err != nil {
		return nil, err
	}
	children := make(map[int][]procStat)
	for _, name := range names {
		pid, err := strconv.Atoi(name)
		if err != nil {
			continue
		}
		if s, err := readStat(pid); err == nil && s.state != 'Z' && s.state != 'X' {
			children[s.parent] = append(children[s.parent], s)
		}
	}
	var found []procStat
	for next := children[rootPID]; len(next) > 0; next = next[1:] {
		found = append(found, next[0])
		next = append(next, children[next[0].PID]...)
	}
	return found, nil
}

// executablePath returns the file that a process runs, even if the file has been replaced.
func executablePath(pid int) string {
	exe, _ := os.Readlink("/proc/" + strconv.Itoa(pid) + "/exe")
	return strings.TrimSuffix(exe, " (deleted)")
}

// commandLine returns the arguments of a process, separated by NUL bytes.
func commandLine(pid int) string {
	args, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/cmdline")
	return string(args)
}

// watcherArg identifies the watcher, which is the process that outlives a keeper.
const watcherArg = "__selfware_keeper_watcher"

// isStore reports whether a command line of the node's binary is that of a store process.
func isStore(line string) bool { return strings.Contains(line, "\x00store-process\x00") }

// findAgent returns the keeper's oldest child that runs the keeper's program with a different command
// line, and is not the watcher, the relay or the store. A child with the keeper's own command line is between
// fork and exec, and stopping or tracing it would block the keeper too. An error means that there is no
// agent now.
func findAgent(keeper Proc) (Proc, error) {
	all, err := listDescendants(keeper.PID)
	if err != nil {
		return Proc{}, err
	}
	agent := Proc{}
	for _, s := range all {
		if !s.looksLikeAgentOf(keeper) {
			continue
		}
		if agent.PID == 0 || s.Start < agent.Start {
			agent = s.Proc
		}
	}
	if agent.PID == 0 {
		return Proc{}, fmt.Errorf("keeper %d has no agent now", keeper.PID)
	}
	return agent, nil
}

// looksLikeAgentOf reports whether a process meets the conditions of findAgent, apart from its age.
func (s procStat) looksLikeAgentOf(keeper Proc) bool {
	if s.parent != keeper.PID || executablePath(s.PID) != executablePath(keeper.PID) {
		return false
	}
	line := commandLine(s.PID)
	return line != commandLine(keeper.PID) && !strings.Contains(line, watcherArg) && !isRelay(line) && !isStore(line)
}

// findChildren returns the keeper's descendants, except for its direct children that run its own
// program, such as the agent and unfinished forks. Processes that the agent has forked are included.
func findChildren(keeper Proc) ([]Proc, error) {
	all, err := listDescendants(keeper.PID)
	if err != nil {
		return nil, err
	}
	own := executablePath(keeper.PID)
	var found []Proc
	for _, s := range all {
		if s.parent != keeper.PID || executablePath(s.PID) != own {
			found = append(found, s.Proc)
		}
	}
	return found, nil
}

// freezeProcessTree stops the keeper and its descendants. It repeats until a scan finds none running, so
// that it also catches processes that were being forked.
func freezeProcessTree(keeper Proc) error {
	deadline := time.Now().Add(5 * time.Second)
	for {
		all, err := listDescendants(keeper.PID)
		if err != nil {
			return err
		}
		root, err := readStat(keeper.PID)
		if err != nil {
			return err
		}
		running := 0
		for _, s := range append([]procStat{root}, all...) {
			if s.state != 'T' && s.state != 't' {
				running++
				_ = syscall.Kill(s.PID, syscall.SIGSTOP) // it may have exited; the next scan shows that
			}
		}
		if running == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("cannot freeze pid %d: %d processes still run", keeper.PID, running)
		}
		time.Sleep(time.Millisecond)
	}
}

// thawProcessTree resumes the keeper and its descendants, parents first.
func thawProcessTree(keeper Proc) error {
	if err := Signal(keeper, syscall.SIGCONT); err != nil {
		return err
	}
	all, err := listDescendants(keeper.PID)
	for _, s := range all {
		_ = syscall.Kill(s.PID, syscall.SIGCONT) // it may have been killed meanwhile
	}
	return err
}
