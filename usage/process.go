package usage

import (
	"bytes"
	"os"
	"strconv"
)

// ticksPerSecond is the unit of times in /proc, whatever the kernel counts in.
const ticksPerSecond = 100

var pageSize = int64(os.Getpagesize())

// Process is what one process uses.
type Process struct {
	CPUSeconds        float64
	Resident, Virtual int64 // bytes
	Threads           int

	group  int
	reaped float64 // CPU seconds of the children that it has waited for
}

// OfProcess reads a process; ok is false if there is none.
func OfProcess(pid int) (p Process, ok bool) { return new(files).process(strconv.Itoa(pid)) }

func (f *files) process(pid string) (Process, bool) {
	text := f.read("/proc/" + pid + "/stat")
	name := bytes.LastIndexByte(text, ')') // a name may have spaces and parentheses
	if name < 0 {
		return Process{}, false
	}
	var field [25]int64 // numbered as in proc_pid_stat(5)
	numbers(text[name+1:], field[3:])
	return Process{
		group: int(field[5]), CPUSeconds: float64(field[14]+field[15]) / ticksPerSecond, reaped: float64(field[16]+field[17]) / ticksPerSecond,
		Threads: int(field[20]), Virtual: field[23], Resident: field[24] * pageSize,
	}, true
}

// memory returns the resident bytes of a process, and those of them that no file backs.
func (f *files) memory(pid string) (resident, anonymous int64) {
	var pages [3]int64
	numbers(f.read("/proc/"+pid+"/statm"), pages[:])
	return pages[1] * pageSize, (pages[1] - pages[2]) * pageSize
}

// group is what the processes of a process group use together.
type group struct {
	cpuSeconds float64
	memory     int64
	processes  int
}

// groups reads all processes of the machine, and returns the group of each.
func (f *files) groups() map[int]*group {
	byPID, byID := make(map[int]*group), make(map[int]*group)
	entries, _ := os.ReadDir(f.root + "/proc")
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		p, ok := f.process(e.Name())
		if !ok {
			continue
		}
		if byID[p.group] == nil {
			byID[p.group] = new(group)
		}
		g := byID[p.group]
		g.cpuSeconds += p.CPUSeconds + p.reaped
		g.memory += p.Resident
		g.processes++
		byPID[pid] = g
	}
	return byPID
}
