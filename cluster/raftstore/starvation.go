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

// starvedFactor is how many extra deadlines a write gets while the process is starved of CPU or the disk is
// flooded (flood.go). There must be a limit, since a busy process may also wait for a file system in a way that the
// kernel does not show, and a working disk may have lost one request.
const starvedFactor = 10

// threadStats summarizes the threads of this process.
type threadStats struct {
	wanted  time.Duration // total time that they have run or waited for a processor
	blocked bool          // one of them waits for a device, or is held by a tracer
	traced  bool          // one of them is held by a tracer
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
			all.traced = all.traced || stat[at] == 't'
		}
	}
	return all
}

// starvation decides, for one write, which checks of its watchdog do not count against the disk.
type starvation struct {
	readThreads func() threadStats // nil: all checks count
	readDisk    func() diskStats   // may be nil
	wanted      time.Duration      // at the last check
	disk        diskStats          // at the last check
	excused     int
}

// excuseIfStarved reports whether the last step should not count against the disk. That is so if the disk was flooded,
// or if the process wanted a processor for most of the step and no thread is waiting for a disk.
func (s *starvation) excuseIfStarved(step time.Duration) bool {
	if s.readThreads == nil || s.excused == starvedFactor*checksPerDeadline {
		return false
	}
	before, threads := *s, s.readThreads()
	s.wanted = threads.wanted
	if s.readDisk != nil {
		s.disk = s.readDisk()
	}
	starved := !threads.blocked && before.wanted > 0 && s.wanted-before.wanted >= step/2
	flooded := !threads.traced && s.disk.isFloodedSince(before.disk, step)
	if starved || flooded {
		s.excused++
	}
	return starved || flooded
}
