package supervisor

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about children that the kernel has killed for lack of memory. At its own limit, that
// is a crash with a cause of its own. If the machine was full, the child may only have been the
// largest one there: it restarts with its group as after a crash, and nothing is charged.

// leastOOMWait keeps restarts that no budget bounds from becoming a busy loop.
const leastOOMWait = time.Second

// restartUncharged restarts or moves n, whose machine was out of memory. Such ends are not in its
// window, so for its back-off and for move_after they are counted in its history.
func (t *Tree) restartUncharged(n *node, cause tree.Cause, elsewhere bool) {
	policy := n.parent.policy
	earlier, here := 0, 0
	for _, d := range t.decisions(n, nil) {
		if d.Cause.Kind != tree.CauseOOM || d.Time+d.Delay < t.at.Time-policy.MaxSeconds {
			continue
		}
		if earlier += d.Times(); d.Node == n.life.Node {
			here += d.Times()
		}
	}
	elsewhere = elsewhere || n.spec.MoveAfter > 0 && here+1 >= n.spec.MoveAfter
	t.restart(n, cause, t.prune(n), max(policy.Backoff.Duration(earlier), leastOOMWait), elsewhere, say("oom.uncharged"))
}

// startReason is why the next life of n starts. Only a child whose spec speaks of lack of memory
// hears of it: other programs may count on the usual reason.
func (n *node) startReason(cause tree.Cause, usual string) string {
	if cause.Kind == tree.CauseOOM && n.spec.KnowsOOM() {
		return string(tree.CauseOOM)
	}
	return usual
}
