package bench

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
)

const (
	costBursts = 5
	// costPause gives the last entry of a burst time to reach all voters.
	costPause = 100 * time.Millisecond
)

// reportLogSyncs restarts a child in several bursts and reports the syncs of the raft log per restart. It takes one sample for
// each burst and voter.
func (l *lab) reportLogSyncs(ctx context.Context, child string) error {
	var syncs []float64
	before, err := l.cluster.fetchLogSyncs(ctx)
	if err != nil {
		return err
	}
	for range costBursts {
		if err := l.timeRestartBurst(ctx, &restartMethod{name: child}); err != nil {
			return err
		}
		after, err := l.cluster.fetchLogSyncs(ctx)
		if err != nil {
			return err
		}
		for i, now := range after {
			syncs = append(syncs, (now-before[i])/burstSize)
		}
		before = after
	}
	l.addResult(Result{Row: "a", What: "fdatasyncs for a restart, on each voter", Unit: "calls", Ours: summarize(syncs), goal: goal{stat: byMedian, atMost: 4}})
	return nil
}

// fetchLogSyncs returns how often each node has synced its raft log so far.
func (c *realCluster) fetchLogSyncs(ctx context.Context) ([]float64, error) {
	if err := sleepOrCancel(ctx, costPause); err != nil {
		return nil, err
	}
	all := make([]float64, len(c.nodes))
	for i, m := range c.nodes {
		page, err := scrapeOnce(ctx, apiURL(m.ip)+string(metrics.NodePage), new([]float64))
		if err != nil {
			return nil, err
		}
		_, value, _ := strings.Cut(string(page), "\n"+metrics.LogSyncs.Name+" ")
		if _, err := fmt.Sscan(value, &all[i]); err != nil || all[i] == 0 {
			return nil, fmt.Errorf("cannot count the syncs of node %s: %s is missing or 0", m.name, metrics.LogSyncs.Name)
		}
	}
	return all, nil
}
