package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file starts a rollout, and takes it from one worker to the next. rollout.go has the rules.

// waitsForRollout reports whether a changed child must wait for its turn in the rollout. A child that is
// already being updated does not wait, so that no other child is down at the same time. Nor does a child whose
// start is held, which has no run to keep.
func (e *edit) waitsForRollout(n *node) bool {
	needsTurn := !n.hasHeldStart() && (n.watch == nil || e.returnsToQueue(n)) || e.t.hasOldForm(n)
	return needsTurn && !n.hasDownAncestor() && e.t.rollout.isActive() && e.t.rollout.policyOwner(n) != nil
}

// startRollout starts the rollout for the children that wait for their update. If there are none, the
// rollout is done.
func (t *Tree) startRollout(cause tree.Cause, wasFailed bool) {
	r := t.rollout
	t.root.walk(func(n *node) {
		t.forgetOldRestarts(n)
		if n.watch != nil && (wasFailed || r.policyOwner(n) == nil) {
			n.watch = nil
		}
		if n.watch != nil {
			n.watch = &watch{Since: t.at.Time, New: n.watch.New}
		}
	})
	t.collectRolloutGroups()
	t.adoptCanaries()
	r.Total = r.Done + t.queuedUpdates + t.countUpdating()
	switch {
	case len(t.rolloutGroups) > 0 && r.Phase == tree.RolloutHalted:
		t.recordDecision(t.root, tree.VerdictUpdate, cause, newMessage("update.still", numberText(r.Total-r.Done)))
	case t.hasUpdatesLeft(), t.findAwaitedMigration() != nil:
		if r.Phase == tree.RolloutUpdating && r.Total > 0 {
			t.recordDecision(t.root, tree.VerdictUpdate, cause, newMessage(r.chooseMessageID("updates", "updates.secrets"), numberText(r.Total-r.Done)))
		}
		t.advanceRollout()
	case r.Phase == tree.RolloutReverting:
		t.completeRollout()
	default:
		t.rollout = nil
	}
	keeps := r.chooseMessageID("keeps", "keeps.secrets")
	if r.Phase == tree.RolloutReverting {
		keeps = "keeps.new"
	}
	for _, w := range t.rolloutGroups {
		for _, n := range w.waiting {
			if !t.isExtra(n) {
				t.recordDecision(n, tree.VerdictWait, cause, newMessage(keeps, text(w.supervisor.path), numberText(w.policy.Parallel)))
			}
		}
	}
}

// minReadyAt returns the time at which the serving worker n will have served for MinReady.
func (n *node) minReadyAt(p tree.UpdatePolicy) time.Duration {
	return n.life.servingSince() + p.MinReady
}

// hasRunMinReady reports whether n has been up and ready for at least MinReady.
func (t *Tree) hasRunMinReady(n *node, p tree.UpdatePolicy) bool {
	return t.servesOnTrial(n) && t.at.Time >= n.minReadyAt(p)
}

// nextUpdateCheck returns the time at which the rollout must look again at n, which is being updated. It
// returns false if the passing of time alone changes nothing.
func (t *Tree) nextUpdateCheck(n *node, p tree.UpdatePolicy) (time.Duration, bool) {
	switch {
	case n.isUpdateBlocked():
		return 0, false
	case t.needsNoTrial(n), t.isExcusedFromRollback(n), n.watch.Failed != "" && t.canFailTrial(n):
		return 0, true
	case t.servesOnTrial(n) && t.awaitsAnswers(n, p) && !n.watch.OutlastsHalt:
		return n.answerDeadline(p), true
	case t.servesOnTrial(n):
		return n.minReadyAt(p), true
	case t.isCorrectionPending() && t.isHeldUpByMigration(n):
		return 0, false
	}
	return n.watch.Since + p.Deadline, t.canFailTrial(n) && !t.isBlockedByOtherTrees(n) && !t.isHeldBySibling(n)
}

// NextAt returns the cluster time at which the leader must propose an Advance. ok is false if no Advance
// is needed.
func (t *Tree) NextAt() (at time.Duration, ok bool) {
	at, ok = t.nextRolloutCheck()
	if turn, due := t.nextTurnAt(); due && (!ok || turn < at) {
		at, ok = turn, true
	}
	if expiry, due := t.nextReservationExpiry(); due && (!ok || expiry < at) {
		at, ok = expiry, true
	}
	if end, due := t.nextClientWaitEnd(); due && (!ok || end < at) {
		at, ok = end, true
	}
	return at, ok
}

// nextRolloutCheck returns the next time at which the update of a worker is done or has failed.
func (t *Tree) nextRolloutCheck() (at time.Duration, ok bool) {
	r := t.rollout
	if t.deleting {
		return 0, false
	}
	if !r.isProgressing() {
		return t.nextCheckDuringHalt()
	}
	at, ok = r.stallDeadline()
	if wait := r.Migration; wait.Until != 0 && !wait.IsOverdue && (!ok || wait.Until < at) {
		at, ok = wait.Until, true
	}
	left := boolToInt(r.Migration.Until != 0)
	for _, w := range t.rolloutGroups {
		left += len(w.waiting) + len(w.updating)
		if t.oldRulesHaveUpdateDue(w) {
			return 0, true
		}
		for _, n := range w.updating {
			if d, due := t.nextUpdateCheck(n, w.policy); due && (!ok || d < at) {
				at, ok = d, true
			}
		}
	}
	return at, ok || left == 0
}

// onRolloutAdvance does the steps of the rollout whose time has come. An Advance that comes early or twice is
// stale.
func (t *Tree) onRolloutAdvance() error {
	if at, ok := t.NextAt(); !ok || at > t.at.Time {
		return tree.ErrStale
	}
	t.expireReservations()
	t.updateClientWaits()
	if at, ok := t.NextAt(); !ok || at > t.at.Time {
		return nil
	}
	t.failOrAdvanceRollout()
	return nil
}

