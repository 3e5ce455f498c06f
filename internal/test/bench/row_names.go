package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
)

// The size of row (q2).
const (
	fewNames, manyNames = 1000, 10_000
	nameClients         = 16
	// In each round, each cluster gets requestsPerBurst requests of each kind.
	nameRounds, requestsPerBurst = 9, 320
	// burstAftermath is the time for the agents to report the last starts and exits of a burst.
	burstAftermath = 100 * time.Millisecond
)

// namesCluster is one of the two clusters of row (q2), with its samples.
type namesCluster struct {
	*fleet
	tree    string
	names   []string         // the names that stay in the pool
	clients []*client.Client // each has its own connection to the leader, and a token for the tree

	empty, adds, removals burstSamples
}

// burstSamples has one sample for each burst of one kind of request.
type burstSamples struct {
	rate []float64 // requests per second
	cost []float64 // microseconds of processor time for a request, on all nodes together
}

// rowNames is row (q2): a named pool with 10,000 names, compared with empty commits and with a pool of 1,000 names.
func (l *lab) rowNames(ctx context.Context) error {
	return l.withNamesCluster(ctx, "small", fewNames, func(ctx context.Context, small *namesCluster) error {
		return l.withNamesCluster(ctx, "large", manyNames, func(ctx context.Context, large *namesCluster) error {
			for turn := range 2 * nameRounds {
				if err := []*namesCluster{small, large}[turn%2].measureChanges(ctx, turn); err != nil {
					return err
				}
			}
			l.reportNames(small, large)
			return nil
		})
	})
}

// withNamesCluster starts three nodes and a named pool, and calls measure when all instances run.
func (l *lab) withNamesCluster(ctx context.Context, tree string, size int, measure func(context.Context, *namesCluster) error) error {
	return l.withFleet(ctx, clusterSize, func(ctx context.Context, f *fleet) error {
		voters, err := f.waitUntilHealthy(ctx)
		if err != nil {
			return err
		}
		c := &namesCluster{fleet: f, tree: tree, names: spreadNames(l.scaleSize(size, 2*clusterSize), "")}
		operator, err := voters[0].client.Grant(ctx, "signup", apitype.Grant{Role: access.Operate.String(), Tree: tree, Print: true})
		if err != nil {
			return err
		}
		for range nameClients {
			cl, err := client.New(client.Config{API: voters[0].Nodes[0].Bind, CA: []byte(operator.CA), Credential: operator.Credential})
			if err != nil {
				return err
			}
			defer cl.Close()
			c.clients = append(c.clients, cl)
		}
		const file = "name: %s\nchildren:\n  - {id: tenants, pool: {named: true, max: %d, template: {func: %s, min_uptime: 0s}}}\n"
		if _, err := voters[0].client.Apply(ctx, tree, fmt.Sprintf(file, tree, manyNames+requestsPerBurst, idleFunc), "bench"); err != nil {
			return err
		}
		started := f.childStarts.expectStarts(c.pathsOf(c.names)...)
		if _, err := c.clients[0].AddInstances(ctx, c.pool(), c.names...); err != nil {
			return err
		}
		if _, err := started.wait(ctx, fleetTimeout); err != nil {
			return err
		}
		return measure(ctx, c)
	})
}

// spreadNames returns names that sort between those of any other call, so that changes hit all parts of a pool.
func spreadNames(count int, suffix string) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprintf("c%05d%s", i*manyNames/count, suffix)
	}
	return names
}

func (c *namesCluster) pool() string { return c.tree + "/tenants" }

func (c *namesCluster) pathsOf(names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, c.pool()+"/"+name)
	}
	return paths
}

// measureChanges sends a burst of empty commits, adds new names one by one, and removes them again.
func (c *namesCluster) measureChanges(ctx context.Context, turn int) error {
	names := spreadNames(requestsPerBurst, fmt.Sprint("-", turn))
	err := c.measureBurst(ctx, &c.empty, nil, func(cl *client.Client, _ int) error {
		_, err := cl.AddInstances(ctx, c.pool()) // without names, it commits a command that changes nothing
		return err
	})
	if err != nil {
		return err
	}
	err = c.measureBurst(ctx, &c.adds, c.pathsOf(names), func(cl *client.Client, i int) error {
		_, err := cl.AddInstances(ctx, c.pool(), names[i])
		return err
	})
	if err != nil {
		return err
	}
	return c.measureBurst(ctx, &c.removals, nil, func(cl *client.Client, i int) error {
		_, err := cl.RemoveInstances(ctx, c.pool(), names[i])
		return err
	})
}

// measureBurst lets all clients send their share of the requests. The processor time includes what follows from the requests,
// such as the starts of the children at the given paths.
func (c *namesCluster) measureBurst(ctx context.Context, samples *burstSamples, starts []string, send func(*client.Client, int) error) error {
	var nodes route
	for _, h := range c.hosts {
		nodes.pids = append(nodes.pids, h.pid())
	}
	started, before := c.childStarts.expectStarts(starts...), nodes.processorTime()
	took, err := timeConcurrently(nameClients, func(number int) error {
		for i := number; i < requestsPerBurst; i += nameClients {
			if err := send(c.clients[number], i); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if _, err := started.wait(ctx, fleetTimeout); err != nil {
		return err
	}
	err = sleepOrCancel(ctx, burstAftermath)
	samples.rate = append(samples.rate, requestsPerBurst/took.Seconds())
	samples.cost = append(samples.cost, float64((nodes.processorTime()-before).Microseconds())/requestsPerBurst)
	return err
}

func (l *lab) reportNames(small, large *namesCluster) {
	report := func(what, unit string, ours []float64, floorIs string, floor []float64, g goal) {
		what = fmt.Sprintf("%d names: %s", len(large.names), what)
		l.addResult(Result{Row: "q2", What: what, Unit: unit, Ours: summarize(ours), Floor: floorIs, Bare: summarize(floor), goal: g})
	}
	const emptyCommits = "single adds: empty commits"
	report("single adds", "/s", large.adds.rate, emptyCommits, large.empty.rate, goal{stat: byMedian, minRatio: 0.5})
	smallPool, constant := fmt.Sprintf("processor time: a cluster with %d names", len(small.names)), goal{stat: byMedian, maxRatio: 1.25}
	report("processor time of an add", "µs", large.adds.cost, smallPool, small.adds.cost, constant)
	report("processor time of a removal", "µs", large.removals.cost, smallPool, small.removals.cost, constant)
}
