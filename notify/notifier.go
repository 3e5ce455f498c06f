package notify

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/view"
)

const (
	lookEvery = 2 * time.Second
	// standInAfter is longer than an election takes, in every profile.
	standInAfter = 15 * time.Second
)

// Cluster is what one node knows.
type Cluster interface {
	// Leader tells whether it knows a leader. term is 0 unless it leads itself.
	Leader() (known bool, term uint64)
	// StandsIn tells whether it is the voter that speaks for those that reach each other without a leader.
	StandsIn() bool
	Setting() Setting
	// Overview has no output of programs.
	Overview(context.Context) view.Overview
	// Save replicates the outbox of a setting.
	Save(ctx context.Context, version uint64, outbox string) error
}

// Setting is the receiver as the state has it.
type Setting struct {
	Version        uint64 // 0: there is none
	Format, Outbox string
	Post           func(context.Context, []Alert, time.Time) error
}

// Notifier runs on every node, and posts when that is the node's duty.
type Notifier struct {
	Cluster Cluster
	Own     *Outbox // on the disk of the node, for the lack of a leader
	Log     *slog.Logger

	Sent, Failed atomic.Uint64
	lastError    atomic.Value

	led           time.Time // when a leader was last known
	shared        *Outbox   // of the state, as of term and version
	term, version uint64
}

// LastError says why the last post has failed; empty if it has not.
func (n *Notifier) LastError() string {
	why, _ := n.lastError.Load().(string)
	return why
}

// Run works until ctx ends.
func (n *Notifier) Run(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			n.look(ctx, time.Now())
		}
	}
}

func (n *Notifier) look(ctx context.Context, now time.Time) {
	known, term := n.Cluster.Leader()
	if known || n.led.IsZero() {
		n.led = now
	}
	standsIn := now.Sub(n.led) >= standInAfter && n.Cluster.StandsIn()
	if term == 0 && !standsIn {
		if n.shared = nil; n.Own.Empty() {
			return
		}
	}
	set := n.Cluster.Setting()
	if set.Version == 0 {
		if known { // a later receiver is not told of an end that is long past
			n.Own.Update(nil, true, now)
			n.Own.Flush("", now, func([]Alert) error { return nil })
		}
		return
	}
	post := func(alerts []Alert) error { return n.note(set.Post(ctx, alerts, now)) }
	if known {
		n.Own.Update(nil, true, now)
	} else if standsIn {
		n.Own.Update(aboutQuorum(n.Cluster.Overview(ctx), true), true, now)
	}
	n.Own.Flush(set.Format, now, post)
	switch {
	case term != 0:
		o := n.Cluster.Overview(ctx)
		n.open(ctx, set, term).Update(aboutQuorum(o, false), o.Act <= len(o.Problems), now)
		n.shared.Flush(set.Format, now, post)
	case standsIn && set.Format == Alertmanager: // it would take silence for the end of all other problems
		n.open(ctx, set, 0).Flush(set.Format, now, post)
	}
}

func aboutQuorum(o view.Overview, is bool) []view.Problem {
	return slices.DeleteFunc(slices.Clone(o.Problems), func(p view.Problem) bool { return (p.Kind == view.NoQuorum) != is })
}

// open reads the outbox of the state once for each term and receiver.
func (n *Notifier) open(ctx context.Context, set Setting, term uint64) *Outbox {
	if n.shared == nil || n.term != term || n.version != set.Version {
		n.shared = Open(set.Outbox, func(text string) error {
			ctx, cancel := context.WithTimeout(ctx, postTimeout)
			defer cancel()
			return n.Cluster.Save(ctx, set.Version, text)
		})
		n.term, n.version = term, set.Version
		n.lastError.Store("")
	}
	return n.shared
}

func (n *Notifier) note(err error) error {
	if err == nil {
		n.Sent.Add(1)
		n.lastError.Store("")
		return nil
	}
	n.Failed.Add(1)
	n.lastError.Store(err.Error())
	n.Log.Warn("a notification is not delivered yet", "why", err)
	return err
}
