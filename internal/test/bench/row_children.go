package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// The size of row (q).
const (
	largeNodes, largeTrees, largeChildrenPerTree = 10, 1000, 100
	writers                                      = 64
)

// manyChildrenCluster is the cluster of row (q).
type manyChildrenCluster struct {
	*fleet
	paths     []string
	restarted atomic.Int64
}

// rowChildren is row (q): a cluster with 100,000 children.
func (l *lab) rowChildren(ctx context.Context) error {
	return l.withFleet(ctx, largeNodes, func(ctx context.Context, f *fleet) error {
		c := &manyChildrenCluster{fleet: f}
		var terms []uint64
		for _, step := range []func(context.Context, []*host) error{c.measureInitialStart, c.measureHousekeeping, c.measureStatusRequest, c.measureRestartRate, c.measureRecoveryFromLeaderKill} {
			voters, err := f.waitUntilHealthy(ctx)
			if err != nil {
				return err
			}
			a, err := voters[0].sendCommand(askTerm)
			if err != nil {
				return err
			}
			if err := step(ctx, voters); err != nil {
				return err
			}
			terms = append(terms, a.Term)
		}
		l.reportOne("q", "elections before the leader was killed", "terms", float64(slices.Max(terms)-terms[0]), goal{mustBeZero: true})
		return nil
	})
}

func (c *manyChildrenCluster) measureInitialStart(ctx context.Context, voters []*host) (err error) {
	trees, began := c.scaleSize(largeTrees, 1), monotonicNow()
	if c.paths, err = c.startTrees(ctx, voters[0], "t", trees, largeChildrenPerTree, ""); err != nil {
		return err
	}
	what := fmt.Sprintf("%d functions in %d trees applied and started on %d nodes", len(c.paths), trees, largeNodes)
	c.reportOne("q", what, "1/s", float64(len(c.paths))/(monotonicNow()-began).Seconds(), goal{})
	kib, err := anonMemoryKiB(voters[0].pid())
	if err == nil {
		c.reportOne("q", "anonymous memory of the leader then, with its functions", "MiB", kib/1024, goal{})
	}
	return err
}

// measureHousekeeping measures restart requests while the cluster computes a checksum, and while the
// leader and a follower take snapshots.
func (c *manyChildrenCluster) measureHousekeeping(ctx context.Context, voters []*host) error {
	took, err := c.restartDuring(ctx, voters[0], 1, func() error {
		_, err1 := voters[0].sendCommand(askChecksum)
		_, err2 := voters[0].sendCommand(askSnapshot)
		_, err3 := voters[1].sendCommand(askSnapshot)
		return errors.Join(err1, err2, err3)
	})
	if err == nil {
		c.addResult(Result{Row: "q", What: "a request to restart, across a checksum and snapshots", Unit: "ms", Ours: summarize(took), goal: goal{stat: byMax, atMost: 1000}})
	}
	return err
}

func (c *manyChildrenCluster) measureStatusRequest(ctx context.Context, voters []*host) error {
	var status time.Duration
	took, err := c.restartDuring(ctx, voters[0], 1, func() error {
		began := monotonicNow()
		_, err := voters[0].client.Status(ctx)
		status = monotonicNow() - began
		return err
	})
	if err == nil {
		c.reportOne("q", "the status of all children", "ms", toMillis(status), goal{})
		c.addResult(Result{Row: "q", What: "a request to restart meanwhile", Unit: "ms", Ours: summarize(took), goal: goal{stat: byMax, atMost: 1000}})
	}
	return err
}

func (c *manyChildrenCluster) measureRestartRate(ctx context.Context, voters []*host) error {
	began := monotonicNow()
	took, err := c.restartDuring(ctx, voters[0], writers, func() error { return sleepOrCancel(ctx, 3*time.Second) })
	if err == nil {
		c.reportOne("q", fmt.Sprintf("restarts that %d clients ask for and wait for", writers), "1/s", float64(len(took))/(monotonicNow()-began).Seconds(), goal{})
	}
	return err
}

// restartDuring lets the given number of clients restart one child after another while work runs. It
// returns how many milliseconds each request took.
func (c *manyChildrenCluster) restartDuring(ctx context.Context, leader *host, clients int, work func() error) ([]float64, error) {
	var done atomic.Bool
	var wg sync.WaitGroup
	took, errs := make([][]float64, clients), make([]error, clients)
	for i := range clients {
		wg.Go(func() {
			for more := true; more; more = errs[i] == nil && !done.Load() {
				path := c.paths[int(c.restarted.Add(1))%len(c.paths)]
				w, began := c.childStarts.expectStarts(path), monotonicNow()
				_, errs[i] = leader.client.Verb(ctx, "restart", path, "")
				if errs[i] == nil {
					took[i] = append(took[i], toMillis(monotonicNow()-began))
					_, errs[i] = w.wait(ctx, fleetTimeout)
				}
			}
		})
	}
	err := work()
	done.Store(true)
	wg.Wait()
	return slices.Concat(took...), errors.Join(append(errs, err)...)
}

func (c *manyChildrenCluster) measureRecoveryFromLeaderKill(ctx context.Context, voters []*host) error {
	before, err := voters[0].sendCommand(askTerm)
	if err != nil {
		return err
	}
	took, err := c.timeFailover(ctx, voters[0], faultKill, c.paths)
	if err != nil {
		return err
	}
	c.reportOne("q", "kill -9 of the leader → its children run elsewhere", "ms", toMillis(took), goal{stat: byMax, atMost: 5000})
	began := monotonicNow()
	if voters, err = c.waitUntilHealthy(ctx); err != nil {
		return err
	}
	c.reportOne("q", "the same → another node has the state and votes", "ms", toMillis(took+monotonicNow()-began), goal{})
	after, err := voters[0].sendCommand(askTerm)
	if err == nil {
		c.reportOne("q", "elections until then", "terms", float64(after.Term-before.Term), goal{stat: byMax, atMost: 1})
	}
	return err
}
