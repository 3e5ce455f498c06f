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

// measureFullNodeMemory starts a single node, and reports how much memory it needs for each of many children.
func (l *lab) measureFullNodeMemory(ctx context.Context) error {
	children := l.scaleSize(fullNodeChildren, 1)
	if free := freePIDs(); free < children+sparePIDs {
		l.logProgress("  not measured: %d children, since only %d pids are free; raise kernel.pid_max", children, free)
		return nil
	}
	return l.withEmptyCluster(gossip.DefaultProfile, func(c *realCluster) error {
		l.cluster = c
		defer func() { l.cluster = nil }()
		if err := c.growTo(ctx, 1); err != nil {
			return err
		}
		before, err := c.sampleSettledMemory(ctx)
		if err != nil {
			return err
		}
		if err := l.startManyChildren(ctx, "crowd", children, ""); err != nil {
			return err
		}
		after, err := c.sampleSettledMemory(ctx)
		if err != nil {
			return err
		}
		l.addResult(Result{
			Row: "f", What: fmt.Sprintf("the same for %d on a single node", children), Unit: "KiB",
			Ours: summarize(growthPerChild(before, after, children)), goal: goal{stat: byMedian, atMost: 16},
		})
		return nil
	})
}

// sampleSettledMemory waits for the nodes to settle and then measures their anonymous memory several
// times. The result is indexed by node, then by time.
func (c *realCluster) sampleSettledMemory(ctx context.Context) ([][]float64, error) {
	var nodes []route
	for _, m := range c.nodes {
		pids, err := m.ownPIDs()
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, route{pids: pids})
	}
	return sampleMemoryOf(ctx, nodes)
}

// growthPerChild subtracts from each sample in after the lowest sample of the same node in before, and
// divides the difference by the number of children.
func growthPerChild(before, after [][]float64, children int) (each []float64) {
	for i := range after {
		for _, v := range after[i] {
			each = append(each, (v-slices.Min(before[i]))/float64(children))
		}
	}
	return each
}

// freePIDs returns how many more processes and threads the machine can run, or 0 if that is unknown.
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
