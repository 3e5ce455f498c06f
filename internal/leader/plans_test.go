package leader

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

func TestTreeWithoutFilesIsNotFollowed(t *testing.T) {
	f := newFixture(t, 3)
	f.applyTree(statetest.Shop("api"))
	if s := f.situation(); s.isUsed() || len(planFolders(s)) > 0 || f.scanner.changed.add([]string{"shop/api"}) {
		t.Errorf("a tree without files causes work: %+v", s)
	}
}

func TestVotersKeepHistoryAndOthersTheirOwn(t *testing.T) {
	f := newFixture(t, 5)
	f.Node("n6", map[string]string{tree.EmbeddedLabel: "true"})
	f.applyTree(shop("a"))
	f.wantPlans("n1:a n2:a n3:a n4:(a) n5:(a)")
	f.applyTree(shop("b"))
	f.place("shop/api", "n4")
	f.wantPlans("n1:ba n2:ba n3:ba n4:b n5:(b)")
	f.applyTree(statetest.Shop("other"))
	f.wantPlans("n1:ab n2:ab n3:ab n4:b") // api is still stopping on n4
}

func TestOnlyFilesThatAChildNeedsNowAreUrgent(t *testing.T) {
	f := newFixture(t, 5)
	f.applyTree(shop("a"))
	f.place("shop/api", "n4")
	f.stage(shop("b"))
	f.have("n1", "a", "b")
	for node, folders := range planFolders(f.situation()) {
		for _, w := range folders {
			if want := node == "n4" && w.Folder == folder("a"); w.Urgent != want {
				t.Errorf("%s on %s: urgent is %v", w.Digest, node, w.Urgent)
			}
		}
	}
	f.wantPlans("n1:ab n2:ab n3:ab n4:ab n5:(a)(b)")
}

func TestPlanNamesVolumesWhoseHomeIsDown(t *testing.T) {
	f := newFixture(t, 3)
	f.lose("n2")
	state := volumeState{volumes: []*fsm.Volume{{Name: "shop/a", Home: "n3"}, {Name: "shop/b", Home: "n2"}, {Name: "shop/c", Home: "unknown"}}}
	if got := state.planFor("n1", f.situation().roster, nil, plan.Volumes{}).HomeIsDown; !slices.Equal(got, []string{"shop/b", "shop/c"}) {
		t.Errorf("the plan names %q", got)
	}
}

func TestDamageIsDescribedWithItsNodes(t *testing.T) {
	f := newFixture(t, 4)
	for id, damage := range map[string]string{"n2": "x was changed", "n3": "y was changed", "n4": "x was changed"} {
		f.fetches(id, plan.Fetch{Folder: folder("a"), Damage: damage})
	}
	for digit, want := range map[string]string{"a": "on n2 and n4, x was changed", "b": ""} {
		if got := describeDamage(f.situation(), folder(digit)); got != want {
			t.Errorf("the damage of %s is %q, want %q", digit, got, want)
		}
	}
}

func TestDeletedTreeIsForgotten(t *testing.T) {
	f := newFixture(t, 3)
	f.applyTree(shop("a"))
	f.situation()
	f.Apply(fsm.Command{Type: fsm.TypeDeleteTree, Name: "shop"})
	f.wantPlans("")
}

func TestOnlyNodesThatFitPrefetch(t *testing.T) {
	tests := map[string]struct {
		change func(c *tree.ChildSpec)
		want   string
	}{
		"labels":    {func(c *tree.ChildSpec) { c.Placement.Needs = map[string]string{"disk": "ssd"} }, "n1:a n5:(a)"},
		"stays":     {func(c *tree.ChildSpec) { c.Stays = true }, "n1:a"},
		"volumes":   {func(c *tree.ChildSpec) { c.Program.Volumes = []tree.Volume{{Name: "data"}} }, "n1:a"},
		"each_node": {func(c *tree.ChildSpec) { c.EachNode = true }, "n1:a n2:a n5:a"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 2)
			f.voters = f.voters[:1]
			f.Node("n5", map[string]string{"disk": "ssd"})
			spec := shop("a")
			test.change(&spec.Children[0])
			f.applyTree(spec)
			f.wantPlans(test.want)
		})
	}
}

func TestOnlyVotersKeepAllArchitectures(t *testing.T) {
	f := newFixture(t, 6)
	f.stores["n5"].report.Arch = "arm64"
	delete(f.stores, "n6")
	spec := shop("a")
	spec.Children[0].Program.Files = []tree.Files{{Arch: "amd64", Digest: folder("a").Digest}, {Arch: "arm64", Digest: folder("b").Digest}}
	f.applyTree(spec)
	f.wantPlans("n1:ab n2:ab n3:ab n4:(a) n5:(b)")
}

