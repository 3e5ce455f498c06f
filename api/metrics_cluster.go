package api

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// maxPathSeries is how many budgets, and how many pauses, have a series.
const maxPathSeries = 1000

func (s *Server) writeCluster(ctx context.Context, w *metrics.Writer) {
	writeOverview(w, s.Overview(ctx, access.Rights{Role: access.View}))
	now := s.ClusterTime()
	var windows []supervisor.WindowUse
	s.pictureFor(Asked{Stale: true}, func(p *picture) {
		w.Put(metrics.ClusterInfo, 1, p.v.ClusterID(), profileOf(s.cfg.Self.Profile))
		writeNodes(w, p)
		windows = writeTrees(w, p.v, max(now, p.v.Clock()))
		if p.v.Level() > 0 { // below it nothing is counted, and zeros would be untrue
			writeCounters(w, p.v, metrics.Restarts, tree.VerdictRestart, fsm.RestartCauses)
			writeCounters(w, p.v, metrics.Moves, tree.VerdictMove, fsm.MoveCauses)
			writeCounters(w, p.v, metrics.Escalations, tree.VerdictEscalate, []string{""})
		}
	})
	slices.SortFunc(windows, func(a, b supervisor.WindowUse) int { return cmp.Compare(b.Share, a.Share) })
	for _, use := range windows[:min(len(windows), maxPathSeries)] {
		w.Put(metrics.BudgetUsed, use.Share, tree.TreeName(use.Path), use.Path)
	}
}

func writeOverview(w *metrics.Writer, o view.Overview) {
	w.Put(metrics.QuorumMargin, float64(o.Margin))
	w.Put(metrics.Voters, float64(o.Voters))
	w.Flag(metrics.FailoverRoom, o.FailoverRoom)
	var order [][3]string
	counts := make(map[[3]string]float64)
	for _, p := range o.Problems {
		labels := [3]string{string(p.Severity), string(p.Kind), tree.TreeName(p.Path)}
		if counts[labels]++; counts[labels] == 1 {
			order = append(order, labels)
		}
	}
	for _, labels := range order {
		w.Put(metrics.Problem, counts[labels], labels[:]...)
	}
}

func writeNodes(w *metrics.Writer, p *picture) {
	counts := map[string]float64{"alive": 0, "suspect": 0, "draining": 0, "paused": 0, "lost": 0, "left": 0}
	for _, n := range p.nodes() {
		if counts[n.Status]++; n.Circuit != "" {
			w.Flag(metrics.CircuitOpen, n.Circuit == breaker.Open.String(), n.Name)
		}
	}
	for _, status := range sortedKeys(counts) {
		w.Put(metrics.Nodes, counts[status], status)
	}
}

// writeTrees returns the restart windows in use, which need no View to be sorted.
func writeTrees(w *metrics.Writer, v fsm.View, now time.Duration) (windows []supervisor.WindowUse) {
	names := v.TreeNames()
	var pauses []*tree.PauseStatus
	for _, name := range names {
		c := v.Tree(name).Census(now)
		w.Put(metrics.TreeChildren, float64(c.Up), name, "up")
		w.Put(metrics.TreeChildren, float64(c.Starting), name, "starting")
		w.Put(metrics.TreeChildren, float64(c.Waiting), name, "waiting")
		w.Put(metrics.TreeChildren, float64(c.Down), name, "down")
		w.Put(metrics.TreeChildren, float64(c.Stopped), name, "stopped")
		w.Put(metrics.TreeChildren, float64(c.Paused), name, "paused")
		windows, pauses = append(windows, c.Windows...), append(pauses, c.Pauses...)
	}
	for _, name := range names {
		w.Flag(metrics.TreeFailed, v.Tree(name).Status() == tree.TreeFailed, name)
	}
	for _, name := range names {
		r, _ := v.Tree(name).Rollout()
		w.Flag(metrics.RolloutHalted, r.Phase == tree.RolloutHalted, name)
	}
	slices.SortStableFunc(pauses, func(a, b *tree.PauseStatus) int { return cmp.Compare(a.Since, b.Since) })
	for _, p := range pauses[:min(len(pauses), maxPathSeries)] {
		w.Put(metrics.PauseStart, float64(v.WallAt(p.Since)/1000), p.Path)
	}
	return windows
}

// writeCounters writes zeros too, or increase() would miss the first of each.
func writeCounters(w *metrics.Writer, v fsm.View, f *metrics.Family, verdict tree.Verdict, causes []string) {
	for _, name := range v.TreeNames() {
		for _, cause := range causes {
			c := v.Count(name, verdict, cause)
			if w.Put(f, float64(c.Total), name, cause); c.Total > 0 {
				w.Exemplar(c.Index, c.Wall)
			}
		}
	}
}
