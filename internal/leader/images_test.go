package leader

import (
	"errors"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// shopWithImage returns a tree whose worker has the image a for amd64 and b for arm64, the shipped mounts c and d, and
// a mount of the machine.
func shopWithImage() *tree.Spec {
	spec := statetest.Shop("api")
	spec.Children[0].Program.Container = &tree.Container{
		Image:   "app:1",
		Folders: []tree.Files{{Arch: "amd64", Digest: folder("a").Digest}, {Arch: "arm64", Digest: folder("b").Digest}},
		Mounts: []tree.Mount{
			{Path: "/c", Files: tree.Files{Digest: folder("c").Digest}},
			{Path: "/d", Files: tree.Files{Digest: folder("d").Digest}},
			{Path: "/e", Host: "/srv"},
		},
	}
	return spec
}

func TestNodesKeepTheImageForTheirArchitectureAndAllMounts(t *testing.T) {
	f := newFixture(t, 5)
	f.have("n5").report.Arch = "arm64"
	f.applyTree(shopWithImage())
	f.place("shop/api", "n4")
	f.wantPlans("n1:abcd n2:abcd n3:abcd n4:acd n5:(b)(c)(d)")
}

func TestSnapshotKnowsWhetherClusterHasImages(t *testing.T) {
	f := newFixture(t, 3)
	before := f.situation().hasImages()
	f.applyTree(shopWithImage())
	if after := f.situation().hasImages(); before || !after {
		t.Errorf("hasImages is %v before the apply, and %v after it", before, after)
	}
}

func TestNodeThatLacksOneMountDoesNotHaveTheFiles(t *testing.T) {
	f := newFixture(t, 4)
	for _, id := range f.voters {
		f.have(id, "a", "b", "c", "d")
	}
	staged := f.stage(shopWithImage())
	f.have("n4", "a", "c")
	if p := progressOf(f.situation(), staged); !errors.Is(p.Err, ErrPending) {
		t.Errorf("the apply does not wait for the mount: %+v", p)
	}
	f.applyTree(shopWithImage())
	var request tree.Request
	f.M.View(func(v fsm.View) { request, _ = v.Request("shop/api") })
	if f.stores["n4"].hasFiles("shop", request.Files) {
		t.Error("placement prefers a node that lacks a mount")
	}
	if !f.have("n4", "a", "c", "d").hasFiles("shop", request.Files) {
		t.Error("placement does not prefer a node that lacks only the image for another architecture")
	}
}

func TestMoveWaitsForAllMounts(t *testing.T) {
	f := newFixture(t, 5)
	spec := shopWithImage()
	spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data", Path: "/data"}}
	f.applyTree(spec)
	f.place("shop/api", "n4")
	f.have("n4", "a", "c", "d")
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: []string{"shop/data"}, Node: "n4"})
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: 1})
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeDrain, Volumes: []string{"shop/data"}, Node: "n5"})
	wantStep := func(want fsm.VolumeOp, targetHas ...string) {
		t.Helper()
		f.have("n5", targetHas...).report.Transfers = []plan.TransferReport{{Generation: 2, Copied: true}}
		s := f.situation()
		if op, why := nextStep(s, s.volumes.transfers[0], nil); op != want {
			t.Errorf("with %v the step is %q (%s), want %q", targetHas, op, why, want)
		}
	}
	wantStep("", "a", "c")
	wantStep(fsm.VolumeCopied, "a", "c", "d")
	f.have("n4", "a", "c")
	wantStep(fsm.VolumeAbort, "a", "c")
}

func TestImageWithoutDigestsIsNotStaged(t *testing.T) {
	spec := statetest.Shop("api")
	spec.Children[0].Program.Container = &tree.Container{Image: "app:1"}
	if _, err := new(stageTable).add([]*tree.Spec{spec}, time.Now()); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("got %v", err)
	}
}
