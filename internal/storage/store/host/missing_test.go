package host

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// expectMissingStore checks that a plan is refused, and creates nothing.
func (g *rig) expectMissingStore(p plan.Plan) {
	g.t.Helper()
	_, err := g.Client().SendPlan(g.t.Context(), p)
	if !errors.Is(err, store.ErrUnusable) || !strings.Contains(err.Error(), "is missing; mount its disk") || g.Fault() != err.Error() {
		g.t.Fatalf("the plan got %v, and the fault is %q", err, g.Fault())
	}
	if _, err := os.Lstat(g.cfg.Dir); err == nil {
		g.t.Fatal("the node has created another store")
	}
}

func rename(t *testing.T, from, to string) {
	t.Helper()
	if err := os.Rename(from, to); err != nil {
		t.Fatal(err)
	}
}

func TestMissingStoreIsNotCreatedAgain(t *testing.T) {
	dir, unmounted := filepath.Join(t.TempDir(), "store"), filepath.Join(t.TempDir(), "disk")
	g := newRig(t, dir, new(subprocesses))
	g.sendPlan(planToFetch)
	if err := AllowNewStore(g.cfg.DataDir, dir); err == nil {
		t.Error("a new store was allowed although the store is there")
	}
	rename(t, dir, unmounted)
	g.expectMissingStore(planToFetch)
	g.stop()

	g = newRigWithDataDir(t, dir, g.cfg.DataDir, new(subprocesses))
	g.expectMissingStore(planToFetch)
	g.expectMissingStore(plan.Plan{}) // the leader must know it before it chooses this node
	withVolume := g.FoldersOf("shop", "", &tree.Program{Volumes: []tree.Volume{{Name: "db", Generation: 1, Opened: 1}}})
	g.waitForObstacle(withVolume, 0, claim.Wait, "mount its disk")

	rename(t, unmounted, dir)
	g.sendPlan(planToFetch)
	if fault := g.Fault(); fault != "" {
		t.Errorf("the store is back, but the fault is %q", fault)
	}
}

// Version 0.3 has not recorded the store, so only the plan shows that there was one.
func TestHomeOfAVolumeNeedsPermissionForANewStore(t *testing.T) {
	g := newRig(t, filepath.Join(t.TempDir(), "store"), nil)
	home := plan.Plan{Volumes: plan.Volumes{All: []plan.Volume{{Name: "shop/db", ID: 1, Generation: 1, Here: true}}}}
	for range 2 { // a permission is for one store
		g.expectMissingStore(home)
		if err := AllowNewStore(g.cfg.DataDir, g.cfg.Dir); err != nil {
			t.Fatal(err)
		}
		poll.Until(t, "there is a new store", func() bool {
			_, err := g.Client().SendPlan(t.Context(), home)
			return err == nil && store.Exists(g.cfg.Dir)
		})
		rename(t, g.cfg.Dir, filepath.Join(t.TempDir(), "lost"))
	}
}
