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

func TestLastSnapshotBeforeEachRestoreIsKept(t *testing.T) {
	half := snapshotAt(7*day, "new")
	half.Volumes = 2
	existing := []Snapshot{snapshotAt(9*day, "new"), snapshotAt(8*day, "new"), half, snapshotAt(6*day, "rehearsal"), snapshotAt(4*day, "new"), snapshotAt(day, "new")}
	restores := []tree.WallTime{snapshotAt(10*day, "").At, snapshotAt(5*day, "").At, snapshotAt(3*day, "").At}
	if got := findLastBefore(existing, []Source{{Snapshot: snapshotAt(0, "new")}}, restores); !slices.Equal(got, []string{existing[1].ID, existing[4].ID}) {
		t.Errorf("the snapshots %q are kept", got)
	}
}
