package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

const jobTree = `name: shop
strategy: one_for_all
restart_policy: {max_restarts: 1, backoff: {fixed: 0s}}
children:
  - {id: tick, run: [sh, -c, 'echo $SELFWARE_EPOCH >>%s; exit 1'], schedule: every 1s, keep: 1000}
  - {id: sh, run: [sh, -c], schedule: manual, env: MARK, nodes: [%s]}
  - {id: again, run: [sh, -c, 'echo $SELFWARE_ATTEMPT; test $SELFWARE_ATTEMPT = 1'], schedule: manual, restart_type: transient}
  - {id: slow, run: sleep 1000, schedule: manual, timeout: 100ms, env: MARK}
  - {id: web, run: sleep 1000, env: MARK, nodes: [%s]}
`

// TestJobs: run-job gives the output and the exit code of a run on another node. When the leader dies, its
// run has failed, the schedule goes on with one process for each due time, and no sibling notices.
func TestJobs(t *testing.T) {
	c := startCluster(t, 3, "lan")
	leader, other, ticks := c.Leader(), c.Follower(), filepath.Join(t.TempDir(), "ticks")
	c.Submit(fmt.Sprintf(jobTree, ticks, leader.Name, other.Name), "--wait")
	c.runJobs(other)
	c.CLI("run-job", "--data", other.Dir, "--detach", "shop/sh", "exec sleep 1000")
	last := func(s apitype.Status, path string) apitype.JobRun {
		return append(lab.Workers(s)[path].Job.Runs, apitype.JobRun{})[0]
	}
	before := c.Wait("the run has started", func(s apitype.Status) string {
		return strings.TrimPrefix(string(last(s, "shop/sh").Status), "running")
	})
	c.Kill(leader)
	s := c.Wait("it has failed, and the schedule goes on", func(s apitype.Status) string {
		if lost, tick := last(s, "shop/sh"), last(s, "shop/tick"); lost.Status != "failed" || len(lost.Attempts) != 1 || !tick.Started.After(lost.Ended) || tick.ExitCode == nil {
			return fmt.Sprintf("%+v, %+v", lost, tick)
		}
		return ""
	})
	if web := lab.Workers(s)["shop/web"]; web.Epoch != lab.Workers(before)["shop/web"].Epoch || web.Restarts != 0 || s.Trees[0].Status != "running" {
		t.Errorf("the tree is %s; %+v", s.Trees[0].Status, web)
	}
	c.oneProcessEach(other, ticks)
}

func (c *cluster) runJobs(at *lab.Node) {
	for _, want := range []struct {
		args           []string
		stdout, stderr string
		code           int
	}{
		{[]string{"shop/sh", "--", `echo "$0"; echo oops >&2; exit 3`, "--a b"}, "--a b\n", "oops\n", 3},
		{[]string{"shop/sh", "yes | head -n 5000"}, strings.Repeat("y\n", 5000), "", 0},
		{[]string{"shop/sh", "kill -9 $$"}, "", "SIGKILL", 137},
		{[]string{"shop/again"}, "0\n1\n", "attempt 2", 0},
		{[]string{"shop/slow"}, "", "timed out", 124},
		{[]string{"shop/web"}, "", "is not a job", 1},
	} {
		stdout, stderr, code := lab.Run(c.T, c.Bin, slices.Concat([]string{"run-job", "--data", at.Dir}, want.args)...)
		if stdout != want.stdout || !strings.Contains(stderr, want.stderr) || code != want.code {
			c.T.Errorf("run-job %q: exit code %d, stdout %.100q, stderr %q", want.args, code, stdout, stderr)
		}
	}
}

// oneProcessEach checks that each process of shop/tick, which has written its epoch to a file, had a due time
// of its own.
func (c *cluster) oneProcessEach(at *lab.Node, file string) {
	c.CLI("stop", "shop/tick", "--data", at.Dir)
	c.Wait("the job is stopped", func(s apitype.Status) string {
		return strings.TrimPrefix(string(lab.Workers(s)["shop/tick"].Status), "stopped")
	})
	var why apitype.Why
	if err := lab.Get(at.API()+"/v1/why?path=shop/tick", &why); err != nil {
		c.T.Fatal(err)
	}
	dues, used := make(map[string]time.Time), make(map[time.Time]bool)
	for _, r := range why.Child.Job.Runs {
		for _, a := range r.Attempts {
			dues[fmt.Sprint(a.Epoch)] = r.Due
		}
	}
	text, err := os.ReadFile(file)
	if err != nil {
		c.T.Fatal(err)
	}
	for epoch := range strings.FieldsSeq(string(text)) {
		if due := dues[epoch]; due.IsZero() || used[due] {
			c.T.Errorf("the process with epoch %s has no due time of its own: %+v", epoch, why.Child.Job.Runs)
		}
		used[dues[epoch]] = true
	}
}
