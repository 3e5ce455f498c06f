package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file keeps a crash loop from pushing its own cause out of a history. A decision that repeats
// an earlier decision is merged with it: see Decision.Count.

// foldWithin is the longest time between two equal decisions that are merged, not counting a back-off.
// Decisions that are further apart keep their own times.
const foldWithin = 10 * time.Minute

// foldFrom is the length from which a history is folded. A few crashes are listed one by one.
const foldFrom = HistoryLimit / 2

// foldHistory merges repeated decisions in a history whose last decision is new. It changes ds in place.
func foldHistory(ds []tree.Decision) []tree.Decision {
	if len(ds) < foldFrom && !slices.ContainsFunc(ds, func(d tree.Decision) bool { return d.Count > 0 }) {
		return ds
	}
	for size := 1; 2*size <= len(ds); size++ { // size is the length of a cycle, such as restart and up
		from, to, equal := len(ds)-2*size, len(ds)-size, 0
		for equal < size && isRepeatOf(&ds[to+equal], &ds[from+equal]) {
			equal++
		}
		if equal == size {
			for i := range size {
				mergeDecisions(&ds[to+i], &ds[from+i])
			}
			return foldHistory(slices.Delete(ds, from, to))
		}
	}
	if len(ds) > HistoryLimit {
		return dropOneDecision(ds)
	}
	return ds
}

// dropOneDecision shortens a history by one entry. If possible it merges two equal decisions, even
// though that loses their order. Otherwise it drops the oldest decision, except for the failure that
// began the last series of failures.
func dropOneDecision(ds []tree.Decision) []tree.Decision {
	for later := 1; later < len(ds); later++ {
		for i := range later {
			if isRepeatOf(&ds[later], &ds[i]) {
				mergeDecisions(&ds[later], &ds[i])
				return slices.Delete(ds, i, i+1)
			}
		}
	}
	if isFirstFailure(ds[0]) && !slices.ContainsFunc(ds[1:], isFirstFailure) {
		return slices.Delete(ds, 1, 2)
	}
	return ds[1:]
}

// isFirstFailure reports whether d added a restart to an empty window.
func isFirstFailure(d tree.Decision) bool { return d.Before.Used == 0 && d.After.Used > 0 }

// isRepeatOf reports whether d says the same as an earlier decision, and came soon after it.
func isRepeatOf(d, earlier *tree.Decision) bool {
	within := foldWithin
	if d.Cause.Kind == tree.CauseOOM { // restartAfterMachineOOM counts these decisions within one period
		within = d.Before.Period
	}
	return d.FirstTime()-earlier.Time-earlier.Delay <= within && saysSameAs(d, earlier)
}

// saysSameAs reports whether two decisions have the same content. It ignores the sentences of confirmed
// starts, which differ only in the pid.
func saysSameAs(d, earlier *tree.Decision) bool {
	return d.Verdict == earlier.Verdict && d.Cause == earlier.Cause && d.Node == earlier.Node &&
		(d.Sentence == earlier.Sentence || d.Verdict == tree.VerdictUp)
}

// mergeDecisions makes d stand for the earlier decision too.
func mergeDecisions(d, earlier *tree.Decision) {
	d.Count, d.First = d.Times()+earlier.Times(), min(d.FirstTime(), earlier.FirstTime())
	if d.After.Used > d.Before.Used {
		d.Before.Used = min(d.Before.Used, earlier.Before.Used)
	}
}
