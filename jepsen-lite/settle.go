package main

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// waitForStableChildren waits until every child has had exactly one life for stableTime, and every removed name and extra
// instance none. If ctx ends first, it returns what is missing.
func (t *tester) waitForStableChildren(ctx context.Context) (missing string) {
	since, lives := time.Now(), -1
	for {
		missing = t.describeMissingChild()
		if missing != "" || t.witness.Lives() != lives {
			since, lives = time.Now(), t.witness.Lives()
		}
		if missing == "" && time.Since(since) >= stableTime {
			return ""
		}
		if sleepOrCancel(ctx, 20*time.Millisecond) != nil {
			if missing == "" {
				missing = "lives come and go"
			}
			return missing
		}
	}
}

const stableTime = 500 * time.Millisecond

// waitForChildrenToStart is waitForStableChildren for the start of a run, when scripts still crash
// children. For a restless workload, it is enough that each child has been seen running.
func (t *tester) waitForChildrenToStart(ctx context.Context) (missing string) {
	if !t.work.Restless {
		return t.waitForStableChildren(ctx)
	}
	for unseen := slices.Clone(t.run.Children); len(unseen) > 0; {
		if sleepOrCancel(ctx, 100*time.Millisecond) != nil {
			return unseen[0].Path + " has not run"
		}
		running := t.witness.Running()
		unseen = slices.DeleteFunc(unseen, func(c history.Child) bool { return running[c.Path] == 1 })
	}
	return ""
}

// waitForAgents waits until every node has an agent. An agent that exited during the last fault restarts
// after its keeper's back-off, and the cluster may consider the node alive meanwhile.
func (t *tester) waitForAgents(ctx context.Context) (missing string) {
	for {
		missing = lab.WithoutAgent(t.memberNodes())
		if missing == "" || sleepOrCancel(ctx, 20*time.Millisecond) != nil {
			return missing
		}
	}
}

func (t *tester) describeMissingChild() string {
	running := t.witness.Running()
	for _, c := range t.run.Children {
		want := 1
		if c.Named && !t.clients.IsListed(c.Path) {
			want = 0
		}
		if n := running[c.Path]; n != want {
			return fmt.Sprintf("%s has %d lives", c.Path, n)
		}
		for other := range running { // order-free: any of them is enough
			if c.MayHaveStandIn && other != c.Path && path.Dir(other) == path.Dir(c.Path) {
				return "the extra instance " + other + " runs"
			}
		}
	}
	return ""
}

// waitForEqualHashes waits up to 15 s until all nodes report the same hash at the same index, so that
// their disks are worth comparing. A timeout is not a failure.
func (t *tester) waitForEqualHashes(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	for sleepOrCancel(ctx, 200*time.Millisecond) == nil {
		seen := make(map[string]bool)
		for _, n := range t.lab.Nodes() {
			if n.Left() {
				continue
			}
			c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: 2 * time.Second})
			if err == nil {
				h, err := c.Hash(ctx)
				seen[fmt.Sprint(h, err)] = true
			}
		}
		if len(seen) == 1 {
			return
		}
	}
}

// startSampling samples the agents' resource usage until stop is called. It starts before the trial,
// because a cluster that starts on a busy machine has elections that last into the trial, and the
// samples explain them.
func (t *tester) startSampling(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	all.Go(func() { t.sampleAgentsLoop(ctx) })
	return func() { cancel(); all.Wait() }
}

// sampleAgentsLoop records the agents' resource usage now and then every second.
func (t *tester) sampleAgentsLoop(ctx context.Context) {
	for first := true; first || sleepOrCancel(ctx, time.Second) == nil; first = false {
		for _, n := range t.lab.Nodes() {
			if p, err := n.Agent(); err == nil {
				if s, ok := readResourceUsage(n, p); ok {
					s.Children = t.witness.On(n.Name())
					t.samples.Put(s)
				}
			}
		}
	}
}

// readResourceUsage reads a process's usage from /proc. It returns false if the process is gone.
func readResourceUsage(n lab.Node, p lab.Proc) (history.Sample, bool) {
	s := history.Sample{Time: history.Now(), Node: n.Name(), PID: p.PID}
	files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.PID))
	if err != nil {
		return s, false
	}
	s.Files = len(files)
	s.Waited = readCPUWaitTime(p.PID)
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID))
	for line := range strings.Lines(string(status)) {
		name, value, _ := strings.Cut(line, ":")
		first, _, _ := strings.Cut(strings.TrimSpace(value), " ")
		number, _ := strconv.ParseInt(first, 10, 64)
		switch name {
		case "Threads":
			s.Threads = int(number)
		case "VmRSS":
			s.Memory = number << 10
		}
	}
	return s, err == nil && s.Memory > 0
}

// readCPUWaitTime returns how long the threads of a process have waited for a processor.
func readCPUWaitTime(pid int) (sum time.Duration) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is sound
	for _, file := range threads {
		var ran, waited time.Duration
		text, err := os.ReadFile(file)
		if err != nil {
			continue // the thread is gone
		}
		if _, err := fmt.Sscan(string(text), &ran, &waited); err == nil {
			sum += waited
		}
	}
	return sum
}
