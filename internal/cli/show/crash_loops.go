package show

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// This file tells one crash from a loop whose runs last longer than Wait.Stable. After a crash, a worker must stay up for
// twice as long as the run that crashed.

// maxRecoveryTime limits how long a worker must stay up after a crash. A longer run also ends a row of crashes.
const maxRecoveryTime = 30 * time.Second

// runHistory is what the events say about the recent runs of a worker.
type runHistory struct {
	startedAt time.Time // when the current run was up, or else due to start, by the leader's clock; zero if it is not known
	crashes   int       // in a row
	lastCrash childFailure
	// needs is how long the worker must be up, counted from upSince.
	needs   time.Duration
	upSince time.Time
}

// recordRun updates the history of the worker that a decision is about.
func (t *settlingTree) recordRun(e apitype.Event) {
	d := e.Decision
	if !slices.Contains([]tree.Verdict{tree.VerdictStart, tree.VerdictUp, tree.VerdictRestart, tree.VerdictMove}, d.Verdict) {
		return
	}
	h, isEarlier := cmp.Or(t.runs[e.Path], new(runHistory)), e.Index < t.Index
	ran := min(e.At.Sub(h.startedAt), maxRecoveryTime)
	isReplaced := d.Cause.Kind == tree.CauseUpdate || d.Cause.Kind == tree.CauseRevert
	switch {
	case d.Verdict == tree.VerdictUp:
	case isCrash(d) && d.Cause.Kind != tree.CauseExit && t.minRecoveryTime() > 0:
		if ran == maxRecoveryTime {
			h.crashes = 0
		}
		h.crashes++
		h.lastCrash = childFailure{path: e.Path, node: t.lastNode[e.Path], cause: d.Cause.Detail}
		h.needs = max(t.minRecoveryTime(), min(2*ran, maxRecoveryTime).Round(time.Second))
		if isEarlier && h.crashes == 1 { // one earlier crash does not hold up a deploy
			h.needs = 0
		}
	case ran >= h.needs, isReplaced && h.crashes == 1: // a new program must still show that it has ended a loop
		h = new(runHistory)
	}
	h.startedAt, h.upSince = e.At.Add(d.Delay), time.Now()
	if isEarlier {
		h.upSince = h.startedAt
	}
	t.runs[e.Path] = h
}

func (w *Wait) minRecoveryTime() time.Duration { return max(w.Stable, w.StableAfterCrash) }

// findUnrecovered returns the history of a running worker that has not been up for long enough since its crash, or nil.
// When the time is over, a single crash only needs the shortest time.
func (t *settlingTree) findUnrecovered(timedOut bool) *runHistory {
	for _, ch := range t.tree.Children {
		h := t.runs[ch.Path]
		if h == nil || h.needs == 0 || t.workers[ch.Path].Status != tree.PhaseRunning {
			continue
		}
		isExcused := timedOut && h.crashes == 1 && time.Since(h.upSince) >= t.minRecoveryTime()
		if time.Since(h.upSince) < h.needs && !isExcused {
			return h
		}
	}
	return nil
}
