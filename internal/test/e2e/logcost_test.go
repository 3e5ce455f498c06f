package e2e

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

const costTree = `name: cost
restart_policy: {max_restarts: 1000, max_seconds: 1, backoff: {fixed: 0s}}
children:
  - {id: a, min_uptime: 0s, run: [sleep, "100000"], env: MARK}
`

// TestCostOfARestartOnDisk: a crash costs each voter two transactions of raft-boltdb, as strace counts them.
// Each has two syncs and a few pages. The median leaves out what else the cluster writes now and then.
func TestCostOfARestartOnDisk(t *testing.T) {
	need.TestAll(t)
	need.Root(t) // an agent lets nobody else trace it
	need.Program(t, "strace")
	c := startCluster(t, 3, "wan")
	c.Apply(costTree)
	c.settledWithout(0)
	var meters []func() (syncs, bytes int)
	for _, p := range c.Nodes {
		meters = append(meters, c.meterDisk(p))
	}
	const crashes = 9
	syncs, bytes := make([][crashes]int, len(meters)), make([][crashes]int, len(meters))
	for round := range crashes {
		pid := c.Processes()[0].PID
		kill9(t, pid)
		c.settledWithout(pid)
		for i, read := range meters {
			syncs[i][round], bytes[i][round] = read()
		}
	}
	for i, p := range c.Nodes {
		slices.Sort(syncs[i][:])
		slices.Sort(bytes[i][:])
		t.Logf("%s: syncs %v, bytes %v", p.Name, syncs[i], bytes[i])
		// A follower that lags writes both entries at once.
		if n, size := syncs[i][crashes/2], bytes[i][crashes/2]; n < 2 || n > 4 || size < 1 || size > 16*os.Getpagesize() {
			t.Errorf("a restart costs %s %d syncs and %d bytes", p.Name, n, size)
		}
	}
}

// settledWithout waits until the child runs as another process, and all nodes have applied that.
func (c *cluster) settledWithout(pid int) {
	c.Wait("the restart", func(s apitype.Status) string {
		if runs := c.Processes(); len(runs) != 1 || runs[0].PID == pid {
			return fmt.Sprint("processes: ", runs)
		}
		if why := c.MissingChildren(s, []string{"cost/a"}); why != "" {
			return why
		}
		at := make([]apitype.Hash, len(c.Nodes))
		for i, p := range c.Nodes {
			if err := lab.Get(p.API()+"/v1/hash", &at[i]); err != nil || at[i].Index != at[0].Index {
				return fmt.Sprint(at, err)
			}
		}
		return ""
	})
}

// raftWrite finds the size of a write below the folder raft in a trace.
var raftWrite = regexp.MustCompile(`write(?:64)?\(\d+<[^>]*/raft/[^>]*>, ""\.*, (\d+)`)

// meterDisk traces the agent of a node. The function returns its syncs of any file, and the bytes that it
// wrote for raft, since the call before.
func (c *cluster) meterDisk(p *lab.Node) func() (syncs, bytes int) {
	file := filepath.Join(c.T.TempDir(), "trace")
	cmd := exec.Command("strace", "-f", "-y", "-s0", "-o", file, "-e", "trace=write,pwrite64,fsync,fdatasync", "-p", strconv.Itoa(c.AgentPID(p)))
	stderr, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		c.T.Skipf("needs strace: %v", err)
	}
	c.T.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		_ = cmd.Wait()
	})
	if line, _ := bufio.NewReader(stderr).ReadString('\n'); !strings.Contains(line, " attached") {
		c.T.Skipf("needs the right to trace a process: %s", line)
	}
	seen := 0
	return func() (syncs, bytes int) {
		all, err := os.ReadFile(file)
		if err != nil {
			c.T.Fatal(err)
		}
		trace := string(all[seen:])
		seen = len(all)
		for _, m := range raftWrite.FindAllStringSubmatch(trace, -1) {
			n, _ := strconv.Atoi(m[1])
			bytes += n
		}
		return strings.Count(trace, "sync("), bytes
	}
}
