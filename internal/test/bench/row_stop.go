package bench

import (
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/gossip"
)

const (
	stopRounds          = 5
	fewTrees, manyTrees = 10, 100
)

// rowStopTrees is row (d2): how the time of stop --wait grows with the number of trees.
func (l *lab) rowStopTrees(ctx context.Context) error {
	if err := l.ensureClusters(ctx, gossip.LAN); err != nil {
		return err
	}
	var few, many []float64
	for range stopRounds {
		tookFew, err := l.timeStopOfTrees(ctx, fewTrees)
		if err != nil {
			return err
		}
		tookMany, err := l.timeStopOfTrees(ctx, manyTrees)
		if err != nil {
			return err
		}
		few, many = append(few, tookFew), append(many, tookMany)
	}
	l.addResult(Result{
		Row: "d2", What: fmt.Sprintf("stop --wait of %d trees with one child each", manyTrees), Unit: "ms",
		Floor: fmt.Sprintf("the same command in a cluster with %d trees", fewTrees),
		Bare:  summarize(few), Ours: summarize(many), goal: goal{stat: byMedian, maxRatio: manyTrees / fewTrees},
	})
	return nil
}

// timeStopOfTrees applies some trees, and returns the milliseconds that stop --wait takes for all of them. Then it deletes them.
func (l *lab) timeStopOfTrees(ctx context.Context, count int) (float64, error) {
	c := l.cluster
	var names []string
	for i := range count {
		name := fmt.Sprintf("stopped%d", i)
		text, _ := buildTreeFile(name, l.argv, 1, "")
		if _, err := c.nodes[0].client.Apply(ctx, name, text, ""); err != nil {
			return 0, err
		}
		names = append(names, name)
	}
	_, err := c.waitForStatus(ctx, "all trees run", func(s apitype.Status) bool {
		running := slices.DeleteFunc(s.Trees, func(t apitype.TreeStatus) bool { return t.Status != "running" || !slices.Contains(names, t.Name) })
		return len(running) == count
	})
	if err != nil {
		return 0, err
	}
	took, err := c.timeCommand(c.newClientCommand(ctx, c.nodes[0].dir, append([]string{"stop", "--wait"}, names...)...))
	if err != nil {
		return 0, err
	}
	_, err = c.nodes[0].client.DeleteAll(ctx, names)
	return took, err
}
