package simulate

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/selfware/selfware/spec"
)

// Draw makes a random plan with a number of faults. The same seed and Config give the same
// plan. It has no faults in the last tenth of the time, which is left for their consequences.
func Draw(cfg Config, seed uint64, faults int) []spec.Fault {
	d := faultGenerator{rand.New(rand.NewPCG(seed, 0x5e1f)), cfg, NodeNames(cfg.Nodes), cfg.Workers()}
	plan := make([]spec.Fault, faults)
	for i := range plan {
		plan[i] = d.randomFault()
	}
	slices.SortStableFunc(plan, func(a, b spec.Fault) int { return cmp.Compare(a.At, b.At) })
	return plan
}

type faultGenerator struct {
	*rand.Rand
	cfg   Config
	nodes []string
	paths []string
}

// randomFault returns a random fault. Half of the faults are crashes, which are also the most common
// fault in practice.
func (d faultGenerator) randomFault() spec.Fault {
	f := spec.Fault{At: d.randomDuration(0, d.cfg.For*9/10)}
	long := func() time.Duration { return d.randomDuration(100*time.Millisecond, max(time.Second, d.cfg.For/20)) }
	switch n := d.IntN(10); {
	case n < 5 || len(d.nodes) == 1:
		f.Crash, f.Times = d.paths[d.IntN(len(d.paths))], 1+d.IntN(4)
		if f.Times > 1 {
			f.Every = d.randomDuration(0, 2*time.Second)
		}
	case n < 7:
		f.Node, f.Down = d.nodes[d.IntN(len(d.nodes))], long()
	case n < 8:
		f.Leader, f.For = spec.LeaderDown, long()
	case n < 9:
		some := slices.Clone(d.nodes)
		d.Shuffle(len(some), func(i, j int) { some[i], some[j] = some[j], some[i] })
		f.Partition, f.For = some[:1+d.IntN(len(some)/2)], long()
		slices.Sort(f.Partition)
	default:
		f.Drain, f.For = d.nodes[d.IntN(len(d.nodes))], long()
	}
	return f
}

// randomDuration returns a random duration from least to most, in steps of 100 ms.
func (d faultGenerator) randomDuration(least, most time.Duration) time.Duration {
	const step = 100 * time.Millisecond
	return (least + time.Duration(d.Int64N(int64(most-least)+1))).Round(step)
}
