package core

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file decides what a rollback restores if an Edit replaces a rollout. Usually that is the revision before both. But the
// replaced revision is *accepted* if nothing that worked depends on its remaining trials. So a child that never gets ready does not
// tie all later revisions together, and a failed addition takes back only itself.

// acceptRevision completes the rollout before the spec next replaces it, if its revision can be accepted.
func (t *Tree) acceptRevision(next *tree.Spec) {
	if t.oldRulesLackFailing() {
		return
	}
	if !t.isRollingOutSpec() || t.rollout.Phase != tree.RolloutUpdating || equalJSON(&t.spec, next) || t.isRevisionInDoubt() {
		return
	}
	for _, w := range t.rolloutGroups {
		for _, n := range slices.Clone(w.updating) {
			t.leaveBehind(n, newMessage("left.replaced"))
		}
	}
	t.dropFinishedGroups()
	t.completeRollout()
}

// isRevisionInDoubt reports whether the rest of the rollout could still show that its revision is worse than the previous one.
func (t *Tree) isRevisionInDoubt() bool {
	if t.isCorrecting() || len(t.compose.OldForms) > 0 || t.findAwaitedMigration() != nil {
		return true
	}
	isAddition := t.newAdditionTest()
	if t.anyInUpdate(func(n *node) bool { return n.watch == nil || !isAddition(n) && !t.holdsUpNobody(n) }) {
		return true
	}
	return t.anyInUpdate(t.wasFailing) && !t.worksWithNewRevision()
}

// newAdditionTest returns a function that reports whether the rollout has added a worker whose failure harms no other child. Such a
// worker replaces no child, takes over no URL, and neither its exit nor its restart limit stops a child that was there before.
func (t *Tree) newAdditionTest() func(*node) bool {
	base := t.currentShape().Outline(*t.rollout.Base)
	removed := make(map[string]bool)
	t.rollout.Base.EachProgram(func(path string, _ *tree.Program) { removed[path] = true })
	t.spec.EachProgram(func(path string, _ *tree.Program) { delete(removed, path) })
	baseRoutes := t.rollout.Base.Routes()
	return func(n *node) bool {
		var top *node // the highest child above n that is new
		isContained := false
		for x := n.childInSpec(); x.parent != nil; x = x.parent {
			if was, _ := childAt(base, x.path); was != nil {
				break
			}
			top, isContained = x, isContained || x.spec.OnExhausted != nil
		}
		if top == nil || len(removed) > 0 || t.mustFinish(n) || top.parent.strategy.Ordered() || top.spec.Significant {
			return false
		}
		takesOver := func(r site.Route) bool {
			return strings.HasPrefix(r.Address, n.pathInSpec()+":") && slices.ContainsFunc(baseRoutes, func(old site.Route) bool { return old.URL == r.URL })
		}
		return (isContained || n.spec.OnExhausted != nil) && !slices.ContainsFunc(t.routes, takesOver)
	}
}
