package agent

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// A node that has lost the leader may restart its children itself. For that, an order may bring a
// budget of restarts (LocalBudget). After Config.Alone without a settled session, planDisconnected
// answers the end of a life with another process of the same life, within this budget.
//
// The leader may have received the end of that life before the connection was lost, and have
// answered it itself. Then it has started another life, perhaps elsewhere. So a node restarts only
// if the leader's answer can be nothing else than a restart on this node. When the connection is
// back, the orders of the leader name its new life. This one is stopped before that starts, and the
// supervisor counts both as one restart.
//
// After it was disconnected, a node reports its own restarts before anything that followed.
// Up.Obeyed tells the leader that it has reported all of them.

// localRestarts counts the restarts of a life without a leader.
type localRestarts struct {
	count int
	at    []time.Time // of those that are within the period of the budget, oldest first
	row   int         // how many in a row
}

// ages returns how long ago the restarts in the period were.
func (l *localRestarts) ages(now time.Time) []time.Duration {
	ages := make([]time.Duration, len(l.at))
	for i, at := range l.at {
		ages[i] = now.Sub(at)
	}
	return ages
}

// next counts a restart.
func (l *localRestarts) next(b *tree.LocalBudget, row int, now time.Time) {
	recent := b.Recent(l.ages(now))
	l.at = append(l.at[len(l.at)-len(recent):], now)
	l.count, l.row = l.count+1, row
}

// planDisconnected decides whether a disconnected node restarts a child that has ended, or when to
// look again.
func planDisconnected(c *child, now time.Time) (acts []action, wake time.Time) {
	o := c.order(c.newest())
	if o == nil || o.halt || o.local == nil {
		return nil, wake
	}
	for i := range c.lives {
		if c.lives[i].phase != ended {
			return nil, wake
		}
	}
	l := c.life(o.epoch)
	if l == nil || !l.pending || l.unknown || l.stopping || l.exit.Fatal || o.local.Transient && l.normal() {
		return nil, wake
	}
	if l.exit.Type == tree.EventFenced {
		return nil, wake // it could not run here now
	}
	if said, _ := o.exits.Ruling(&l.exit); said != "" {
		return nil, wake // its exit rules demand something else than a restart
	}
	if l.exitSent && (l.exit.Unfit || l.exit.OOM == tree.OOMMachine || !o.local.Sure(l.local.count)) {
		return nil, wake // the leader may have moved the child
	}
	backoff, _, wait := o.local.Next(l.local.ages(now), l.local.row, now.Sub(o.since))
	if wait > 0 {
		return nil, now.Add(wait)
	}
	if due := l.endedAt.Add(backoff); now.Before(due) {
		return nil, due
	}
	return []action{{doRestart, o.epoch, "no leader answers its end"}}, wake
}

// normal tells whether the life exited with code 0.
func (l *life) normal() bool {
	return l.exit.Type == tree.EventExited && l.exit.Reason == tree.ExitNormal
}

// restartLocally starts another process for a life that has ended. One event reports it, and
// replaces all events of this life that are not acknowledged.
func (a *Agent) restartLocally(e *entry, ref tree.Ref) {
	now := time.Now()
	o, l := e.order(ref.Epoch), e.life(ref.Epoch)
	_, row, _ := o.local.Next(l.local.ages(now), l.local.row, now.Sub(o.since))
	l.local.next(o.local, row, now)
	a.log.Warn("restarting without a leader", "path", ref.Path, "epoch", ref.Epoch, "restart", l.local.count, "because", l.exit.Detail)
	a.out.drop(ref)
	a.out.addAt(tree.ChildEvent{
		Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventRestarted, Restarts: l.local.count, Detail: l.exit.Detail,
	}, l.local.at)
	l.phase, l.pid, l.pending, l.exitSent, l.exit = starting, 0, false, false, tree.ChildEvent{}
	how := *o
	how.reason, how.attempt = string(tree.CauseAutonomy), o.attempt+l.local.count
	a.launch(e, l, ref, &how)
}

// AllReported reports whether the leader has acknowledged every restart that this agent made while it
// was disconnected. Call it only after Run has returned. If it is true, add this start to
// Config.Reported of the next agent, so that the cluster reserves no restarts for this one.
func (a *Agent) AllReported() bool {
	return !slices.ContainsFunc(a.out.items, func(it item) bool { return it.Type == tree.EventRestarted })
}

// markSent notes which exits are sent to the leader.
func (a *Agent) markSent(events []tree.ChildEvent) {
	for i := range events {
		if e := a.table.children[events[i].Path]; e != nil {
			if l := e.life(events[i].Epoch); l != nil && l.phase == ended {
				l.exitSent = true
			}
		}
	}
}

// isDisconnected tells whether there was no settled session for Config.Alone.
func (a *Agent) isDisconnected(now time.Time) bool {
	return a.cfg.Alone > 0 && !a.settled() && !now.Before(a.lastSettled.Add(a.cfg.Alone))
}

func (a *Agent) settled() bool { return a.ses != nil && a.ses.settled }

// checkDisconnected plans all children again when the node becomes disconnected.
func (a *Agent) checkDisconnected(now time.Time) {
	was := a.disconnected
	if a.disconnected = a.isDisconnected(now); a.disconnected && !was {
		a.log.Warn("no leader: restarting children within their local budgets", "for", now.Sub(a.lastSettled))
		a.table.touchAll()
	}
}

// earlier returns the earlier of two times. Zero means none.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
