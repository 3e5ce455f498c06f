package api

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// jobFigures is what the metrics say about one job.
type jobFigures struct {
	core.JobTotals
	path             string
	skipped          int
	lastDue, nextDue tree.WallTime
	running          time.Duration
}

// collectJobFigures returns the figures of the first maxPathSeries jobs, by tree and in start order. Backups
// count as jobs, and come last.
func collectJobFigures(v fsm.View, now time.Duration) (all []jobFigures) {
	for _, name := range v.TreeNames() {
		for j := range v.Tree(name).Jobs() {
			if len(all) == maxPathSeries {
				return all
			}
			f := jobFigures{JobTotals: j.Totals(), path: j.Path(), skipped: j.Skipped(), lastDue: j.Timer().Last, nextDue: j.Timer().Next}
			if since := j.AttemptSince(); since > 0 {
				f.running = now - since
			}
			all = append(all, f)
		}
	}
	for _, set := range v.BackupSets()[:min(len(v.BackupSets()), maxPathSeries-len(all))] {
		all = append(all, collectBackupFigures(v.BackupJob(set.Path), tree.WallTime(v.WallAt(now))))
	}
	return all
}

func collectBackupFigures(j fsm.BackupJob, now tree.WallTime) jobFigures {
	f := jobFigures{path: j.Path, skipped: j.Skipped, lastDue: j.Timer.Last, nextDue: j.Timer.Next}
	f.Succeeded, f.Failed, f.Cancelled, f.LastSuccess, f.LastDuration = j.Succeeded, j.Failed, j.Cancelled, j.LastSuccess, j.LastDuration
	if runs := j.Runs(); len(runs) > 0 {
		f.running = max(0, now.Time().Sub(runs[0].Result.Started.Time()))
	}
	return f
}

func unixSeconds(t tree.WallTime) float64 { return float64(t) / 1000 }

// jobSeries lists the metrics that have one series for each job. value returns false if the job has no
// such value.
var jobSeries = []struct {
	family *metrics.Family
	value  func(*jobFigures) (float64, bool)
}{
	{metrics.JobLastSuccess, func(j *jobFigures) (float64, bool) { return unixSeconds(j.LastSuccess), true }},
	{metrics.JobLastDuration, func(j *jobFigures) (float64, bool) { return j.LastDuration.Seconds(), j.LastSuccess != 0 }},
	{metrics.JobRunning, func(j *jobFigures) (float64, bool) { return j.running.Seconds(), true }},
	{metrics.JobLastDue, func(j *jobFigures) (float64, bool) { return unixSeconds(j.lastDue), j.lastDue != 0 }},
	{metrics.JobNextDue, func(j *jobFigures) (float64, bool) { return unixSeconds(j.nextDue), j.nextDue != 0 }},
	{metrics.JobSkipped, func(j *jobFigures) (float64, bool) { return float64(j.skipped), true }},
}

func writeJobMetrics(w *metrics.Writer, v fsm.View, now time.Duration) {
	all := collectJobFigures(v, now)
	for _, series := range jobSeries {
		for i := range all {
			if value, has := series.value(&all[i]); has {
				w.Put(series.family, value, tree.TreeName(all[i].path), all[i].path)
			}
		}
	}
	for _, j := range all {
		put := func(result tree.RunStatus, n int) {
			w.Put(metrics.JobRuns, float64(n), tree.TreeName(j.path), j.path, string(result))
		}
		put(tree.RunSucceeded, j.Succeeded)
		put(tree.RunFailed, j.Failed)
		put(tree.RunTimedOut, j.TimedOut)
		put(tree.RunCancelled, j.Cancelled)
	}
}
