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
	needsTurn := !n.hasHeldStart() && (n.watch == nil || e.returnsToQueue(n) || e.leavesWave(n)) || e.compose.hasOldForm(n)
	return needsTurn && !n.hasDownAncestor() && e.updates.rollout.isActive() && e.updates.rollout.policyOwner(n) != nil
}

// startRollout starts the rollout for the children that wait for their update. If there are none, the
// rollout is done.
func (ur *updater) startRollout(cause tree.Cause, wasFailed bool) {
	r := ur.updates.rollout
	ur.nodes.root.walk(func(n *node) {
		ur.forgetOldRestarts(n)
		if n.watch != nil && (wasFailed || r.policyOwner(n) == nil) {
			n.watch = nil
		}
		if n.watch != nil {
			n.watch = &watch{Since: ur.at.Time, New: n.watch.New, IsRerun: n.watch.IsRerun}
		}
	})
	ur.updates.collectRolloutGroups()
	ur.updates.adoptCanaries()
	r.Total = r.Done + ur.updates.queued + ur.updates.countUpdating()
	switch {
	case len(ur.updates.groups) > 0 && r.Phase == tree.RolloutHalted:
		ur.journal.recordDecision(ur.nodes.root, tree.VerdictUpdate, cause, newMessage("update.still", numberText(r.Total-r.Done)))
	case ur.compose.hasUpdatesLeft(), ur.findAwaitedMigration() != nil:
		if r.Phase == tree.RolloutUpdating && r.Total > 0 {
			ur.journal.recordDecision(ur.nodes.root, tree.VerdictUpdate, cause, newMessage(r.chooseMessageID("updates", "updates.secrets"), numberText(r.Total-r.Done)))
		}
		ur.advanceRollout()
	case r.Phase == tree.RolloutReverting:
		ur.updates.completeRollout()
	default:
		ur.updates.settleCodeRecords()
		ur.updates.rollout = nil
	}
	keeps := r.chooseMessageID("keeps", "keeps.secrets")
	if r.Phase == tree.RolloutReverting {
		keeps = "keeps.new"
	}
	for _, w := range ur.updates.groups {
		for _, n := range w.waiting {
			if !ur.extras.isExtra(n) {
				ur.journal.recordDecision(n, tree.VerdictWait, cause, newMessage(keeps, text(w.supervisor.path), ur.updates.describeWidth(n, w.policy)))
			}
		}
	}
}

// minReadyAt returns the time at which the serving worker n will have served for MinReady.
//
// A worker without ports that runs again after it had finished is probably a migration, so it gets until its Deadline to finish
// or to fail. It passes if it still runs then, because a rollback would interrupt work that nobody has limited.
func (n *node) minReadyAt(p tree.UpdatePolicy) time.Duration {
	at := n.life.servingSince() + p.MinReady
	if n.watch != nil && n.watch.IsRerun && n.canFinish() && len(n.spec.Program.Ports) == 0 {
		return max(at, n.watch.Since+p.Deadline)
	}
	return at
}

// isRerun returns watch.IsRerun for the worker n, which is getting its turn.
func (ur *updater) isRerun(n *node) bool {
	if ur.oldRulesLackReruns() {
		return false
	}
	return n.life.hasFinished()
}

// hasRunMinReady reports whether n has been up and ready for at least MinReady.
func (so *startOrder) hasRunMinReady(n *node, p tree.UpdatePolicy) bool {
	return so.servesOnTrial(n) && so.at.Time >= n.minReadyAt(p)
}

// nextUpdateCheck returns the time at which the rollout must look again at n, which is being updated. It
// returns false if the passing of time alone changes nothing.
func (dp *deploys) nextUpdateCheck(n *node, p tree.UpdatePolicy) (time.Duration, bool) {
	switch {
	case n.isUpdateBlocked():
		return 0, false
	case dp.updates.needsNoTrial(n), dp.isExcusedFromRollback(n), n.watch.Failed != "" && dp.canFailTrial(n):
		return 0, true
	case dp.isUnheard(n): // silence neither passes nor fails a trial
		return 0, false
	case dp.startOrder.servesOnTrial(n) && dp.updates.awaitsAnswers(n, p) && !n.watch.OutlastsHalt:
		return n.answerDeadline(p), true
	case dp.startOrder.servesOnTrial(n):
		return n.minReadyAt(p), true
	case dp.compose.isCorrectionPending() && dp.compose.isHeldUpByMigration(n), dp.isHeldUpByMemory(n):
		return 0, false
	}
	return n.watch.Since + p.Deadline, dp.canFailTrial(n) && !dp.otherTrees.isBlockedByOtherTrees(n) && !dp.isHeldBySibling(n)
}

// NextAt returns the cluster time at which the leader must propose an Advance. ok is false if no Advance
// is needed.
func (t *Tree) NextAt() (at time.Duration, ok bool) {
	at, ok = t.nextRolloutCheck()
	if turn, due := t.nextTurnAt(); due && (!ok || turn < at) {
		at, ok = turn, true
	}
	if expiry, due := t.reservations.nextReservationExpiry(); due && (!ok || expiry < at) {
		at, ok = expiry, true
	}
	if end, due := t.queue.nextClientWaitEnd(); due && (!ok || end < at) {
		at, ok = end, true
	}
	return at, ok
}

