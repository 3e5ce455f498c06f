package bench

import (
	"context"
	"strings"

	"github.com/selfware/selfware/gossip"
)

// rowLimitedRestart is row (a2): the restart of a child that starts through the helper, compared with a plain
// child on the same follower.
func (l *lab) rowLimitedRestart(ctx context.Context) error {
	if err := l.ensureClusters(ctx, gossip.DefaultProfile); err != nil {
		return err
	}
	s, err := l.cluster.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	_, follower := l.cluster.leaderAndFollower(s)
	text, _ := buildTreeFile("limited", l.argv, 2, follower.name)
	if err := l.cluster.applyAndWait(ctx, "limited", strings.Replace(text, "run: [", "ulimits: {nofile: 1024}, run: [", 1)); err != nil {
		return err
	}
	limited, plain := &restartMethod{name: "limited/c0"}, &restartMethod{name: "limited/c1"}
	if err := l.timeRestartsInTurns(ctx, restartCount, plain, limited); err != nil {
		return err
	}
	const cause = "The child starts through a helper, and nearly all of the extra time goes to starting the helper's Go runtime."
	l.addResult(Result{
		Row: "a2", What: "crash → main(), child with ulimits", Unit: "ms", Floor: "a plain child on the same follower",
		Bare: summarize(plain.samples), Ours: summarize(limited.samples), goal: goal{stat: byMedian, maxRatio: nearFloor, cause: cause},
	})
	return l.cluster.deleteTree(ctx, "limited")
}
