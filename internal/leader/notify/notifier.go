package notify

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/view"
)

const (
	checkInterval = 2 * time.Second
	// standInAfter is how long there must be no leader before a voter reports that. It is longer than an
	// election takes in any profile.
	standInAfter = 15 * time.Second
)

// Cluster is one node's view of the cluster.
type Cluster interface {
	// Leader reports whether the node knows a leader. term is 0 unless the node is the leader itself.
	Leader() (known bool, term uint64)
	// StandsIn reports whether this node is the voter that posts on behalf of the voters that can reach
	// each other but have no leader.
	StandsIn() bool
	Setting() Setting
	// Overview returns the current problems, without any output of programs.
	Overview(context.Context) view.Overview
	// Save stores the outbox in the replicated state, for the given version of the Setting.
	Save(ctx context.Context, version uint64, outbox string) error
}

// Setting is the configured receiver, as stored in the replicated state.
type Setting struct {
	Version        uint64 // 0 if no receiver is configured
	Format, Outbox string
	Post           func(context.Context, []Alert, time.Time) error
}

// Notifier runs on every node. It posts alerts while its node is the leader, or stands in for a missing
// leader.
type Notifier struct {
	Cluster Cluster
	Own     *Outbox // stored on the node's disk; for the alert that there is no leader
	Log     *slog.Logger

	Sent, Failed atomic.Uint64
	failure      atomic.Pointer[failure]

	leaderLastSeen time.Time
	shared         *Outbox // the replicated outbox, as loaded for term and version
	term, version  uint64
}

// failure says since when posts have been failing, and why the latest has failed.
type failure struct {
	since time.Time
	why   string
}

// LastError returns why the last post failed, or why the receiver rejects an alert that still waits. Otherwise it returns "".
func (n *Notifier) LastError() string {
	if f := n.failure.Load(); f != nil {
		return f.why
	}
	return ""
}

// FailingSince returns since when LastError has not been empty, or the zero time.
func (n *Notifier) FailingSince() time.Time {
	if f := n.failure.Load(); f != nil {
		return f.since
	}
	return time.Time{}
}

// ClearError forgets the failed posts, for example after the receiver has accepted a test message.
func (n *Notifier) ClearError() { n.failure.Store(nil) }

// Run checks for problems and posts alerts until ctx is canceled.
func (n *Notifier) Run(ctx context.Context) error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			n.checkAndPostAlerts(ctx, time.Now())
		}
	}
}

func (n *Notifier) checkAndPostAlerts(ctx context.Context, now time.Time) {
	known, term := n.Cluster.Leader()
	if known || n.leaderLastSeen.IsZero() {
		n.leaderLastSeen = now
	}
	standsIn := now.Sub(n.leaderLastSeen) >= standInAfter && n.Cluster.StandsIn()
	if term == 0 && !standsIn {
		n.shared = nil
		if n.Own.Empty() {
			n.ClearError()
			return
		}
	}
	set := n.Cluster.Setting()
	if set.Version == 0 {
		n.ClearError()
		if known { // discard the alerts, so that a later receiver does not get a stale resolution
			n.Own.Update(nil, true, now)
			n.Own.Flush("", now, func([]Alert) error { return nil })
		}
		return
	}
	if known {
		n.Own.Update(nil, true, now)
	} else if standsIn {
		n.Own.Update(filterProblems(n.Cluster.Overview(ctx), true), true, now)
	}
	n.flushOutbox(ctx, n.Own, set, now)
	switch {
	case term != 0:
		o := n.Cluster.Overview(ctx)
		n.sharedOutbox(ctx, set, term).Update(filterProblems(o, false), o.Act <= len(o.Problems), now)
		n.flushOutbox(ctx, n.shared, set, now)
	case standsIn && set.Format == Alertmanager: // without repeats, Alertmanager would resolve all other alerts
		n.flushOutbox(ctx, n.sharedOutbox(ctx, set, 0), set, now)
	}
}

// filterProblems returns only the NoQuorum problems if wantNoQuorum is true, and all other problems
// otherwise.
func filterProblems(o view.Overview, wantNoQuorum bool) []view.Problem {
	return slices.DeleteFunc(slices.Clone(o.Problems), func(p view.Problem) bool { return (p.Kind == view.NoQuorum) != wantNoQuorum })
}

// sharedOutbox returns the replicated outbox. It loads the outbox again when the term or the receiver
// has changed.
func (n *Notifier) sharedOutbox(ctx context.Context, set Setting, term uint64) *Outbox {
	if n.shared == nil || n.term != term || n.version != set.Version {
		n.shared = Open(set.Outbox, func(text string) error {
			ctx, cancel := context.WithTimeout(ctx, postTimeout)
			defer cancel()
			return n.Cluster.Save(ctx, set.Version, text)
		})
		n.term, n.version = term, set.Version
		n.ClearError()
	}
	return n.shared
}

// flushOutbox posts what is due in an outbox, and records the result.
func (n *Notifier) flushOutbox(ctx context.Context, o *Outbox, set Setting, now time.Time) {
	hasPosted, why := false, ""
	o.Flush(set.Format, now, func(alerts []Alert) error {
		err := set.Post(ctx, alerts, now)
		hasPosted, why = true, ""
		if err == nil {
			n.Sent.Add(1)
			return nil
		}
		why = err.Error()
		n.Failed.Add(1)
		n.Log.Warn("a notification is not delivered yet", "why", err)
		return err
	})
	switch why := cmp.Or(why, o.whyRejected()); {
	case why != "":
		n.failure.Store(&failure{cmp.Or(n.FailingSince(), now), why})
	case hasPosted:
		n.ClearError()
	}
}
