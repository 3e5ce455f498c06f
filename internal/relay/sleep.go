package relay

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// This file finds the runs that have no clients, and notices the clients of sleepers.
//
// A run falls asleep in three steps:
//
//  1. Each relay of the node reports the run as idle. Its gate stays open, and a client withdraws that report.
//  2. The agent begins a round (Run.IdleRound). A relay for which the run is still idle closes the gate, under the lock that
//     admits clients. So a client either keeps the run awake, or waits for its next process.
//  3. If all relays have closed the gate in this round, the agent stops the process. Otherwise it ends the round.
//
// A client that waits keeps asking the gate, and each attempt marks the sleeper as wanted. So no wake can be lost.

// idleWatch is the part of a run that finds out when it is idle. It is guarded by relay.mu.
type idleWatch struct {
	// watchedSince is when the run began to be up with its Idleness. usedAt is when its last client left.
	watchedSince, usedAt time.Time
	// timer is nil unless it is running. Clients do not reset it, so it may fire early.
	timer  *time.Timer
	isIdle bool
}

// sleepers is guarded by relay.mu.
type sleepers struct {
	byPath map[string]Sleeper
	wanted map[string]bool // by path
}

// isClosedForSleep reports whether the gate has closed in the current round.
func (x *run) isClosedForSleep() bool { return x.idle.isIdle && x.IdleRound != 0 }

// updateIdleWatch is called when x has got a new Run in place of previous. The caller holds mu.
func (r *relay) updateIdleWatch(x *run, previous *Run) {
	if x.idle.isIdle && x.IdleRound != previous.IdleRound {
		r.reportChanged.fire()
	}
	if x.Up == previous.Up && x.Shut == previous.Shut && x.Idleness == previous.Idleness {
		return
	}
	r.resetIdleWatch(x)
	x.idle.watchedSince = time.Now()
	r.checkIdle(x)
}

// resetIdleWatch stops the timer of x, and withdraws the report that x is idle. The caller holds mu.
func (r *relay) resetIdleWatch(x *run) {
	if x.idle.timer != nil {
		x.idle.timer.Stop()
		x.idle.timer = nil
	}
	r.markBusy(x)
}

// markBusy withdraws the report that x is idle. The caller holds mu.
func (r *relay) markBusy(x *run) {
	if x.idle.isIdle {
		x.idle.isIdle = false
		r.reportChanged.fire()
	}
}

// checkIdle reports x as idle if it is, or starts the timer for the next check. It does nothing while x has a connection,
// because the end of each connection calls it. The caller holds mu.
func (r *relay) checkIdle(x *run) {
	w := &x.idle
	if x.Idleness.After == 0 || !x.Up || x.Shut || len(x.entered) > 0 || w.isIdle || w.timer != nil || r.runs[x.Path] != x {
		return
	}
	since := w.usedAt
	if !x.Idleness.SkipsFirstPeriod && w.watchedSince.After(since) {
		since = w.watchedSince
	}
	left := time.Until(since.Add(x.Idleness.After))
	if left <= 0 {
		w.isIdle = true
		r.reportChanged.fire()
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(left, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if w.timer == timer {
			w.timer = nil
			r.checkIdle(x)
		}
	})
	w.timer = timer
}

// listIdleRuns returns Report.Idle. The caller holds mu.
func (r *relay) listIdleRuns() (idle map[string]IdleRun) {
	for path, x := range r.runs {
		if !x.idle.isIdle {
			continue
		}
		if idle == nil {
			idle = make(map[string]IdleRun)
		}
		idle[path] = IdleRun{Epoch: x.Epoch, ClosedIn: x.IdleRound}
	}
	return idle
}

// mergeSleepers applies Update.Sleepers. The caller holds mu.
func (r *relay) mergeSleepers(in Sleepers) {
	s := &r.sleepers
	wanted := len(s.wanted)
	if in.IsComplete || s.byPath == nil {
		*s = sleepers{byPath: make(map[string]Sleeper), wanted: make(map[string]bool)}
	}
	for path, now := range in.ByPath {
		delete(s.wanted, path)
		if now == nil {
			delete(s.byPath, path)
		} else {
			s.byPath[path] = *now
		}
	}
	if len(s.wanted) != wanted {
		r.reportChanged.fire()
	}
}

// askSleeper answers a question for which no process is ready. A client wakes a sleeper, and must ask again, so the result
// is nil. A check gets a flow, because a sleeper serves. The caller holds mu.
func (r *relay) askSleeper(q question) *flow {
	s, isSleeper := r.sleepers.byPath[q.Path]
	switch {
	case !isSleeper, s.Fence != fence.Token{} && !r.holdsLease():
	case q.Check:
		return &flow{path: q.Path, fence: s.Fence, epoch: s.Epoch}
	case !r.sleepers.wanted[q.Path]:
		r.sleepers.wanted[q.Path] = true
		r.reportChanged.fire()
	}
	return nil
}

// listWanted returns Report.Wanted.
func (s *sleepers) listWanted() (wanted []tree.Ref) {
	for _, path := range slices.Sorted(maps.Keys(s.wanted)) {
		wanted = append(wanted, tree.Ref{Path: path, Epoch: s.byPath[path].Epoch})
	}
	return wanted
}

// sleepingBackendsOf returns the sleeper of this node that is behind a, if it has no process. An address has at most one
// instance that sleeps. The caller holds mu.
func (r *relay) sleepingBackendsOf(a *address) []link.Backend {
	for _, path := range []string{a.Path, a.Path + "/1"} {
		if _, isSleeper := r.sleepers.byPath[path]; isSleeper && r.runs[path] == nil {
			return []link.Backend{{Path: path, Node: r.node.ID}}
		}
	}
	return nil
}
