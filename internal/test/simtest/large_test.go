package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// TestLarge runs one plan with 100 nodes and 10,000 children; SELFWARE_LARGE is its seed.
func TestLarge(t *testing.T) {
	seed, ok := numberFromEnv(t, "SELFWARE_LARGE")
	if !ok {
		t.Skip("SELFWARE_LARGE is not set: make test-scale")
	}
	out := runPlan(t, drawLarge(seed), false)
	t.Log(out)
	c := out.counts
	if c.elections < 3 || c.losses < 50 || c.moves < 5000 || c.restarts == 0 || c.fenced == 0 || out.ordered == 0 || out.exclusive < 1000 || out.reads == 0 {
		t.Error("too little has happened")
	}
}

func drawLarge(seed uint64) Plan {
	r := chanceOf(seed)
	p := Plan{
		Seed: seed, Nodes: 100, Profile: gossip.LAN, Latency: 300 * time.Microsecond, Fsync: 30 * time.Millisecond, Drift: true, Repeats: 0.05,
		Snapshots: 500, Safety: 90 * time.Second, Scripts: make(map[string]simproc.Script),
	}
	for i := range 10 { // groups and supervisors, with programs that misbehave
		p.Trees = append(p.Trees, r.tree(fmt.Sprint("t", i), 10))
	}
	p.drawScripts(r)
	for i := range 99 { // one after the other: the oracle must read all records before they are dropped
		bulk := flatTree(fmt.Sprint("bulk", i), tree.OneForOne, 100)
		bulk.Exclusive = i%10 == 0
		p.add(Fault{At: time.Duration(i) * 50 * time.Millisecond, What: "apply", Tree: &bulk})
		p.add(Fault{At: r.between(15*time.Second, p.Safety), What: "kill", Path: oneOf(r, workers(bulk)...), Count: 1})
	}
	anyone := func() string { return fmt.Sprint("n", 1+r.IntN(p.Nodes)) }
	for i, f := range []Fault{
		{What: "crash", Who: "leader"}, {What: "power", Who: anyone()}, {What: "agent-kill", Who: anyone()},
		{What: "freeze", Who: anyone()}, {What: "pause", Who: "leader"}, {What: "drain", Who: anyone()},
		{What: "disk-stall", Who: "leader"}, {What: "stop", Who: anyone()}, {What: "halves", Who: "leader"},
	} {
		f.At, f.For = time.Duration(15+6*i)*time.Second, 5*time.Second
		if f.What == "halves" {
			f.For = 22 * time.Second // until the other half is lost, whatever gossip says
		}
		p.add(f)
	}
	return p
}
