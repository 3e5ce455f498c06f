package bench

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/node"
)

const (
	costBursts = 5
	// costPause lets the last entry of a burst reach all voters.
	costPause = 100 * time.Millisecond
)

// logCost is what a node has done to its log so far.
type logCost struct{ syncs, bytes float64 }

// reportLogCost restarts a child some more, and takes a sample for each burst and voter.
func (l *lab) reportLogCost(ctx context.Context, child string) error {
	var syncs, bytes []float64
	before, err := l.mine.logCosts(ctx)
	if err != nil {
		return err
	}
	for range costBursts {
		if err := l.burst(ctx, &contender{name: child}); err != nil {
			return err
		}
		after, err := l.mine.logCosts(ctx)
		if err != nil {
			return err
		}
		for i, now := range after {
			syncs, bytes = append(syncs, (now.syncs-before[i].syncs)/burst), append(bytes, (now.bytes-before[i].bytes)/burst)
		}
		before = after
	}
	l.report(Result{Row: "a", What: "fdatasyncs for a restart, on each voter", Unit: "calls", Ours: summarize(syncs), goal: goal{stat: byMedian, most: 4}})
	l.report(Result{Row: "a", What: "written to the log for a restart, on each voter", Unit: "bytes", Ours: summarize(bytes), goal: goal{stat: byMedian, most: 64 << 10}})
	return nil
}

func (c *ours) logCosts(ctx context.Context) ([]logCost, error) {
	if err := pause(ctx, costPause); err != nil {
		return nil, err
	}
	all := make([]logCost, len(c.nodes))
	for i, m := range c.nodes {
		page, err := scrapeOnce(ctx, fmt.Sprintf("http://%s:%d%s", m.ip, node.APIPort, metrics.NodePage), new([]float64))
		if err != nil {
			return nil, err
		}
		for name, into := range map[string]*float64{metrics.LogSyncs.Name: &all[i].syncs, metrics.LogBytes.Name: &all[i].bytes} {
			_, value, _ := strings.Cut(string(page), "\n"+name+" ")
			if _, err := fmt.Sscan(value, into); err != nil || *into == 0 {
				return nil, fmt.Errorf("cannot count the writes of node %s: %s is missing or 0", m.name, name)
			}
		}
	}
	return all, nil
}
