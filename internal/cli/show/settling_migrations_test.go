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
	runs := stage{0, 10, "running", nil}
	for name, c := range map[string]struct {
		story   []stage
		seconds int
		says    string
		fails   bool
	}{
		"finishes":          {[]stage{runs, {50, 10, "finished", nil}}, 50, "is running", false},
		"fails":             {[]stage{runs, {20, 10, "failed", nil}}, 20, "shop/a", true},
		"still runs":        {[]stage{runs}, 60, "shop/a is still running, so it is not known", true},
		"not by this apply": {[]stage{{-1, 9, "running", nil}}, 0, "is running", false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var out strings.Builder
				w, began := waitThrough(nil, c.story), time.Now()
				w.W, w.Migrations = &out, []string{"shop/a"}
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
