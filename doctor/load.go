package doctor

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/priority"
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
		return []Finding{m.checkMemoryReserve(reserved)}
	case m.niceValue() == priority.Highest:
		return []Finding{Found(OK, "load", "the node has a higher priority than its children, but no memory is reserved for it")}
	}
	return []Finding{Found(Watch, "load", "the node is not protected from its children: heavy load can cause elections and stop exclusive children").
		Mend("run the node as root and without a positive nice value, or from a systemd unit with Delegate=yes, " +
			"or start the container with --cap-add SYS_NICE")}
}

// checkMemoryReserve checks that the cgroups above the node reserve its memory too, since the smallest value counts. It leaves
// out the topmost cgroup, which is the machine or a container.
func (m Machine) checkMemoryReserve(reserved int) Finding {
	var names, commands []string
	for folder := m.Cgroup; len(folder) > 1 && m.hasFile(filepath.Dir(folder)+"/cgroup.controllers"); folder = filepath.Dir(folder) {
		if has, err := strconv.Atoi(m.readFile(folder + "/memory.min")); err != nil || has >= reserved { // it may be "max"
			continue
		}
		command := fmt.Sprintf("echo %dM >%s", reserved>>20, cmdline.Quote(folder+"/memory.min"))
		if slices.Contains([]string{".service", ".slice", ".scope"}, filepath.Ext(folder)) {
			command = fmt.Sprintf("systemctl set-property %s MemoryMin=%dM", cmdline.Quote(filepath.Base(folder)), reserved>>20)
		}
		names = append(names, filepath.Base(folder))
		commands = append(commands, command)
	}
	if len(names) == 0 {
		return Found(OK, "load", "the node has its own share of the processors and of memory")
	}
	return Found(Watch, "load", "the node's memory reserve is missing in %s: a child that leaks memory can take the node down", joinFirstNames(names)).
		Mend("%s", strings.Join(commands, " && "))
}

// checkLeakProtection advises earlyoom where it would work. systemd-oomd is no substitute: as distributions set it up, it
// watches only the sessions of users.
func (m Machine) checkLeakProtection() []Finding {
	const services = "/sys/fs/cgroup/system.slice/"
	exceptions := []string{services + "earlyoom.service", "/run/systemd/container", "/sys/module/zfs"}
	if !strings.HasPrefix(m.Cgroup, services) || slices.ContainsFunc(exceptions, m.hasFile) {
		return nil
	}
	cause := "earlyoom does not run"
	if m.hasFile(services + "systemd-oomd.service") {
		cause += ", and systemd-oomd watches no child with its default settings"
	}
	return []Finding{Found(Note, "leaks", "%s: a child that slowly leaks memory can stall this machine for minutes", cause).
		Mend(`give each child limits.memory above its normal use, or set earlyoom up as "Memory leaks" in docs/reference/nodes.md shows`)}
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
