package e2e

import (
	"slices"
	"sync"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

func TestRunWithVolumeOutlastsLossOfItsNode(t *testing.T) {
	c := newCounterCluster(t, 3)
	c.Apply(c.tree(""))
	home, other := c.homeAndOther()
	c.leadElsewhere(home)
	c.waitForCounting(home, "v1")
	before, agent := lab.Workers(c.Status())[counterPath], c.AgentPID(home)
	i := slices.Index(c.Nodes, other)
	c.Nodes[0], c.Nodes[i] = other, c.Nodes[0] // commands go through the first node
	if err := syscall.Kill(agent, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	resume := sync.OnceFunc(func() { _ = syscall.Kill(agent, syscall.SIGCONT) }) // its keeper may have replaced it
	defer resume()
	c.expect("may still be serving", "status")
	resume()
	c.waitForCounting(home, "v1")
	if after := lab.Workers(c.Status())[counterPath]; after.PID != before.PID || after.Epoch != before.Epoch {
		t.Errorf("P35: the child was %+v, and is now %+v", before, after)
	}
}
