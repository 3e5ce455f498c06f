package restic

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

func TestRestoredSnapshotDoesNotExpire(t *testing.T) {
	var all []Snapshot
	for hour := range minKept + 3 {
		name := strconv.Itoa(hour)
		all = append(all, Snapshot{ID: name, Backup: name, Volume: "shop/data", Volumes: 1, At: tree.WallTime(int64(hour) * time.Hour.Milliseconds())})
	}
	if got := findExpired(all, []Source{{Snapshot: all[len(all)-1]}}, time.Minute, "0"); !slices.Equal(got, []string{"1"}) {
		t.Errorf("the snapshots %q expire, want only 1", got)
	}
}
