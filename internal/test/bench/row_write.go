package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/selfware/selfware/gossip"
)

// rowWrite is row (e): how long writes are unavailable after the leader is killed.
func (l *lab) rowWrite(ctx context.Context) error {
	limits := map[gossip.Profile]float64{gossip.LAN: 1500, gossip.Fast: 600}
	for _, profile := range profiles {
		if err := l.ensureClusters(ctx, profile); err != nil {
			return err
		}
		if err := l.startTree(ctx, "write", 1, ""); err != nil {
			return err
		}
		var mine, bare []float64
		for range lossRepetitions[profile] {
			var wg sync.WaitGroup
			var took, floor time.Duration
			var err1, err2 error
			wg.Go(func() {
				floor, err1 = l.timeBareFailover(ctx, lossScenario{profile: profile, fault: faultKill, leader: true})
			})
			wg.Go(func() { took, err2 = l.timeWriteAfterLeaderKill(ctx) })
			wg.Wait()
			if err := errors.Join(err1, err2); err != nil {
				return err
			}
			mine, bare = append(mine, toMillis(took)), append(bare, toMillis(floor))
		}
		r := Result{
			Row: "e", What: fmt.Sprintf("kill -9 of the leader → next write, profile %s", profile), Unit: "ms",
			Floor: "bare raft: kill -9 of the leader → next commit",
			Bare:  summarize(bare), Ours: summarize(mine), goal: goal{stat: byP99, atMost: limits[profile]},
		}
		l.addResult(r)
		if profile == gossip.LAN {
			r.What, r.goal = "the same", goal{stat: byMedian, maxRatio: 0.2}
			l.addResult(r)
		}
		if err := l.cluster.deleteTree(ctx, "write"); err != nil {
			return err
		}
	}
	return nil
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
