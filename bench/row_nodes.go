package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// The size of row (r). All nodes but the voters are worker nodes.
const (
	fewNodes, manyNodes, wideVoters = 10, 1000, 5
	workerHosts                     = 4
	childrenOfNode                  = 10
)

// wideLoss is a way in which row (r) loses a node.
type wideLoss struct {
	who   string
	fault fault
	times int
	goal  goal
}

// The goals allow for when the leader's tick falls, and gossip's round.
var wideLosses = []wideLoss{
	{"kill -9 of a worker node", killed, 5, goal{stat: byMedian, beyond: 100}},
	{"SIGSTOP of a voter", stopped, 2, goal{stat: byMedian, beyond: 500}},
}

// wide is the cluster of row (r).
type wide struct {
	*fleet
	workers hostConfig
	single  *host // has one worker node
	paths   []string
}

// rowNodes is row (r).
func (l *lab) rowNodes(ctx context.Context) error {
	return l.withFleet(ctx, wideVoters, func(ctx context.Context, f *fleet) error {
		c := &wide{fleet: f}
		if err := c.firstWorker(ctx); err != nil {
			return err
		}
		few, err := c.lossesWith(ctx, fewNodes)
		if err != nil {
			return err
		}
		many, err := c.lossesWith(ctx, l.scaled(manyNodes, 2*fewNodes))
		if err != nil {
			return err
		}
		for i, k := range wideLosses {
			l.report(Result{
				Row: "r", What: fmt.Sprintf("%d nodes: %s → its children run elsewhere", f.nodes, k.who), Unit: "ms",
				Floor: fmt.Sprintf("the same cluster with %d nodes", fewNodes), Bare: few[i], Ours: many[i], goal: k.goal,
			})
		}
		return c.failover(ctx)
	})
}

func (c *wide) firstWorker(ctx context.Context) error {
	voters, err := c.whole(ctx)
	if err != nil {
		return err
	}
	token, err := voters[0].ask(askToken)
	if err != nil {
		return err
	}
	c.workers = hostConfig{Token: token.Token, Workers: true}
	c.single, err = c.add(c.workers, 1)
	return err
}

// grow adds worker nodes, and children for them.
func (c *wide) grow(ctx context.Context, nodes int) error {
	for left := workerHosts; left > 0; left-- {
		if _, err := c.add(c.workers, (nodes-c.nodes)/left); err != nil {
			return err
		}
	}
	voters, err := c.whole(ctx)
	if err != nil {
		return err
	}
	more, err := c.run(ctx, voters[0], fmt.Sprintf("of%d-", nodes), childrenOfNode, nodes-len(c.paths)/childrenOfNode, "")
	c.paths = append(c.paths, more...)
	return err
}

// lossesWith returns the figures of wideLosses with a number of nodes.
func (c *wide) lossesWith(ctx context.Context, nodes int) (all []*Summary, err error) {
	if err := c.grow(ctx, nodes); err != nil {
		return nil, err
	}
	c.say("%d nodes run %d functions", c.nodes, len(c.paths))
	for i, k := range wideLosses {
		took := make([]float64, k.times)
		for turn := range took {
			if took[turn], err = c.loseOne(ctx, k.fault, fmt.Sprintf("lost%d-%d-%d-", nodes, i, turn)); err != nil {
				return nil, fmt.Errorf("%s: %w", k.who, err)
			}
		}
		all = append(all, summarize(took))
	}
	return all, nil
}

// loseOne gives a node a new tree, takes the node away and brings it back.
func (c *wide) loseOne(ctx context.Context, how fault, name string) (float64, error) {
	voters, err := c.whole(ctx)
	if err != nil {
		return 0, err
	}
	h := c.single
	if how == stopped {
		h = voters[1]
	}
	paths, err := c.run(ctx, voters[0], name, 1, spreadOver, h.name())
	if err != nil {
		return 0, err
	}
	took, err := c.lose(ctx, h, how, paths)
	return ms(took), errors.Join(err, victim{proc: h.proc}.heal(how, func() error { return c.start(h) }))
}

// failover kills the leader, so that all nodes must open new sessions at once.
func (c *wide) failover(ctx context.Context) error {
	voters, err := c.whole(ctx)
	if err != nil {
		return err
	}
	paths, err := c.run(ctx, voters[0], "last", 1, spreadOver, voters[0].name())
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(c.paths, func(path string) bool { return c.childStarts.pid(path) == voters[0].pid() })
	began := now()
	took, err := c.lose(ctx, voters[0], killed, paths)
	if err != nil {
		return err
	}
	c.reportOne("r", fmt.Sprintf("%d nodes: kill -9 of the leader → its children run elsewhere", c.nodes), "ms", ms(took), goal{})
	// New children on all nodes: when they run, each node has found the new leader, or was lost.
	if _, err := c.run(ctx, voters[1], "after", 1, 2*c.nodes, ""); err != nil {
		return err
	}
	c.reportOne("r", "children of other nodes that were restarted for it", "children", float64(c.childStarts.since(began, others)), goal{none: true})
	return nil
}

// since counts those of the children that have started after a time.
func (b *childStarts) since(at time.Duration, names []string) (n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, name := range names {
		if b.last[name].at > at {
			n++
		}
	}
	return n
}