func TestTwoPrefetchersAmongManyNodes(t *testing.T) {
	f := newFixture(t, 12)
	f.voters = f.voters[:1]
	f.have("n7", "a")
	f.have("n9", "a")
	f.applyTree(shop("a"))
	f.place("shop/api", "n1")
	f.wantPlans("n1:a n7:(a) n9:(a)") // a new leader finds the prefetchers of the previous one

	f.have("n7")
	f.have("n9")
	f.Node("n13", nil)
	f.wantPlans("n1:a n7:(a) n9:(a)")

	f.lose("n7")
	if got := f.plans(); strings.Count(got, "(a)") != 2 || !strings.Contains(got, "n9:") || strings.Contains(got, "n7:") {
		t.Errorf("after the loss of the prefetcher n7, the plans are %s", got)
	}
}

func TestStagedFolderSpreadsFromTheLeader(t *testing.T) {
	f := newFixture(t, 5)
	f.applyTree(statetest.Shop("api")) // the worker gets files only with the staged spec
	f.place("shop/api", "n4")
	f.stage(shop("b"))
	f.wantPlans("n1:b")
	f.have("n1", "b")
	f.wantPlans("n1:b n2:b n3:b n4:b n5:(b)")
	if got := planFolders(f.situation())["n4"][0].Sources; len(got) != 1 || got[0].ID != "n1" {
		t.Errorf("the sources are %v, want n1", got)
	}
	f.stages.current(time.Now().Add(stageTime))
	f.wantPlans("")
}

func TestWorkerNodeFetchesOnlyWhereItIsExpected(t *testing.T) {
	f := newFixture(t, 4)
	f.applyTree(shop("a"))
	leader := f.have("n1", "a")
	f.situation().roster.Node("n4").Worker = true
	plans := planFolders(f.situation())
	if !slices.Equal(plans["n1"][0].Workers, []string{"n4"}) || len(plans["n4"]) > 0 {
		t.Errorf("before n1 has accepted its plan: %+v", plans)
	}
	leader.readers = map[plan.Folder][]string{folder("a"): {"n4"}}
	if got := planFolders(f.situation())["n4"]; len(got) != 1 || len(got[0].Sources) != 1 {
		t.Errorf("after n1 has accepted its plan, n4 has %+v", got)
	}
}

// TestScanReadsOnlyChangedPaths also compares the result with that of a new leader.
func TestScanReadsOnlyChangedPaths(t *testing.T) {
	f := newFixture(t, 4)
	spec := shop("a")
	spec.Children[0].Replicas = 6
	f.applyTree(spec)
	f.place("shop/api/1", "n4")
	before := f.situation()
	f.place("shop/api/2", "n4")
	if !f.situation().givesSameFolderPlans(before) {
		t.Error("a second instance on the same node made the plans be computed again")
	}
	f.place("shop/api/3", "n2")
	f.M.ForgetChanged()
	f.situation()
	if hosts := f.scanner.trees["shop"].hosts["shop/api"]; hosts["n2"] > 0 {
		t.Errorf("the scanner read a path that was not reported as changed: %v", hosts)
	}
	f.scanner.changed.add([]string{"shop/api/3"})
	for i, step := range []func(){func() { f.applyTree(shop("b")) }, func() { f.lose("n4") }, func() { f.applyTree(spec) }} {
		step()
		followed, scanner := f.situation().trees, f.scanner
		f.scanner = newScanner(f.M)
		if fresh := f.situation().trees; !reflect.DeepEqual(followed, fresh) {
			t.Errorf("after step %d: %+v, but a new scanner has %+v", i, followed["shop"], fresh["shop"])
		}
		f.scanner = scanner
	}
}

// movingFixture returns a cluster in which the volume of shop/api is being copied from n4 to n5.
func movingFixture(t *testing.T) *fixture {
	f := newFixture(t, 5)
	spec := shop("a")
	spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}}
	f.applyTree(spec)
	f.place("shop/api", "n4")
	f.have("n4", "a")
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: []string{"shop/data"}, Node: "n4"})
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: 1})
	f.wantPlans("n1:a n2:a n3:a n4:a")
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeDrain, Volumes: []string{"shop/data"}, Node: "n5"})
	return f
}

func TestPlansOfAMove(t *testing.T) {
	f := movingFixture(t)
	f.wantPlans("n1:a n2:a n3:a n4:a n5:a")
	s := f.situation()
	source, target := s.volumes.planFor("n4", s.roster, nil, plan.Volumes{}), s.volumes.planFor("n5", s.roster, nil, plan.Volumes{})
	if !source.All[0].Here || len(source.Incoming) > 0 || source.Outgoing[0].Peer.ID != "n5" || source.LastGeneration != 2 {
		t.Errorf("the source has %+v", source)
	}
	in := target.Incoming[0]
	if in.Generation != 2 || in.Kind != plan.Move || in.Peer.ID != "n4" || in.Final || in.Program == nil || in.Volumes[0] != (plan.Volume{Name: "shop/data", ID: 1, Generation: 1}) {
		t.Errorf("the target has %+v", in)
	}
}
