package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about ChildSpec.StartsAfter, an order that holds only for a deploy. A worker waits in one of two places:
//
//   - A worker that waits for its update keeps running, and gets no turn. So a failed migration touches no instance.
//     Once it has its turn, it waits for no sibling.
//   - A worker that is new, or gets a new revision without a turn, has a heldStart. It gets no order to start, and its
//     Deadline does not run. The first order removes the heldStart, so restarts and failovers never wait.
//
// A worker also waits for the updates of the siblings that its own siblings name. If it waits for a worker that is not
// being updated, the rollout is stalled, and fails after the Deadline. The revert of a rollout waits for nothing. A new
// secret or a return to an earlier revision could fail, so they keep the order, but only among the workers that they restart.

// heldStart says why the next start of a worker must respect its StartsAfter.
type heldStart string

const (
	heldFirstStart  heldStart = "first"
	heldNewRevision heldStart = "revision"
)

// startOrder has what follows from StartsAfter in the spec, and holds back starts for it.
type startOrder struct {
	*basics

	isUsed bool
	// finishers has the children that a sibling names with UntilFinished.
	finishers map[*node]bool
}

// addToStartOrder adds the conditions of n to the start order.
func (so *startOrder) addToStartOrder(n *node) {
	if !n.hasStartConditions() {
		return
	}
	so.isUsed = true
	for _, on := range n.spec.StartsAfter {
		if on.Until == tree.UntilFinished {
			setMember(&so.finishers, so.nodes.siblingOf(n.childInSpec(), on.ID), true)
		}
	}
}

func (so *startOrder) clearStartOrder() { so.isUsed, so.finishers = false, nil }

func (n *node) hasStartConditions() bool { return n.isWorker() && len(n.spec.StartsAfter) > 0 }

// startConditions returns the StartsAfter of n, which may be a set of instances.
func (n *node) startConditions() []tree.StartCondition {
	if len(n.children) > 0 && n.children[0].instanceParentPath() != "" {
		n = n.children[0]
	}
	if !n.isWorker() {
		return nil
	}
	return n.spec.StartsAfter
}

// childInSpec returns the supervisor of the worker n if n is an instance, and otherwise n.
func (n *node) childInSpec() *node {
	if n.instanceParentPath() != "" {
		return n.parent
	}
	return n
}

func (so *startOrder) mustFinish(n *node) bool { return so.finishers[n.childInSpec()] }

// MustFinish reports whether a sibling names the worker at path with UntilFinished.
func (t *Tree) MustFinish(path string) bool {
	n := t.nodes.byPath[path]
	return n != nil && t.startOrder.mustFinish(n)
}

// servesOnTrial reports whether n, which is being updated, is on its way to pass by serving. A migration passes only by
// finishing.
func (so *startOrder) servesOnTrial(n *node) bool { return n.life.isServing() && !so.mustFinish(n) }

func (n *node) heldStart() heldStart { return n.readRestartState().held }

// hasHeldStart reports whether the start that n is about to make must respect its StartsAfter.
func (n *node) hasHeldStart() bool { return n.heldStart() != "" && !n.life.isActive() }

// setHeldStart sets why the next start of n is held. A worker without conditions is never held.
func (so *startOrder) setHeldStart(n *node, why heldStart) {
	if !n.hasStartConditions() {
		why = ""
	}
	if n.heldStart() != why {
		n.mutableRestartState().held = why
		so.changes.markChanged(n)
	}
}

// releaseHeldStart is called when n gets its order to start. The time that n has waited does not count as a slow start.
func (so *startOrder) releaseHeldStart(n *node) {
	if n.heldStart() == "" {
		return
	}
	so.setHeldStart(n, "")
	n.life.Since = so.at.Time
	if n.watch != nil {
		n.watch.Since = so.at.Time
	}
}

