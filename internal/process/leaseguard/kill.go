package leaseguard

import (
	"os"
	"strconv"
	"strings"
	"syscall"
)

// Package syscall lacks these constants. The numbers of the calls are the same on amd64, arm64 and riscv64.
const (
	sysPidfdSendSignal = 424
	sysPidfdOpen       = 434
	signalProcessGroup = 1 << 2 // PIDFD_SIGNAL_PROCESS_GROUP, since Linux 6.9
)

// maxFinalRounds limits how often KillAll looks for processes that were forked during the previous round.
const maxFinalRounds = 3

// KillAll kills the listed processes, whatever the deadline is. It is for an agent whose keeper has exited.
func (t *Table) KillAll() {
	listed := t.listProcesses()
	for round := 0; round < maxFinalRounds && len(listed) > 0; round++ {
		if t.killProcesses(listed, func() bool { return true }) == 0 {
			return
		}
	}
}

// killProcesses kills all processes that belong to the listed ones, and returns how many were running. It calls mayKill
// after it has found a process, and before it kills that process.
func (t *Table) killProcesses(listed []Process, mayKill func() bool) (found int) {
	marks, groups := make(map[uint64]bool), make(map[int]bool)
	for _, p := range listed { // first what needs no search, because that is faster
		leader, exists := readProcess(p.PID)
		exists = exists && leader.start == p.Start
		if !mayKill() {
			return found
		}
		if p.Cgroup != "" {
			killCgroup(p.Cgroup)
		}
		if exists && leader.kill() {
			found++
		}
		marks[p.Mark], groups[p.PID] = true, groups[p.PID] || exists
	}
	for _, member := range t.findMembers(marks, groups) {
		if mayKill() && member.kill() {
			found++
		}
	}
	return found
}

// findMembers returns the processes that have one of the marks or are in one of the process groups, and their
// descendants.
func (t *Table) findMembers(marks map[uint64]bool, groups map[int]bool) (members []process) {
	othersByParent := make(map[int][]process)
	for _, pid := range listPIDs() {
		switch p, exists := readProcess(pid); {
		case !exists || pid == t.Keeper(): // the keeper has the mark of a child while it forks that child
		case groups[p.group] || marks[readMark(pid)]:
			members = append(members, p)
		default:
			othersByParent[p.parent] = append(othersByParent[p.parent], p)
		}
	}
	for i := 0; i < len(members); i++ {
		members = append(members, othersByParent[members[i].pid]...)
	}
	return members
}

// process has some fields of /proc/PID/stat.
type process struct {
	pid, parent, group int
	start              uint64
	isZombie           bool
}

func readProcess(pid int) (p process, exists bool) {
	const stateField, parentField, groupField, startField = 0, 1, 2, 19 // counted from the field after the name
	stat := readProcFile(pid, "stat")
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) <= startField {
		return process{}, false
	}
	p = process{pid: pid, isZombie: fields[stateField] == "Z"}
	p.parent, _ = strconv.Atoi(fields[parentField])
	p.group, _ = strconv.Atoi(fields[groupField])
	p.start, _ = strconv.ParseUint(fields[startField], 10, 64)
	return p, true
}

// kill kills p, and never another process that has reused its pid. If p leads a process group and the kernel is recent
// enough, it kills the whole group at once. It reports whether p was running. A zombie gets the signal too, because its
// other threads or its group may still run.
func (p process) kill() bool {
	pidfd, _, errno := syscall.Syscall(sysPidfdOpen, uintptr(p.pid), 0, 0)
	if errno != 0 {
		return false
	}
	defer syscall.Close(int(pidfd))
	if now, exists := readProcess(p.pid); !exists || now.start != p.start {
		return false
	}
	_, _, _ = syscall.Syscall6(sysPidfdSendSignal, pidfd, uintptr(syscall.SIGKILL), 0, signalProcessGroup, 0, 0)
	_, _, _ = syscall.Syscall6(sysPidfdSendSignal, pidfd, uintptr(syscall.SIGKILL), 0, 0, 0, 0)
	return !p.isZombie
}

// readMark returns the soft limit of file locks of a process, or 0 if it is unlimited or unknown.
func readMark(pid int) uint64 {
	_, rest, _ := strings.Cut(readProcFile(pid, "limits"), "Max file locks")
	soft, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	mark, _ := strconv.ParseUint(soft, 10, 64)
	return mark
}

// readProcFile returns the beginning of a file in /proc/PID, or "" if it cannot be read.
func readProcFile(pid int, name string) string {
	fd, err := syscall.Open("/proc/"+strconv.Itoa(pid)+"/"+name, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return ""
	}
	defer syscall.Close(fd)
	var buf [2048]byte
	n, _ := syscall.Read(fd, buf[:])
	return string(buf[:max(n, 0)])
}

func listPIDs() (pids []int) {
	dir, err := os.Open("/proc")
	if err != nil {
		return nil
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(-1) // the next round finds the rest
	for _, name := range names {
		if pid, err := strconv.Atoi(name); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}

func killCgroup(folder string) {
	_ = os.WriteFile(folder+"/cgroup.kill", []byte("1"), 0) // the keeper may have removed it
}
