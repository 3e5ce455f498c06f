package api

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// writeNamedPoolMetrics writes the count of names and the max of the first maxPathSeries named pools.
func writeNamedPoolMetrics(w *metrics.Writer, v fsm.View) {
	var pools []core.Inspected
	for _, name := range v.TreeNames() {
		for _, path := range sortedKeys(v.Tree(name).AllNames()) {
			if pool, found := v.Tree(name).Find(path); found && len(pools) < maxPathSeries {
				pools = append(pools, pool)
			}
		}
	}
	for _, pool := range pools {
		w.Put(metrics.PoolNames, float64(pool.Len()), tree.TreeName(pool.Path()), pool.Path())
	}
	for _, pool := range pools {
		w.Put(metrics.PoolMaxNames, float64(pool.Spec().Pool.Max), tree.TreeName(pool.Path()), pool.Path())
	}
}

// mergeWindowsOfNames replaces the restart windows of named instances with the fullest window of each pool. Otherwise the
// broken instances of one pool could take the series of all other children.
func mergeWindowsOfNames(t *core.Tree, windows []core.WindowUse) (merged []core.WindowUse) {
	fullest := make(map[string]float64)
	for _, use := range windows {
		if c, found := t.Find(use.Path); found && c.Named() {
			fullest[c.Pool()] = max(fullest[c.Pool()], use.Share)
		} else {
			merged = append(merged, use)
		}
	}
	for _, pool := range sortedKeys(fullest) {
		merged = append(merged, core.WindowUse{Path: pool, Share: fullest[pool]})
	}
	return merged
}
