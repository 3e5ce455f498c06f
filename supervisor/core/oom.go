package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about children that the kernel has killed for lack of memory. If the child reached its
// own memory limit, that is a crash with the cause CauseOOM. If the machine ran out of memory, the child
// may only have been the largest process there. It then restarts with its group as after a crash, but
// the restart does not count.

// minOOMDelay keeps these restarts, which have no restart limit, from becoming a busy loop.
const minOOMDelay = time.Second

// restartAfterMachineOOM restarts or moves n, whose machine was out of memory. Such restarts are not in
// n's window, so the back-off and move_after use the count from n's history instead.
func (sv *supervision) restartAfterMachineOOM(n *node, cause tree.Cause, elsewhere bool) {
	policy := n.parent.policy
	earlier, here := 0, 0
	for _, d := range sv.journal.appendHistory(n, nil) {
		if d.Cause.Kind != tree.CauseOOM || d.Time+d.Delay < sv.at.Time-policy.MaxSeconds {
			continue
		}
		earlier += d.Times()
		if d.Node == n.life.Node {
			here += d.Times()
		}
	}
	elsewhere = elsewhere || n.spec.MoveAfter > 0 && here+1 >= n.spec.MoveAfter
	sv.restartAfterDelay(n, cause, sv.reservations.pruneWindow(n), max(policy.Backoff.Duration(earlier), minOOMDelay), elsewhere, newMessage("oom.uncharged"))
}

// startReason returns SELFWARE_START_REASON for the next life of n. Only a child with limits or an exit
// rule for oom gets the reason "oom", since other programs may rely on the usual reason.
func (n *node) startReason(cause tree.Cause, usual string) string {
	if cause.Kind == tree.CauseOOM && n.spec.KnowsOOM() {
		return string(tree.CauseOOM)
	}
	return usual
}
