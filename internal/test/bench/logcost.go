package bench

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/node"
)

const (
	costBursts = 5
	// costPause gives the last entry of a burst time to reach all voters.
	costPause = 100 * time.Millisecond
)

// logCost is the number of syncs and bytes that a node has written to its raft log so far.
type logCost struct{ syncs, bytes float64 }

// reportLogCost restarts a child in several bursts and reports the log writes per restart. It takes one
// sample for each burst and voter.
func (l *lab) reportLogCost(ctx context.Context, child string) error {
	var syncs, bytes []float64
	before, err := l.cluster.fetchLogCosts(ctx)
	if err != nil {
		return err
	}
	for range costBursts {
		if err := l.timeRestartBurst(ctx, &restartMethod{name: child}); err != nil {
			return err
		}
		after, err := l.cluster.fetchLogCosts(ctx)
		if err != nil {
			return err
		}
		for i, now := range after {
			syncs, bytes = append(syncs, (now.syncs-before[i].syncs)/burstSize), append(bytes, (now.bytes-before[i].bytes)/burstSize)
		}
		before = after
	}
	l.addResult(Result{Row: "a", What: "fdatasyncs for a restart, on each voter", Unit: "calls", Ours: summarize(syncs), goal: goal{stat: byMedian, atMost: 4}})
	l.addResult(Result{Row: "a", What: "written to the log for a restart, on each voter", Unit: "bytes", Ours: summarize(bytes), goal: goal{stat: byMedian, atMost: 64 << 10}})
	return nil
}

func (c *realCluster) fetchLogCosts(ctx context.Context) ([]logCost, error) {
	if err := sleepOrCancel(ctx, costPause); err != nil {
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
