package keeper

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file is about children that run in containers. The keeper forks a container runtime, which starts the program
// and exits. The keeper is a subreaper, so it inherits the program. From then on it treats the program as if it had
// forked it.
//
// A container has the cgroup NAME, which carries its limits. The runtime runs in NAME/runtime and the program in
// NAME/program, because a cgroup whose children have controllers must have no processes itself. A command that joins
// the container has the cgroup NAME/program/OTHER, so it ends with the container and shares its limits.

// runtimeCgroup is the cgroup in which the runtime of a new container runs.
const runtimeCgroup = "runtime"

// handoverState is the part of a family that only a container has.
type handoverState struct {
	InContainer bool `json:",omitempty"`
	// RuntimeRuns is true while the keeper waits for the runtime, and not yet for the program.
	RuntimeRuns bool `json:",omitempty"`
	// RuntimeStays is true for a command with a terminal. Its runtime copies input and output until the command exits.
	RuntimeStays bool `json:",omitempty"`
	// HasReaper is true if the program is a reaper, with the actual command below it: see reaper.go.
	HasReaper bool `json:",omitempty"`
	// EarlyPID and EarlyStatus are set if the program was reaped before its runtime.
	EarlyPID    int             `json:",omitempty"`
	EarlyStatus unix.WaitStatus `json:",omitempty"`
}

// createForContainer creates the cgroup that a Spec names. It returns that cgroup, and a descriptor of the folder into
// which the runtime must be forked.
func (g *cgroups) createForContainer(s *wire.Spec) (group string, dir int, err error) {
	if g.base == "" || !filepath.IsLocal(s.Cgroup) {
		return "", -1, unix.EOPNOTSUPP
	}
	group = filepath.Join(g.base, s.Cgroup)
	folders := []string{group}
	if !strings.Contains(s.Cgroup, "/") {
		folders = append(folders, filepath.Join(group, wire.ProgramCgroup), filepath.Join(group, runtimeCgroup))
	}
	for _, folder := range folders {
		if err := g.createBelowBase(folder); err != nil {
			return group, -1, err
		}
	}
	dir, err = unix.Open(folders[len(folders)-1], openFolderFlags, 0)
	return group, dir, err
}

// showLimitsToProgram repeats the limits of memory and processor in the program's own cgroup. A container cannot see
// the cgroups above that, and programs such as the JVM size themselves by these limits.
func (g *cgroups) showLimitsToProgram(group string, l *wire.Limits) {
	if l == nil {
		return
	}
	for _, controller := range []string{"+memory", "+cpu"} {
		_ = writeCgroupFile(group, "cgroup.subtree_control", controller) // applyLimits has reported a missing controller
	}
	g.applyLimits(filepath.Join(group, wire.ProgramCgroup), &wire.Limits{Memory: l.Memory, CPU: l.CPU})
}

// isProgramOf reports whether a direct child of the keeper or of the runtime is the program that the runtime of c has
// started. It may be a zombie. The runtime's own helpers are in the same cgroup, but not in another pid namespace.
func isProgramOf(c *proc, pid int) bool {
	var buf [4096]byte
	if !strings.Contains(readKernelFile("/proc/"+strconv.Itoa(pid)+"/cgroup", buf[:]), "/"+filepath.Base(c.group)) {
		return false
	}
	return len(readStatusField(pid, "NSpid")) > len(readStatusField(os.Getpid(), "NSpid"))
}

// findGroupToSignal returns the process group of the program of c. A runtime that stays must not get the signal in its
// place: runc passes signals on to one process only, and exits with code 0 on SIGINT. The caller holds mu.
func (l *processTable) findGroupToSignal(c *proc) int {
	if c.RuntimeStays {
		for _, pid := range l.listMembers(c) {
			stat, err := leftover.ReadStat(pid)
			if err == nil && stat.Parent == c.pid && stat.Group == pid && isProgramOf(c, pid) {
				return pid
			}
		}
	}
	return l.familyOf(c).Group()
}