// holdStarts updates the heldStart of the workers, after the edit has started and restarted them.
func (e *edit) holdStarts() {
	isDeploy := e.cause.Kind == tree.CauseUpdate && e.updates.deploysRevision()
	for _, n := range e.touched {
		keepsItsRun := n.life.isActive() && n.nextSpec == nil
		if keepsItsRun || !n.hasStartConditions() || e.isRollback && n.heldStart() == heldNewRevision {
			e.startOrder.setHeldStart(n, "")
		}
	}
	for _, c := range e.changed {
		n := c.n
		if !isDeploy || n.nextSpec != nil && e.updates.isInRollout(n) {
			continue
		}
		program := cmp.Or(n.nextSpec, n.spec).Program // a paused worker keeps its previous spec until it is resumed
		if n.heldStart() == "" && (c.previous.Program == nil || !e.sameProgramExceptSecrets(c.previous.Program, program)) {
			e.startOrder.setHeldStart(n, heldNewRevision)
		}
		if n.hasHeldStart() && n.watch == nil && n.shouldServe() && e.updates.isInRollout(n) {
			n.watch = &watch{Since: e.at.Time, New: true}
		}
	}
	for _, n := range e.added {
		switch {
		case n.nextSpec != nil:
		case isDeploy:
			e.startOrder.setHeldStart(n, heldFirstStart)
		default:
			e.startOrder.setHeldStart(n, e.inheritedHold(n))
		}
	}
}

// inheritedHold returns the heldStart for a worker that a scale or a rollback adds. It is the heldStart of the first worker
// that its child had before, so a scale cannot overtake a migration.
func (e *edit) inheritedHold(n *node) heldStart {
	if !n.hasStartConditions() {
		return ""
	}
	if n.isNamed() { // it stands in for no other instance
		return heldFirstStart
	}
	child := n.childInSpec()
	paths := []string{child.path, child.path + "/1"}
	if !child.isWorker() {
		paths[1] = child.children[0].path
	}
	for _, path := range paths {
		if old := e.old[path]; old != nil && old.isWorker() && (!e.isRollback || old.heldStart() == heldFirstStart) {
			return old.heldStart()
		}
	}
	if e.isRollback {
		return ""
	}
	return heldFirstStart
}

// returnsToQueue reports whether n, which is being updated and has changed again, waits for another turn. If it restarted
// at once, its child would be down for the whole of the next migration.
// In a Compose project, a service that is still on its way to serve waits too. So does the only instance
// that serves, in any rollout, so that an extra instance can start first.
func (e *edit) returnsToQueue(n *node) bool {
	isOtherServing := func(y *node) bool { return y != n && e.isInService(y) }
	isNeeded := func() bool { return !slices.ContainsFunc(n.childInSpec().children, isOtherServing) }
	isService := e.compose.hasDeployRules() && !e.startOrder.mustFinish(n)
	switch {
	case !n.hasStartConditions() || !e.updates.deploysRevision():
		return isService && n.isInterchangeable() && n.life.isServing() && isNeeded()
	case n.life.isServing():
		return !e.extras.isExtra(n) || isNeeded()
	}
	return isService && n.shouldServe() && !n.life.Delayed && isNeeded()
}

// unmetCondition is a worker that another worker waits for. The zero value means that there is none.
type unmetCondition struct {
	worker *node
	until  tree.Until
}

func (u unmetCondition) describe() text {
	name := text(u.worker.pathInSpec())
	switch u.until {
	case tree.UntilStarted:
		return newMessage("order.started", name)
	case tree.UntilReady:
		return newMessage("order.ready", name)
	}
	return newMessage("order.finished", name)
}

// adviseStart adds the remedy to the description of a wait, if an operator has stopped the worker of u.
func (dp *deploys) adviseStart(wait text, u unmetCondition) text {
	if dp.oldRulesLackDeployRules() {
		return wait
	}
	if !u.worker.life.isStoppedByOperator() || u.worker.hasDownAncestor() {
		return wait
	}
	return newMessage("order.stopped", wait, text(u.worker.path))
}

