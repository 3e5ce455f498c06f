package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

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
	r.tree.nodes.root.policy = tree.RestartPolicy{MaxRestarts: 100, MaxSeconds: time.Minute}
	life := &r.tree.nodes.byPath["t/c0"].life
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

// decisionsOf returns one decision for each letter, with that letter as its sentence. An upper-case
// letter is a failure that added a restart to an empty window.
func decisionsOf(letters string) (ds []tree.Decision) {
	for _, letter := range letters {
		d := tree.Decision{Sentence: string(letter)}
		if unicode.IsUpper(letter) {
			d.After.Used = 1
		}
		ds = append(ds, d)
	}
	return ds
}

// lettersOf is the reverse of decisionsOf. A count follows the letter of a merged decision.
func lettersOf(ds []tree.Decision) (letters string) {
	for _, d := range ds {
		letters += d.Sentence
		if d.Count > 0 {
			letters += fmt.Sprint(d.Count)
		}
	}
	return letters
}

// TestFoldHistory checks that folding begins at 16 decisions, and finds cycles of any length.
func TestFoldHistory(t *testing.T) {
	for letters, want := range map[string]string{
		"abcdefghijklmxx":  "abcdefghijklmxx",
		"abcdefghijklmnxx": "abcdefghijklmnx2",
		"abcdefghijklxyxy": "abcdefghijklx2y2",
		"abcdefghabcdefgh": "a2b2c2d2e2f2g2h2",
		"abcdefghijklmxyx": "abcdefghijklmxyx",
	} {
		if got := lettersOf(foldHistory(decisionsOf(letters))); got != want {
			t.Errorf("%s: got %s, want %s", letters, got, want)
		}
	}
}

// TestDropOneDecision checks that a merge is preferred, and that the last first failure is kept.
func TestDropOneDecision(t *testing.T) {
	for letters, want := range map[string]string{"aabc": "a2bc", "abac": "ba2c", "abcd": "bcd", "Abcd": "Acd", "ABcd": "Bcd", "AbcD": "bcD"} {
		if got := lettersOf(dropOneDecision(decisionsOf(letters))); got != want {
			t.Errorf("%s: got %s, want %s", letters, got, want)
		}
	}
}

// TestRepeatComesSoon checks the longest time between two decisions that are merged. For a lack of memory
// it is the period of the restart limit.
func TestRepeatComesSoon(t *testing.T) {
	for kind, longest := range map[tree.CauseKind]time.Duration{tree.CauseCrash: foldWithin, tree.CauseOOM: time.Minute} {
		earlier := tree.Decision{Cause: tree.Cause{Kind: kind}, Before: tree.Budget{Period: time.Minute}, Delay: time.Second}
		inTime, tooLate := earlier, earlier
		inTime.Time = earlier.Delay + longest
		tooLate.Time = inTime.Time + 1
		if !isRepeatOf(&inTime, &earlier) || isRepeatOf(&tooLate, &earlier) {
			t.Errorf("%s: the limit is not %v", kind, longest)
		}
	}
}
