package leakguard

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/selfware/selfware/supervisor/health"
)

const (
	// normalScore is the oom_score_adj with which a child starts. A process that has chosen another score keeps it.
	normalScore = "0"
	// raisedScore outweighs any difference in size. It is not the maximum, which programs choose for themselves, so a
	// raised process can be recognized without a record.
	raisedScore = "999"
	// maxScorePasses limits the passes over a child that keeps forking.
	maxScorePasses = 10
)

func readMachineMemory() machineMemory {
	used, total := health.UsedMemory()
	meminfo := readText("/proc/meminfo")
	swappedKiB := findNumber(meminfo, "SwapTotal:") - findNumber(meminfo, "SwapFree:")
	return machineMemory{used: int64(used), swapped: swappedKiB << 10, total: int64(total)}
}

// readCgroupMemory returns the memory of a cgroup without its page cache, which grows whenever a program reads files.
func readCgroupMemory(cgroup string) int64 {
	stat := readText(cgroup + "/memory.stat")
	swapped, _ := strconv.ParseInt(readText(cgroup+"/memory.swap.current"), 10, 64) // a kernel may not count swap
	return findNumber(stat, "anon") + findNumber(stat, "shmem") + swapped
}

// replaceScores changes the OOM score of all processes in and below a cgroup that have the score from. A new process
// inherits the score of its parent, so one pass may miss some.
func replaceScores(procDir, cgroup, from, to string) {
	for range maxScorePasses {
		hasChanged := false
		for _, pid := range listProcesses(cgroup) {
			file := filepath.Join(procDir, pid, "oom_score_adj")
			if readText(file) != from {
				continue
			}
			err := os.WriteFile(file, []byte(to), 0) // the process may have exited, or belong to another user
			hasChanged = hasChanged || err == nil
		}
		if !hasChanged {
			return
		}
	}
}

func listProcesses(cgroup string) (pids []string) {
	_ = filepath.WalkDir(cgroup, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() { // a cgroup may be removed at any time
			pids = append(pids, strings.Fields(readText(path+"/cgroup.procs"))...)
		}
		return nil
	})
	return pids
}

// readText returns the content of a file of the kernel, or "" if it cannot be read.
func readText(file string) string {
	text, _ := os.ReadFile(file)
	return strings.TrimSpace(string(text))
}

// findNumber returns the number in the line that begins with the word key, or 0.
func findNumber(text, key string) int64 {
	for line := range strings.Lines(text) {
		if rest, found := strings.CutPrefix(line, key+" "); found {
			word, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			number, _ := strconv.ParseInt(word, 10, 64)
			return number
		}
	}
	return 0
}
