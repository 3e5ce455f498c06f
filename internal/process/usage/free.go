package usage

import (
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/wire/nodereport"
)

// Memory is what a node has left, and what some of its children use, in bytes.
type Memory struct {
	// Free is what new processes can get without swapping. Total is the size of the machine, or the limit of the cgroup that
	// leaves the least. Both are 0 if the kernel does not tell.
	Free, Total int64
	// Used has nodereport.ChildUsage.Memory by the pid of a child's main process.
	Used map[int]int64
}

// MeasureMemory measures the node and the children with the given main processes. Unlike a Meter, it reuses no result.
func MeasureMemory(pids []int) Memory { return new(fileReader).measureMemory(pids) }

func (f *fileReader) measureMemory(pids []int) Memory {
	m, scan := Memory{Used: make(map[int]int64, len(pids))}, newChildScan(f)
	for _, pid := range pids { // first, so that what a child takes meanwhile is missing from Free
		var c nodereport.ChildUsage
		scan.readChildUsage(&c, pid, scan.cgroupOf(pid))
		m.Used[pid] = c.Memory
	}
	info := f.readFile("/proc/meminfo")
	m.Free, m.Total = parseFirstNumber(valueAfterKey(info, "MemAvailable:"))<<10, parseFirstNumber(valueAfterKey(info, "MemTotal:"))<<10
	for line := range strings.Lines(string(f.readFile("/proc/self/cgroup"))) {
		switch words := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(words) < 3:
		case words[1] == "" && scan.mount() != "":
			f.lowerToCgroups(&m, scan.mount(), words[2], cgroupV2Memory)
		case slices.Contains(strings.Split(words[1], ","), "memory"):
			f.lowerToCgroups(&m, "/sys/fs/cgroup/memory", words[2], cgroupV1Memory)
		}
	}
	return m
}

// cgroupMemoryFiles names the files of a cgroup with its limit and its use, and the keys in memory.stat for what the kernel can
// take back.
type cgroupMemoryFiles struct {
	limit, used string
	reclaimable []string
}

var (
	cgroupV1Memory = cgroupMemoryFiles{"memory.limit_in_bytes", "memory.usage_in_bytes", []string{"total_active_file ", "total_inactive_file "}}
	cgroupV2Memory = cgroupMemoryFiles{"memory.max", "memory.current", []string{"active_file ", "inactive_file ", "slab_reclaimable "}}
)

// lowerToCgroups lowers m.Free to what a cgroup and each cgroup above it have left. In a container, only the upper ones may exist.
func (f *fileReader) lowerToCgroups(m *Memory, mount, cgroup string, files cgroupMemoryFiles) {
	for dir := path.Join("/", cgroup); ; dir = path.Dir(dir) {
		if limit := parseFirstNumber(f.readFile(path.Join(mount, dir, files.limit))); limit > 0 {
			used := parseFirstNumber(f.readFile(path.Join(mount, dir, files.used)))
			stat := f.readFile(path.Join(mount, dir, "memory.stat"))
			for _, key := range files.reclaimable {
				used -= parseFirstNumber(valueAfterKey(stat, key))
			}
			if free := max(0, limit-max(0, used)); free < m.Free {
				m.Free, m.Total = free, min(limit, m.Total)
			}
		}
		if dir == "/" {
			return
		}
	}
}
