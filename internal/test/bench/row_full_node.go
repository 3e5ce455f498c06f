package bench

import (
	"context"
	"fmt"
	"os"
)

const (
	// fullNodeChildren is the number of children on a full node. They are applied in trees of treeSize
	// children.
	fullNodeChildren = 5000
	treeSize         = 1000
	// startRateRounds is how often the start rate is measured, both on the empty and on the full node.
	startRateRounds = 3
)

// measureFullNode is the part of row (d) that shows whether a start costs more on a full node.
func (l *lab) measureFullNode(ctx context.Context) error {
	defer l.stopClusters() // later rows need nodes whose memory has not grown
	s, err := l.cluster.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	_, m := l.cluster.leaderAndFollower(s)
	first, _, err := l.measureStartRates(ctx, m)
	if err != nil {
		return err
	}
	if err := l.startManyChildren(ctx, "fill", fullNodeChildren-stormSize, m.name); err != nil {
		return err
	}
	last, entries, err := l.measureStartRates(ctx, m)
	if err != nil {
		return err
	}
	l.addResult(Result{
		Row: "d", What: "the last 500 of 5,000 on one node: started per second", Unit: "/s", Floor: "the first 500 on that node",
		Bare: summarize(first), Ours: summarize(last), goal: goal{stat: byMedian, minRatio: 0.9},
	})
	l.addResult(Result{Row: "d", What: "the same: log entries for 1,000 starts", Ours: summarize(entries)})
	if fds, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", m.proc.pid())); err == nil { // needs root
		l.addResult(Result{
			Row: "d", What: "the same: descriptors of the thread that forks", Unit: "files",
			Ours: summarize([]float64{float64(len(fds))}), goal: goal{stat: byMax, atMost: 63},
		})
	}
	return nil
}

// measureStartRates starts stormSize children on m and removes them, several times. It returns the
// starts per second, and the number of log entries per 1,000 starts.
func (l *lab) measureStartRates(ctx context.Context, m *realNode) (rates, entries []float64, err error) {
	for range startRateRounds {
		before, err := l.cluster.waitUntilHealthy(ctx)
		if err == nil {
			err = sleepOrCancel(ctx, cleanupPause)
		}
		if err != nil {
			return nil, nil, err
		}
		took, _, err := l.timeApplyOn(ctx, "edge", stormSize, m.name)
		if err != nil {
			return nil, nil, err
		}
		if _, err := l.cluster.waitUntilRunning(ctx, "edge"); err != nil {
			return nil, nil, err
		}
		after, err := l.cluster.waitUntilHealthy(ctx)
		if err != nil {
			return nil, nil, err
		}
		rates = append(rates, startsPerSecond(took))
		entries = append(entries, float64(after.Cluster.Index-before.Cluster.Index)*1000/stormSize)
		if err := l.cluster.deleteTree(ctx, "edge"); err != nil {
			return nil, nil, err
		}
	}
	return rates, entries, nil
}

// startManyChildren starts n children in trees whose names begin with prefix. preferredNode may be
// empty. It waits for the children's own start reports, because polling the status of so many children
// would be most of the nodes' work.
func (l *lab) startManyChildren(ctx context.Context, prefix string, n int, preferredNode string) error {
	for i := 0; i < n; i += treeSize {
		if _, _, err := l.timeApplyOn(ctx, fmt.Sprint(prefix, i), min(treeSize, n-i), preferredNode); err != nil {
			return err
		}
	}
	return nil
}
