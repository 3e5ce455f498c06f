package bench

import (
	"context"
	"fmt"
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
	first, err := l.measureStartRates(ctx, m)
	if err != nil {
		return err
	}
	if err := l.startManyChildren(ctx, "fill", fullNodeChildren-stormSize, m.name); err != nil {
		return err
	}
	last, err := l.measureStartRates(ctx, m)
	if err != nil {
		return err
	}
	l.addResult(Result{
		Row: "d", What: "the last 500 of 5,000 on one node: started per second", Unit: "/s", Floor: "the first 500 on that node",
		Bare: summarize(first), Ours: summarize(last), goal: goal{stat: byMedian, minRatio: 0.9},
	})
	return nil
}

// measureStartRates starts stormSize children on m and removes them, several times. It returns the starts per second.
func (l *lab) measureStartRates(ctx context.Context, m *realNode) (rates []float64, err error) {
	for range startRateRounds {
		if err := sleepOrCancel(ctx, cleanupPause); err != nil {
			return nil, err
		}
		took, _, err := l.timeApplyOn(ctx, "edge", stormSize, m.name)
		if err != nil {
			return nil, err
		}
		if _, err := l.cluster.waitUntilRunning(ctx, "edge"); err != nil {
			return nil, err
		}
		rates = append(rates, startsPerSecond(took))
		if err := l.cluster.deleteTree(ctx, "edge"); err != nil {
			return nil, err
		}
	}
	return rates, nil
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
