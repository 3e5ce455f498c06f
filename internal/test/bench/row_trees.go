package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/api/apitype"
)

// The size of row (d2).
const (
	treeRounds = 3
	manyTrees  = 1000
	// firstTreePort is the port of the first tree. Each further tree has the next port.
	firstTreePort = 10_000
)

// treeSamples has the milliseconds that each command has taken for some number of trees.
type treeSamples struct {
	trees          int
	applies, stops []float64
}

// rowManyTrees is row (d2): how the times of apply and of stop --wait grow with the number of trees.
func (l *lab) rowManyTrees(ctx context.Context) error {
	return l.withStores(ctx, func(c *realCluster) error {
		few := &treeSamples{trees: l.scaleSize(manyTrees/10, 1)}
		many := &treeSamples{trees: 10 * few.trees}
		for _, s := range slices.Repeat([]*treeSamples{few, many}, treeRounds) {
			if err := l.applyAndStopTrees(ctx, c, s); err != nil {
				return err
			}
		}
		floor := fmt.Sprintf("the same command for %d trees", few.trees)
		l.addResult(Result{
			Row: "d2", What: fmt.Sprintf("one apply of %d trees, each with a port", many.trees), Unit: "ms", Floor: floor,
			Bare: summarize(few.applies), Ours: summarize(many.applies), goal: goal{stat: byMedian, maxRatio: linearGrowth},
		})
		const cause = "Each tree is stopped by its own commit, after which the leader sends the list of all ports to every relay. " +
			"The three relays also share one machine, so each reads the kernel's table of sockets to open a port."
		l.addResult(Result{
			Row: "d2", What: fmt.Sprintf("stop --wait of %d trees", many.trees), Unit: "ms", Floor: floor,
			Bare: summarize(few.stops), Ours: summarize(many.stops), goal: goal{stat: byMedian, maxRatio: linearGrowth, cause: cause},
		})
		return nil
	})
}

// applyAndStopTrees applies, stops and deletes the trees of s, and adds the times to s.
func (l *lab) applyAndStopTrees(ctx context.Context, c *realCluster, s *treeSamples) error {
	dir, first := filepath.Join(c.dir, fmt.Sprint("trees", s.trees)), c.nodes[0]
	names, err := l.writeTreesWithPorts(c, dir, s.trees)
	if err != nil {
		return err
	}
	applied, err := c.timeCommand(c.newClientCommand(ctx, first.dir, "apply", "--yes", dir))
	if err != nil {
		return err
	}
	_, err = c.waitForStatus(ctx, "all trees run", func(status apitype.Status) bool {
		return len(status.Trees) == s.trees && !slices.ContainsFunc(status.Trees, func(t apitype.TreeStatus) bool { return t.Status != "running" })
	})
	if err != nil {
		return err
	}
	stopped, err := c.timeCommand(c.newClientCommand(ctx, first.dir, append([]string{"stop", "--wait"}, names...)...))
	if err != nil {
		return err
	}
	s.applies, s.stops = append(s.applies, applied), append(s.stops, stopped)
	if _, err := first.client.DeleteAll(ctx, names); err != nil {
		return err
	}
	_, err = c.waitForStatus(ctx, "all trees are gone", func(status apitype.Status) bool { return len(status.Trees) == 0 })
	return err
}

// writeTreesWithPorts writes tree files into a folder, and returns the names of the trees. Each has one child with a port,
// which is optional because the child does not listen.
func (l *lab) writeTreesWithPorts(c *realCluster, dir string, count int) (names []string, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	for i := range count {
		name, port := fmt.Sprint("tree", i), fmt.Sprintf("ports: {main: {at: '%s:%d', optional: true}}", c.spareIP(), firstTreePort+i)
		text := "name: " + name + "\nchildren:\n" + formatChild(name, "child", l.argv, c.nodes[i%clusterSize], port)
		if err := os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(text), 0o600); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}