// nextRolloutCheck returns the next time at which the update of a worker is done or has failed.
func (ur *updater) nextRolloutCheck() (at time.Duration, ok bool) {
	r := ur.updates.rollout
	if ur.nodes.deleting {
		return 0, false
	}
	if !r.isProgressing() {
		return ur.nextCheckDuringHalt()
	}
	at, ok = r.stallDeadline()
	if wait := r.Migration; wait.Until != 0 && !wait.IsOverdue && (!ok || wait.Until < at) {
		at, ok = wait.Until, true
	}
	left := boolToInt(r.Migration.Until != 0)
	for _, w := range ur.updates.groups {
		left += len(w.waiting) + len(w.updating)
		if ur.oldRulesHaveUpdateDue(w) {
			return 0, true
		}
		for _, n := range w.updating {
			if d, due := ur.nextUpdateCheck(n, w.policy); due && (!ok || d < at) {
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
	t.reservations.expireReservations()
	t.updateClientWaits()
	if at, ok := t.NextAt(); !ok || at > t.at.Time {
		return nil
	}
	t.failOrAdvanceRollout()
	return nil
}

// failOrAdvanceRollout handles the first deadline that the rollout has missed, or else advances it.
func (ur *updater) failOrAdvanceRollout() {
	if ur.endOverdueMigrationWait() {
		return
	}
	if n, w, cause := ur.findFailedUpdate(); n != nil {
		if !ur.keepCorrectionPending(n) {
			ur.onTrialFailed(n, w, cause, "")
		}
		return
	}
	if !ur.failUnansweredUpdate() && !ur.failStalledUpdate() {
		ur.advanceRollout()
	}
}

// findFailedUpdate returns the first child that has missed its Deadline, or that its node restarted
// while disconnected. It returns nil if there is none.
func (dp *deploys) findFailedUpdate() (*node, *rolloutGroup, tree.Cause) {
	for _, w := range dp.updates.groups {
		for _, n := range w.updating {
			at, due := dp.nextUpdateCheck(n, w.policy)
			if !dp.canFailTrial(n) || !due || at > dp.at.Time || dp.updates.needsNoTrial(n) || dp.isExcusedFromRollback(n) {
				continue
			}
			c := tree.Cause{Kind: tree.CauseUpdate, Path: n.path, Detail: n.watch.Failed}
			if c.Detail == "" && !dp.startOrder.servesOnTrial(n) {
				c.Detail = string(dp.updates.describeMissedDeadline(n, w.policy))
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
func (ur *updater) advanceRollout() {
	for _, w := range ur.updates.groups {
		ur.leaveExcusedBehind(w)
		w.updating = slices.DeleteFunc(w.updating, func(n *node) bool {
			needsNoTrial := ur.updates.needsNoTrial(n) || ur.isExcusedFromRollback(n)
			done := ur.updates.rollout.isProgressing() && !n.isUpdateBlocked() && (needsNoTrial || ur.updates.hasPassedTrial(n, w.policy))
			if done {
				ur.updates.markProven(n)
				ur.updates.completeChildUpdate(n)
			} else {
				ur.updates.endTrialIfPassed(n, w.policy)
			}
			return done
		})
		if ur.oldRulesLackTurns() {
			ur.updateInStartOrder(w)
		}
	}
	ur.updates.dropFinishedGroups()
	ur.changes.markChanged(ur.nodes.root)
	ur.takeTurns()
}

// updateWaitingChild is like updateChild, for any worker that waits for its update.
func (ur *updater) updateWaitingChild(n *node) {
	w := ur.updates.rolloutGroupOf(n)
	i, _ := slices.BinarySearchFunc(w.waiting, n, compareStartOrder)
	ur.updateChild(w, i)
}

// updateChild gives the child w.waiting[index] its new spec and restarts it without its siblings, as an
// Edit without a rollout does. A child that an operator stopped only gets the spec.
func (ur *updater) updateChild(w *rolloutGroup, index int) {
	r, n := ur.updates.rollout, w.waiting[index]
	ur.forgetIfRecovered(n)
	counts := boolToInt(!ur.extras.isExtra(n))
	ur.updates.queued -= counts
	if index == 0 {
		w.waiting = w.waiting[1:]
	} else {
		w.waiting = slices.Delete(w.waiting, index, index+1)
	}
	stay := ur.keepsNodeInUpdate(n, n.nextSpec)
	n.takeNextSpec()
	ur.changes.markChanged(n)
	if n.life.isStoppedByOperator() || n.staysFinished() {
		ur.setSkipped(n, false)
		if ur.updates.deploysRevision() {
			ur.startOrder.setHeldStart(n, heldNewRevision)
		}
		r.Done += counts
		return
	}
	n.watch = &watch{Since: ur.at.Time, New: ur.holdsUpNobody(n), IsRerun: ur.isRerun(n)}
	if counts > 0 && !ur.startOrder.mustFinish(n) && !n.watch.New { // a migration is no canary
		ur.updates.countCanary(w)
	}
	i, _ := slices.BinarySearchFunc(w.updating, n, compareStartOrder)
	w.updating = slices.Insert(w.updating, i, n)
	cause, what := updateCause(r.By), r.chooseMessageID("turn", "turn.secrets")
	if r.Phase == tree.RolloutReverting {
		cause, what = tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, "turn.back"
	}
	if ur.extras.isExtra(n) { // it has no number among the updated workers
		what = "restarts"
	}
	ur.startOrder.setHeldStart(n, "")
	ur.startNextLife(n, startOptions{stay: stay, reason: string(cause.Kind)})
	ur.journal.recordDecision(n, tree.VerdictRestart, cause, newMessage(what, numberText(r.Total-ur.updates.queued), numberText(r.Total)))
}
