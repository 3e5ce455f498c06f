package bench

import (
	"context"
	"fmt"
	"os"
)

const (
	// fullNode is how many children make a node a full one, and treeSize how many are applied at a time.
	fullNode = 5000
	treeSize = 1000
	// edgeTurns is how often its first and its last children are started.
	edgeTurns = 3
)

// fillNode is the part of row (d) that shows whether a start costs more on a full node.
func (l *lab) fillNode(ctx context.Context) error {
	defer l.stopClusters() // later rows want nodes that have not grown
	s, err := l.mine.whole(ctx)
	if err != nil {
		return err
	}
	_, m := l.mine.roles(s)
	first, _, err := l.startRates(ctx, m)
	if err != nil {
		return err
	}
	if err := l.fill(ctx, "fill", fullNode-stormSize, m.name); err != nil {
		return err
	}
	last, entries, err := l.startRates(ctx, m)
	if err != nil {
		return err
	}
	l.report(Result{
		Row: "d", What: "the last 500 of 5,000 on one node: started per second", Unit: "/s", Floor: "the first 500 on that node",
		Bare: summarize(first), Ours: summarize(last), goal: goal{stat: byMedian, share: 0.9},
	})
	l.report(Result{Row: "d", What: "the same: log entries for 1,000 starts", Ours: summarize(entries)})
	if fds, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", m.proc.pid())); err == nil { // only root may
		l.report(Result{
			Row: "d", What: "the same: descriptors of the thread that forks", Unit: "files",
			Ours: summarize([]float64{float64(len(fds))}), goal: goal{stat: byMax, most: 63},
		})
	}
	return nil
}

// startRates starts stormSize children on m and removes them, several times. It returns the starts per
// second, and the log entries for 1,000.
func (l *lab) startRates(ctx context.Context, m *machine) (rates, entries []float64, err error) {
	for range edgeTurns {
		before, err := l.mine.whole(ctx)
		if err == nil {
			err = pause(ctx, aftermath)
		}
		if err != nil {
			return nil, nil, err
		}
		took, _, err := l.applyOn(ctx, "edge", stormSize, m.name)
		if err != nil {
			return nil, nil, err
		}
		if _, err := l.mine.running(ctx, "edge"); err != nil {
			return nil, nil, err
		}
		after, err := l.mine.whole(ctx)
		if err != nil {
			return nil, nil, err
		}
		rates = append(rates, perSecond(took))
		entries = append(entries, float64(after.Cluster.Index-before.Cluster.Index)*1000/stormSize)
		if err := l.mine.forget(ctx, "edge"); err != nil {
			return nil, nil, err
		}
	}
	return rates, entries, nil
}

// fill starts n children in trees whose names begin with prefix; on is as for tree. It hears of them from
// themselves: a status of so many would be most of the nodes' work.
func (l *lab) fill(ctx context.Context, prefix string, n int, on string) error {
	for i := 0; i < n; i += treeSize {
		if _, _, err := l.applyOn(ctx, fmt.Sprint(prefix, i), min(treeSize, n-i), on); err != nil {
			return err
		}
	}
	return nil
}