// readStatusField returns the values in one line of /proc/PID/status.
func readStatusField(pid int, name string) []string {
	var buf [4096]byte
	_, rest, _ := strings.Cut(readKernelFile("/proc/"+strconv.Itoa(pid)+"/status", buf[:]), "\n"+name+":")
	line, _, _ := strings.Cut(rest, "\n")
	return strings.Fields(line)
}

// reapOrphan reaps a process that the keeper does not wait for. It may be a program that has exited before its runtime,
// or a daemon that has exited before its starter. Then its status is kept. The caller holds mu.
func (l *processTable) reapOrphan(pid int) {
	for c := range l.runtimes {
		if isProgramOf(c, pid) {
			c.EarlyPID = pid
			c.EarlyStatus, _ = reapAndGetStatus(pid)
			return
		}
	}
	if c := l.findChildWithMain(pid); c != nil {
		c.EarlyMainStatus, _ = reapAndGetStatus(pid)
		return
	}
	unix.Wait4(pid, nil, unix.WNOHANG, nil)
}

// takeOverProgram is called when the runtime of c has exited. If it has started the program, takeOverProgram reaps the
// runtime, makes the program the main process of c, and returns true. The caller holds procs.mu.
func (k *Keeper) takeOverProgram(c *proc) bool {
	l := k.procs
	program := c.EarlyPID
	for _, pid := range l.listOrphans() {
		if program == 0 && isProgramOf(c, pid) {
			program = pid
		}
	}
	if program == 0 || c.Killed && !c.HasReaper || !hasExitedWithZero(c.pid) {
		return false
	}
	reapAndGetStatus(c.pid)
	c.RuntimeRuns, c.First = false, program
	delete(l.runtimes, c)
	if c.EarlyPID != 0 {
		c.status = c.EarlyStatus
		l.sendToAgent(c.waitsMessage())
		killCgroup(c.group)
		l.markEnded(c)
		return true
	}
	l.setAwaitedProcess(c, program)
	if c.StopSig != 0 {
		_ = l.sendStopSignal(c, c.StopSig) // it fails only if the program has exited
	}
	return true
}

// hasExitedWithZero reports whether a zombie has exited with code 0.
func hasExitedWithZero(pid int) bool {
	var buf [2048]byte
	return strings.HasSuffix(readKernelFile("/proc/"+strconv.Itoa(pid)+"/stat", buf[:]), " 0\n") // the last field is the wait status
}

// hasExecuted reports whether a process has executed a program since it was forked. A runtime may exit just before that.
func hasExecuted(pid int) bool {
	const flagsField, forkedWithoutExec = 6, 0x40 // counted from the field after the name; PF_FORKNOEXEC
	var buf [2048]byte
	stat := readKernelFile("/proc/"+strconv.Itoa(pid)+"/stat", buf[:])
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) <= flagsField {
		return true
	}
	flags, _ := strconv.ParseUint(fields[flagsField], 10, 64)
	return flags&forkedWithoutExec == 0
}

// hasDescendant reports whether one of the members descends from the program of a container. The other members are
// commands that have joined the container, or a helper of the runtime that has not exited yet.
func hasDescendant(f leftover.Family, members []int) bool {
	return slices.ContainsFunc(members, func(pid int) bool { return pid != f.PID && f.Root(pid) == f.PID })
}

// ignoresSignalAsInit reports whether a process is the first of a container and has no handler for a signal. The kernel
// then drops the signal, where any other process would exit.
func ignoresSignalAsInit(pid int, sig unix.Signal) bool {
	ids := readStatusField(pid, "NSpid")
	if len(ids) == 0 || ids[len(ids)-1] != "1" {
		return false
	}
	if !hasExecuted(pid) { // the handlers of the runtime are about to be replaced
		return true
	}
	for _, field := range []string{"SigCgt", "SigBlk", "SigIgn"} {
		mask, err := strconv.ParseUint(strings.Join(readStatusField(pid, field), ""), 16, 64)
		if err != nil || mask&(1<<(sig-1)) != 0 {
			return false
		}
	}
	var buf [64]byte
	return !strings.Contains(readKernelFile("/proc/"+strconv.Itoa(pid)+"/wchan", buf[:]), "sigtimedwait") // that call unblocks its signals
}
