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

// lossChildren is the total number of children in the rows about lost nodes.
const lossChildren = 30

// fault is a way to make a node fail.
type fault string

const (
	faultKill fault = "kill -9"
	faultStop fault = "SIGSTOP"
)

// lossScenario describes which node is lost, and how.
type lossScenario struct {
	profile gossip.Profile
	fault   fault
	leader  bool
	// exclusive makes the children exclusive, so the other nodes must wait for the lost node's lease to
	// expire.
	exclusive bool
}

func (k lossScenario) describe() string {
	who := "follower"
	if k.leader {
		who = "leader"
	}
	children := "children"
	if k.exclusive {
		children = "exclusive children"
	}
	return fmt.Sprintf("%s of a %s → its %s elsewhere, profile %s", k.fault, who, children, k.profile)
}

// The floors of timeBareFailover.
const (
	killFloor = "bare raft: kill -9 of the leader → next commit"
	stopFloor = "bare memberlist and raft: the same fault → its detection, and a commit"
)

// rowNodeKilled is row (b): failover after a node is killed. The long timeouts of the default profile must not delay it.
func (l *lab) rowNodeKilled(ctx context.Context) error {
	line := Result{Row: "b", Floor: killFloor, goal: goal{stat: byP99, maxExcess: 500}}
	return l.measureLosses(ctx, line, lossScenario{profile: gossip.DefaultProfile, fault: faultKill})
}

// rowNodeFrozen is row (c): failover after a node becomes unreachable.
func (l *lab) rowNodeFrozen(ctx context.Context) error {
	line := Result{Row: "c", Floor: stopFloor, goal: goal{stat: byP99, atMost: 4000}}
	return l.measureLosses(ctx, line, lossScenario{profile: gossip.LAN, fault: faultStop})
}

// rowExclusive is row (g): the same as (c) for exclusive children.
func (l *lab) rowExclusive(ctx context.Context) error {
	line := Result{Row: "g", Floor: stopFloor, goal: goal{stat: byMax, atMost: 8000}}
	return l.measureLosses(ctx, line, lossScenario{profile: gossip.LAN, fault: faultStop, exclusive: true})
}

// measureLosses measures one kind of loss, for a follower and then for the leader. line has the row, the floor's description
// and the goal.
func (l *lab) measureLosses(ctx context.Context, line Result, k lossScenario) (err error) {
	if err := l.ensureClusters(ctx, k.profile); err != nil {
		return err
	}
	for _, k.leader = range []bool{false, true} {
		line.What, line.Unit = k.describe(), "ms"
		line.Ours, line.Bare, err = l.repeatLoss(ctx, k, func() (time.Duration, error) { return l.timeRealFailover(ctx, k) })
		if err != nil {
			return fmt.Errorf("%s: %w", line.What, err)
		}
		l.addResult(line)
	}
	return nil
}

// repeatLoss repeatedly takes a node from each cluster; timeReal does that for the real cluster. Both clusters are measured at
// the same time, since they spend nearly all of it waiting for timers.
func (l *lab) repeatLoss(ctx context.Context, k lossScenario, timeReal func() (time.Duration, error)) (ours, floor *Summary, err error) {
	var mine, bare []float64
	for range l.scaleSize(lossRepetitions, 1) {
		var wg sync.WaitGroup
		var took, tookBare time.Duration
		var err1, err2 error
		wg.Go(func() { tookBare, err1 = l.timeBareFailover(ctx, k) })
		wg.Go(func() { took, err2 = timeReal() })
		wg.Wait()
		if err := errors.Join(err1, err2); err != nil {
			return nil, nil, err
		}
		mine, bare = append(mine, toMillis(took)), append(bare, toMillis(tookBare))
	}
	return summarize(mine), summarize(bare), nil
}

// victim is a node that gets a fault, with its processes.
type victim struct {
	proc *proc // the keeper; killing it kills all other processes of the node
	pids []int // the agent and the children
}

