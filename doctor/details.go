package doctor

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
)

// NodeDetails is what a node adds to a support bundle.
type NodeDetails struct {
	Log        string `json:"log,omitempty" doc:"The last lines of the node's own log"`
	LogError   string `json:"log_error,omitempty"`
	Goroutines string `json:"goroutines,omitempty"`
	System     string `json:"system,omitempty" doc:"Limits, cgroup and pressure"`
	Metrics    string `json:"metrics,omitempty"`
}

// System returns the content of some files in /proc and in the node's cgroup. These files contain only
// figures, and no data of any program.
func (m Machine) System() string {
	files := strings.Fields("/proc/sys/kernel/osrelease /proc/uptime /proc/loadavg /proc/meminfo /proc/pressure/cpu /proc/pressure/memory /proc/pressure/io")
	if m.InNode {
		files = append(files, "/proc/self/limits", "/proc/self/status", "/proc/self/cgroup")
	}
	if m.InNode && m.Cgroup != "" {
		for name := range strings.FieldsSeq("cgroup.controllers cgroup.subtree_control cpu.max cpu.stat cpu.pressure io.pressure " +
			"memory.current memory.max memory.events memory.pressure pids.current pids.max") {
			files = append(files, m.Cgroup+"/"+name)
		}
	}
	var b strings.Builder
	for _, file := range files {
		if text := m.readFile(file); text != "" {
			fmt.Fprintf(&b, "== %s\n%s\n\n", file, text)
		}
	}
	return b.String()
}

// Goroutines returns the stacks of this process, with identical stacks listed once. It avoids
// runtime.Stack, which prints function arguments that can be parts of keys.
func Goroutines() string {
	var records []runtime.StackRecord
	n, fits := runtime.GoroutineProfile(nil)
	for !fits {
		records = make([]runtime.StackRecord, 2*n)
		n, fits = runtime.GoroutineProfile(records)
	}
	count := make(map[runtime.StackRecord]int)
	for _, r := range records[:n] {
		count[r]++
	}
	var b strings.Builder
	for _, r := range slices.SortedFunc(maps.Keys(count), func(a, b runtime.StackRecord) int { return count[b] - count[a] }) {
		fmt.Fprintf(&b, "%d of %d goroutines:\n", count[r], n)
		for frames, more := runtime.CallersFrames(r.Stack()), true; more; {
			var f runtime.Frame
			f, more = frames.Next()
			fmt.Fprintf(&b, "\t%s %s:%d\n", f.Function, f.File, f.Line)
		}
	}
	return b.String()
}