// failOrAdvanceRollout handles the first deadline that the rollout has missed, or else advances it.
func (t *Tree) failOrAdvanceRollout() {
	if t.endOverdueMigrationWait() {
		return
	}
	if n, w, cause := t.findFailedUpdate(); n != nil {
		if !t.keepCorrectionPending(n) {
			t.onTrialFailed(n, w, cause, "")
		}
		return
	}
	if !t.failUnansweredUpdate() && !t.failStalledUpdate() {
		t.advanceRollout()
	}
}

// findFailedUpdate returns the first child that has missed its Deadline, or that its node restarted
// while disconnected. It returns nil if there is none.
func (t *Tree) findFailedUpdate() (*node, *rolloutGroup, tree.Cause) {
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			at, due := t.nextUpdateCheck(n, w.policy)
			if !t.canFailTrial(n) || !due || at > t.at.Time || t.needsNoTrial(n) || t.isExcusedFromRollback(n) {
				continue
			}
			c := tree.Cause{Kind: tree.CauseUpdate, Path: n.path, Detail: n.watch.Failed}
			if c.Detail == "" && !t.servesOnTrial(n) {
				c.Detail = string(t.describeMissedDeadline(n, w.policy))
			}
			if c.Detail != "" {
				return n, w, c
			}
		}
	}
	return nil, nil, tree.Cause{}
}

// advanceRollout completes the updates that are done, and starts the next updates. When none is left, it
// completes the rollout.
func (t *Tree) advanceRollout() {
	for _, w := range t.rolloutGroups {
		t.leaveExcusedBehind(w)
		w.updating = slices.DeleteFunc(w.updating, func(n *node) bool {
			needsNoTrial := t.needsNoTrial(n) || t.isExcusedFromRollback(n)
			done := t.rollout.isProgressing() && !n.isUpdateBlocked() && (needsNoTrial || t.hasPassedTrial(n, w.policy))
			if done {
				t.markProven(n)
				t.completeChildUpdate(n)
			} else {
				t.endTrialIfPassed(n, w.policy)
			}
			return done
		})
		if t.oldRulesLackTurns() {
			t.updateInStartOrder(w)
		}
	}
	t.dropFinishedGroups()
	t.markChanged(t.root)
	t.takeTurns()
}

func (t *Tree) completeChildUpdate(n *node) {
	n.watch = nil
	t.rollout.Done += boolToInt(!t.isExtra(n))
	t.markChanged(n)
	t.markChanged(t.root)
}

// updateWaitingChild is like updateChild, for any worker that waits for its update.
func (t *Tree) updateWaitingChild(n *node) {
	w := t.rolloutGroupOf(n)
	i, _ := slices.BinarySearchFunc(w.waiting, n, compareStartOrder)
	t.updateChild(w, i)
}

// repeatTrial watches n again, although its update was done. It does not count against Parallel.
func (t *Tree) repeatTrial(n *node) {
	n.watch = &watch{Since: t.at.Time, New: true}
	t.markChanged(n)
	t.rollout.Done = max(0, t.rollout.Done-1)
	t.recountRollout()
}

// updateChild gives the child w.waiting[index] its new spec and restarts it without its siblings, as an
// Edit without a rollout does. A child that an operator stopped only gets the spec.
func (t *Tree) updateChild(w *rolloutGroup, index int) {
	r, n := t.rollout, w.waiting[index]
	t.forgetIfRecovered(n)
	counts := boolToInt(!t.isExtra(n))
	t.queuedUpdates -= counts
	if index == 0 {
		w.waiting = w.waiting[1:]
	} else {
		w.waiting = slices.Delete(w.waiting, index, index+1)
	}
	stay := samePlacement(n.spec, n.nextSpec)
	n.takeNextSpec()
	t.markChanged(n)
	if n.life.isStoppedByOperator() || n.staysFinished() {
		t.setSkipped(n, false)
		if t.deploysRevision() {
			t.setHeldStart(n, heldNewRevision)
		}
		r.Done += counts
		return
	}
	n.watch = &watch{Since: t.at.Time, New: t.holdsUpNobody(n)}
	if counts > 0 && !t.mustFinish(n) && !n.watch.New { // a migration is no canary
		t.countCanary(w)
	}
	i, _ := slices.BinarySearchFunc(w.updating, n, compareStartOrder)
	w.updating = slices.Insert(w.updating, i, n)
	cause, what := updateCause(r.By), r.chooseMessageID("turn", "turn.secrets")
	if r.Phase == tree.RolloutReverting {
		cause, what = tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, "turn.back"
	}
	if t.isExtra(n) { // it has no number among the updated workers
		what = "restarts"
	}
	t.setHeldStart(n, "")
	t.startNextLife(n, startOptions{stay: stay, reason: string(cause.Kind)})
	t.recordDecision(n, tree.VerdictRestart, cause, newMessage(what, numberText(r.Total-t.queuedUpdates), numberText(r.Total)))
}

// completeRollout ends the rollout. The result of a revert is kept until the next Edit.
func (t *Tree) completeRollout() {
	r := t.rollout
	if r.Phase == tree.RolloutReverting {
		t.rollout = &rollout{Phase: tree.RolloutReverted, By: r.By, Why: r.Why, Total: r.Total, Done: r.Done, Served: r.Served}
		t.recordDecision(t.root, tree.VerdictUpdate, tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, newMessage("reverted"))
		return
	}
	t.rollout = nil
	t.recordDecision(t.root, tree.VerdictUpdate, updateCause(r.By), newMessage(r.chooseMessageID("updated", "updated.secrets"), numberText(r.Done), numberText(r.Total)))
}
