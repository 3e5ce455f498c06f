package core

import "github.com/selfware/selfware/tree"

// This file is about a worker that its node is stopping for a failed liveness check. A program that hangs may need its whole
// grace period to exit, and must not count as serving meanwhile. So its node reports it as not ready. The report replaces
// the result of a readiness check, and leads to a decision. What follows from the failure is still decided when the worker has
// exited.

// reportsUnhealthy reports whether ev says that the node is stopping a life for its health.
func reportsUnhealthy(ev *tree.ChildEvent) bool {
	hasProcess := ev.Type == tree.EventSpawned || ev.Type == tree.EventStarted
	return hasProcess && ev.Reason == tree.ExitTimeout && ev.NotReady != ""
}

// onUnhealthy records why the node of n is stopping it.
func (sv *supervision) onUnhealthy(n *node, ev tree.ChildEvent) error {
	l := n.life
	if !l.isStartingOrRunning() || l.Readiness != nil && l.Readiness.IsUnhealthy {
		return tree.ErrStale
	}
	next := readiness{NotReady: ev.NotReady, Since: sv.at.Time, IsUnhealthy: true}
	if l.Readiness != nil && !l.isServing() {
		next.Since = l.Readiness.Since
	}
	l.Readiness = &next
	sv.setLife(n, l)
	cause := tree.Cause{Kind: tree.CauseUnhealthy, Path: n.path, Detail: string(plainText(ev.NotReady))}
	sv.journal.recordDecision(n, tree.VerdictStop, cause, newMessage("stops.unhealthy"))
	return nil
}
