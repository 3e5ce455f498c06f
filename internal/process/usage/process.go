package usage

import (
	"bytes"
	"os"
	"strconv"
)

// ticksPerSecond is the unit of times in /proc. It does not depend on the kernel's tick rate.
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

// OfProcess returns the usage of a process. ok is false if there is no such process.
func OfProcess(pid int) (p Process, ok bool) { return new(fileReader).readProcess(strconv.Itoa(pid)) }

func (f *fileReader) readProcess(pid string) (Process, bool) {
	text := f.readFile("/proc/" + pid + "/stat")
	_, afterName, found := bytes.CutLast(text, []byte(")")) // a name may have spaces and parentheses
	if !found {
		return Process{}, false
	}
	var field [25]int64 // numbered as in proc_pid_stat(5)
	parseNumbers(afterName, field[3:])
	return Process{
		group: int(field[5]), CPUSeconds: float64(field[14]+field[15]) / ticksPerSecond, reaped: float64(field[16]+field[17]) / ticksPerSecond,
		Threads: int(field[20]), Virtual: field[23], Resident: field[24] * pageSize,
	}, true
}

// readProcessMemory returns the resident bytes of a process, and how many of them are not backed by a
// file.
func (f *fileReader) readProcessMemory(pid string) (resident, anonymous int64) {
	var pages [3]int64
	parseNumbers(f.readFile("/proc/"+pid+"/statm"), pages[:])
	return pages[1] * pageSize, (pages[1] - pages[2]) * pageSize
}

// groupUsage is the total usage of a process group.
type groupUsage struct {
	cpuSeconds float64
	memory     int64
	processes  int
}

// readProcessGroups reads all processes of the machine, and returns the usage of each one's process
// group, by pid.
func (f *fileReader) readProcessGroups() map[int]*groupUsage {
	byPID, byID := make(map[int]*groupUsage), make(map[int]*groupUsage)
	entries, _ := os.ReadDir(f.root + "/proc")
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		p, ok := f.readProcess(e.Name())
		if !ok {
			continue
		}
		if byID[p.group] == nil {
			byID[p.group] = new(groupUsage)
		}
		g := byID[p.group]
		g.cpuSeconds += p.CPUSeconds + p.reaped
		g.memory += p.Resident
		g.processes++
		byPID[pid] = g
	}
	return byPID
}
