package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/gossip"
)

// spreadOver is the total number of children in the rows about lost nodes.
const spreadOver = 30

// fault is what happens to a node.
type fault string

const (
	killed  fault = "kill -9"
	stopped fault = "SIGSTOP of keeper, agent and children"
)

// loss describes how a node is lost.
type loss struct {
	profile gossip.Profile
	fault   fault
	leader  bool
	// exclusive: its children are exclusive, so the other nodes wait for its lease to expire.
	exclusive bool
}

func (k loss) what() string {
	who := "follower"
	if k.leader {
		who = "leader"
	}
	children := "children"
	if k.exclusive {
		children = "exclusive children"
	}
	return fmt.Sprintf("%s: a %s → its %s elsewhere, profile %s", k.fault, who, children, k.profile)
}

// rowNodeKilled is row (b).
func (l *lab) rowNodeKilled(ctx context.Context) error {
	return l.losses(ctx, loss{fault: killed}, func(r Result, _ loss) Result {
		r.Row, r.Floor = "b", "bare raft: kill -9 of the leader → next commit"
		r.goal = goal{stat: byP99, beyond: 500}
		return r
	})
}

// rowNodeSilent is row (c).
func (l *lab) rowNodeSilent(ctx context.Context) error {
	limits := map[gossip.Profile]float64{gossip.LAN: 4000, gossip.Fast: 1500}
	return l.losses(ctx, loss{fault: stopped}, func(r Result, k loss) Result {
		r.Row, r.Floor = "c", "bare memberlist and raft, the same fault → dead in all views, and a commit"
		r.goal = goal{stat: byP99, most: limits[k.profile]}
		return r
	})
}

// rowExclusive is row (g): the same as (b) and (c) for exclusive children.
func (l *lab) rowExclusive(ctx context.Context) error {
	limits := map[gossip.Profile]float64{gossip.LAN: 8000, gossip.Fast: 3000}
	for _, f := range []fault{killed, stopped} {
		err := l.losses(ctx, loss{fault: f, exclusive: true}, func(r Result, k loss) Result {
			r.Row, r.Floor = "g", "bare memberlist and raft, the same fault → a commit"
			r.goal = goal{stat: byMax, most: limits[k.profile]}
			return r
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// losses measures one kind of loss in each profile, for a follower and for the leader.
func (l *lab) losses(ctx context.Context, k loss, finish func(Result, loss) Result) error {
	for _, profile := range profiles {
		if err := l.use(ctx, profile); err != nil {
			return err
		}
		for _, leader := range []bool{false, true} {
			k.profile, k.leader = profile, leader
			r, err := l.measureLoss(ctx, k)
			if err != nil {
				return fmt.Errorf("%s: %w", k.what(), err)
			}
			l.report(finish(r, k))
		}
	}
	return nil
}

// measureLoss repeatedly takes a node from each cluster. Both clusters are measured at the same
// time, since they spend nearly all of it waiting for timers.
func (l *lab) measureLoss(ctx context.Context, k loss) (Result, error) {
	var mine, bare []float64
	for range lossReps[k.profile] {
		var wg sync.WaitGroup
		var took, floor time.Duration
		var err1, err2 error
		wg.Go(func() { floor, err1 = l.loseBare(ctx, k) })
		wg.Go(func() { took, err2 = l.loseOurs(ctx, k) })
		wg.Wait()
		if err := errors.Join(err1, err2); err != nil {
			return Result{}, err
		}
		mine, bare = append(mine, ms(took)), append(bare, ms(floor))
	}
	return Result{What: k.what(), Unit: "ms", Bare: summarize(bare), Ours: summarize(mine)}, nil
}

// victim is a node to lose, with the processes on it.
type victim struct {
	proc *proc // its keeper; everything else dies with it
	pids []int // of its agent and its children
}

// hit causes the fault.
func (v victim) hit(f fault) error {
	if f == killed {
		return v.proc.cmd.Process.Kill()
	}
	return v.signal(syscall.SIGSTOP)
}

// heal ends the fault; start restarts a node that was killed.
func (v victim) heal(f fault, start func() error) error {
	if f == killed {
		<-v.proc.done
		return start()
	}
	return v.signal(syscall.SIGCONT)
}

// signal sends a signal to a node's keeper, agent and children, since a machine that stands
// still stops all of them.
func (v victim) signal(sig syscall.Signal) error {
	err := v.proc.signal(sig)
	for _, pid := range v.pids {
		_ = syscall.Kill(pid, sig) // it may have ended by itself
	}
	return err
}

// loseOurs spreads new children, takes a node away, waits for its children on other nodes, and
// brings the node back.
func (l *lab) loseOurs(ctx context.Context, k loss) (time.Duration, error) {
	text, _ := tree("spread", l.argv, spreadOver, "")
	if k.exclusive {
		text = "exclusive: true\n" + text
	}
	if err := l.mine.settle(ctx, "spread", text); err != nil {
		return 0, err
	}
	m, paths, err := l.chooseVictim(ctx, k.leader)
	if err != nil {
		return 0, err
	}
	agent, err := m.agent()
	if err != nil {
		return 0, err
	}
	v := victim{proc: m.proc, pids: []int{agent}}
	for _, path := range paths {
		v.pids = append(v.pids, l.childStarts.pid(path))
	}
	w := l.childStarts.expect(paths...)
	t0 := now()
	if err := v.hit(k.fault); err != nil {
		return 0, err
	}
	got, err := w.wait(ctx, ready)
	if err := errors.Join(err, v.heal(k.fault, func() error { return l.mine.start(m) })); err != nil {
		return 0, err
	}
	return lastOf(got) - t0, l.mine.forget(ctx, "spread")
}

// chooseVictim returns the node to take away, the leader or a follower, and the children that
// run there.
func (l *lab) chooseVictim(ctx context.Context, leader bool) (*machine, []string, error) {
	where, err := l.mine.running(ctx, "spread")
	if err != nil {
		return nil, nil, err
	}
	s, err := l.mine.whole(ctx)
	if err != nil {
		return nil, nil, err
	}
	m, follower := l.mine.roles(s)
	if !leader {
		m = follower
	}
	paths := where[m.name]
	if len(paths) == 0 {
		return nil, nil, fmt.Errorf("cannot lose node %s: no child runs there", m.name)
	}
	return m, paths, nil
}

// loseBare measures the floor. When a node is killed, the kernel closes its connections, so the
// time is that of an election; a silent node must first be detected.
func (l *lab) loseBare(ctx context.Context, k loss) (time.Duration, error) {
	i, err := l.base.whole(ctx)
	if err != nil {
		return 0, err
	}
	if k.fault != killed && !k.leader {
		i = (i + 1) % size
	}
	v := victim{proc: l.base.nodes[i]}
	t0 := now()
	if err := v.hit(k.fault); err != nil {
		return 0, err
	}
	if k.fault != killed {
		err = l.base.client.untilAlive(ctx, i, size-1)
	}
	if err == nil {
		_, err = l.base.client.untilWrite(ctx, i)
	}
	took := now() - t0
	l.base.client.drop(i)
	return took, errors.Join(err, v.heal(k.fault, func() error { return l.base.start(i) }))
}
