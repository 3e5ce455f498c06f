package tree

import (
	"strings"
	"testing"
	"time"
)

func TestValidateJob(t *testing.T) {
	const notSingle = "shop/a: only a single worker that is not significant can have a schedule"
	for name, c := range map[string]struct {
		change func(*ChildSpec)
		want   string
	}{
		"smallest":         {func(*ChildSpec) {}, ""},
		"largest":          {func(w *ChildSpec) { w.Job.Schedule, w.Job.Keep = strings.Repeat("x", MaxSchedule), MaxKeep }, ""},
		"queue, run_once":  {func(w *ChildSpec) { w.Job.Overlap, w.Job.Missed = OverlapQueue, MissedRunOnce }, ""},
		"supervisor":       {func(w *ChildSpec) { w.Program, w.Supervisor = nil, good().Children[1].Supervisor }, notSingle},
		"replicas":         {func(w *ChildSpec) { w.Replicas = 1 }, notSingle},
		"significant":      {func(w *ChildSpec) { w.Significant = true }, notSingle},
		"no schedule":      {func(w *ChildSpec) { w.Job.Schedule = "" }, "no valid schedule"},
		"long schedule":    {func(w *ChildSpec) { w.Job.Schedule = strings.Repeat("x", MaxSchedule+1) }, "no valid schedule"},
		"no overlap":       {func(w *ChildSpec) { w.Job.Overlap = "" }, "no valid overlap"},
		"no missed":        {func(w *ChildSpec) { w.Job.Missed = "" }, "no valid missed"},
		"negative timeout": {func(w *ChildSpec) { w.Job.Timeout = -1 }, "no valid timeout"},
		"keeps none":       {func(w *ChildSpec) { w.Job.Keep = 0 }, "no valid keep"},
		"keeps too many":   {func(w *ChildSpec) { w.Job.Keep = MaxKeep + 1 }, "no valid keep"},
	} {
		t.Run(name, func(t *testing.T) {
			checkWorker(t, c.want, func(w *ChildSpec) {
				w.Job = &Job{Schedule: "@hourly", Overlap: OverlapSkip, Missed: MissedSkip, Keep: 1}
				c.change(w)
			})
		})
	}
}

// TestWallTime checks both conversions, in which 0 stands for the zero time.
func TestWallTime(t *testing.T) {
	for wall, at := range map[WallTime]time.Time{0: {}, 1: time.UnixMilli(1), 86_400_000: time.Date(1970, 1, 2, 0, 0, 0, 0, time.UTC)} {
		if WallTimeOf(at) != wall || !wall.Time().Equal(at) {
			t.Errorf("%v becomes %d, and %d becomes %v", at, WallTimeOf(at), wall, wall.Time())
		}
	}
}
