package show

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

func TestWaitTellsOneCrashFromASlowLoop(t *testing.T) {
	restart := func(kind tree.CauseKind) *tree.Decision {
		return &tree.Decision{Verdict: tree.VerdictRestart, Cause: tree.Cause{Kind: kind}}
	}
	// loop ends a run every period, from the second first on. The apply is at second 0.
	loop := func(kind tree.CauseKind, first, period, last int) (story []stage) {
		for second := first; second <= last; second += period {
			index := uint64(11 + second)
			if second < 0 {
				index = 9
			}
			story = append(story, stage{second, index, "running", restart(kind)})
		}
		return story
	}
	added := []stage{{0, 10, "running", &tree.Decision{Verdict: tree.VerdictStart}}}
	replaced := stage{0, 10, "running", restart(tree.CauseUpdate)}
	updating := []stage{{-99, 1, "starting", nil}}
	for name, c := range map[string]struct {
		story            []stage
		timeout, seconds int
		fails            bool
	}{
		"added":                            {story: append(added, append(loop(tree.CauseCrash, 4, 1, 4), loop(tree.CauseCrash, 11, 7, 99)...)...), seconds: 60, fails: true},
		"unchanged":                        {story: append(updating, loop(tree.CauseCrash, 1, 7, 99)...), seconds: 60, fails: true},
		"out of memory":                    {story: append(updating, loop(tree.CauseOOM, 1, 25, 99)...), seconds: 60, fails: true},
		"unhealthy":                        {story: append(updating, loop(tree.CauseUnhealthy, 1, 12, 99)...), seconds: 60, fails: true},
		"since before the apply":           {story: loop(tree.CauseCrash, -20, 12, 99), seconds: 60, fails: true},
		"exit code 0":                      {story: append(updating, loop(tree.CauseExit, 1, 7, 99)...), seconds: 6},
		"one crash":                        {story: append(updating, loop(tree.CauseCrash, 1, 1, 1)...), seconds: 31},
		"one crash, short timeout":         {story: append(updating, loop(tree.CauseCrash, 1, 1, 1)...), timeout: 10, seconds: 10},
		"short runs, then it works":        {story: append(added, loop(tree.CauseCrash, 1, 1, 4)...), seconds: 9},
		"a loop that has ended":            {story: loop(tree.CauseCrash, -40, 7, -20)},
		"a loop that it fixes":             {story: append(loop(tree.CauseCrash, -20, 7, -1), replaced), seconds: 14},
		"a loop that it does not fix":      {story: slices.Concat(loop(tree.CauseCrash, -20, 7, -1), []stage{replaced}, loop(tree.CauseCrash, 7, 7, 99)), seconds: 60, fails: true},
		"a fast loop that it fixes":        {story: append(loop(tree.CauseCrash, -5, 1, -1), replaced), seconds: 5},
		"an update after a loop has ended": {story: append(loop(tree.CauseCrash, -40, 7, -20), replaced), seconds: 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(cmp.Or(c.timeout, 60))*time.Second)
			defer cancel()
			began := time.Now()
			err := waitThrough(nil, c.story).Settle(ctx, "shop")
			isExpected := (err != nil) == c.fails && (err == nil || strings.Contains(err.Error(), "shop/a failed on n2"))
			if took := time.Since(began); int(took.Seconds()) != c.seconds || !isExpected {
				t.Errorf("%s: %v after %v; want failure %v after %d s", name, err, took, c.fails, c.seconds)
			}
		})
	}
}
