package runner

import (
	"os"
	"strconv"
	"strings"
)

// maxThreadsChecked limits the work of isProcessTreeBusy.
const maxThreadsChecked = 128

// isProcessTreeBusy reports whether a thread of the process or of its descendants wants a processor or waits for a disk.
// A tree with too many threads to check counts as busy.
func isProcessTreeBusy(pid int) bool {
	checked := 0
	for pids := []string{strconv.Itoa(pid)}; len(pids) > 0; pids = pids[1:] {
		dir := "/proc/" + pids[0] + "/task/"
		threads, _ := os.ReadDir(dir) // a process that has exited has none
		for _, thread := range threads {
			status, _ := os.ReadFile(dir + thread.Name() + "/status")
			_, state, _ := strings.Cut(string(status), "\nState:\t")
			checked++
			if strings.HasPrefix(state, "R") || strings.HasPrefix(state, "D") || checked > maxThreadsChecked {
				return true
			}
			children, _ := os.ReadFile(dir + thread.Name() + "/children")
			pids = append(pids, strings.Fields(string(children))...)
		}
	}
	return false
}
