package usagehistory

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/nodereport"
)

func timeOfSample(n int) time.Time { return time.Unix(1e9, 0).Add(time.Duration(n) * Interval) }

func record(r *Recorder, n int, children ...nodereport.ChildUsage) {
	r.Record(&nodereport.Sample{At: timeOfSample(n), Machine: nodereport.MachineUsage{CPU: float64(n)}, Children: children})
}

func TestProcessorUseIsAveragedWithinARun(t *testing.T) {
	var r Recorder
	record(&r, 0, nodereport.ChildUsage{Path: "a/b", Waiting: "its files are being fetched"})
	record(&r, 1, nodereport.ChildUsage{Path: "a/b", CPU: 0.25, CPUSeconds: 5, Memory: 1 << 20})
	record(&r, 2, nodereport.ChildUsage{Path: "a/b", CPU: 0, CPUSeconds: 20, Memory: 2 << 20})
	record(&r, 2, nodereport.ChildUsage{Path: "a/b"}) // the meter has reused its sample
	record(&r, 3, nodereport.ChildUsage{Path: "a/b", CPU: 1, CPUSeconds: 2, Started: timeOfSample(2)})
	want := []UsagePoint{{2 * Interval, 0.25, 1 << 20}, {Interval, 0.5, 2 << 20}, {0, 1, 0}}
	if got := r.Points("a/b", timeOfSample(3)); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestHistoryLastsAnHour(t *testing.T) {
	var r Recorder
	for n := range 1000 {
		record(&r, n, nodereport.ChildUsage{Path: fmt.Sprint("jobs/", n)})
	}
	got := r.Points("", timeOfSample(999))
	if len(got) != 120 || got[0].CPU != 880 || cap(r.machine.points) > 128 || len(r.byPath) != 121 {
		t.Errorf("%d points from %v, room for %d, and %d children", len(got), got[0], cap(r.machine.points), len(r.byPath))
	}
	if got := r.Points("jobs/999", timeOfSample(1200)); got != nil {
		t.Errorf("%v is older than an hour", got)
	}
}

func TestRunningChildrenReplaceStoppedChildrenAtTheLimit(t *testing.T) {
	var r Recorder
	for n, name := range []string{"old/", "new/"} {
		children := []nodereport.ChildUsage{{Path: "always/there"}}
		for i := range MaxChildren + 10 {
			children = append(children, nodereport.ChildUsage{Path: fmt.Sprint(name, i)})
		}
		record(&r, n, children...)
	}
	for path, want := range map[string]int{"always/there": 2, "new/0": 1, "old/0": 0} {
		if got := len(r.Points(path, timeOfSample(1))); got != want {
			t.Errorf("%s has %d points, want %d", path, got, want)
		}
	}
	if len(r.byPath) != MaxChildren {
		t.Errorf("%d children have a history", len(r.byPath))
	}
}
