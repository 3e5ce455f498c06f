package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/gossip"
)

// rowWrite is row (e): how long writes are unavailable after the leader is killed. The floor waits for raft's timeout, and
// selfware must not.
func (l *lab) rowWrite(ctx context.Context) error {
	k := lossScenario{profile: gossip.DefaultProfile, fault: faultKill, leader: true}
	if err := l.ensureClusters(ctx, k.profile); err != nil {
		return err
	}
	if err := l.startTree(ctx, "write", 1, ""); err != nil {
		return err
	}
	ours, floor, err := l.repeatLoss(ctx, k, func() (time.Duration, error) { return l.timeWriteAfterLeaderKill(ctx) })
	if err != nil {
		return err
	}
	l.addResult(Result{
		Row: "e", What: "kill -9 of the leader → next write", Unit: "ms", Floor: killFloor,
		Bare: floor, Ours: ours, goal: goal{stat: byMedian, maxRatio: 0.2},
	})
	return l.cluster.deleteTree(ctx, "write")
}

// timeWriteAfterLeaderKill kills the leader and immediately sends a write to a follower, which holds the
// request until it can be carried out.
func (l *lab) timeWriteAfterLeaderKill(ctx context.Context) (time.Duration, error) {
	s, err := l.cluster.waitUntilHealthy(ctx)
	if err != nil {
		return 0, err
	}
	leader, follower := l.cluster.leaderAndFollower(s)
	t0 := monotonicNow()
	if err := leader.proc.cmd.Process.Kill(); err != nil {
		return 0, err
	}
	late, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for {
		if _, err = follower.client.Verb(late, "restart", "write", ""); err == nil {
			break
		}
		if late.Err() != nil {
			return 0, fmt.Errorf("cannot write after the leader's loss: %w", err)
		}
	}
	took := monotonicNow() - t0
	<-leader.proc.done
	return took, l.cluster.startNode(leader)
}
