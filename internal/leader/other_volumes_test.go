package leader

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/tree"
)

func TestOrderOfVolumesWithOneName(t *testing.T) {
	var snapshots []restic.Snapshot
	add := func(cluster string, created, at tree.WallTime) {
		s := restic.Snapshot{ID: cluster, Volume: "shop/data", Identity: restic.VolumeIdentity(cluster, 7, created), Backup: restic.NameInCluster(cluster, 9), At: at}
		snapshots = append(snapshots, s)
	}
	add("c-real", 100, 110)
	add("c-state", 100, 120) // a rehearsal with a backup of the cluster
	add("c-real", 100, 150)
	add("c-test", 130, 160)
	for want, p := range map[string]presentVolume{
		"state:later test:later":            {cluster: "c-real", Volume: fsm.Volume{ID: 7, Created: 100, BeganEmpty: true}},
		"real state:later test:later":       {cluster: "c-restored", Volume: fsm.Volume{ID: 7, Created: 100}},
		"real:rival state":                  {cluster: "c-test", Volume: fsm.Volume{ID: 7, Created: 130, RestoredFrom: 110, Since: 140}},
		"real:rival state:rival test:rival": {cluster: "c-empty", Volume: fsm.Volume{ID: 7, Created: 200, BeganEmpty: true}},
		"real state test":                   {cluster: "c-next", Volume: fsm.Volume{ID: 7, Created: 155, RestoredFrom: 150, Since: 156}},
		"7:rival state:rival test:rival":    {cluster: "c-real", Volume: fsm.Volume{ID: 8, Created: 200, BeganEmpty: true}},
	} {
		p.Name, p.comesFrom = "shop/data", func(cluster string) bool { return p.cluster == "c-restored" && cluster == "c-real" }
		var got []string
		for _, other := range p.findOthers(snapshots, tree.WallTime(300).Time()) {
			name := strings.TrimSuffix(strings.TrimPrefix(other.ID, "c-"), "-7")
			got = append(got, name+map[bool]string{true: ":later"}[other.IsLater]+map[bool]string{true: ":rival"}[other.IsRival])
		}
		if slices.Sort(got); strings.Join(got, " ") != want {
			t.Errorf("%s finds %q, want %q", p.cluster, got, want)
		}
	}
	others := map[string]OtherVolume{snapshots[0].Identity: {ID: "real"}, snapshots[1].Identity: {ID: "state"}, snapshots[3].Identity: {ID: "test", IsLater: true}}
	if got := listCandidates(snapshots, others); len(got) != 2 || got[0].At != 150 || got[1].At != 120 || got[1].VolumeID != "state" {
		t.Errorf("status would offer %+v, want the last snapshot of each earlier volume", got)
	}
}
