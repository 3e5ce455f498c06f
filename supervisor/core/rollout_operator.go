package core

import "github.com/selfware/selfware/tree"

// This file has the status of a rollout, and the commands with which an operator controls it.

// Rollout returns the state of the rollout, or of the last one if it was reverted; false if there
// is none.
func (t *Tree) Rollout() (tree.RolloutStatus, bool) {
	r := t.updates.rollout
	if r == nil {
		return tree.RolloutStatus{}, false
	}
	s := tree.RolloutStatus{Phase: r.Phase, By: r.By, Why: renderText(text(r.Why)), Done: r.Done, Total: r.Total}
	s.Paused, s.Canary, s.OnlySecrets = r.Paused != "", r.Paused == pausedForCanaries, r.onlySecretsChanged()
	s.Correction = t.compose.isCorrecting()
	for _, w := range t.updates.groups {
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
func (ur *updater) onRolloutCommand(in tree.Rollout) error {
	n, err := ur.nodes.findInSpec(in.Path)
	r, cause := ur.updates.rollout, operatorCause(in.By)
	switch {
	case err != nil:
		return err
	case n != ur.nodes.root:
		return refusalError("update.tree", text(ur.nodes.spec.Name))
	case ur.nodes.deleting:
		return refusalError("deleting", text(ur.nodes.spec.Name))
	case !r.isActive() && in.Verb == tree.RolloutRevert:
		return refusalError("update.none.revert", text(ur.nodes.spec.Name))
	case !r.isActive():
		return refusalError("update.none", text(ur.nodes.spec.Name))
	case r.Phase == tree.RolloutReverting:
		return refusalError("update.reverting", text(ur.nodes.spec.Name))
	case r.onlySecretsChanged() && in.Verb == tree.RolloutRevert:
		return refusalError("update.secrets", text(ur.nodes.spec.Name))
	}
	switch in.Verb {
	case tree.RolloutPause:
		if r.Phase == tree.RolloutHalted {
			return refusalError("update.halted", text(ur.nodes.spec.Name))
		}
		ur.updates.haltRollout(cause, cause.Because())
		r.Paused = pausedByOperator
	case tree.RolloutResume:
		if r.Phase != tree.RolloutHalted {
			return refusalError("update.runs", text(ur.nodes.spec.Name))
		}
		ur.updates.resumeRollout(cause)
	case tree.RolloutRevert:
		if _, _, err := ur.keepProtections(*r.Base); err != nil {
			return err
		}
		ur.revertRollout(nil, cause, cause.Because())
	default:
		return refusalError("verb", plainText(in.Verb))
	}
	return nil
}
