package local

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

func TestStallCountsFromTheLastProgress(t *testing.T) {
	var p progress
	for minute, c := range []struct {
		pair      uint64
		unsynced  int64
		isMounted bool
		want      int
	}{{1, 100, true, 0}, {1, 100, true, 1}, {1, 200, true, 2}, {1, 199, true, 0}, {1, 199, true, 1}, {2, 199, true, 0}, {2, 199, false, 0}, {2, 199, true, 0}} {
		now, task := time.Unix(int64(60*minute), 0), steps.Task{IsHome: true, Standby: "n2", Pair: c.pair}
		p.observe(task, steps.Local{Disk: steps.UpToDate, IsMounted: c.isMounted}, c.unsynced, now)
		if got := p.stallAt(now).Minutes; got != c.want {
			t.Errorf("minute %d: stalled for %d minutes, want %d", minute, got, c.want)
		}
	}
}
