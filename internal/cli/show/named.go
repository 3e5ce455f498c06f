package show

import (
	"maps"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// This file is about named pools in a Wait. Each instance may be broken for a reason of its own, so a pool needs only one that works.

// findNamedPools returns the paths of the named pools that have instances which should run.
func findNamedPools(t apitype.TreeStatus) map[string]bool {
	pools := make(map[string]bool)
	for _, ch := range t.Children {
		if ch.Named && !slices.Contains([]tree.Phase{tree.PhaseStopped, tree.PhaseFinished, tree.PhasePaused}, ch.Status) {
			pools[path.Dir(ch.Path)] = true
		}
	}
	return pools
}

// namedRun identifies a run of a named instance.
type namedRun struct {
	path  string
	epoch uint64
}

// updateNamedPools looks for a named pool that should have a serving instance, and has none that has stayed up. A crashing
// instance serves for a moment after each start, so one poll is no evidence.
func (t *settlingTree) updateNamedPools(now apitype.TreeStatus) {
	unproven, since := findNamedPools(now), make(map[namedRun]time.Time)
	for _, ch := range now.Children {
		if !ch.Named || ch.Status != tree.PhaseRunning || !isSteady(ch) {
			continue
		}
		run := namedRun{ch.Path, ch.Epoch}
		first, isKnown := t.servingSince[run]
		if !isKnown {
			first = time.Now()
		}
		since[run] = first
		if time.Since(first) >= t.Stable || !t.startedSinceChange(ch) && ch.Budget.Used == 0 {
			delete(unproven, path.Dir(ch.Path))
		}
	}
	t.servingSince, t.awaitedPool = since, ""
	if len(unproven) > 0 {
		t.awaitedPool = slices.Min(slices.Collect(maps.Keys(unproven)))
	}
}
