package core

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about retries with a growing delay (RetryMax of a child or of the tree). Once a child has exceeded its
// restart limit, each further failure doubles the delay, even though its restart window empties meanwhile. The series
// ends when the child stays up, or when an operator or a change restarts it.
//
// The usual reason for such failures is that another child is down. So the leader watches the addresses that the child
// uses, and proposes a Retry when one of them serves again. It also watches the children that the child
// starts after. A server may be up before it accepts requests, so such an early retry does not lengthen the wait if it fails.

// retries keeps the series of retries. The latest retry of a child is in its restartState.
type retries struct {
	*basics

	retrying map[*node]bool // the children that have a series; derived
}

// useSlack is how long before a failure a used child may have come up, and still count as news for the child that
// failed. That child may have tried to connect a moment too early.
const useSlack = 10 * time.Second

// minDelayAfterEarlyRetry is how long a child waits if its early retry fails after the time that was planned.
const minDelayAfterEarlyRetry = time.Second

// retry is the latest retry of a series. It is replaced, never modified.
type retry struct {
	// At is when the retry starts, after waiting for Delay.
	At    time.Duration `json:"at"`
	Delay time.Duration `json:"delay"`
	// UpAfter is Retrying.UpAfter.
	UpAfter time.Duration `json:"up_after,omitempty"`
	// Planned is set for an early retry. It is when the retry would have started otherwise.
	Planned time.Duration `json:"planned,omitempty" level:"7"`
}

func (r *retry) isEarly() bool { return r != nil && r.Planned != 0 }

func (n *node) latestRetry() *retry { return n.readRestartState().retry }

func (rt *retries) setRetry(n *node, r *retry) {
	if r == n.latestRetry() {
		return
	}
	n.mutableRestartState().retry = r
	setMember(&rt.retrying, n, r != nil)
	rt.changes.markChanged(n)
}

// forgetRetry drops the retry of a child that leaves the spec, without marking it as changed.
func (rt *retries) forgetRetry(n *node) {
	if n.restarts != nil {
		n.restarts.retry = nil
	}
	delete(rt.retrying, n)
}

// isRetryingAt reports whether a failure of n at the time now belongs to a series of retries. To end the series, a
// worker must stay up for the period of its restart limit. A supervisor needs time to give up again, so it must last
// for the longest delay.
func (n *node) isRetryingAt(now, longest time.Duration) bool {
	r, stable := n.latestRetry(), longest
	if n.isWorker() {
		stable = n.parent.policy.MaxSeconds
	}
	return r != nil && longest > 0 && now < r.At+stable
}

// retryDelayAt returns how long n would wait for a retry if it failed at the time now.
func (n *node) retryDelayAt(now, first, longest time.Duration) time.Duration {
	if !n.isRetryingAt(now, longest) {
		return first
	}
	r := n.latestRetry()
	if r.isEarly() {
		return max(minDelayAfterEarlyRetry, min(r.Planned-now, r.Delay).Round(time.Millisecond))
	}
	return max(first, min(r.Delay, longest/2)*2)
}

// continuesRetries reports whether the failure of n belongs to a series of retries, and ends the series otherwise.
func (rt *retries) continuesRetries(n *node, longest time.Duration) bool {
	if !n.isRetryingAt(rt.at.Time, longest) {
		rt.setRetry(n, nil)
	}
	return n.latestRetry() != nil
}

// planRetry returns how long n waits for its next retry, and notes that retry if the delays grow.
func (rt *retries) planRetry(n *node, first, longest time.Duration) time.Duration {
	wait := n.retryDelayAt(rt.at.Time, first, longest)
	next := retry{At: rt.at.Time + wait, Delay: wait, UpAfter: max(0, rt.at.Time-useSlack)}
	if rt.continuesRetries(n, longest) {
		next.UpAfter = max(next.UpAfter, min(n.latestRetry().At, rt.at.Time))
	}
	if latest := n.latestRetry(); latest.isEarly() {
		next.Delay = latest.Delay // the delay doubles only if the planned retry fails too
	}
	if longest > 0 {
		rt.setRetry(n, &next)
	}
	return wait
}

// longestRetryDelay returns the RetryMax of the child n, or 0 if it has none.
func (n *node) longestRetryDelay() time.Duration {
	if x := n.spec.OnExhausted; x != nil {
		return x.RetryMax
	}
	return 0
}

