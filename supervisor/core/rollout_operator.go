package core

import "github.com/selfware/selfware/tree"

// This file has the status of a rollout, and the commands with which an operator controls it.

// Rollout returns the state of the rollout, or of the last one if it was reverted; false if there
// is none.
func (t *Tree) Rollout() (tree.RolloutStatus, bool) {
	r := t.rollout
	if r == nil {
		return tree.RolloutStatus{}, false
	}
	s := tree.RolloutStatus{Phase: r.Phase, By: r.By, Why: renderText(text(r.Why)), Done: r.Done, Total: r.Total}
	s.Paused, s.Canary, s.OnlySecrets = r.Paused != "", r.Paused == pausedForCanaries, r.onlySecretsChanged()
	s.Correction = t.isCorrecting()
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			s.Trying = append(s.Trying, n.path)
		}
	}
	s.Next, _ = t.nextRolloutCheck()
	t.addMigrationWait(&s)
	return s, true
}

func (n *node) rolloutTurn() tree.Turn {
	switch {
	case n.nextSpec != nil:
		return tree.TurnWaits
	case n.watch != nil:
		return tree.TurnTries
	}
	return ""
}

// onRolloutCommand handles a command of an operator about the rollout.
func (t *Tree) onRolloutCommand(in tree.Rollout) error {
	n, err := t.findInSpec(in.Path)
	r, cause := t.rollout, operatorCause(in.By)
	switch {
	case err != nil:
		return err
	case n != t.root:
		return refusalError("update.tree", text(t.spec.Name))
	case t.deleting:
		return refusalError("deleting", text(t.spec.Name))
	case !r.isActive() && in.Verb == tree.RolloutRevert:
		return refusalError("update.none.revert", text(t.spec.Name))
	case !r.isActive():
		return refusalError("update.none", text(t.spec.Name))
	case r.Phase == tree.RolloutReverting:
		return refusalError("update.reverting", text(t.spec.Name))
	case r.onlySecretsChanged() && in.Verb == tree.RolloutRevert:
		return refusalError("update.secrets", text(t.spec.Name))
	}
	switch in.Verb {
	case tree.RolloutPause:
		if r.Phase == tree.RolloutHalted {
			return refusalError("update.halted", text(t.spec.Name))
		}
		t.haltRollout(cause, cause.Because())
		r.Paused = pausedByOperator
	case tree.RolloutResume:
		if r.Phase != tree.RolloutHalted {
			return refusalError("update.runs", text(t.spec.Name))
		}
		t.resumeRollout(cause)
	case tree.RolloutRevert:
		t.revertRollout(nil, cause, cause.Because())
	default:
		return refusalError("verb", plainText(in.Verb))
	}
	return nil
}

// resumeRollout continues a halted rollout. The Deadline of the children that are being updated starts
// again.
func (t *Tree) resumeRollout(cause tree.Cause) {
	r := t.rollout
	r.Approved = r.Approved || r.Paused == pausedForCanaries
	r.Phase, r.Why, r.Paused, r.StalledUntil = tree.RolloutUpdating, "", "", 0
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			n.watch = &watch{Since: t.at.Time, New: n.watch.New}
			t.invalidateDigest(n)
		}
	}
	t.recordDecision(t.root, tree.VerdictUpdate, cause, newMessage("update-resumes"))
}
