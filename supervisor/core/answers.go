package core

import (
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file makes an update wait until the leader has seen each updated worker answer requests. It applies only to an Edit or
// a Secrets input with a site.Baseline. Only the API adds one, so nothing else waits for a verdict.

// minAnswerTime is how long after MinReady a worker may still pass, even if its Deadline is earlier.
const minAnswerTime = 15 * time.Second

// chooseBaseline returns the baseline of a new rollout. A site in the middle of an update may be broken, so the baseline
// from before that update stays valid.
func (up *updates) chooseBaseline(measured *site.Baseline) *site.Baseline {
	if old := up.rollout; old.isActive() && (measured == nil || !measured.Skip && old.Baseline.HasAnswers()) {
		return old.Baseline
	}
	return measured
}

// resetCheckedAnswers must be called when a rollout has been started or replaced.
func (up *updates) resetCheckedAnswers() {
	up.checkedAnswers = nil
	if up.rollout != nil && up.rollout.Baseline != nil {
		up.checkedAnswers = new(0)
	}
}

// Baseline returns the state of the sites before the current rollout, or nil. Do not change it.
func (t *Tree) Baseline() *site.Baseline {
	if t.updates.rollout == nil {
		return nil
	}
	return t.updates.rollout.Baseline
}

// CheckedAnswers returns with how many answers the workers of the latest update have passed. It returns nil if that update
// had no baseline. Do not change the result.
func (t *Tree) CheckedAnswers() *int { return t.updates.checkedAnswers }

// AnswerTimes returns since when a worker of EachTrial serves, and by when it must pass. isAwaited is false if it has passed,
// or need not.
func (t *Tree) AnswerTimes(path string) (servesSince, deadline time.Duration, isAwaited bool) {
	n := t.nodes.byPath[path]
	p := t.updates.rolloutGroupOf(n).policy
	return n.life.servingSince(), n.answerDeadline(p), t.updates.awaitsAnswers(n, p)
}

// awaitsAnswers reports whether n, which is being updated, still needs a PassUpdate for its present run.
func (up *updates) awaitsAnswers(n *node, p tree.UpdatePolicy) bool {
	isChecked := up.rollout.Baseline.HasAnswers() && p.MaxErrors != tree.NoErrorLimit && len(up.nodes.routes) > 0
	return isChecked && n.job == nil && len(n.spec.Program.Ports) > 0 && n.watch.Passed != n.life.Epoch
}

// hasPassedTrial reports whether n, which is being updated, has served for MinReady and has answered if it must.
func (up *updates) hasPassedTrial(n *node, p tree.UpdatePolicy) bool {
	return up.startOrder.hasRunMinReady(n, p) && !up.isUnheard(n) && !up.awaitsAnswers(n, p)
}

func (n *node) answerDeadline(p tree.UpdatePolicy) time.Duration {
	return max(n.watch.Since+p.Deadline, n.minReadyAt(p)+minAnswerTime)
}

// failUnansweredUpdate fails the update if a worker has not passed by its deadline, and reports whether it has.
func (ur *updater) failUnansweredUpdate() bool {
	for _, w := range ur.updates.groups {
		for _, n := range w.updating {
			isOnTrial := ur.updates.rollout.Phase == tree.RolloutUpdating && ur.startOrder.servesOnTrial(n) && !n.isUpdateBlocked()
			if isOnTrial && !ur.isUnheard(n) && ur.updates.awaitsAnswers(n, w.policy) && ur.at.Time >= n.answerDeadline(w.policy) {
				ur.failForAnswers(n, newMessage("errors.few", durationText(w.policy.Deadline)))
				return true
			}
		}
	}
	return false
}

// onPassUpdate lets the update of a worker complete at the end of MinReady.
func (up *updates) onPassUpdate(in tree.PassUpdate) error {
	n := up.findWorkerOnTrial(in.Ref)
	if n == nil || !up.awaitsAnswers(n, up.rolloutGroupOf(n).policy) {
		return tree.ErrStale
	}
	n.watch.Passed = in.Epoch
	up.checkedAnswers = new(*up.checkedAnswers + in.Answers)
	up.changes.markChanged(n)
	up.changes.markChanged(up.nodes.root)
	return nil
}

// findWorkerOnTrial returns the worker that a verdict is about, or nil if the verdict comes too late.
func (up *updates) findWorkerOnTrial(ref tree.Ref) *node {
	n := up.nodes.byPath[ref.Path]
	if n == nil || n.watch == nil || n.life.Epoch != ref.Epoch || up.nodes.deleting || up.rollout.Phase != tree.RolloutUpdating {
		return nil
	}
	return n
}

// describeFailedAnswers returns the reason for a FailUpdate.
func describeFailedAnswers(in tree.FailUpdate) text {
	errors, requests, usual := numberText(in.Errors), numberText(in.Requests), numberText(in.Usual)
	switch {
	case in.Fault == site.FaultHang:
		return newMessage("errors.hang", errors, requests, usual)
	case in.Fault == site.Fault4xx:
		return newMessage("errors.4xx", errors, requests, usual)
	case in.Fault == site.FaultOfPage:
		return newMessage("errors.page", errors, requests, usual)
	case in.URL != "":
		return newMessage("errors.site", errors, requests, usual, plainText(in.URL))
	}
	return newMessage("errors.own", errors, requests, usual)
}
