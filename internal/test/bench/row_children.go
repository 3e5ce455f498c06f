package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// The size of row (q).
const largeNodes, largeTrees, largeChildrenPerTree = 10, 1000, 100

// manyChildrenCluster is the cluster of row (q).
type manyChildrenCluster struct {
	*fleet
	paths     []string
	restarted int           // how many children have been restarted
	startTime time.Duration // how long the first start of all children took
}

// rowChildren is row (q): a cluster with 100,000 children.
func (l *lab) rowChildren(ctx context.Context) error {
	return l.withFleet(ctx, largeNodes, func(ctx context.Context, f *fleet) error {
		c := &manyChildrenCluster{fleet: f}
		var terms []uint64
		for _, step := range []func(context.Context, []*host) error{c.measureInitialStart, c.measureHousekeeping, c.measureStatusRequest, c.measureLeaderKill} {
			voters, term, err := c.waitForTerm(ctx)
			if err != nil {
				return err
			}
			if err := step(ctx, voters); err != nil {
				return err
			}
			terms = append(terms, term)
		}
		_, last, err := c.waitForTerm(ctx)
		if err == nil {
			l.reportMustBeZero("q", "elections, except the one after the kill", float64(last-terms[0]-1))
		}
		return err
	})
}

// waitForTerm is like waitUntilHealthy, and also returns the leader's term.
func (c *manyChildrenCluster) waitForTerm(ctx context.Context) (voters []*host, term uint64, err error) {
	if voters, err = c.waitUntilHealthy(ctx); err != nil {
		return nil, 0, err
	}
	answer, err := voters[0].sendCommand(askTerm)
	return voters, answer.Term, err
}

func (c *manyChildrenCluster) measureInitialStart(ctx context.Context, voters []*host) (err error) {
	trees, began := c.scaleSize(largeTrees, 1), monotonicNow()
	if c.paths, err = c.startTrees(ctx, voters[0], "t", trees, largeChildrenPerTree, ""); err != nil {
		return err
	}
	c.startTime = monotonicNow() - began
	what := fmt.Sprintf("%d functions in %d trees on %d nodes: started per second", len(c.paths), trees, largeNodes)
	c.reportOne("q", what, "/s", float64(len(c.paths))/c.startTime.Seconds())
	kib, err := anonMemoryKiB(voters[0].pid())
	if err == nil {
		c.reportOne("q", "memory of the leader then, with its functions", "MiB", kib/1024)
	}
	return err
}

// measureHousekeeping measures restart requests while the cluster computes a checksum, and while the
// leader and a follower take snapshots.
func (c *manyChildrenCluster) measureHousekeeping(ctx context.Context, voters []*host) error {
	ask := func(h *host, command string) func() error {
		return func() error {
			_, err := h.sendCommand(command)
			return err
		}
	}
	return c.measureRequestsDuring(ctx, voters[0], "a checksum and snapshots", ask(voters[0], askChecksum), ask(voters[0], askSnapshot), ask(voters[1], askSnapshot))
}

func (c *manyChildrenCluster) measureStatusRequest(ctx context.Context, voters []*host) error {
	return c.measureRequestsDuring(ctx, voters[0], "the status of all children", func() error {
		_, err := voters[0].client.Status(ctx)
		return err
	})
}

// measureRequestsDuring restarts one child after another while some jobs run in turn. A request that had to wait for a job
// would take about as long as the job, so the goal is half of that.
func (c *manyChildrenCluster) measureRequestsDuring(ctx context.Context, leader *host, what string, jobs ...func() error) error {
	var done atomic.Bool
	var working sync.WaitGroup
	var requests, jobTimes []float64
	var requestErr, jobErr error
	working.Go(func() {
		defer done.Store(true)
		for _, job := range jobs {
			began := monotonicNow()
			jobErr = errors.Join(jobErr, job())
			jobTimes = append(jobTimes, toMillis(monotonicNow()-began))
		}
	})
	for more := true; more; more = requestErr == nil && !done.Load() {
		c.restarted++
		path := c.paths[c.restarted%len(c.paths)]
		w, began := c.childStarts.expectStarts(path), monotonicNow()
		if _, requestErr = leader.client.Verb(ctx, "restart", path, ""); requestErr == nil {
			requests = append(requests, toMillis(monotonicNow()-began))
			_, requestErr = w.wait(ctx, fleetTimeout)
		}
	}
	working.Wait()
	if err := errors.Join(requestErr, jobErr); err != nil {
		return err
	}
	c.addResult(Result{
		Row: "q", What: "a request during " + what, Unit: "ms", Floor: "requests: the time of the work during which they are sent",
		Bare: summarize(jobTimes), Ours: summarize(requests), goal: goal{stat: byMax, maxRatio: 0.5},
	})
	return nil
}

// measureLeaderKill checks that it takes no longer to move the children of a node than it took to deploy them.
func (c *manyChildrenCluster) measureLeaderKill(ctx context.Context, voters []*host) error {
	took, err := c.timeFailover(ctx, voters[0], c.paths)
	if err != nil {
		return err
	}
	const cause = "A third of the time goes to the state machines of the voters, which each apply the loss to all 1,000 trees and record every start."
	c.addResult(Result{
		Row: "q", What: "kill -9 of the leader → its children elsewhere", Unit: "ms", Floor: "kill -9: one node's share of the time of the first start",
		Bare: summarize([]float64{toMillis(c.startTime / largeNodes)}), Ours: summarize([]float64{toMillis(took)}),
		goal: goal{stat: byMedian, maxRatio: 1, cause: cause},
	})
	return nil
}
