package raftstore

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// A write needs a processor as well as a disk. A new voter of a large cluster receives the whole log at
// once, and applies it at the same time. On a busy machine that can delay a write for seconds. If that
// counted as a hanging disk, the node would exit, and so would each node that the leader chooses to
// replace it.

// starvedFactor is how many extra deadlines a write gets while the process is starved of CPU. There must
// be a limit, since a busy process may also wait for a file system in a way that the kernel does not
// show.
const starvedFactor = 10

// threadStats summarizes the threads of this process.
type threadStats struct {
	wanted  time.Duration // total time that they have run or waited for a processor
	blocked bool          // one of them waits for a device, or is held by a tracer
}

// readThreadStats reads /proc. It returns the zero value if the kernel does not provide the data.
func readThreadStats() (all threadStats) {
	dirs, _ := filepath.Glob("/proc/self/task/*") // the pattern is valid
	for _, dir := range dirs {
		var ran, waited time.Duration
		times, _ := os.ReadFile(dir + "/schedstat") // a thread that has exited is skipped
		if _, err := fmt.Sscan(string(times), &ran, &waited); err == nil {
			all.wanted += ran + waited
		}
		stat, _ := os.ReadFile(dir + "/stat")
		if at := bytes.LastIndexByte(stat, ')') + len(") "); at < len(stat) && (stat[at] == 'D' || stat[at] == 't') {
			all.blocked = true
		}
	}
	return all
}

// starvation decides, for one write, which checks of its watchdog do not count against the disk.
type starvation struct {
	read    func() threadStats // nil: all checks count
	wanted  time.Duration      // at the last check
	excused int
}

// excuseIfStarved reports whether the last step should not count against the disk: the process wanted a
// processor for most of the step, and no thread is waiting for a disk.
func (s *starvation) excuseIfStarved(step time.Duration) bool {
	if s.read == nil || s.excused == starvedFactor*checksPerDeadline {
		return false
	}
	now, before := s.read(), s.wanted
	s.wanted = now.wanted
	if now.blocked || before == 0 || now.wanted-before < step/2 {
		return false
	}
	s.excused++
	return true
}
