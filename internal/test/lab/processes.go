package lab

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/poll"
)

// Process is a process of a child, as its environment describes it.
type Process struct {
	PID   int
	Path  string
	Node  string
	Epoch string
}

// ExpandMark replaces the word MARK in the text of a tree file with the environment by which Processes
// finds the children of this cluster. Apply and Submit call it.
func (c *Cluster) ExpandMark(text string) string {
	name, value, _ := strings.Cut(c.mark, "=")
	return strings.ReplaceAll(text, "MARK", fmt.Sprintf("{%s: %q}", name, value))
}

// Processes returns the processes of all children that have "env: MARK", and their descendants. It
// reads /proc and does not ask the nodes.
func (c *Cluster) Processes() []Process {
	var all []Process
	for pid, environ := range findProcesses("environ", c.mark) {
		p := Process{PID: pid}
		for variable := range strings.SplitSeq(environ, "\x00") {
			name, value, _ := strings.Cut(variable, "=")
			switch name {
			case "SELFWARE_CHILD":
				p.Path = value
			case "SELFWARE_NODE":
				p.Node = value
			case "SELFWARE_EPOCH":
				p.Epoch = value
			}
		}
		if p.Path != "" {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b Process) int { return a.PID - b.PID })
	return all
}

// RelayPIDs returns the pids of a node's relays, in ascending order.
func (n *Node) RelayPIDs() []int { return n.servicePIDs("relay") }

// StorePIDs returns the pids of a node's store processes, in ascending order.
func (n *Node) StorePIDs() []int { return n.servicePIDs("store-process") }

func (n *Node) servicePIDs(firstArgument string) (pids []int) {
	for pid := range findProcesses("cmdline", "\x00"+firstArgument+"\x00"+n.Dir+"/") {
		pids = append(pids, pid)
	}
	slices.Sort(pids)
	return pids
}

// findProcesses reads one file in /proc/PID for each process. It returns, by pid, the contents that
// contain a text.
func findProcesses(file, text string) map[int]string {
	found := make(map[int]string)
	entries, _ := os.ReadDir("/proc") // without /proc no node would start
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		content, err := os.ReadFile(filepath.Join("/proc", entry.Name(), file))
		if err == nil && bytes.Contains(content, []byte(text)) {
			found[pid] = string(content)
		}
	}
	return found
}

// readStat returns the fields of /proc/PID/stat from the third on, or nil if the process is gone.
func readStat(pid int) []string {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return nil
	}
	return strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
}

// isAlive reports whether a process has a thread that has not exited.
func isAlive(pid int) bool {
	const state, threads = 0, 17
	stat := readStat(pid)
	return len(stat) > threads && (stat[state] != "Z" || stat[threads] != "1")
}

// DescribeProcesses returns a sorted line for each of Processes. A line begins with the child's path,
// and changes if the child is restarted or moved.
func (c *Cluster) DescribeProcesses() []string {
	const startTime = 19
	var lines []string
	for _, p := range c.Processes() {
		if stat := readStat(p.PID); len(stat) > startTime {
			lines = append(lines, fmt.Sprintf("%s epoch %s on %s: pid %d, started at %s", p.Path, p.Epoch, p.Node, p.PID, stat[startTime]))
		}
	}
	slices.Sort(lines)
	return lines
}

// RequireSameProcesses fails the test if two results of DescribeProcesses differ. Children stay only while
// their node answers the leader and renews its lease in time, so on a starved machine it skips the test.
func (c *Cluster) RequireSameProcesses(when string, before, after []string) {
	c.T.Helper()
	var changes strings.Builder
	for _, line := range before {
		if !slices.Contains(after, line) {
			fmt.Fprintf(&changes, "\n- %s", line)
		}
	}
	for _, line := range after {
		if !slices.Contains(before, line) {
			fmt.Fprintf(&changes, "\n+ %s", line)
		}
	}
	if changes.Len() > 0 {
		message := when + ": the processes of the children have changed:" + changes.String()
		c.SkipIfStarved(message)
		c.T.Fatal(message)
	}
}

// MissingChildren returns "" if each of the paths runs, and /proc has exactly one process for it, with
// the pid and epoch of the status. Otherwise it describes the first child that differs.
func (c *Cluster) MissingChildren(s apitype.Status, paths []string) string {
	workers := Workers(s)
	for _, path := range paths {
		if child := workers[path]; child.Status != "running" {
			return fmt.Sprintf("%s is %q (%s)", path, child.Status, child.Reason)
		}
	}
	byPath := make(map[string]Process)
	for _, p := range c.Processes() {
		if other, twice := byPath[p.Path]; twice {
			return fmt.Sprintf("%s runs twice: %+v and %+v", p.Path, other, p)
		}
		byPath[p.Path] = p
	}
	for _, path := range paths {
		child, p := workers[path], byPath[path]
		if p.Epoch != strconv.FormatUint(child.Epoch, 10) || p.PID != child.PID {
			return fmt.Sprintf("%s: the cluster reports epoch %d and pid %d, but /proc has %+v", path, child.Epoch, child.PID, p)
		}
	}
	return ""
}

// killOrphans fails the test if a process of a child has outlived all nodes.
func (c *Cluster) killOrphans() {
	if c.wasKilled { // the children of a killed node die a moment after their keeper
		poll.Try(func() string {
			if len(c.Processes()) > 0 {
				return "some are left"
			}
			return ""
		})
	}
	for _, p := range c.Processes() {
		c.T.Errorf("orphan after all nodes stopped: %+v", p)
		_ = syscall.Kill(p.PID, syscall.SIGKILL) // it may have exited meanwhile
	}
}
