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
func (ur *updater) acceptRevision(next *tree.Spec) {
	if ur.oldRulesLackFailing() {
		return
	}
	if !ur.updates.isRollingOutSpec() || ur.updates.rollout.Phase != tree.RolloutUpdating || equalJSON(&ur.nodes.spec, next) || ur.isRevisionInDoubt() {
		return
	}
	for _, w := range ur.updates.groups {
		for _, n := range slices.Clone(w.updating) {
			ur.leaveBehind(n, newMessage("left.replaced"))
		}
	}
	ur.updates.dropFinishedGroups()
	ur.updates.completeRollout()
}

// isRevisionInDoubt reports whether the rest of the rollout could still show that its revision is worse than the previous one.
func (dp *deploys) isRevisionInDoubt() bool {
	if dp.compose.isCorrecting() || len(dp.compose.OldForms) > 0 || dp.findAwaitedMigration() != nil {
		return true
	}
	isAddition := dp.newAdditionTest()
	if dp.updates.anyInUpdate(func(n *node) bool { return n.watch == nil || !isAddition(n) && !dp.holdsUpNobody(n) }) {
		return true
	}
	return dp.updates.anyInUpdate(dp.wasFailing) && !dp.worksWithNewRevision()
}

// newAdditionTest returns a function that reports whether the rollout has added a worker whose failure harms no other child. Such a
// worker replaces no child, takes over no URL, and neither its exit nor its restart limit stops a child that was there before.
func (dp *deploys) newAdditionTest() func(*node) bool {
	base := dp.pools.currentShape().Outline(*dp.updates.rollout.Base)
	removed := make(map[string]bool)
	dp.updates.rollout.Base.EachProgram(func(path string, _ *tree.Program) { removed[path] = true })
	dp.nodes.spec.EachProgram(func(path string, _ *tree.Program) { delete(removed, path) })
	baseRoutes := dp.updates.rollout.Base.Routes()
	return func(n *node) bool {
		var top *node // the highest child above n that is new
		isContained := false
		for x := n.childInSpec(); x.parent != nil; x = x.parent {
			if was, _ := childAt(base, x.path); was != nil {
				break
			}
			top, isContained = x, isContained || x.spec.OnExhausted != nil
		}
		if top == nil || len(removed) > 0 || dp.startOrder.mustFinish(n) || top.parent.strategy.Ordered() || top.spec.Significant {
			return false
		}
		takesOver := func(r site.Route) bool {
			return strings.HasPrefix(r.Address, n.pathInSpec()+":") && slices.ContainsFunc(baseRoutes, func(old site.Route) bool { return old.URL == r.URL })
		}
		return (isContained || n.spec.OnExhausted != nil) && !slices.ContainsFunc(dp.nodes.routes, takesOver)
	}
}
