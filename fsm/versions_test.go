package fsm

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestRevertToAVersion gives a tree a file that it had before, with the checks of any apply; also
// when no update is under way.
func TestRevertToAVersion(t *testing.T) {
	h := newHarness(t, "n1")
	to := func(verb string, n int) Command {
		return Command{Type: TypeVerb, Verb: &Verb{Verb: VerbRollout + verb, Path: "shop", Version: n}, By: "ann"}
	}
	first := to("revert", 1)
	if need := first.Needs(); need != (tree.Need{What: `"version"`, Level: 1}) {
		t.Errorf("it needs %v", need)
	}
	h.must(raiseTo(1), applyTree(after(treeOf("shop", "a"), "net")), applyTree(treeOf("shop", "a", "b")), applyTree(treeOf("shop", "c")))
	h.must(to("revert", 2))
	h.m.View(func(v View) {
		shop := v.Tree("shop")
		if Tag(shop.Spec()) != Tag(treeOf("shop", "a", "b")) || shop.Version() != 4 {
			t.Errorf("version %d is %+v", shop.Version(), shop.Spec())
		}
	})
	h.refused(tree.ErrRefused, to("revert", 9))
	h.refused(tree.ErrRefused, to("pause", 2))
	h.must(applyTree(after(treeOf("net", "x"), "shop")))
	h.refused(tree.ErrRefused, to("revert", 1)) // they would come after each other
}
