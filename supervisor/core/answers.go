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
func (t *Tree) chooseBaseline(measured *site.Baseline) *site.Baseline {
	if old := t.rollout; old.isActive() && (measured == nil || !measured.Skip && old.Baseline.HasAnswers()) {
		return old.Baseline
	}
	return measured
}

// resetCheckedAnswers must be called when a rollout has been started or replaced.
func (t *Tree) resetCheckedAnswers() {
	t.checkedAnswers = nil
	if t.rollout != nil && t.rollout.Baseline != nil {
		t.checkedAnswers = new(0)
	}
}

// Baseline returns the state of the sites before the current rollout, or nil. Do not change it.
func (t *Tree) Baseline() *site.Baseline {
	if t.rollout == nil {
		return nil
	}
	return t.rollout.Baseline
}

// CheckedAnswers returns with how many answers the workers of the latest update have passed. It returns nil if that update
// had no baseline. Do not change the result.
func (t *Tree) CheckedAnswers() *int { return t.checkedAnswers }

// AnswerTimes returns since when a worker of EachTrial serves, and by when it must pass. isAwaited is false if it has passed,
// or need not.
func (t *Tree) AnswerTimes(path string) (servesSince, deadline time.Duration, isAwaited bool) {
	n := t.byPath[path]
	p := t.rolloutGroupOf(n).policy
	return n.life.servingSince(), n.answerDeadline(p), t.awaitsAnswers(n, p)
}

// awaitsAnswers reports whether n, which is being updated, still needs a PassUpdate for its present run.
func (t *Tree) awaitsAnswers(n *node, p tree.UpdatePolicy) bool {
	isChecked := t.rollout.Baseline.HasAnswers() && p.MaxErrors != tree.NoErrorLimit && len(t.routes) > 0
	return isChecked && n.job == nil && len(n.spec.Program.Ports) > 0 && n.watch.Passed != n.life.Epoch
}

// hasPassedTrial reports whether n, which is being updated, has served for MinReady and has answered if it must.
func (t *Tree) hasPassedTrial(n *node, p tree.UpdatePolicy) bool {
	return t.hasRunMinReady(n, p) && !t.awaitsAnswers(n, p)
}

func (n *node) answerDeadline(p tree.UpdatePolicy) time.Duration {
	return max(n.watch.Since+p.Deadline, n.minReadyAt(p)+minAnswerTime)
}

// failUnansweredUpdate fails the update if a worker has not passed by its deadline, and reports whether it has.
func (t *Tree) failUnansweredUpdate() bool {
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			isOnTrial := t.rollout.Phase == tree.RolloutUpdating && t.servesOnTrial(n) && !n.isUpdateBlocked()
			if isOnTrial && t.awaitsAnswers(n, w.policy) && t.at.Time >= n.answerDeadline(w.policy) {
				t.failForAnswers(n, newMessage("errors.few", durationText(w.policy.Deadline)))
				return true
			}
		}
	}
	return false
}

// onPassUpdate lets the update of a worker complete at the end of MinReady.
func (t *Tree) onPassUpdate(in tree.PassUpdate) error {
	n := t.findWorkerOnTrial(in.Ref)
	if n == nil || !t.awaitsAnswers(n, t.rolloutGroupOf(n).policy) {
		return tree.ErrStale
	}
	n.watch.Passed = in.Epoch
	t.checkedAnswers = new(*t.checkedAnswers + in.Answers)
	t.markChanged(n)
	t.markChanged(t.root)
	return nil
}

// findWorkerOnTrial returns the worker that a verdict is about, or nil if the verdict comes too late.
func (t *Tree) findWorkerOnTrial(ref tree.Ref) *node {
	n := t.byPath[ref.Path]
	if n == nil || n.watch == nil || n.life.Epoch != ref.Epoch || t.deleting || t.rollout.Phase != tree.RolloutUpdating {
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
