package e2e

import (
	"fmt"
	"slices"
	"sync"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// suspendAgentAndKeeper makes a node unreachable while its children keep running. A keeper that ran would replace the agent.
func (c *counterCluster) suspendAgentAndKeeper(n *lab.Node) (resume func()) {
	c.T.Helper()
	keeper, agent := n.PID(), c.AgentPID(n)
	poll.StopProcess(c.T, keeper)
	poll.StopProcess(c.T, agent)
	return sync.OnceFunc(func() {
		_ = syscall.Kill(agent, syscall.SIGCONT)
		_ = syscall.Kill(keeper, syscall.SIGCONT)
	})
}

func TestRunWithVolumeOutlastsLossOfItsNode(t *testing.T) {
	c := newCounterCluster(t, 3)
	c.Apply(c.tree(""))
	home, other := c.homeAndOther()
	c.leadElsewhere(home)
	c.waitForCounting(home, "v1")
	before := lab.Workers(c.Status())[counterPath]
	i := slices.Index(c.Nodes, other)
	c.Nodes[0], c.Nodes[i] = other, c.Nodes[0] // commands go through the first node
	resume := c.suspendAgentAndKeeper(home)
	defer resume()
	c.expect("may still be serving", "status")
	resume()
	c.waitForCounting(home, "v1")
	if after := lab.Workers(c.Status())[counterPath]; after.PID != before.PID || after.Epoch != before.Epoch {
		t.Errorf("P35: the child was %+v, and is now %+v", before, after)
	}
}

func TestJobAndPausedChildOutlastLossOfTheirNode(t *testing.T) {
	c := newCounterCluster(t, 3)
	home := c.Nodes[2]
	const file = "name: shop\nchildren: [{id: idle, run: sleep 1000, nodes: [%[1]s]},\n" +
		"  {id: dump, schedule: manual, volumes: [dumps], nodes: [%[1]s], run: [sh, -c, 'until test -e %[2]s/end; do sleep 0.1; done']}]"
	c.Submit(fmt.Sprintf(file, home.Name, c.shared), "--wait", "--stable-for=0s")
	c.leadElsewhere(home)
	c.run("pause", "shop/idle")
	c.run("run-job", "shop/dump", "--detach")
	bothRun := func(s apitype.Status) string {
		for _, ch := range lab.Workers(s) {
			if ch.Status != "running" {
				return ch.Path + " is " + string(ch.Status)
			}
		}
		return ""
	}
	before := lab.Workers(c.Wait("both run", bothRun))
	resume := c.suspendAgentAndKeeper(home)
	defer resume()
	c.expect("nothing takes its place", "why", "shop/dump")
	resume()
	for path, after := range lab.Workers(c.Wait("both continue", bothRun)) {
		if after.PID != before[path].PID {
			t.Errorf("P35: the child was %+v, and is now %+v", before[path], after)
		}
	}
	c.writeFile(c.shared, "end", "")
	c.expect("succeeded", "why", "shop/dump")
}
