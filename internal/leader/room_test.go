package leader

import (
	"reflect"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/supervisor/core"
)

func TestWhichRevisionsMayGiveWay(t *testing.T) {
	// Revision 7 is the last good one. The updates after it have halted, and a child still runs revision 9.
	var versions []core.Version
	for i, digit := range "abacdef12" {
		versions = append(versions, core.Version{Number: i + 1, Spec: *shop(string(digit)), Unfinished: i >= 7})
	}
	r := roomSurvey{
		next: &stagedSpec{tree: "shop", folders: folderSet{folder("c"): true}},
		situation: &situation{
			trees:  map[string]*treeFiles{"shop": {inUse: folderSet{folder("e"): true, folder("2"): true}}},
			staged: map[*stagedSpec]demandSet{{folders: folderSet{folder("d"): true}}: nil},
		},
	}
	want := []oldRevision{{1, []plan.Folder{}}, {2, []plan.Folder{folder("b")}}, {3, []plan.Folder{folder("a")}}, {8, []plan.Folder{folder("1")}}}
	if got := r.listOldRevisions("shop", versions, r.next.folders); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestKeptCodeStaysAfterItsRevisionIsDropped(t *testing.T) {
	f := newFixture(t, 3)
	statetest.RollBackBesideStore(f.M, func(c fsm.Command) { f.Apply(c) }, "n1", statetest.StoreAndSite("a"), statetest.StoreAndSite("b"))
	f.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Path: "shop"}, Drop: []int{2}})
	f.applyTree(statetest.StoreAndSite("c")) // no worker has b now, but db returns to it if the update fails
	if files := f.situation().trees["shop"]; !files.retained[folder("b")] || !files.inUse[folder("b")] {
		t.Errorf("the voters keep %v, and %v cannot be pruned", files.retained, files.inUse)
	}
}
