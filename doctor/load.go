package doctor

import (
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/process/priority"
)

// checkLoadProtection checks whether this node has precedence over its children. There is no finding for a node that
// has no keeper.
func (m Machine) checkLoadProtection() []Finding {
	if m.keeperPID() == 0 {
		return nil
	}
	controllers := strings.Fields(m.readFile(m.Cgroup + "/cgroup.subtree_control"))
	reserved, _ := strconv.Atoi(m.readFile(m.Cgroup + "/node/memory.min"))
	switch {
	case slices.Contains(controllers, "cpu") && reserved > 0:
		return []Finding{Found(OK, "load", "the node has its own share of the processors and of memory")}
	case m.niceValue() == priority.Highest:
		return []Finding{Found(OK, "load", "the node has a higher priority than its children, but no memory is reserved for it")}
	}
	return []Finding{Found(Watch, "load", "the node is not protected from its children: heavy load can cause elections and stop exclusive children").
		Mend("run the node as root and without a positive nice value, or from a systemd unit with Delegate=yes, " +
			"or start the container with --cap-add SYS_NICE")}
}

// niceValue returns the nice value of this process, or 0 if it is unknown.
func (m Machine) niceValue() int {
	const field = 16 // counted after the name, which may contain spaces
	stat := m.readFile("/proc/self/stat")
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) <= field {
		return 0
	}
	nice, _ := strconv.Atoi(fields[field])
	return nice
}
