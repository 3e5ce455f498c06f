package supervisor

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file keeps a crash loop from pushing its own cause out of a history. From level 1 on, a
// decision that repeats an earlier one takes it in: see Decision.Count.

// foldWithin is how far apart equal decisions may be, besides a back-off, and still be folded.
// Rarer ones keep their dates.
const foldWithin = 10 * time.Minute

// foldFrom is the length from which a history is folded. A few crashes are listed one by one.
const foldFrom = HistoryLimit / 2

// fold shortens a history whose last decision is new, in place.
func fold(ds []tree.Decision) []tree.Decision {
	if len(ds) < foldFrom && !slices.ContainsFunc(ds, func(d tree.Decision) bool { return d.Count > 0 }) {
		return ds
	}
	for size := 1; 2*size <= len(ds); size++ { // of a cycle, such as restart and up
		from, to, equal := len(ds)-2*size, len(ds)-size, 0
		for equal < size && repeats(&ds[to+equal], &ds[from+equal]) {
			equal++
		}
		if equal == size {
			for i := range size {
				merge(&ds[to+i], &ds[from+i])
			}
			return fold(slices.Delete(ds, from, to))
		}
	}
	if len(ds) > HistoryLimit {
		return dropOne(ds)
	}
	return ds
}

// dropOne makes room. It gives up the order of decisions rather than one of them, and keeps the
// failure with which the last series began.
func dropOne(ds []tree.Decision) []tree.Decision {
	for later := 1; later < len(ds); later++ {
		for i := range later {
			if repeats(&ds[later], &ds[i]) {
				merge(&ds[later], &ds[i])
				return slices.Delete(ds, i, i+1)
			}
		}
	}
	if firstFailure(ds[0]) && !slices.ContainsFunc(ds[1:], firstFailure) {
		return slices.Delete(ds, 1, 2)
	}
	return ds[1:]
}

// firstFailure reports whether d was charged to an empty window.
func firstFailure(d tree.Decision) bool { return d.Before.Used == 0 && d.After.Used > 0 }

// repeats reports whether d says the same as an earlier decision, soon after it. The sentences of
// confirmed starts differ in nothing but the pid.
func repeats(d, earlier *tree.Decision) bool {
	within := foldWithin
	if d.Cause.Kind == tree.CauseOOM { // restartUncharged counts those in a row
		within = d.Before.Period
	}
	return d.Verdict == earlier.Verdict && d.FirstTime()-earlier.Time-earlier.Delay <= within &&
		d.Cause == earlier.Cause && d.Node == earlier.Node && (d.Sentence == earlier.Sentence || d.Verdict == tree.VerdictUp)
}

// merge makes d stand for an earlier decision too.
func merge(d, earlier *tree.Decision) {
	d.Count, d.First = d.Times()+earlier.Times(), min(d.FirstTime(), earlier.FirstTime())
	if d.After.Used > d.Before.Used {
		d.Before.Used = min(d.Before.Used, earlier.Before.Used)
	}
}
