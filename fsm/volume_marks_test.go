package fsm

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func volumeChange(c VolumeChange) Command { return Command{Type: TypeVolume, Volume: &c} }

func marksOf(generation, mark uint64) Command {
	return volumeChange(VolumeChange{Op: VolumeMarks, Marks: []VolumeMark{{Name: "shop/data", Generation: generation, Mark: mark}}})
}

var acceptData = volumeChange(VolumeChange{Op: VolumeAccept, Volumes: []string{"shop/data"}})

// importData imports shop/data on n1, which gives it this generation.
func (h *harness) importData(generation uint64) {
	h.Helper()
	h.must(volumeChange(VolumeChange{Op: VolumeImport, Volumes: []string{"shop/data"}, Node: "n1", Replace: generation > 1}))
	h.must(volumeChange(VolumeChange{Op: VolumeCommit, Transfer: generation}))
}

func (h *harness) expectMark(mark uint64, acceptsOlder bool) {
	h.Helper()
	h.restored().m.View(func(v View) {
		if got, _ := v.Volume("shop/data"); got.Mark != mark || got.AcceptsOlder != acceptsOlder {
			h.Fatalf("the volume is %+v, want the mark %d and AcceptsOlder %v", got, mark, acceptsOlder)
		}
	})
}

func TestMarkOfAGenerationNeverFalls(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(markLevel))
	h.refused(tree.ErrUnknown, acceptData)
	h.importData(1)
	h.must(marksOf(1, 5))
	h.refused(tree.ErrStale, marksOf(1, 4))
	h.must(acceptData)
	h.refused(tree.ErrStale, marksOf(1, 5)) // a late report does not end the operator's permission
	h.expectMark(5, true)
	h.must(marksOf(1, 6))
	h.expectMark(6, false)

	h.importData(2)
	h.refused(tree.ErrStale, marksOf(1, 7))
	h.expectMark(0, false)
}

func TestOrderHasTheMark(t *testing.T) {
	h := newHarness(t, "n1")
	spec := treeOf("shop", "db")
	spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}}
	h.must(raiseTo(markLevel))
	h.importData(1)
	h.must(applyTree(spec))
	h.placeAll("n1")
	h.m.TakeChanged()
	h.must(marksOf(1, 3))
	changed, _ := h.m.TakeChanged()
	if got := h.orders("n1")[0].Program.Volumes[0]; got.Mark != 3 || len(changed) != 1 {
		t.Errorf("the order has %+v, and the changed paths are %v", got, changed)
	}
}

func TestMarksNeedLevel3(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(volumeLevel))
	h.importData(1)
	for _, cmd := range []Command{marksOf(1, 1), acceptData} {
		if need := cmd.Needs(); need.Level != 3 {
			t.Errorf("%s needs %+v", cmd.Volume.Op, need)
		}
		h.apply(cmd)
		h.expectMark(0, false)
	}
}
