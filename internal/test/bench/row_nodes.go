package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
)

// The size of row (r). All nodes but the voters are worker nodes.
const (
	fewNodes, manyNodes, manyNodesVoters = 10, 1000, 5
	workerHosts                          = 4
	childrenOfNode                       = 10
	workerKills                          = 5
)

// manyNodesCluster is the cluster of row (r).
type manyNodesCluster struct {
	*fleet
	workers hostConfig
	single  *host // a host with only one worker node
	paths   []string
}

// rowNodes is row (r): failover with 1,000 nodes, compared with 10 nodes.
func (l *lab) rowNodes(ctx context.Context) error {
	return l.withFleet(ctx, manyNodesVoters, func(ctx context.Context, f *fleet) error {
		c := &manyNodesCluster{fleet: f}
		if err := c.addFirstWorkerNode(ctx); err != nil {
			return err
		}
		few, err := c.measureLossesAtSize(ctx, fewNodes)
		if err != nil {
			return err
		}
		many, err := c.measureLossesAtSize(ctx, l.scaleSize(manyNodes, 2*fewNodes))
		if err != nil {
			return err
		}
		const cause = "All nodes share the processors, which their messages to the leader and their health checks keep busy."
		l.addResult(Result{
			Row: "r", What: fmt.Sprintf("%d nodes: kill -9 of a worker node → its children elsewhere", f.nodes), Unit: "ms",
			Floor: fmt.Sprintf("the same cluster with %d nodes", fewNodes), Bare: few, Ours: many,
			goal: goal{stat: byMedian, maxExcess: 100, cause: cause}, // room for the timing of the leader's tick
		})
		return c.measureLeaderFailover(ctx)
	})
}

func (c *manyNodesCluster) addFirstWorkerNode(ctx context.Context) error {
	voters, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	token, err := voters[0].sendCommand(askToken)
	if err != nil {
		return err
	}
	c.workers = hostConfig{Token: token.Token, Workers: true}
	c.single, err = c.addHost(c.workers, 1)
	return err
}

// growTo adds worker nodes until the cluster has the given size, and starts children for them.
func (c *manyNodesCluster) growTo(ctx context.Context, nodes int) error {
	for left := workerHosts; left > 0; left-- {
		if _, err := c.addHost(c.workers, (nodes-c.nodes)/left); err != nil {
			return err
		}
	}
	voters, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	more, err := c.startTrees(ctx, voters[0], fmt.Sprintf("of%d-", nodes), childrenOfNode, nodes-len(c.paths)/childrenOfNode, "")
	c.paths = append(c.paths, more...)
	return err
}

// measureLossesAtSize grows the cluster to the given size, and kills a worker node several times.
func (c *manyNodesCluster) measureLossesAtSize(ctx context.Context, nodes int) (_ *Summary, err error) {
	if err := c.growTo(ctx, nodes); err != nil {
		return nil, err
	}
	c.logProgress("%d nodes run %d functions", c.nodes, len(c.paths))
	took := make([]float64, workerKills)
	for turn := range took {
		if took[turn], err = c.timeWorkerKill(ctx, fmt.Sprintf("lost%d-%d-", nodes, turn)); err != nil {
			return nil, err
		}
	}
	return summarize(took), nil
}

// timeWorkerKill starts a new tree on a worker node, kills the node and brings it back. It returns the failover time in
// milliseconds.
func (c *manyNodesCluster) timeWorkerKill(ctx context.Context, name string) (float64, error) {
	voters, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return 0, err
	}
	h := c.single
	paths, err := c.startTrees(ctx, voters[0], name, 1, lossChildren, h.name())
	if err != nil {
		return 0, err
	}
	took, err := c.timeFailover(ctx, h, paths)
	return toMillis(took), errors.Join(err, victim{proc: h.proc}.undoFault(faultKill, func() error { return c.startHost(h) }))
}

// measureLeaderFailover kills the leader, so that all nodes must open new sessions at once.
func (c *manyNodesCluster) measureLeaderFailover(ctx context.Context) error {
	voters, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	paths, err := c.startTrees(ctx, voters[0], "last", 1, lossChildren, voters[0].name())
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(c.paths, func(path string) bool { return c.childStarts.latestPID(path) == voters[0].pid() })
	began := monotonicNow()
	took, err := c.timeFailover(ctx, voters[0], paths)
	if err != nil {
		return err
	}
	c.reportOne("r", fmt.Sprintf("%d nodes: kill -9 of the leader → its children elsewhere", c.nodes), "ms", toMillis(took))
	// After this time, a node that has not found the new leader is no longer shown as alive.
	if err := sleepOrCancel(ctx, 2*decide.TimesOf(gossip.LAN).Hush()); err != nil {
		return err
	}
	if _, err := c.waitUntilHealthy(ctx); err != nil {
		return err
	}
	// New children start after those that a loss has displaced.
	if _, err := c.startTrees(ctx, voters[1], "after", 1, 2*c.nodes, ""); err != nil {
		return err
	}
	c.reportMustBeZero("r", "the same: restarted children of other nodes", float64(c.childStarts.countStartedSince(began, others)))
	return nil
}

// countStartedSince counts how many of the named children have started after the given time.
func (b *childStarts) countStartedSince(at time.Duration, names []string) (n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, name := range names {
		if b.last[name].at > at {
			n++
		}
	}
	return n
}
