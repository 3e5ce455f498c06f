package bench

import (
	"context"
	"path/filepath"
	"time"

	"github.com/selfware/selfware/gossip"
)

// burst is how many restarts one method does before the next one's turn. rest is the pause
// between two restarts. By then the consequences of a restart are over (its Started event, the
// followers' commit), but the machine is not yet idle: threads that wake from a longer sleep
// make all methods slower, the bare log most of all.
const (
	burst = 25
	rest  = 3 * time.Millisecond
)

// contender is one method of restarting a child.
type contender struct {
	name    string
	samples []float64
}

// rowRestart is row (a): five methods of restarting one child, in turns.
func (l *lab) rowRestart(ctx context.Context) error {
	if err := l.use(ctx, gossip.LAN); err != nil {
		return err
	}
	block, err := freeBlock()
	if err != nil {
		return err
	}
	sameLog := &bareCluster{self: l.self, dir: filepath.Join(l.base.dir, "guarded"), profile: gossip.LAN, ourLog: true}
	defer sameLog.stop()
	if err := sameLog.form(ctx, block); err != nil {
		return err
	}
	for _, cfg := range []superConfig{{Prefix: "bare", Loop: true}, {Prefix: "bolt", Hosts: l.base.hosts}, {Prefix: "guarded", Hosts: sameLog.hosts}} {
		cfg.Argv = l.argv
		s, err := startBareSupervisor(l.self, cfg)
		if err != nil {
			return err
		}
		defer s.kill()
		if _, _, err := l.startAll(ctx, s, cfg.Prefix, 1); err != nil {
			return err
		}
	}
	if err := l.beginFarAndNear(ctx); err != nil {
		return err
	}
	far, near := &contender{name: "far/c0"}, &contender{name: "near/c0"}
	loop, bolt, guarded := &contender{name: "bare0"}, &contender{name: "bolt0"}, &contender{name: "guarded0"}
	if err := l.restarts(ctx, restarts, loop, bolt, guarded, far, near); err != nil {
		return err
	}
	l.reportRestarts(loop, bolt, guarded, far, near)
	if err := l.reportLogCost(ctx, far.name); err != nil {
		return err
	}
	return l.forgetAll(ctx, "far", "near")
}

// beginFarAndNear starts one child on a follower and one on the leader.
func (l *lab) beginFarAndNear(ctx context.Context) error {
	s, err := l.mine.whole(ctx)
	if err != nil {
		return err
	}
	leader, follower := l.mine.roles(s)
	if err := l.begin(ctx, "far", 1, follower.name); err != nil {
		return err
	}
	return l.begin(ctx, "near", 1, leader.name)
}

func (l *lab) restarts(ctx context.Context, n int, all ...*contender) error {
	for range n / burst {
		for _, c := range all {
			if err := l.burst(ctx, c); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *lab) burst(ctx context.Context, c *contender) error {
	for range burst {
		if err := pause(ctx, rest); err != nil {
			return err
		}
		back, err := l.killAndWait(ctx, c.name)
		if err != nil {
			return err
		}
		c.samples = append(c.samples, ms(back[0]))
	}
	return nil
}

func (l *lab) reportRestarts(loop, bolt, guarded, far, near *contender) {
	const bareLoop = "a Go loop of kill, wait and start with os/exec"
	l.report(Result{
		Row: "a", What: "crash → main(), child on a follower", Unit: "ms", Floor: bareLoop,
		Bare: summarize(loop.samples), Ours: summarize(far.samples), goal: goal{stat: byMedian, times: 4},
	})
	l.report(Result{
		Row: "a", What: "crash → main(), child on the leader", Unit: "ms", Floor: bareLoop,
		Bare: summarize(loop.samples), Ours: summarize(near.samples), goal: goal{stat: byMedian, times: 4},
	})
	l.report(Result{
		Row: "a", What: "child on a follower, beside a commit on bolt", Unit: "ms", Floor: "wait4, one commit of bare raft on bolt, fork and exec, and then a commit that it runs",
		Bare: summarize(bolt.samples), Ours: summarize(far.samples), goal: goal{stat: byMedian, times: 1.2},
	})
	l.report(Result{
		Row: "a", What: "child on a follower, beside a commit on our log", Unit: "ms", Floor: "the same with our checksums and guards around raft-boltdb",
		Bare: summarize(guarded.samples), Ours: summarize(far.samples), goal: goal{stat: byMedian, times: 1.2},
	})
}

// begin applies a tree with n children and waits until all run.
func (l *lab) begin(ctx context.Context, name string, n int, on string) error {
	text, _ := tree(name, l.argv, n, on)
	return l.mine.settle(ctx, name, text)
}

// settle applies a tree and waits until it runs.
func (c *ours) settle(ctx context.Context, name, text string) error {
	if _, err := c.nodes[0].client.Apply(ctx, name, text, ""); err != nil {
		return err
	}
	_, err := c.running(ctx, name)
	return err
}

func (l *lab) forgetAll(ctx context.Context, names ...string) error {
	for _, name := range names {
		if err := l.mine.forget(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
