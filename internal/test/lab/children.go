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

	"github.com/selfware/selfware/api"
)

// Life is one process of a child.
type Life struct {
	PID   int
	Path  string
	Node  string
	Epoch string
}

// Lives lists every process of this cluster's children on the machine, whatever
// the nodes say, and those that they have started.
func (c *Cluster) Lives() []Life {
	var all []Life
	dirs, _ := filepath.Glob("/proc/[0-9]*/environ")
	for _, file := range dirs {
		data, err := os.ReadFile(file)
		if err != nil || !bytes.Contains(data, []byte(c.mark)) {
			continue
		}
		l := Life{}
		l.PID, _ = strconv.Atoi(strings.Split(file, "/")[2])
		for _, kv := range strings.Split(string(data), "\x00") {
			switch k, v, _ := strings.Cut(kv, "="); k {
			case "SELFWARE_CHILD":
				l.Path = v
			case "SELFWARE_NODE":
				l.Node = v
			case "SELFWARE_EPOCH":
				l.Epoch = v
			}
		}
		if l.Path != "" {
			all = append(all, l)
		}
	}
	return all
}

// killOrphans fails the test if a process of a child has outlived all nodes.
func (c *Cluster) killOrphans() {
	for _, l := range c.Lives() {
		c.T.Errorf("orphan after all nodes stopped: %+v", l)
		_ = syscall.Kill(l.PID, syscall.SIGKILL)
	}
}

// Processes are all lives, in order, with what must not change of them.
func (c *Cluster) Processes() []string {
	var all []string
	for _, l := range c.Lives() {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", l.PID))
		if err != nil {
			continue
		}
		_, rest, _ := strings.Cut(string(stat), ") ")
		all = append(all, fmt.Sprintf("%s epoch %s on %s: pid %d, started at %s", l.Path, l.Epoch, l.Node, l.PID, strings.Fields(rest)[19]))
	}
	slices.Sort(all)
	return all
}

// Apply applies the text of a tree file and waits until it runs.
func (c *Cluster) Apply(text string) {
	c.T.Helper()
	c.Put(text, "--wait", "--timeout", "60s")
}

// Put applies the text of a tree file, with these flags.
func (c *Cluster) Put(text string, flags ...string) {
	c.T.Helper()
	file := filepath.Join(c.T.TempDir(), "tree.yaml")
	if err := os.WriteFile(file, []byte(c.Marked(text)), 0o644); err != nil {
		c.T.Fatal(err)
	}
	for _, p := range c.Nodes {
		if p.Runs() {
			c.CLI(append([]string{"apply", file, "--data", p.Dir}, flags...)...)
			return
		}
	}
}

// Marked puts the environment by which Lives finds a child where the text of a tree
// file says MARK.
func (c *Cluster) Marked(text string) string {
	k, v, _ := strings.Cut(c.mark, "=")
	return strings.ReplaceAll(text, "MARK", fmt.Sprintf("{%s: %q}", k, v))
}

// EveryChildRuns says which of the paths does not run, as the cluster sees it and
// as /proc does: exactly one process each, of the epoch in force.
func (c *Cluster) EveryChildRuns(s api.Status, paths []string) string {
	status := make(map[string]api.ChildStatus)
	for _, t := range s.Trees {
		for _, child := range t.Children {
			status[child.Path] = child
		}
	}
	for _, path := range paths {
		if child := status[path]; child.Status != "running" {
			return fmt.Sprintf("%s is %q (%s)", path, child.Status, child.Reason)
		}
	}
	seen := make(map[string]Life)
	for _, l := range c.Lives() {
		if other, twice := seen[l.Path]; twice {
			return fmt.Sprintf("%s runs twice: %+v and %+v", l.Path, other, l)
		}
		seen[l.Path] = l
	}
	for _, path := range paths {
		if l, ok := seen[path]; !ok || l.Epoch != strconv.FormatUint(status[path].Epoch, 10) || l.PID != status[path].PID {
			return fmt.Sprintf("%s: the cluster says epoch %d pid %d, the machine %+v", path, status[path].Epoch, status[path].PID, l)
		}
	}
	return ""
}