// conditionSearch finds unmet conditions. It caches its results, so it is valid only while no worker changes.
type conditionSearch struct {
	*deploys
	found map[conditionQuery]unmetCondition
}

func (dp *deploys) newSearch() *conditionSearch { return &conditionSearch{deploys: dp} }

// conditionQuery asks about the conditions of a child. With onlyUpdates, only workers in the rollout can fail them.
type conditionQuery struct {
	child       *node
	onlyUpdates bool
}

// holdsBack reports whether StartsAfter keeps n from its start or from its update.
func (s *conditionSearch) holdsBack(n *node) bool { return s.findUnmet(n).worker != nil }

// findUnmet returns the condition that keeps n from its start or from its update.
func (s *conditionSearch) findUnmet(n *node) unmetCondition {
	switch {
	case !n.hasStartConditions() || n.parent == nil || n.life.isStoppedByOperator():
	case n.hasHeldStart():
		return s.search(conditionQuery{child: n.childInSpec()})
	case n.nextSpec != nil && s.updates.isInRollout(n) && s.updates.rollout.Phase != tree.RolloutReverting:
		return s.search(conditionQuery{child: n.childInSpec(), onlyUpdates: !s.updates.deploysRevision()})
	}
	return unmetCondition{}
}

// search prefers a worker that is in the rollout, because the rollout is not stalled while there is such a worker.
func (s *conditionSearch) search(q conditionQuery) unmetCondition {
	u, isKnown := s.found[q]
	if isKnown {
		return u
	}
	if !q.onlyUpdates {
		u = s.search(conditionQuery{child: q.child, onlyUpdates: true})
	}
	spec := q.child.spec
	if !q.child.isWorker() {
		spec = &spec.Children[0]
	}
	for _, on := range spec.StartsAfter {
		sibling := s.nodes.siblingOf(q.child, on.ID)
		if u.worker == nil {
			u = unmetCondition{s.findLaggingWorker(sibling, on.Until, q.onlyUpdates), on.Until}
		}
		if u.worker == nil && q.onlyUpdates {
			u = s.search(conditionQuery{child: sibling, onlyUpdates: true})
		}
	}
	if s.found == nil {
		s.found = make(map[conditionQuery]unmetCondition)
	}
	s.found[q] = u
	return u
}

// findLaggingWorker returns a worker of child that keeps child from meeting a condition, or nil. An instance that has
// crashed or has no node does not count while another instance serves. A named instance counts only during its update.
func (dp *deploys) findLaggingWorker(child *node, until tree.Until, onlyUpdates bool) *node {
	workers := child.workersInSubtree()
	isServed := until != tree.UntilFinished && slices.ContainsFunc(workers, func(y *node) bool { return y.life.isServing() })
	for _, y := range workers {
		isFirstStart := y.life.Phase == tree.PhaseStarting && y.life.Last == ""
		switch {
		case dp.extras.isExtra(y), y.isNamed() && !y.isInUpdate(), y.nextSpec == nil && y.life.meets(until):
		case onlyUpdates && dp.compose.isOvertakenByRollback(y):
		case y.isInUpdate(), !onlyUpdates && (!isServed || isFirstStart):
			return y
		}
	}
	return nil
}

// isInUpdate reports whether n waits for its update or is being updated.
func (n *node) isInUpdate() bool { return n.nextSpec != nil || n.watch != nil }

// meets reports whether a worker with this life meets a condition. Nothing waits for a service that an operator has
// stopped, but a migration that was stopped has not finished.
func (l *life) meets(until tree.Until) bool {
	switch until {
	case tree.UntilStarted:
		return l.Spawned && l.isActive() || l.Phase == tree.PhaseFailed || l.meets(tree.UntilReady)
	case tree.UntilReady:
		return l.isServing() || l.isStoppedByOperator() || l.hasFinished()
	}
	return l.hasFinished()
}

