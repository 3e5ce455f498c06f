package supervisor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/tree"
)

// TestHistoryKeepsEveryField, also one that is added later.
func TestHistoryKeepsEveryField(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		ds := rapid.SliceOfN(rapid.Make[tree.Decision](), 0, 4).Draw(rt, "decisions")
		for i := range ds {
			ds[i].Path = "t/a"
		}
		if got := packHistory(appendPointers(ds, nil)).unpack("t/a", nil); !slices.Equal(got, ds) {
			rt.Fatalf("unpacked: %+v", got)
		}
	})
}

// crashLoop returns the history of a child that crashed 100 times.
func crashLoop(t *testing.T, level int, pause time.Duration, detail func(i int) string) []tree.Decision {
	r := benchTree(t, tree.OneForOne, 1)
	r.tree.SetLevel(level)
	r.tree.root.policy = tree.RestartPolicy{MaxRestarts: 100, MaxSeconds: time.Minute}
	life := &r.tree.byPath["t/c0"].life
	for i := range 100 {
		r.now += pause
		r.quick(tree.ChildEvent{Path: "t/c0", Epoch: life.Epoch, Type: tree.EventCrashed, Detail: detail(i)})
		r.quick(tree.ChildEvent{Path: "t/c0", Epoch: life.Epoch, Type: tree.EventStarted, PID: 100 + i})
	}
	return r.tree.History("t/c0")
}

func TestCrashLoopIsFolded(t *testing.T) {
	var got []string
	for _, d := range crashLoop(t, 1, 0, func(i int) string { return []string{"disk full", "bad file"}[min(i, 1)] }) {
		got = append(got, fmt.Sprintf("%s(%s) %d %v-%v", d.Verdict, d.Cause.Detail, d.Times(), d.FirstTime(), d.Time))
	}
	want := "start() 1 1s-1s, place() 1 2s-2s, up() 1 3s-3s, restart(disk full) 1 4s-4s, up() 99 5s-3m21s, restart(bad file) 99 6s-3m22s, up() 1 3m23s-3m23s"
	if got := strings.Join(got, ", "); got != want {
		t.Errorf("the history is\n%s, not\n%s", got, want)
	}
}

func TestIrregularLoopLosesNoDecision(t *testing.T) {
	total := 0
	for _, d := range crashLoop(t, 1, 0, func(i int) string { return fmt.Sprint(i * i * i % 101 % 13) }) {
		total += d.Times()
	}
	if total != 203 {
		t.Errorf("the history stands for %d decisions of 203", total)
	}
}

func TestFirstCauseOutlastsCrashesThatAllDiffer(t *testing.T) {
	ds := crashLoop(t, 1, 0, func(i int) string { return fmt.Sprint(max(i, 2)) })
	if len(ds) != HistoryLimit || ds[0].Cause.Detail != "2" || ds[0].Count != 3 || ds[len(ds)-2].Cause.Detail != "99" {
		t.Errorf("%d decisions: %+v", len(ds), ds)
	}
}

func TestWhatIsNotFolded(t *testing.T) {
	equal := func(int) string { return "exit code 1" }
	for name, ds := range map[string][]tree.Decision{"level 0": crashLoop(t, 0, 0, equal), "rare crashes": crashLoop(t, 1, time.Hour, equal)} {
		if len(ds) != HistoryLimit || slices.ContainsFunc(ds, func(d tree.Decision) bool { return d.Count > 0 }) {
			t.Errorf("%s: %+v", name, ds)
		}
	}
}
