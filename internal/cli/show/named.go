package show

import (
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// This file is about named pools in a Wait. Each instance may be broken for a reason of its own, so a pool needs only one that works.

// namedPool counts the instances of a named pool that should run.
type namedPool struct {
	serving int
	down    []apitype.ChildStatus
}

// countNamedPools returns the named pools that have instances which should run, by path.
func countNamedPools(t apitype.TreeStatus) map[string]namedPool {
	pools := make(map[string]namedPool)
	for _, ch := range t.Children {
		if !ch.Named || slices.Contains([]string{"stopped", "finished", "paused"}, ch.Status) {
			continue
		}
		pool := pools[path.Dir(ch.Path)]
		if ch.Status == "running" && isSteady(ch) {
			pool.serving++
		} else {
			pool.down = append(pool.down, ch)
		}
		pools[path.Dir(ch.Path)] = pool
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
	unproven, since := countNamedPools(now), make(map[namedRun]time.Time)
	for _, ch := range now.Children {
		if !ch.Named || ch.Status != "running" || !isSteady(ch) {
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

// printNamedPools prints a row for each named pool, and for the first few of its instances that do not serve.
func printNamedPools(w io.Writer, t apitype.TreeStatus, pathWidth int, s Style) {
	pools := countNamedPools(t)
	for _, name := range slices.Sorted(maps.Keys(pools)) {
		pool := pools[name]
		fmt.Fprintf(w, "  %-*s  %d of %d instances serve\n", pathWidth, Clean(name), pool.serving, pool.serving+len(pool.down))
		for _, ch := range pool.down[:min(len(pool.down), maxListedChildren)] {
			printChildRow(w, ch, pathWidth, s)
		}
	}
}
