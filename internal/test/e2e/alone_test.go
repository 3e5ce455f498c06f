package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestAloneNodeRestartsItsChild kills two of three nodes: the third has no leader,
// and restarts its child all the same, in the life that it had. Once there is a
// leader again the restarts are in the child's window.
func TestAloneNodeRestartsItsChild(t *testing.T) {
	c := startCluster(t, 3, "lan")
	// The child's node must never lead. A leader writes the crash to its log before it notices that nobody
	// follows, and that entry restarts the child once more when the others are back.
	on := c.Follower().Name
	c.Apply(`name: alo
restart_policy: {max_restarts: 5, max_seconds: 300, backoff: {fixed: 0s}}
children:
  - {id: a, run: [sleep, "100000"], env: MARK, nodes: [` + on + `]}
`)
	was := c.Processes()[0]
	var others []*lab.Node
	leader := c.Leader()
	for _, p := range c.Nodes {
		if p.Name != on && p != leader {
			others = append(others, p)
		}
	}
	others = append(others, leader) // last, or the two followers would elect one of themselves
	for _, p := range others {
		c.Kill(p)
	}
	last := was
	for i := range 2 {
		kill9(t, last.PID)
		last = c.waitForNextProcess(last)
		if last.Epoch != was.Epoch || last.Node != was.Node {
			t.Fatalf("restart %d alone made %+v of %+v", i+1, last, was)
		}
		env, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", last.PID))
		if want := fmt.Sprintf("SELFWARE_ATTEMPT=%d\x00", i+1); err != nil || !strings.Contains(string(env), want) || !strings.Contains(string(env), "START_REASON=autonomy") {
			t.Errorf("restart %d alone, environment (%v): %q", i+1, err, env)
		}
	}
	for _, p := range others {
		c.Start(p)
	}
	c.Wait("the restarts in the child's window", func(s apitype.Status) string {
		if len(s.Trees) == 0 || s.Trees[0].Children[0].Restarts != 2 {
			return fmt.Sprintf("%+v", s.Trees)
		}
		return c.MissingChildren(s, []string{"alo/a"})
	})
	if now := c.Processes(); len(now) != 1 || now[0] != last {
		t.Errorf("the return changed %+v into %+v", last, now)
	}
	why := c.CLI("why", "alo/a", "--data", c.Nodes[0].Dir)
	if !strings.Contains(why, "2 of 5 restarts used") || !strings.Contains(why, "disconnected from the leader") {
		t.Errorf("why says:\n%s", why)
	}
}

// waitForNextProcess waits until the only process of the cluster is not old. It asks no node.
func (c *cluster) waitForNextProcess(old lab.Process) lab.Process {
	c.T.Helper()
	var now []lab.Process
	poll.Wait(c.T, "another process", func() string {
		now = c.Processes()
		if len(now) != 1 || now[0].PID == old.PID {
			return fmt.Sprintf("%+v after %+v", now, old)
		}
		return ""
	})
	return now[0]
}
