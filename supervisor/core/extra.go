package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about StartFirst. A path has one life at a time, so the new process of an instance cannot start before
// its old process stops. Instead the child gets an extra instance, with the next free number, which serves while the
// others are replaced in place. The extra instance is the first to try a change. If the change fails there, no other
// instance has been touched. It is removed when no instance needs it any more.
//
// If no node has room for it, it is removed too, and the instances stop first.

// noRoomForExtras is the entry in Tree.extras of a child whose instances stop first, because an extra instance could
// not run. The entry is removed when all instances have had their turn, and by retryExtras.
const noRoomForExtras = 0

// extraRequest says which change an extra instance has to try. With the zero value it tries none.
type extraRequest struct {
	forUpdate bool
	restart   *tree.Cause
}

// isExtra reports whether n is an extra instance.
func (t *Tree) isExtra(n *node) bool {
	return len(t.extras) > 0 && n.parent != nil && n.pos >= len(n.parent.children)-t.extras[n.parent.path]
}

// startsFirst reports whether the instance n may stop only while an extra instance serves.
func (t *Tree) startsFirst(n *node, p tree.UpdatePolicy) bool {
	count, listed := t.extras[n.parent.path]
	if n.home != "" || listed && count == noRoomForExtras || n.spec.StartFirstConflict(n.exclusive) != "" {
		return false
	}
	if n.parent.spec.Children[0].StartFirstConflict(n.parent.exclusive) != "" { // the newest spec
		return false
	}
	return p.Order == tree.StartFirst || p.Order == "" && t.spec.HasServiceRules() && len(n.spec.Program.Ports) > 0
}

// extrasForSpec returns the entries of t.extras that still apply under a spec.
func (t *Tree) extrasForSpec(spec *tree.Spec) map[string]int {
	kept := maps.Clone(t.extras)
	maps.DeleteFunc(kept, func(path string, _ int) bool {
		c, exclusive := childAt(t.currentShape().WithScaledWorkers(t.compose.withOldForms(*spec)), path)
		return c == nil || !c.Many() || c.StartFirstConflict(exclusive) != ""
	})
	return kept
}

// retryExtras lets instances start first again although an extra instance could not run. Each Edit does that,
// because a halted update may be replaced long after the lack of room has ended.
func (t *Tree) retryExtras() {
	if t.oldRulesLackExtraRetries() {
		return
	}
	t.extras = maps.Clone(t.extras)
	maps.DeleteFunc(t.extras, func(_ string, count int) bool { return count == noRoomForExtras })
}

// addExtra gives the supervisor of instances s one more extra instance.
func (t *Tree) addExtra(s *node, r extraRequest) {
	sh := t.shapeForSpec(&t.spec)
	sh.Extra = map[string]int{}
	maps.Copy(sh.Extra, t.extras)
	sh.Extra[s.path]++
	e := t.rebuildNodes(t.spec, sh, tree.Cause{Kind: tree.CauseExtra, Detail: string(newMessage("extra"))}, nil)
	e.triesUpdate = r.forUpdate
	e.startAddedAndChanged(false)
	switch n := s.children[len(s.children)-1]; {
	case r.forUpdate:
		n.watch = &watch{Since: t.at.Time}
	case r.restart != nil:
		t.setPlannedRestart(n, &plannedRestart{Cause: *r.restart, Since: t.at.Time})
	}
	t.recountRollout()
}

// removeExtras removes the extra instances that are no longer needed, or that cannot run.
func (p *schedule) removeExtras() {
	t := p.t
	for _, path := range slices.Sorted(maps.Keys(t.extras)) {
		s := t.byPath[path]
		regular := len(s.children) - t.extras[path]
		needed := s.down == "" && slices.ContainsFunc(s.children[:regular], t.needsExtra)
		switch extras := s.children[regular:]; {
		case s.effectivePause() != nil, p.inStep && slices.ContainsFunc(extras, t.isRenewedInThisStep):
		case !needed:
			p.add(func() { t.dropExtras(s, false) })
		case slices.ContainsFunc(extras, p.cannotServe):
			p.add(func() { t.dropExtras(s, true) })
		}
	}
}

// needsExtra reports whether a planned disruption of the instance n is under way or will follow without an approval.
func (t *Tree) needsExtra(n *node) bool {
	if n.watch != nil || t.planned[n] {
		return true
	}
	return n.nextSpec != nil && t.isInRollout(n) && !t.hasAllCanaries(t.rolloutGroupOf(n))
}

// cannotServe reports whether the extra instance n finds no node, or has ended although no change is to blame. While
// it waits for a migration, it needs no node yet.
func (p *schedule) cannotServe(n *node) bool {
	needsNode := !p.t.hasDeployRules() || !p.t.isHeldBySibling(n)
	return needsNode && p.findsNoRoom(n) || n.life.isAtRest() && !n.isOnTrial()
}

// dropExtras removes the extra instances of s. With noRoom, the other instances stop first from now on.
func (t *Tree) dropExtras(s *node, noRoom bool) {
	sh, why := t.shapeForSpec(&t.spec), "extra.done"
	delete(sh.Extra, s.path)
	if noRoom {
		sh.Extra[s.path], why = noRoomForExtras, "extra.no-room"
	}
	t.rebuildNodes(t.spec, sh, tree.Cause{Kind: tree.CauseExtra, Detail: string(newMessage(why))}, nil).startAddedAndChanged(false)
	t.recountRollout()
}

// forgetExtrasBeforeRevert makes a revert remove the extra instances of a child, instead of restarting them, if no other
// instance of the child has anything to roll back.
func (t *Tree) forgetExtrasBeforeRevert() {
	needsTurn := func(n *node) bool {
		untouched := n.nextSpec != nil && int(n.previousRevision) == t.rollout.BaseRevision && !n.waitsForSecret()
		return !t.isExtra(n) && (!untouched || t.planned[n])
	}
	kept := maps.Clone(t.extras)
	maps.DeleteFunc(kept, func(path string, _ int) bool { return !slices.ContainsFunc(t.byPath[path].children, needsTurn) })
	t.extras = kept
}

// hasInstanceInRollout reports whether an instance of s, other than an extra instance, waits for its update or is
// being updated.
func (t *Tree) hasInstanceInRollout(s *node) bool {
	return slices.ContainsFunc(s.children, func(n *node) bool { return (n.nextSpec != nil || n.watch != nil) && !t.isExtra(n) })
}
