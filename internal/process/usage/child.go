package usage

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/wire/nodereport"
)

// childScan is one reading of all children. Data that they share is read at most once, when it is first
// needed.
type childScan struct {
	*fileReader
	own     string // the cgroup of this process
	mount   func() string
	groupOf func() map[int]*groupUsage
}

func newChildScan(f *fileReader) *childScan {
	return &childScan{f, string(valueAfterKey(f.readFile("/proc/self/cgroup"), "0::")), sync.OnceValue(f.cgroupMount), sync.OnceValue(f.readProcessGroups)}
}

func (f *fileReader) cgroupMount() string {
	for line := range bytes.Lines(f.readFile("/proc/self/mounts")) {
		if w := bytes.Fields(line); len(w) > 2 && string(w[2]) == "cgroup2" {
			return string(w[1])
		}
	}
	return ""
}

// keepersCgroup matches the cgroup that a keeper creates for a child. The child may have created more
// cgroups below it.
var keepersCgroup = regexp.MustCompile(`^.*/selfware-\d+-\d+-[^/]*/\d+/`)

// cgroupOf returns the directory of a child's cgroup with a trailing slash, or "" if the child has no
// cgroup of its own.
func (p *childScan) cgroupOf(pid int) string {
	path := keepersCgroup.FindString(string(valueAfterKey(p.readFile("/proc/"+strconv.Itoa(pid)+"/cgroup"), "0::")) + "/")
	if strings.HasPrefix(p.own+"/", path) || p.mount() == "" {
		return ""
	}
	return p.mount() + path
}

func (p *childScan) readLimits(c *nodereport.ChildUsage, cgroup string) {
	if cgroup == "" {
		return
	}
	c.MemoryLimit, c.TaskLimit = parseFirstNumber(p.readFile(cgroup+"memory.max")), int(parseFirstNumber(p.readFile(cgroup+"pids.max")))
	var quota [2]int64
	parseNumbers(p.readFile(cgroup+"cpu.max"), quota[:])
	c.CPULimit = float64(quota[0]) / float64(max(quota[1], 1))
}

func (p *childScan) readChildUsage(c *nodereport.ChildUsage, pid int, cgroup string) {
	c.Memory, c.Processes = 0, 0
	if cgroup == "" {
		if g := p.groupOf()[pid]; g != nil {
			c.CPUSeconds, c.Memory, c.Processes = g.cpuSeconds, g.memory, g.processes
		}
		return
	}
	cpu := p.readFile(cgroup + "cpu.stat")
	if len(cpu) == 0 {
		return
	}
	c.CPUSeconds, c.Throttled = float64(parseFirstNumber(valueAfterKey(cpu, "usage_usec ")))/1e6, float64(parseFirstNumber(valueAfterKey(cpu, "throttled_usec ")))/1e6
	if c.TaskLimit > 0 {
		c.Tasks = int(parseFirstNumber(p.readFile(cgroup + "pids.current")))
	}
	pids := strings.Fields(string(p.readFile(cgroup + "cgroup.procs")))
	if len(pids) == 0 { // it may be a container
		pids = strings.Fields(string(p.readFile(cgroup + "program/cgroup.procs")))
	}
	if len(pids) == 0 { // it has moved to a cgroup below
		pids = []string{strconv.Itoa(pid)}
	}
	c.Processes = len(pids)
	if p.readCgroupMemory(c, pid, cgroup) {
		return
	}
	for _, one := range pids {
		resident, _ := p.readProcessMemory(one)
		c.Memory += resident
	}
}

// readCgroupMemory reads the memory of a child from its cgroup, and reports whether the cgroup accounts
// for all of it. The memory controller is enabled when the first child with a limit starts, and does not
// count what other children allocated before.
func (p *childScan) readCgroupMemory(c *nodereport.ChildUsage, pid int, cgroup string) bool {
	current := parseFirstNumber(p.readFile(cgroup + "memory.current"))
	if current == 0 {
		return false
	}
	if c.MemoryLimit == 0 {
		if _, anonymous := p.readProcessMemory(strconv.Itoa(pid)); anonymous > current {
			return false
		}
	}
	c.Memory = max(0, current-parseFirstNumber(valueAfterKey(p.readFile(cgroup+"memory.stat"), "inactive_file ")))
	c.MemoryPeak = max(c.MemoryPeak, parseFirstNumber(p.readFile(cgroup+"memory.peak")))
	return true
}
