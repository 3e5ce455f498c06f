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
	largeNodes, largeTrees, largeEach = 10, 1000, 100
	writers                           = 64
)

// large is the cluster of row (q).
type large struct {
	*fleet
	paths     []string
	restarted atomic.Int64
}

// rowChildren is row (q).
func (l *lab) rowChildren(ctx context.Context) error {
	return l.withFleet(ctx, largeNodes, func(ctx context.Context, f *fleet) error {
		c := &large{fleet: f}
		var terms []uint64
		for _, step := range []func(context.Context, []*host) error{c.fill, c.housekeeping, c.status, c.changes, c.failover} {
			voters, err := f.whole(ctx)
			if err != nil {
				return err
			}
			a, err := voters[0].ask(askTerm)
			if err != nil {
				return err
			}
			if err := step(ctx, voters); err != nil {
				return err
			}
			terms = append(terms, a.Term)
		}
		l.reportOne("q", "elections before the leader was killed", "terms", float64(slices.Max(terms)-terms[0]), goal{none: true})
		return nil
	})
}

func (c *large) fill(ctx context.Context, voters []*host) (err error) {
	trees, began := c.scaled(largeTrees, 1), now()
	if c.paths, err = c.run(ctx, voters[0], "t", trees, largeEach, ""); err != nil {
		return err
	}
	what := fmt.Sprintf("%d functions in %d trees applied and started on %d nodes", len(c.paths), trees, largeNodes)
	c.reportOne("q", what, "1/s", float64(len(c.paths))/(now()-began).Seconds(), goal{})
	kib, err := memory(voters[0].pid())
	if err == nil {
		c.reportOne("q", "anonymous memory of the leader then, with its functions", "MiB", kib/1024, goal{})
	}
	return err
}

// housekeeping measures requests across a checksum, and a snapshot of the leader and of a follower.
func (c *large) housekeeping(ctx context.Context, voters []*host) error {
	took, err := c.restartDuring(ctx, voters[0], 1, func() error {
		_, err1 := voters[0].ask(askChecksum)
		_, err2 := voters[0].ask(askSnapshot)
		_, err3 := voters[1].ask(askSnapshot)
		return errors.Join(err1, err2, err3)
	})
	if err == nil {
		c.report(Result{Row: "q", What: "a request to restart, across a checksum and snapshots", Unit: "ms", Ours: summarize(took), goal: goal{stat: byMax, most: 1000}})
	}
	return err
}

func (c *large) status(ctx context.Context, voters []*host) error {
	var status time.Duration
	took, err := c.restartDuring(ctx, voters[0], 1, func() error {
		began := now()
		_, err := voters[0].client.Status(ctx)
		status = now() - began
		return err
	})
	if err == nil {
		c.reportOne("q", "the status of all children", "ms", ms(status), goal{})
		c.report(Result{Row: "q", What: "a request to restart meanwhile", Unit: "ms", Ours: summarize(took), goal: goal{stat: byMax, most: 1000}})
	}
	return err
}

func (c *large) changes(ctx context.Context, voters []*host) error {
	began := now()
	took, err := c.restartDuring(ctx, voters[0], writers, func() error { return pause(ctx, 3*time.Second) })
	if err == nil {
		c.reportOne("q", fmt.Sprintf("restarts that %d clients ask for and wait for", writers), "1/s", float64(len(took))/(now()-began).Seconds(), goal{})
	}
	return err
}

// restartDuring has clients restart one child after another while work runs. It returns how long each
// request took.
func (c *large) restartDuring(ctx context.Context, leader *host, clients int, work func() error) ([]float64, error) {
	var done atomic.Bool
	var wg sync.WaitGroup
	took, errs := make([][]float64, clients), make([]error, clients)
	for i := range clients {
		wg.Go(func() {
			for more := true; more; more = errs[i] == nil && !done.Load() {
				path := c.paths[int(c.restarted.Add(1))%len(c.paths)]
				w, began := c.childStarts.expect(path), now()
				if _, errs[i] = leader.client.Verb(ctx, "restart", path, ""); errs[i] == nil {
					took[i] = append(took[i], ms(now()-began))
					_, errs[i] = w.wait(ctx, patience)
				}
			}
		})
	}
	err := work()
	done.Store(true)
	wg.Wait()
	return slices.Concat(took...), errors.Join(append(errs, err)...)
}

func (c *large) failover(ctx context.Context, voters []*host) error {
	before, err := voters[0].ask(askTerm)
	if err != nil {
		return err
	}
	took, err := c.lose(ctx, voters[0], killed, c.paths)
	if err != nil {
		return err
	}
	c.reportOne("q", "kill -9 of the leader → its children run elsewhere", "ms", ms(took), goal{stat: byMax, most: 5000})
	began := now()
	if voters, err = c.whole(ctx); err != nil {
		return err
	}
	c.reportOne("q", "the same → another node has the state and votes", "ms", ms(took+now()-began), goal{})
	after, err := voters[0].ask(askTerm)
	if err == nil {
		c.reportOne("q", "elections until then", "terms", float64(after.Term-before.Term), goal{stat: byMax, most: 1})
	}
	return err
}
