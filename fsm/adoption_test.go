package fsm

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestAnApplyAdoptsTheRulesForGood(t *testing.T) {
	h := newHarness(t, "n1")
	want := func(when string, revision int, hasRules bool) {
		t.Helper()
		h.m.View(func(v View) {
			if shop := v.Tree("shop"); shop.Version() != revision || shop.Spec().HasLevel9Rules != hasRules {
				t.Errorf("%s, the revision is %d, and HasLevel9Rules is %v", when, shop.Version(), shop.Spec().HasLevel9Rules)
			}
		})
	}
	shop := func(at int) Command { return withPorts("shop", 0, tree.Port{At: at}) }
	revertTo := func(revision int) Command {
		return Command{Type: TypeVerb, Verb: &Verb{Verb: VerbRollout + string(tree.RolloutRevert), Path: "shop", Version: revision}}
	}
	h.must(raiseTo(adoptionLevel-1), shop(1), shop(2), raiseTo(adoptionLevel))
	want("after the upgrade", 2, false)
	h.must(revertTo(1))
	want("after a rollback", 3, false)

	unchanged := shop(1)
	unchanged.If = Tag(*unchanged.Tree)
	h.must(Command{Type: TypeBatch, Batch: []Command{unchanged}})
	want("after an apply of the same file", 4, true)
	h.must(unchanged)
	h = h.restored()
	want("after a second apply", 4, true)

	if err := h.apply(revertTo(3))[0].Err; err == nil || !strings.Contains(err.Error(), "revision 3 has the same file") {
		t.Errorf("a rollback that changes nothing returned %v", err)
	}
	h.must(revertTo(2))
	want("after a rollback to a revision without the rules", 5, true)
}
