package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

type jobRow struct {
	Shape            shape
	Path, Schedule   string
	Result, Duration string
	Last, Next       stamp
	WhyNoNext        string
}

var shapesOfRuns = map[tree.RunStatus]shape{
	tree.RunSucceeded: shapeUp, tree.RunFailed: shapeWatch, tree.RunTimedOut: shapeWatch, tree.RunCancelled: shapeStopped,
	tree.RunRunning: shapeStarting, tree.RunStarting: shapeStarting, tree.RunQueued: shapeWaiting,
}

func (p *page) describeJob(j core.Job) jobRow {
	keys := j.Spec().Job
	row := jobRow{Shape: shapeStopped, Path: j.Path(), Schedule: strings.TrimSpace(keys.Schedule + " " + keys.TimeZone), Result: "no run yet"}
	switch {
	case !j.Active():
		row.WhyNoNext = "stopped or paused"
	case j.Timer().Next == 0:
		row.WhyNoNext = cmp.Or(j.Timer().Problem, "on request")
	default:
		row.Next = p.formatTime(j.Timer().Next.Time())
	}
	runs := j.Runs(1)
	if len(runs) == 0 {
		return row
	}
	last := runs[max(0, slices.IndexFunc(runs, func(r tree.JobRun) bool { return r.Status != tree.RunQueued }))]
	row.Shape, row.Result = shapesOfRuns[last.Status], strings.ReplaceAll(string(last.Status), "_", " ")
	if last.Code != nil && *last.Code != 0 {
		row.Result += fmt.Sprintf(" (exit code %d)", *last.Code)
	}
	if last.Started != 0 {
		row.Last = p.formatTime(last.Started.Time())
		row.Duration = view.Span(cmp.Or(last.Ended.Time(), p.list.Now).Sub(last.Started.Time()))
	}
	return row
}
