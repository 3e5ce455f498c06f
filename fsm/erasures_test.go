package fsm

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/wire/storereport"
	"github.com/selfware/selfware/tree"
)

func purgeNames(names ...string) Command {
	cmd := removeNames(names...)
	cmd.Names.Purge = true
	return cmd
}

func (h *harness) erasures() (all []Erasure) {
	h.m.View(func(v View) { all = v.Erasures() })
	return all
}

func (h *harness) clearPlace(kind storereport.PlaceKind, id string) {
	h.Helper()
	c := &Clearance{Place: storereport.ErasurePlace{Kind: kind, ID: id}}
	for _, e := range h.erasures() {
		c.Erasures = append(c.Erasures, e.Number)
	}
	h.must(Command{Type: TypeVolume, Volume: &VolumeChange{Op: VolumeCleared, Clearance: c}})
}

// createVolumes creates some volumes on n1, and returns their ID.
func (h *harness) createVolumes(names ...string) (id uint64) {
	h.Helper()
	h.must(Command{Type: TypeVolume, Volume: &VolumeChange{Op: VolumeCreate, Volumes: names, Node: "n1"}})
	h.m.View(func(v View) { id = v.LastGeneration() })
	h.must(Command{Type: TypeVolume, Volume: &VolumeChange{Op: VolumeCommit, Transfer: id}})
	return id
}

func TestNewInstanceWaitsUntilItsNodeHasErasedTheLogs(t *testing.T) {
	const path = namedPool + "/acme"
	h := withNames(t, namedTree(5), "acme", "bolt")
	old := h.ref(path)
	h.must(purgeNames("acme"), addNames("acme"))
	h.m.View(func(v View) {
		if !v.IsStoppingOn(v.Erasures()[0], "n1") {
			t.Error("the logs may be erased while the earlier process runs")
		}
	})
	h.must(event(old, tree.EventExited))
	h.placeAll("n1")
	h = h.restored()
	hasOrder := func() bool {
		return slices.ContainsFunc(h.orders("n1"), func(o tree.Order) bool { return o.Path == path })
	}
	if e := h.erasures()[0]; hasOrder() || old.Epoch >= e.Epoch || h.ref(path).Epoch < e.Epoch {
		t.Fatalf("P45: the orders are %+v during %+v", h.orders("n1"), e)
	}
	h.clearPlace(storereport.PlaceLogs, "n1")
	if !hasOrder() || len(h.erasures()) > 0 {
		t.Errorf("the orders are %+v, and the erasures %+v", h.orders("n1"), h.erasures())
	}
}

func TestPurgeCoversOnlyEarlierVolumesOfItsNames(t *testing.T) {
	h := withNames(t, namedTree(5, tree.Volume{Name: "data"}), "acme", "bolt")
	old, other := h.createVolumes("saas/data/acme"), h.createVolumes("saas/data/bolt")
	h.must(purgeNames("acme"))
	later := h.createVolumes("saas/data/acme")
	e := h.erasures()[0]
	if !e.ErasesVolume("saas/data/acme", old) || e.ErasesVolume("saas/data/acme", later) || e.ErasesVolume("saas/data/bolt", other) {
		t.Errorf("P45: %+v, with the IDs %d, %d and %d", e, old, later, other)
	}
	h.m.View(func(v View) {
		if !v.IsGivenUp("saas/data/acme", old) || v.IsGivenUp("saas/data/acme", later) || v.IsGivenUp("saas/data/bolt", other) {
			t.Errorf("the removals are %+v", v.RemovedVolumes())
		}
	})
}

func TestOnlyTheLastVolumeOfARemovedNameTakesItsLogsAlong(t *testing.T) {
	h := withNames(t, namedTree(5, tree.Volume{Name: "cache"}, tree.Volume{Name: "data"}))
	id := h.createVolumes("saas/cache/acme", "saas/data/acme")
	h.createVolumes("saas/data/bolt")
	h.must(addNames("bolt"))
	for i, name := range []string{"saas/data/bolt", "saas/data/acme", "saas/cache/acme"} {
		h.must(Command{Type: TypeVolume, Volume: &VolumeChange{Op: VolumeRemove, Volumes: []string{name}}})
		h.m.View(func(v View) {
			if isLast := i == 2; len(v.Erasures()) > 0 != isLast || v.IsGivenUp("saas/data/acme", id) != isLast {
				t.Fatalf("after %s, the erasures are %+v, and the removals %+v", name, v.Erasures(), v.RemovedVolumes())
			}
		})
	}
	if e := h.erasures()[0]; e.Subject() != namedPool+"/acme" || len(e.Volumes) > 0 {
		t.Errorf("got %+v", e)
	}
}

func TestLimitOfErasures(t *testing.T) {
	h := withNames(t, namedTree(5), "acme")
	h.must(slices.Repeat([]Command{purgeNames("earlier")}, maxErasures)...)
	h.refused(tree.ErrRefused, purgeNames("acme"))
	h.expectNames("acme")
	h.clearPlace(storereport.PlaceLogs, "n1")
	h.must(purgeNames("acme"))
}
