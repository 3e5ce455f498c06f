package simulate

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// A node that has had no leader for Times.Alone restarts children by itself, up to the restart limit
// that came with their orders. tree.LocalBudget decides which restarts are allowed. This file decides
// when to call it, as package agent does on a real node.

// localRestarts are the restarts of one run of a child while its node had no leader.
type localRestarts struct {
	epoch        tree.Epoch
	ended        time.Duration // when its last process ended
	exitReported bool          // a leader may have received the event for that exit
	count        int           // number of restarts without a leader
	consecutive  int           // how many of these restarts were consecutive
	at           []time.Duration
	wake         time.Duration // when to check again
}

// restartAges returns how long ago each restart without a leader was made.
func (l *localRestarts) restartAges(now time.Duration) []time.Duration {
	ages := make([]time.Duration, len(l.at))
	for i, at := range l.at {
		ages[i] = now - at
	}
	return ages
}

// recordBudgetTime records when the node received the local restart limit that comes with an order.
func (h *host) recordBudgetTime(o tree.Order) {
	was := h.orders[o.Path]
	same := was.Epoch == o.Epoch && (was.Local == o.Local || was.Local != nil && o.Local != nil && *was.Local == *o.Local)
	if !same {
		h.budgetSince[o.Path] = h.w.now
	}
}

// isDisconnected reports whether the node has had no leader for Times.Alone.
func (h *host) isDisconnected() bool {
	return h.hasPower() && !h.hasSession && h.w.now >= h.sessionEndedAt+h.w.times.Alone
}

// restartAllLocally restarts the children that have exited, if the node is disconnected.
func (h *host) restartAllLocally() {
	if !h.isDisconnected() {
		return
	}
	for _, path := range slices.Sorted(maps.Keys(h.orders)) {
		h.restartLocally(path)
	}
}

// plainCrash is how a crash looks in a simulation.
var plainCrash = tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 1}

// restartLocally starts another process for a run that has exited, now or as soon as that is allowed.
func (h *host) restartLocally(path string) {
	o, l := h.orders[path], h.lives[path]
	switch {
	case o.Local == nil || o.Action != tree.Run || h.procs[path] != nil || l == nil || l.epoch != o.Epoch:
		return // a local restart is not allowed, or there is nothing to restart
	case l.exitReported && !o.Local.Sure(l.count):
		return // a leader may have moved the child
	}
	if said, _ := o.Exits.Ruling(&plainCrash); said != "" {
		return // an exit rule applies, and only a leader can follow it
	}
	backoff, row, wait := o.Local.Next(l.restartAges(h.w.now), l.consecutive, h.w.now-h.budgetSince[path])
	if due := max(h.w.now+wait, l.ended+backoff); due > h.w.now {
		h.scheduleLocalRestart(path, l, due)
		return
	}
	l.at = append(slices.Clone(l.at[len(l.at)-len(o.Local.Recent(l.restartAges(h.w.now))):]), h.w.now)
	l.count, l.consecutive = l.count+1, row
	h.outbox = slices.DeleteFunc(slices.Clone(h.outbox), func(ev tree.ChildEvent) bool { return ev.Path == path && ev.Epoch == o.Epoch })
	h.w.addEvent(Event{Kind: KindNode, Node: h.id, Path: path, Text: path + " is restarted on " + h.id + " without a leader"})
	h.reportEvent(tree.ChildEvent{Path: path, Epoch: o.Epoch, Type: tree.EventRestarted, Detail: "exit code 1"})
	h.startProcess(o)
}

// scheduleLocalRestart calls restartLocally at the time due, unless a call is already scheduled by then.
func (h *host) scheduleLocalRestart(path string, l *localRestarts, due time.Duration) {
	if l.wake > h.w.now && l.wake <= due {
		return
	}
	l.wake = due
	h.w.scheduleAt(due, func() {
		if h.lives[path] == l && h.isDisconnected() {
			h.restartLocally(path)
		}
	})
}

// eventsToReport returns the events that the node reports now, with the ages of its local restarts.
func (h *host) eventsToReport() []tree.ChildEvent {
	events := slices.Clone(h.outbox)
	for i := range events {
		ev := &events[i]
		l := h.lives[ev.Path]
		switch {
		case l == nil || l.epoch != ev.Epoch:
		case ev.Type == tree.EventRestarted:
			ev.Ages = l.restartAges(h.w.now)
		case ev.Type == tree.EventExited:
			l.exitReported = true
		}
	}
	return events
}
