package usage

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// pass is one reading of all children. What they share is read once, if one needs it.
type pass struct {
	*files
	own     string // the cgroup of this process
	mount   func() string
	groupOf func() map[int]*group
}

func newPass(f *files) *pass {
	return &pass{f, string(after(f.read("/proc/self/cgroup"), "0::")), sync.OnceValue(f.cgroupMount), sync.OnceValue(f.groups)}
}

func (f *files) cgroupMount() string {
	for line := range bytes.Lines(f.read("/proc/self/mounts")) {
		if w := bytes.Fields(line); len(w) > 2 && string(w[2]) == "cgroup2" {
			return string(w[1])
		}
	}
	return ""
}

// keepersCgroup matches the cgroup that a keeper makes for a child, which may have made more below.
var keepersCgroup = regexp.MustCompile(`^.*/selfware-\d+-\d+-[^/]*/\d+/`)

// cgroupOf returns the folder of a child's cgroup, with a slash at its end; "" if it has none to itself.
func (p *pass) cgroupOf(pid int) string {
	path := keepersCgroup.FindString(string(after(p.read("/proc/"+strconv.Itoa(pid)+"/cgroup"), "0::")) + "/")
	if strings.HasPrefix(p.own+"/", path) || p.mount() == "" {
		return ""
	}
	return p.mount() + path
}

func (p *pass) limits(c *ChildUsage, cgroup string) {
	if cgroup == "" {
		return
	}
	c.MemoryLimit, c.TaskLimit = number(p.read(cgroup+"memory.max")), int(number(p.read(cgroup+"pids.max")))
	var quota [2]int64
	numbers(p.read(cgroup+"cpu.max"), quota[:])
	c.CPULimit = float64(quota[0]) / float64(max(quota[1], 1))
}

func (p *pass) child(c *ChildUsage, pid int, cgroup string) {
	c.Memory, c.Processes = 0, 0
	if cgroup == "" {
		if g := p.groupOf()[pid]; g != nil {
			c.CPUSeconds, c.Memory, c.Processes = g.cpuSeconds, g.memory, g.processes
		}
		return
	}
	cpu := p.read(cgroup + "cpu.stat")
	if len(cpu) == 0 {
		return
	}
	c.CPUSeconds, c.Throttled = float64(number(after(cpu, "usage_usec ")))/1e6, float64(number(after(cpu, "throttled_usec ")))/1e6
	if c.TaskLimit > 0 {
		c.Tasks = int(number(p.read(cgroup + "pids.current")))
	}
	pids := strings.Fields(string(p.read(cgroup + "cgroup.procs")))
	if len(pids) == 0 { // it has moved to a cgroup below
		pids = []string{strconv.Itoa(pid)}
	}
	if c.Processes = len(pids); p.charged(c, pid, cgroup) {
		return
	}
	for _, one := range pids {
		resident, _ := p.memory(one)
		c.Memory += resident
	}
}

// charged reads the memory of a child from its cgroup, and tells whether that has it all. The controller is
// enabled for the first child with a limit, and knows nothing of what others have taken before.
func (p *pass) charged(c *ChildUsage, pid int, cgroup string) bool {
	current := number(p.read(cgroup + "memory.current"))
	if current == 0 {
		return false
	}
	if c.MemoryLimit == 0 {
		if _, anonymous := p.memory(strconv.Itoa(pid)); anonymous > current {
			return false
		}
	}
	c.Memory = max(0, current-number(after(p.read(cgroup+"memory.stat"), "inactive_file ")))
	c.MemoryPeak = max(c.MemoryPeak, number(p.read(cgroup+"memory.peak")))
	return true
}
