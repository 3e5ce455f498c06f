package bench

import (
	"context"
	"fmt"
	"strings"

	"github.com/selfware/selfware/gossip"
)

// rowLimitedRestart is row (a2): the restart of children that start through the helper, compared with a plain
// child on the same follower.
func (l *lab) rowLimitedRestart(ctx context.Context) error {
	if err := l.ensureClusters(ctx, gossip.LAN); err != nil {
		return err
	}
	s, err := l.cluster.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	_, follower := l.cluster.leaderAndFollower(s)
	trees := []string{"plain", "limited", "sandboxed"}
	keys := []string{"", "ulimits: {nofile: 1024}, ", fmt.Sprintf("writes: [%q], ", l.dir)}
	var methods []*restartMethod
	for i, name := range trees {
		text, paths := buildTreeFile(name, l.argv, 1, follower.name)
		if err := l.cluster.applyAndWait(ctx, name, strings.Replace(text, "run: [", keys[i]+"run: [", 1)); err != nil {
			return err
		}
		methods = append(methods, &restartMethod{name: paths[0]})
	}
	if err := l.timeRestartsInTurns(ctx, restartCount, methods...); err != nil {
		return err
	}
	for i, key := range []string{"ulimits", "writes"} {
		l.addResult(Result{
			Row: "a2", What: "crash → main(), child with " + key, Unit: "ms", Floor: "a plain child on the same follower",
			Bare: summarize(methods[0].samples), Ours: summarize(methods[i+1].samples), goal: goal{stat: byMedian, maxRatio: 1.5},
		})
	}
	return l.deleteTrees(ctx, trees...)
}
