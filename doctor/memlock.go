package doctor

import (
	"fmt"
	"path/filepath"
	"strings"
)

// checkMemoryLock checks whether the keeper of this node has locked its memory. A keeper locks either
// its whole binary or nothing, and then as much of its heap and stacks as its limit allows. There is no
// finding for a node that has no keeper.
func (m Machine) checkMemoryLock() []Finding {
	const remedy = "set AmbientCapabilities=CAP_IPC_LOCK in the systemd unit, or start the container with --cap-add IPC_LOCK, " +
		"or raise the hard limit with ulimit -H -l unlimited; then restart the node"
	keeper := m.keeperPID()
	if keeper == 0 {
		return nil
	}
	status := m.readFile(fmt.Sprintf("/proc/%d/status", keeper))
	locked := parseProcField(status, "VmLck")
	needed := parseProcField(status, "VmExe") + parseProcField(status, "VmData")
	hasSwap := parseProcField(m.readFile("/proc/meminfo"), "SwapTotal") > 0
	f := Found(OK, "memlock", "the keeper's memory is locked")
	switch {
	case status == "":
		return []Finding{Found(Note, "memlock", "cannot read /proc/%d/status of the keeper", keeper)}
	case locked == 0:
		f = Found(Watch, "memlock", "locking the keeper's memory was refused: if the disk hangs, an exclusive child may run twice")
	case hasSwap && locked < needed:
		f = Found(Watch, "memlock", "locking the keeper's heap was refused: if the swap device hangs, an exclusive child may run twice")
	}
	return []Finding{f.Mend(remedy)}
}

// keeperPID returns the pid of the parent of this process if that is the node's keeper, and otherwise 0.
func (m Machine) keeperPID() int {
	parent := parseProcField(m.readFile("/proc/self/status"), "PPid")
	if m.readFile(filepath.Join(m.Dir, "run", "keeper.pid")) != fmt.Sprint(parent) {
		return 0
	}
	return parent
}

// parseProcField returns the number in the line "name: number" of a file such as /proc/PID/status, or 0.
func parseProcField(text, name string) (n int) {
	_, rest, _ := strings.Cut("\n"+text, "\n"+name+":")
	_, _ = fmt.Sscan(rest, &n) // n stays 0
	return n
}
