package raftstore

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// A write needs a processor as well as a disk. A new voter of a large cluster gets the whole log at once,
// and applies it meanwhile. On a busy machine that can hold up a write for seconds. If that counted as a disk
// that hangs, the node would end, and so would each one that the leader asks in its place.

// starvedFactor is how many more deadlines a write gets for want of a processor. There must be an end,
// since a busy process may wait for a file system in a way that the kernel does not show.
const starvedFactor = 10

// threads describes those of this process.
type threads struct {
	wanted  time.Duration // how long they have run or waited for a processor, all together
	blocked bool          // one of them waits for a device, or is held by a tracer
}

// readThreads returns the zero value where the kernel does not tell.
func readThreads() (all threads) {
	dirs, _ := filepath.Glob("/proc/self/task/*") // the pattern is sound
	for _, dir := range dirs {
		var ran, waited time.Duration
		times, _ := os.ReadFile(dir + "/schedstat") // a thread that has ended counts for nothing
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

// starvation tells for one write which checks of its watchdog do not count against the disk.
type starvation struct {
	read    func() threads // nil: all count
	wanted  time.Duration  // at the last check
	excused int
}

// excuses reports whether the process was busy for most of the last step, and does not wait for a disk.
func (s *starvation) excuses(step time.Duration) bool {
	if s.read == nil || s.excused == starvedFactor*ticks {
		return false
	}
	now, before := s.read(), s.wanted
	if s.wanted = now.wanted; now.blocked || before == 0 || now.wanted-before < step/2 {
		return false
	}
	s.excused++
	return true
}
