package leftover

import (
	"bytes"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// A process may leave its group and session, get an empty environment and another user, as with
// `sudo` or `su -`. But it inherits its limits. Linux has not used that of file locks since 2.4, so
// the keeper and all that it starts have a number of the keeper's own there.

// limit returns that number; 0 = none.
func (h Head) limit() uint64 {
	if len(h.Token) < 12 {
		return 0
	}
	n, _ := strconv.ParseUint(h.Token[:12], 36, 64)
	return n
}

// mark marks a process and all that it starts from now on, if that is allowed.
func (h Head) mark(pid int) {
	if n := h.limit(); n != 0 && !h.isMarked(pid) { // its soft limit may tell its Family
		_ = unix.Prlimit(pid, unix.RLIMIT_LOCKS, &unix.Rlimit{Cur: n, Max: n}, nil)
	}
}

// isMarked tells whether a process was marked, or started by one that was.
func (h Head) isMarked(pid int) bool {
	_, hard := lockLimits(pid)
	return hard != 0 && hard == h.limit()
}

// killMarked kills the other processes that have the mark, and returns their pids. It reads only
// files of the kernel, so it waits for no disk. It looks again as long as it finds new processes, for
// at most maxWait.
func (h Head) killMarked() map[int]bool {
	killed := make(map[int]bool)
	deadline := time.Now().Add(maxWait)
	for found := true; found && time.Now().Before(deadline); {
		found = false
		pids, _ := AllPIDs()
		for _, pid := range pids {
			if pid == os.Getpid() || killed[pid] {
				continue
			}
			stat, err := ReadStat(pid)
			if err == nil && stat.State != 'Z' && h.isMarked(pid) {
				killExactly(pid, stat.Start)
				killed[pid], found = true, true
			}
		}
	}
	return killed
}

// lockLimits returns the limits of file locks of a process; 0 = none, or not known.
func lockLimits(pid int) (soft, hard uint64) {
	limits, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/limits")
	_, locks, _ := bytes.Cut(limits, []byte("Max file locks"))
	if f := bytes.Fields(locks); len(f) > 1 {
		soft, _ = strconv.ParseUint(string(f[0]), 10, 64)
		hard, _ = strconv.ParseUint(string(f[1]), 10, 64)
	}
	return soft, hard
}

// Mark marks this process and its descendants, by which Sweep and KillRest find them.
func (r *Record) Mark() {
	r.head.mark(os.Getpid())
	if len(r.live) == 0 {
		return
	}
	for range 2 { // the second time, those that were being started
		for _, pid := range descendants(os.Getpid()) {
			r.head.mark(pid)
		}
	}
}

// descendants returns the processes that a process has started, directly or not, and whose parents
// have not ended.
func descendants(of int) (all []int) {
	children := make(map[int][]int)
	pids, _ := AllPIDs()
	for _, pid := range pids {
		if stat, err := ReadStat(pid); err == nil {
			children[stat.Parent] = append(children[stat.Parent], pid)
		}
	}
	all = children[of]
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}
