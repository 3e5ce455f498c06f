package fsm

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

func revertShop() Command {
	return Command{Type: TypeVerb, Verb: &Verb{Verb: "rollout-revert", Path: "shop"}, By: "bob"}
}

// origins describes the kept revisions of a tree, oldest first.
func (h *harness) origins(name string) string {
	var all []string
	h.m.View(func(v View) {
		t := v.Tree(name)
		versions := append([]core.Version{}, t.Versions()...)
		for _, old := range append(versions, core.Version{Number: t.Version(), Origin: t.Origin()}) {
			text := fmt.Sprint(old.Number)
			if o := old.Origin; o != nil {
				text = fmt.Sprintf("%s %s %s %s", text, o.By, o.Message, o.Reason())
				if o.Rollback {
					text += fmt.Sprint(" restores ", o.Restores)
				}
			}
			all = append(all, strings.Join(strings.Fields(text), " "))
		}
	})
	return strings.Join(all, "; ")
}

func (h *harness) wantRevertRefused(reason string) {
	h.Helper()
	if err := h.refused(tree.ErrRefused, revertShop()); !strings.Contains(err.Error(), reason) {
		h.Fatalf("got %v, want a refusal with %q", err, reason)
	}
}

func TestRevisionsRecordTheirOrigin(t *testing.T) {
	h := newHarness(t, "n1")
	apply := func(spec tree.Spec, message string) Command {
		return Command{Type: TypeApplyTree, Tree: &spec, By: "ann", Message: message}
	}
	first := apply(treeOf("shop", "a"), "first")
	if need := first.Needs(); need != (tree.Need{What: `"message"`, Level: 2}) {
		t.Errorf("a message needs %v", need)
	}
	h.must(raiseTo(2), first, apply(treeOf("shop", "a"), "changes nothing"))
	h.must(Command{Type: TypeBatch, By: "eve", Message: "both", Batch: []Command{applyTree(treeOf("shop", "b")), applyTree(treeOf("mill", "a"))}})
	h.must(revertShop())
	if got, want := h.origins("shop"), "1 ann first; 2 eve both; 3 bob restores 1"; got != want {
		t.Errorf("shop has %q, want %q", got, want)
	}
	if got, want := h.origins("mill"), "1 eve both"; got != want {
		t.Errorf("mill has %q, want %q", got, want)
	}
	if other := h.restored(); other.origins("shop") != h.origins("shop") || !bytes.Equal(h.snapshot(), other.snapshot()) {
		t.Errorf("after a restore, shop has %q", other.origins("shop"))
	}
}

func TestRevertGoesBackOneRevisionOnlyOnce(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(2), applyTree(treeOf("shop", "a")))
	h.wantRevertRefused("no earlier revision")
	h.must(applyTree(treeOf("shop", "b")), applyTree(treeOf("shop", "c")), revertShop())
	h.m.View(func(v View) {
		if got := v.Tree("shop").Spec(); Tag(got) != Tag(treeOf("shop", "b")) {
			t.Errorf("after the revert the spec is %+v", got)
		}
	})
	h.wantRevertRefused("would deploy revision 3 again")
	h.must(applyTree(treeOf("shop", "d")), revertShop())
}

func TestRevertAfterAnAutomaticRollbackIsRefused(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(2), applyTree(rolling("v1")))
	h.placeAll("n1")
	h.must(applyTree(rolling("v2")))
	h.must(event(h.ref("shop/a"), tree.EventExited)) // as ordered
	h.must(event(h.ref("shop/a"), tree.EventExited)) // it fails
	if got := h.origins("shop"); !strings.Contains(got, "; 3 auto_revert shop/a failed (") || !strings.HasSuffix(got, "restores 1") {
		t.Errorf("shop has %q", got)
	}
	h.must(verb("stop", "shop/a", ""))
	h.must(advance())
	h.wantRevertRefused("would deploy revision 2 again")
}

func TestRevertToAnUnfinishedRevisionIsRefused(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(2), applyTree(rolling("v1")))
	h.placeAll("n1")
	h.must(applyTree(rolling("v2")), applyTree(treeOf("shop", "c")))
	h.wantRevertRefused("revision, 2, never finished")
}

func TestSecondRevertDoesNotUndoARollbackInProgress(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(2), applyTree(rolling("v1")), applyTree(treeOf("shop", "a", "b")))
	h.placeAll("n1")
	h.must(revertShop())
	h.wantRevertRefused("already being rolled back to revision 1")
	h.must(verb("rollout-pause", "shop", ""), revertShop())
}

func TestRevisionsOfLevel1HaveNoOrigin(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1), applyTree(treeOf("shop", "a")), applyTree(treeOf("shop", "b")))
	h.wantRevertRefused("no update of shop is under way")
	h.must(raiseTo(2))
	h.wantRevertRefused("before the cluster was upgraded")
	if got := h.origins("shop"); got != "1; 2" {
		t.Errorf("shop has %q", got)
	}
}

func TestDroppedRevisionsAreGoneOnEveryReplica(t *testing.T) {
	h := newHarness(t, "n1")
	drop := Command{Type: TypeVerb, Verb: &Verb{Path: "shop"}, Drop: []int{1, 3, 9}}
	if need := drop.Needs(); need.Level != 5 {
		t.Errorf("it needs %+v", need)
	}
	h.must(raiseTo(5), applyTree(treeOf("shop", "a")), applyTree(treeOf("shop", "b")), applyTree(treeOf("shop", "c")))
	before := h.m.s.digestTrees()
	h.must(drop, drop)
	if after := h.m.s.digestTrees(); after == before || after != h.restored().m.s.digestTrees() {
		t.Error("the digest does not follow the revisions")
	}
	h.refused(tree.ErrRefused, Command{Type: TypeVerb, Verb: &Verb{Verb: "rollout-revert", Path: "shop", Version: 1}})
	h.must(revertShop())
}