// waitsForRetry reports whether n has a retry planned, and none of its workers has been started for it yet.
func (rt *retries) waitsForRetry(n *node) bool {
	r := n.latestRetry()
	switch {
	case r == nil || n.effectivePause() != nil:
		return false
	case n == rt.nodes.root:
		return rt.nodes.failed
	}
	return slices.ContainsFunc(n.workersInSubtree(), func(w *node) bool { return w.isDelayedFor(r) })
}

// isDelayedFor reports whether the start of the worker n waits for the retry r.
func (n *node) isDelayedFor(r *retry) bool {
	l, earliest := &n.life, r.At-r.Delay/2 // the Pace shortens a delay a little
	return l.Delayed && !l.Spawned && l.NotBefore >= earliest && (l.Phase == tree.PhaseStarting || l.Phase == tree.PhasePending)
}

// Retrying lists the children, and the tree itself, that wait for a retry with a growing delay, in start order.
func (t *Tree) Retrying() (all []tree.Retrying) {
	for _, n := range slices.SortedFunc(maps.Keys(t.retries.retrying), compareStartOrder) {
		if !t.retries.waitsForRetry(n) {
			continue
		}
		r := tree.Retrying{Path: n.path, At: n.latestRetry().At, UpAfter: n.latestRetry().UpAfter}
		for _, w := range n.workersInSubtree() {
			r.Uses = append(r.Uses, w.spec.Program.Used()...)
		}
		r.Uses = append(r.Uses, t.startOrder.listServersBefore(n)...)
		slices.Sort(r.Uses)
		r.Uses = slices.Compact(r.Uses)
		all = append(all, r)
	}
	return all
}

// listServersBefore returns the paths of the children that n starts after, directly or not. It leaves out migrations, which
// serve nobody while they run. The children below a supervisor start only after each other, so it has no such servers.
func (so *startOrder) listServersBefore(n *node) (paths []string) {
	if n.parent == nil {
		return nil
	}
	todo := []*node{n.childInSpec()}
	for i := 0; i < min(len(todo), maxPredecessors); i++ {
		for _, on := range todo[i].startConditions() {
			sibling := so.nodes.siblingOf(todo[i], on.ID)
			if sibling == nil || slices.Contains(todo, sibling) {
				continue
			}
			todo = append(todo, sibling)
			if !so.finishers[sibling] {
				paths = append(paths, sibling.path)
			}
		}
	}
	return paths
}

// plannedRetryTime returns when the retry that n waits for starts. The Pace may have moved that time.
func (n *node) plannedRetryTime() time.Duration {
	for _, w := range n.workersInSubtree() {
		if w.isDelayedFor(n.latestRetry()) {
			return w.life.NotBefore
		}
	}
	return n.latestRetry().At
}

// onRetry starts a child that waits for a retry at once.
func (sv *supervision) onRetry(in tree.Retry) error {
	n := sv.nodes.byPath[in.Path]
	if n == nil || !sv.retries.waitsForRetry(n) || n.latestRetry().At <= sv.at.Time {
		return tree.ErrStale
	}
	early := retry{At: sv.at.Time, Delay: n.latestRetry().Delay, UpAfter: sv.at.Time, Planned: n.plannedRetryTime()}
	sv.retries.setRetry(n, &early)
	cause := tree.Cause{Kind: tree.CauseRetry, Detail: string(newMessage("retry.used", plainText(in.Use)))}
	if n == sv.nodes.root {
		sv.nodes.failed = false
		sv.startSubtree(n, false, cause)
		return nil
	}
	r := startOptions{stay: true, reason: string(tree.CauseRetry)}
	if n.isWorker() {
		sv.startNextLife(n, r)
		sv.journal.recordDecision(n, tree.VerdictStart, cause, newMessage("starts"))
	} else {
		sv.restartSupervisor(n, r, cause)
	}
	sv.restartSiblings(n)
	return nil
}

// endsRetries reports whether a life that starts for this reason ends a series of retries.
func endsRetries(reason string) bool {
	switch tree.CauseKind(reason) {
	case tree.CauseOperator, tree.CauseUpdate, tree.CauseRevert, tree.CauseFiles:
		return true
	}
	return false
}
