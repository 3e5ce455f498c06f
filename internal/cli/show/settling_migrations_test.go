package show

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestApplyWaitsForMigrations(t *testing.T) {
	added, rerun := Migration{Path: "shop/a", Deadline: 30 * time.Second}, Migration{Path: "shop/a", HasFinishedBefore: true}
	runs := stage{0, 10, "running", nil}
	for name, c := range map[string]struct {
		migration Migration
		story     []stage
		seconds   int
		says      string
		fails     bool
	}{
		"added, finishes":   {added, []stage{runs, {20, 10, "finished", nil}}, 20, "may be a migration", false},
		"added, fails":      {added, []stage{runs, {20, 10, "failed", nil}}, 20, "shop/a", true},
		"added, still runs": {added, []stage{runs}, 30, "shop/a is still running, and counts as a service", false},
		"rerun, finishes":   {rerun, []stage{runs, {50, 10, "finished", nil}}, 50, "has finished before", false},
		"rerun, still runs": {rerun, []stage{runs}, 60, "shop/a is still running, so it is not known", true},
		"not by this apply": {rerun, []stage{{-1, 9, "running", nil}}, 0, "is running", false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var out strings.Builder
				w, began := waitThrough(nil, c.story), time.Now()
				w.W, w.Migrations = &out, []Migration{c.migration}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				err := w.Settle(ctx, "shop")
				said, seconds := fmt.Sprint(out.String(), err), int(time.Since(began).Seconds())
				if (err != nil) != c.fails || seconds != c.seconds || !strings.Contains(said, c.says) {
					t.Errorf("after %d s: %s", seconds, said)
				}
			})
		})
	}
}
