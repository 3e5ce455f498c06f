package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// checkVolumeIndexes compares the indexes of volumes and backups with a recount.
func checkVolumeIndexes(f failer, m *Machine) {
	f.Helper()
	s, want := &m.s, newVolumeIndex()
	for _, path := range slices.Sorted(maps.Keys(s.volumesByPath)) {
		for _, name := range s.volumesByPath[path] {
			want.users[name] = append(want.users[name], path)
			if volume, exists := s.volumes.find(name); !exists || s.placed.where[path] != "" && s.placed.where[path] != volume.Home {
				want.unsettled[path] = true
			}
		}
		t := s.trees[tree.TreeName(path)]
		if t.AsksForMirror(path) {
			want.mirrored[path] = true
		}
		if r, _ := t.Asks(path); len(r.Placement.ApartFrom) > 0 {
			want.apart[path] = true
		}
	}
	if !reflect.DeepEqual(s.volumeIndex, want) {
		f.Fatalf("index %d: the index of volumes is\n%+v, recounted it is\n%+v", s.index, s.volumeIndex, want)
	}
	sets := s.backupIndex.sets
	s.rebuildBackupSets()
	if len(sets)+len(s.backupIndex.sets) > 0 && !reflect.DeepEqual(sets, s.backupIndex.sets) {
		f.Fatalf("index %d: the backup sets are\n%+v, rebuilt they are\n%+v", s.index, sets, s.backupIndex.sets)
	}
}

func TestVolumeIndexesFollowTheState(t *testing.T) {
	for seed := range uint64(10) {
		random, created := rand.New(rand.NewPCG(seed, 0)), 0
		h := withNames(t, namedTree(8, tree.Volume{Name: "data"}))
		for range 150 {
			name := fmt.Sprint("c", random.IntN(5))
			change := VolumeChange{Op: VolumeCreate, Volumes: []string{"saas/data/" + name}, Node: "n1"}
			switch transfers := h.m.s.volumes.Transfers; random.IntN(8) {
			case 0, 1:
				h.apply(addNames(name))
			case 2:
				h.apply(removeNames(name))
			case 3:
				h.apply(applyTree(randomCustomerTree(random)))
			case 4:
				h.placeAll("n1")
			case 5:
				change.Op = VolumeRemove
				fallthrough
			default:
				if len(transfers) > 0 {
					change, created = VolumeChange{Op: VolumeCommit, Transfer: transfers[0].Generation}, created+1
				}
				h.apply(Command{Type: TypeVolume, Volume: &change})
			}
			checkVolumeIndexes(t, h.m)
		}
		checkVolumeIndexes(t, h.restored().m)
		if created == 0 {
			t.Errorf("seed %d has created no volume", seed)
		}
	}
}

func randomCustomerTree(random *rand.Rand) tree.Spec {
	spec := namedTree(8, []tree.Volume{{Name: "data"}, {Name: "assets", Shared: true}}[:1+random.IntN(4)/3]...)
	if random.IntN(3) > 0 {
		spec.Children[0].Backup = &tree.Backup{Schedule: "@daily", MaxPause: time.Second}
	}
	if err := spec.Validate(); err != nil {
		panic(err)
	}
	return spec
}

func TestLimitOfVolumesRisesWithTheLevel(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(manyVolumesLevel-1), applyTree(namedTree(2*oldMaxVolumes, tree.Volume{Name: "data"})), addNames(manyNames(oldMaxVolumes)...))
	h.refused(tree.ErrRefused, addNames("one-more"))
	h.must(raiseTo(manyVolumesLevel), addNames("one-more"))
}
