package fsm

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func applyWithVariables(spec tree.Spec, names string) Command {
	c := applyTree(spec)
	c.Variables = strings.Fields(names)
	return c
}

func TestVariablesFollowTheRevision(t *testing.T) {
	h := newHarness(t, "n1")
	want := func(when, names string) {
		t.Helper()
		for _, replica := range []*harness{h, h.restored()} {
			replica.m.View(func(v View) {
				if got := strings.Join(v.Tree("shop").Variables(), " "); got != names {
					t.Errorf("%s, the variables are %q, want %q", when, got, names)
				}
			})
		}
	}
	h.must(raiseTo(MaxLevel), applyWithVariables(rolling("v1"), "A"))
	h.placeAll("n1")
	want("after the first apply", "A")
	h.must(applyWithVariables(rolling("v1"), "A B"))
	want("after an apply of the same file", "A B")
	h.must(applyWithVariables(rolling("v2"), "C"))
	want("during an update", "C")
	h.must(event(h.ref("shop/a"), tree.EventExited)) // as ordered
	h.must(event(h.ref("shop/a"), tree.EventExited)) // it fails
	want("after an automatic rollback", "A B")
	h.must(applyTree(treeOf("shop", "c")))
	want("after the apply of a tree file", "")
	revert := revertShop()
	revert.Verb.Version = 2
	h.must(revert)
	want("after a rollback by an operator", "C")
}
