package bench

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/selfware/selfware/gossip"
)

// sparePIDs is how many pids a row leaves to the rest of the machine.
const sparePIDs = 4000

// rowCrowd is row (t).
func (l *lab) rowCrowd(ctx context.Context) error {
	return l.perChild(ctx, "t", 5, 20_000, 24, "memory of its own that a node needs for each of its 4,000 children (20,000 on five voters)")
}

// perChild reports the memory for each child in a new cluster. most is the goal, in KiB.
func (l *lab) perChild(ctx context.Context, row string, nodes, children int, most float64, what string) error {
	if free := freePIDs(); free < children+sparePIDs {
		l.say("  not measured: %d children, since only %d pids are free; raise kernel.pid_max", children, free)
		return nil
	}
	return l.withPair(gossip.LAN, func(_, c *ours) error {
		l.mine = c
		defer func() { l.mine = nil }()
		if err := c.grow(ctx, nodes); err != nil {
			return err
		}
		before, err := c.settledMemory(ctx)
		if err != nil {
			return err
		}
		if err := l.fill(ctx, "crowd", children, ""); err != nil {
			return err
		}
		after, err := c.settledMemory(ctx)
		if err != nil {
			return err
		}
		l.report(Result{
			Row: row, What: what, Unit: "KiB", Ours: summarize(growth(before, after, children/nodes)), goal: goal{stat: byMedian, most: most},
		})
		return nil
	})
}

// settledMemory waits, and measures the own memory of all nodes several times: by node, then by time.
func (c *ours) settledMemory(ctx context.Context) ([][]float64, error) {
	all, wait := make([][]float64, len(c.nodes)), settle
	for range polls {
		if err := pause(ctx, wait); err != nil {
			return nil, err
		}
		wait = pollInterval
		for i, m := range c.nodes {
			kib, err := m.memory()
			if err != nil {
				return nil, err
			}
			all[i] = append(all[i], kib)
		}
	}
	return all, nil
}

// growth returns what each sample of after is above the least that its node had before, for one of n children.
func growth(before, after [][]float64, n int) (each []float64) {
	for i := range after {
		for _, v := range after[i] {
			each = append(each, (v-slices.Min(before[i]))/float64(n))
		}
	}
	return each
}

// freePIDs returns how many more processes and threads the machine can have; 0 if it does not say.
func freePIDs() int {
	limit, _ := os.ReadFile("/proc/sys/kernel/pid_max")
	load, _ := os.ReadFile("/proc/loadavg")
	var most, running, used int
	var average float64
	if _, err := fmt.Sscanf(string(limit)+string(load), "%d\n%f %f %f %d/%d", &most, &average, &average, &average, &running, &used); err != nil {
		return 0
	}
	return most - used
}
