package agent

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// A node that has lost the leader may restart its children itself. For that, an order may include a
// local restart limit (LocalBudget). After Config.Alone without a settled session, planDisconnected
// responds to the end of a life with another process of the same life, within this limit.
//
// The leader may have received the end of that life before the connection was lost, and reacted to it by
// starting another life, perhaps on another node. So a node restarts a child only if the leader's
// reaction can only be a restart on this node. When the connection is back, the leader's orders name its
// new life. The locally restarted life is stopped before the new life starts, and the supervisor counts
// both as one restart.
//
// After it was disconnected, a node reports its own restarts before anything that followed. Up.Obeyed
// tells the leader that the node has reported all of them.

// localRestarts counts the restarts of a life without a leader.
type localRestarts struct {
	count int
	at    []time.Time // times of the restarts within the limit's period, oldest first
	row   int         // consecutive restarts
}

// agesAt returns how long before now each restart in the period happened.
func (l *localRestarts) agesAt(now time.Time) []time.Duration {
	ages := make([]time.Duration, len(l.at))
	for i, at := range l.at {
		ages[i] = now.Sub(at)
	}
	return ages
}

// recordRestart counts a restart, and forgets the restarts that have left the period.
func (l *localRestarts) recordRestart(b *tree.LocalBudget, row int, now time.Time) {
	recent := b.Recent(l.agesAt(now))
	l.at = append(l.at[len(l.at)-len(recent):], now)
	l.count++
	l.row = row
}

// planDisconnected decides whether a disconnected node restarts a child that has ended. wake is when to
// decide again.
func planDisconnected(c *child, now time.Time) (acts []action, wake time.Time) {
	o := c.findOrder(c.newestOrderedEpoch())
	if o == nil || o.halt || o.local == nil {
		return nil, wake
	}
	for i := range c.lives {
		if c.lives[i].phase != ended {
			return nil, wake
		}
	}
	l := c.findLife(o.epoch)
	if l == nil || !l.pending || l.unknown || l.stopping {
		return nil, wake
	}
	if l.exit.Fatal || o.local.Transient && l.exitedNormally() {
		return nil, wake
	}
	if l.exit.Type == tree.EventFenced {
		return nil, wake // it could not run here now
	}
	if said, _ := o.exits.Ruling(&l.exit); said != "" {
		return nil, wake // its exit rules demand something other than a restart
	}
	if l.exitSent && (l.exit.Unfit || l.exit.OOM == tree.OOMMachine || !o.local.Sure(l.local.count)) {
		return nil, wake // the leader may have moved the child
	}
	backoff, _, wait := o.local.Next(l.local.agesAt(now), l.local.row, now.Sub(o.since))
	if wait > 0 {
		return nil, now.Add(wait)
	}
	if due := l.endedAt.Add(backoff); now.Before(due) {
		return nil, due
	}
	return []action{{doRestart, o.epoch, "no leader answers its end"}}, wake
}

// exitedNormally reports whether the life exited with code 0.
func (l *life) exitedNormally() bool {
	return l.exit.Type == tree.EventExited && l.exit.Reason == tree.ExitNormal
}

// restartLocally starts another process for a life that has ended. One event reports it, and
// replaces all events of this life that are not acknowledged.
func (a *Agent) restartLocally(e *entry, ref tree.Ref) {
	now := time.Now()
	o, l := e.findOrder(ref.Epoch), e.findLife(ref.Epoch)
	_, row, _ := o.local.Next(l.local.agesAt(now), l.local.row, now.Sub(o.since))
	l.local.recordRestart(o.local, row, now)
	a.log.Warn("restarting without a leader", "path", ref.Path, "epoch", ref.Epoch, "restart", l.local.count, "because", l.exit.Detail)
	a.out.dropEventsOf(ref)
	a.out.addWithTimes(tree.ChildEvent{
		Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventRestarted, Restarts: l.local.count, Detail: l.exit.Detail,
	}, l.local.at)
	l.phase = starting
	l.pid = 0
	l.pending, l.exitSent = false, false
	l.exit = tree.ChildEvent{}
	how := *o
	how.reason, how.attempt = string(tree.CauseAutonomy), o.attempt+l.local.count
	a.launchProcess(e, l, ref, &how)
}

// AllReported reports whether the leader has acknowledged every restart that this agent made while it
// was disconnected. Call it only after Run has returned. If it is true, add this start to
// Config.Reported of the next agent, so that the cluster reserves no restarts for this one.
func (a *Agent) AllReported() bool {
	return !slices.ContainsFunc(a.out.items, func(it outboxItem) bool { return it.Type == tree.EventRestarted })
}

// markExitsSent records which exits are being sent to the leader.
func (a *Agent) markExitsSent(events []tree.ChildEvent) {
	for i := range events {
		if e := a.table.children[events[i].Path]; e != nil {
			if l := e.findLife(events[i].Epoch); l != nil && l.phase == ended {
				l.exitSent = true
			}
		}
	}
}

// isDisconnected reports whether there has been no settled session for Config.Alone.
func (a *Agent) isDisconnected(now time.Time) bool {
	return a.cfg.Alone > 0 && !a.hasSettledSession() && !now.Before(a.lastSettled.Add(a.cfg.Alone))
}

func (a *Agent) hasSettledSession() bool { return a.ses != nil && a.ses.settled }

// checkDisconnected plans all children again when the node becomes disconnected.
func (a *Agent) checkDisconnected(now time.Time) {
	was := a.disconnected
	a.disconnected = a.isDisconnected(now)
	if a.disconnected && !was {
		a.log.Warn("no leader: restarting children within their local restart limits", "for", now.Sub(a.lastSettled))
		a.table.markAllDirty()
	}
}

// earlierTime returns the earlier of two times. A zero time means none.
func earlierTime(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