func (v victim) injectFault(f fault) error {
	if f == faultKill {
		return v.proc.cmd.Process.Kill()
	}
	return v.signal(syscall.SIGSTOP)
}

// undoFault resumes a stopped node, or calls start to restart a killed node.
func (v victim) undoFault(f fault, start func() error) error {
	if f == faultKill {
		<-v.proc.done
		return start()
	}
	return v.signal(syscall.SIGCONT)
}

// signal sends a signal to the node's keeper, agent and children, since a frozen machine stops all of
// them.
func (v victim) signal(sig syscall.Signal) error {
	err := v.proc.signal(sig)
	for _, pid := range v.pids {
		_ = syscall.Kill(pid, sig) // it may have exited already
	}
	return err
}

// timeRealFailover spreads new children over the nodes and injects the fault into one node. It returns
// the time until that node's children run elsewhere, and brings the node back.
func (l *lab) timeRealFailover(ctx context.Context, k lossScenario) (time.Duration, error) {
	text, _ := buildTreeFile("spread", l.argv, lossChildren, "")
	if k.exclusive {
		text = "exclusive: true\n" + text
	}
	if err := l.cluster.applyAndWait(ctx, "spread", text); err != nil {
		return 0, err
	}
	m, paths, err := l.chooseVictim(ctx, k.leader)
	if err != nil {
		return 0, err
	}
	agent, err := m.agentPID()
	if err != nil {
		return 0, err
	}
	v := victim{proc: m.proc, pids: []int{agent}}
	for _, path := range paths {
		v.pids = append(v.pids, l.childStarts.latestPID(path))
	}
	w := l.childStarts.expectStarts(paths...)
	t0 := monotonicNow()
	if err := v.injectFault(k.fault); err != nil {
		return 0, err
	}
	got, err := w.wait(ctx, readyTimeout)
	if err := errors.Join(err, v.undoFault(k.fault, func() error { return l.cluster.startNode(m) })); err != nil {
		return 0, err
	}
	return latestStartTime(got) - t0, l.cluster.deleteTree(ctx, "spread")
}

// chooseVictim returns the node that gets the fault, the leader or a follower, and the children that run
// there.
func (l *lab) chooseVictim(ctx context.Context, leader bool) (*realNode, []string, error) {
	where, err := l.cluster.waitUntilRunning(ctx, "spread")
	if err != nil {
		return nil, nil, err
	}
	s, err := l.cluster.waitUntilHealthy(ctx)
	if err != nil {
		return nil, nil, err
	}
	m, follower := l.cluster.leaderAndFollower(s)
	if !leader {
		m = follower
	}
	paths := where[m.name]
	if len(paths) == 0 {
		return nil, nil, fmt.Errorf("cannot lose node %s: no child runs there", m.name)
	}
	return m, paths, nil
}

// timeBareFailover measures the floor of timeRealFailover. When a node is killed, the kernel closes its
// connections, so only an election is timed. A stopped node must first be detected as dead.
func (l *lab) timeBareFailover(ctx context.Context, k lossScenario) (time.Duration, error) {
	i, err := l.baseline.waitUntilHealthy(ctx)
	if err != nil {
		return 0, err
	}
	if k.fault != faultKill && !k.leader {
		i = (i + 1) % clusterSize
	}
	v := victim{proc: l.baseline.nodes[i]}
	t0 := monotonicNow()
	if err := v.injectFault(k.fault); err != nil {
		return 0, err
	}
	if k.fault != faultKill {
		err = l.baseline.client.waitForAliveCount(ctx, i, clusterSize-1)
	}
	if err == nil {
		_, err = l.baseline.client.waitForWrite(ctx, i)
	}
	took := monotonicNow() - t0
	l.baseline.client.closeConn(i)
	return took, errors.Join(err, v.undoFault(k.fault, func() error { return l.baseline.startNode(i) }))
}
