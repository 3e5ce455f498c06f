package leftover

import (
	"bytes"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// A process may leave its group and session, and get an empty environment and another user, as with
// `sudo` or `su -`. But it still inherits its resource limits. Linux has not used the limit of file
// locks since 2.4, so the keeper sets that limit to a number that identifies the keeper, for itself and
// all that it starts.

// markValue returns the limit of file locks that identifies the keeper, or 0 if there is none.
func (h Head) markValue() uint64 {
	if len(h.Token) < 12 {
		return 0
	}
	n, _ := strconv.ParseUint(h.Token[:12], 36, 64)
	return n
}

// markProcess marks a process and all that it starts from now on, if that is allowed.
func (h Head) markProcess(pid int) {
	if n := h.markValue(); n != 0 && !h.isMarked(pid) { // keep the soft limit of a marked process: it may identify its Family
		_ = unix.Prlimit(pid, unix.RLIMIT_LOCKS, &unix.Rlimit{Cur: n, Max: n}, nil)
	}
}

// isMarked reports whether a process was marked, or started by one that was.
func (h Head) isMarked(pid int) bool {
	_, hard := fileLockLimits(pid)
	return hard != 0 && hard == h.markValue()
}

// killMarked kills all other processes that have the mark, and returns their pids. It reads only kernel
// files, so it never waits for a disk. It repeats as long as it finds new processes, for at most
// killTimeout.
func (h Head) killMarked() map[int]bool {
	killed := make(map[int]bool)
	deadline := time.Now().Add(killTimeout)
	for found := true; found && time.Now().Before(deadline); {
		found = false
		pids, _ := AllPIDs()
		for _, pid := range pids {
			if pid == os.Getpid() || killed[pid] {
				continue
			}
			stat, err := ReadStat(pid)
			if err == nil && stat.State != 'Z' && h.isMarked(pid) {
				killIfSameProcess(pid, stat.Start)
				killed[pid], found = true, true
			}
		}
	}
	return killed
}

// fileLockLimits returns a process's limits of file locks. 0 means unlimited or unknown.
func fileLockLimits(pid int) (soft, hard uint64) {
	limits, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/limits")
	_, locks, _ := bytes.Cut(limits, []byte("Max file locks"))
	if f := bytes.Fields(locks); len(f) > 1 {
		soft, _ = strconv.ParseUint(string(f[0]), 10, 64)
		hard, _ = strconv.ParseUint(string(f[1]), 10, 64)
	}
	return soft, hard
}

// Mark marks this process and its descendants, so that Sweep and KillRest can find them.
func (r *Record) Mark() {
	r.head.markProcess(os.Getpid())
	if len(r.live) == 0 {
		return
	}
	for range 2 { // the second round catches processes that were being forked
		for _, pid := range listDescendants(os.Getpid()) {
			r.head.markProcess(pid)
		}
	}
}

// listDescendants returns the processes that a process has started, directly or indirectly, and whose
// parents have not exited.
func listDescendants(ancestor int) (all []int) {
	children := make(map[int][]int)
	pids, _ := AllPIDs()
	for _, pid := range pids {
		if stat, err := ReadStat(pid); err == nil {
			children[stat.Parent] = append(children[stat.Parent], pid)
		}
	}
	all = children[ancestor]
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}