// isHeldBySibling is like conditionSearch.holdsBack, for a single question.
func (dp *deploys) isHeldBySibling(n *node) bool { return dp.newSearch().holdsBack(n) }

// AwaitedSibling returns the path of a worker that keeps the worker at path from its start or its update because of
// StartsAfter or a running migration, or from its stop as a client, and words that say so. Both are empty if there is none.
func (t *Tree) AwaitedSibling(path string) (sibling, reason string) {
	n := t.nodes.byPath[path]
	if n == nil || !n.isWorker() {
		return "", ""
	}
	if n.life.waitsForClient() {
		return n.life.Stop.Client, renderText(n.describeClientWait())
	}
	if m := t.findBlockingMigration(n); m != nil {
		return m.path, renderText(newMessage("migration.runs", text(m.path)))
	}
	u := t.newSearch().findUnmet(n)
	switch {
	case u.worker == nil:
		return "", ""
	case n.nextSpec != nil:
		return u.worker.path, renderText(t.adviseStart(newMessage("order.update", u.describe()), u))
	}
	return u.worker.path, renderText(t.adviseStart(newMessage("order.start", u.describe()), u))
}

// findStalled returns a worker of the rollout whose wait no other Deadline will end, with its group and its condition. The
// worker is nil if there is none.
func (dp *deploys) findStalled() (*node, *rolloutGroup, unmetCondition) {
	if !dp.startOrder.isUsed || dp.updates.rollout.Phase != tree.RolloutUpdating || dp.otherTrees.startsBlocked || dp.compose.isCorrectionPending() {
		return nil, nil, unmetCondition{}
	}
	conditions := dp.newSearch()
	for _, w := range dp.updates.groups {
		for _, n := range slices.Concat(w.updating, w.waiting) {
			u := conditions.findUnmet(n)
			if y := u.worker; y != nil && !n.isUpdateBlocked() && y.effectivePause() == nil && (!y.isInUpdate() || y.hasDownAncestor()) {
				return n, w, u
			}
		}
	}
	return nil, nil, unmetCondition{}
}

// trackStall sets and clears rollout.StalledUntil.
func (p *schedule) trackStall() {
	if !p.updates.rollout.isProgressing() {
		return
	}
	switch n, w, _ := p.findStalled(); {
	case n != nil && p.updates.rollout.StalledUntil == 0:
		p.add(func() { p.updates.rollout.StalledUntil = p.at.Time + w.policy.Deadline })
	case n == nil && p.updates.rollout.StalledUntil != 0:
		p.add(func() { p.updates.rollout.StalledUntil = 0 })
	}
}

// stallDeadline returns when the rollout fails if it is still stalled.
func (r *rollout) stallDeadline() (at time.Duration, isStalled bool) {
	if !r.isProgressing() {
		return 0, false
	}
	return r.StalledUntil, r.StalledUntil != 0
}

// failStalledUpdate fails a rollout that has been stalled for its Deadline, and reports whether it has.
func (ur *updater) failStalledUpdate() bool {
	if at, isStalled := ur.updates.rollout.stallDeadline(); !isStalled || at > ur.at.Time {
		return false
	}
	n, w, u := ur.findStalled()
	if n == nil {
		return false
	}
	if ur.keepCorrectionPending(u.worker) {
		return true
	}
	detail := ur.adviseStart(newMessage("order.stalled", durationText(w.policy.Deadline), u.describe()), u)
	cause, why := tree.Cause{Kind: tree.CauseUpdate, Path: n.path, Detail: string(detail)}, newMessage("order.failed", text(n.path), detail)
	if w.policy.AutoRevert {
		ur.revertRollout(nil, cause, why) // n has not run the new revision, so it must not restart
		ur.updates.rollout.Migration.IsOverdue = ur.compose.isProtected(u.worker)
	} else {
		ur.updates.haltRollout(cause, why)
	}
	return true
}
