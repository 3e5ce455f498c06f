package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// window counts the charges of one child as the event stream tells them.
type window struct {
	charges  []time.Duration
	mayBeNew bool // since the last charge
	merged   bool // some charges are older than the stream tells
	shared   bool // by the children of a supervisor
	renewed  tree.Stamp
}

// checkDecision checks a decision against the restarts that counted before it.
func (w *window) checkDecision(d *tree.Decision) error {
	if d.Verdict == tree.VerdictReset {
		return w.reset(d)
	}
	charged := d.After.Used > d.Before.Used
	if !charged && d.Verdict != tree.VerdictEscalate && !byRule(d) && !isDelayed(d) {
		return nil
	}
	w.charges = slices.DeleteFunc(w.charges, func(at time.Duration) bool { return at < d.Time-d.Before.Period })
	switch n := len(w.charges); {
	case d.Before.Used == n:
	case d.Before.Used < n && (w.mayBeNew || w.merged):
		w.charges = w.charges[n-d.Before.Used:]
	default:
		return fmt.Errorf("it says %d restarts in %v, the stream tells of %d", d.Before.Used, d.Before.Period, n)
	}
	w.mayBeNew = false
	if d.Cause.Kind == tree.CauseAutonomy {
		w.merge(d)
		return nil
	}
	switch {
	case isDelayed(d):
		return w.takeDelayed(d)
	case charged && (d.After.Used != d.Before.Used+1 || d.After.Used > d.After.Max):
		return fmt.Errorf("charged from %v to %v", d.Before, d.After)
	case !charged && d.Cause.Kind != tree.CauseFatal && d.Before.Used+d.Before.Held < d.Before.Max:
		return fmt.Errorf("escalated at %v", d.Before)
	case charged:
		w.charges = append(w.charges, d.Time)
		slices.Sort(w.charges)
	}
	return nil
}

// isDelayed reports whether a restart waits for its restart limit, because a lost node is to blame that the limit is
// reached.
func isDelayed(d *tree.Decision) bool {
	return d.Cause.Kind != tree.CauseGroup && d.Delay > 0 && strings.Contains(d.Sentence, "it waits because")
}

// takeDelayed counts a delayed restart at the time when it happens. The restarts that it replaces must have left the
// window by then. If an earlier delayed restart of this child is still in the future, a move or an update has started
// the child early, so that restart counts from now.
func (w *window) takeDelayed(d *tree.Decision) error {
	at := d.Time + d.Delay
	if !w.shared {
		for i := range w.charges {
			w.charges[i] = min(w.charges[i], d.Time)
		}
	}
	for ; len(w.charges) > 0 && len(w.charges)+d.Before.Held >= d.Before.Max; w.charges = w.charges[1:] {
		if w.charges[0] >= at-d.Before.Period && !w.merged {
			return fmt.Errorf("it restarts at %v, when the restart at %v still counts: %v", at, w.charges[0], d.Before)
		}
	}
	if d.Before.Max > 0 {
		w.charges = append(w.charges, at)
		slices.Sort(w.charges)
	}
	return nil
}

// reset has an operator's request forget all charges; what it says there were must be
// what the stream tells.
func (w *window) reset(d *tree.Decision) error {
	w.charges = slices.DeleteFunc(w.charges, func(at time.Duration) bool { return at < d.Time-d.Before.Period })
	if n := len(w.charges); d.Before.Used > n || d.Before.Used < n && !w.mayBeNew && !w.merged || d.After.Used != 0 {
		return fmt.Errorf("a reset forgets %d restarts in %v and leaves %d, the stream tells of %d", d.Before.Used, d.Before.Period, d.After.Used, n)
	}
	w.charges, w.mayBeNew, w.merged = nil, false, false
	return nil
}

// merge takes what a node did alone: some charges, none later than now, and with as
// many as the budget has the window drops older ones.
func (w *window) merge(d *tree.Decision) {
	w.merged = true
	for range d.After.Used - d.Before.Used {
		w.charges = append(w.charges, d.Time)
	}
}

func TestDelayedRestartWaitsForEarlierRestarts(t *testing.T) {
	d := &tree.Decision{
		Time: 45 * time.Second, Delay: 15 * time.Second,
		Before: tree.Budget{Used: 1, Max: 2, Held: 2, Period: 20 * time.Second},
	}
	for earlier, wantError := range map[time.Duration]bool{39 * time.Second: false, 44 * time.Second: true, 74 * time.Second: true} {
		w := window{charges: []time.Duration{earlier}}
		if err := w.takeDelayed(d); (err != nil) != wantError {
			t.Errorf("with a restart at %v: %v", earlier, err)
		}
	}
}
