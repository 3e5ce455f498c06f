package core

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file reports the URLs of a tree, and fails an update that has made them answer with errors.

// Routes returns the routes of the current spec. Do not change them.
func (t *Tree) Routes() []site.Route { return t.nodes.routes }

// FormerRoutes returns the routes of the spec that the current rollout would restore in a revert, or nil if there is no
// such spec.
func (t *Tree) FormerRoutes() []site.Route {
	if base := t.updates.rollbackSpec(); base != nil {
		return base.Routes()
	}
	return nil
}

// EachTrial visits each worker that serves with its update, while a failure would still fail the update. since is when
// that began.
func (t *Tree) EachTrial(visit func(worker tree.Ref, since time.Duration, policy tree.UpdatePolicy)) {
	if t.updates.rollout == nil || t.updates.rollout.Phase != tree.RolloutUpdating {
		return
	}
	for _, w := range t.updates.groups {
		for _, n := range w.updating {
			if t.startOrder.servesOnTrial(n) {
				visit(tree.Ref{Path: n.path, Epoch: n.life.Epoch}, max(n.life.servingSince(), n.watch.Since), w.policy)
			}
		}
	}
}

// onFailUpdate reverts or halts the rollout. The worker keeps running unless it is rolled back.
func (ur *updater) onFailUpdate(in tree.FailUpdate) error {
	n := ur.updates.findWorkerOnTrial(in.Ref)
	if n == nil {
		return tree.ErrStale
	}
	if in.Down != "" {
		detail := newMessage("errors.down", describeFailedAnswers(in), plainText(in.Down))
		ur.updates.haltRollout(tree.Cause{Kind: tree.CauseUpdate, Path: n.path, Detail: string(detail)}, newMessage("spoilt", text(n.path), detail))
		return nil
	}
	ur.failForAnswers(n, describeFailedAnswers(in))
	return nil
}

// failForAnswers fails the update of n, which serves, because of what its site answers.
func (ur *updater) failForAnswers(n *node, detail text) {
	cause := tree.Cause{Kind: tree.CauseUpdate, Path: n.path, Detail: string(detail)}
	w := ur.updates.rolloutGroupOf(n)
	if owner := ur.trials.findUpdatedVolumeOwner(); owner != nil && w.policy.AutoRevert {
		detail = newMessage("halted.stuck", detail, newMessage("errors.volume", text(owner.path)))
		cause.Detail = string(detail)
		ur.updates.haltRollout(cause, newMessage("spoilt", text(n.path), detail))
		return
	}
	ur.onUpdateFailed(n, w, cause, "")
}

// findUpdatedVolumeOwner returns a worker with a volume of its own that a revert would give another program, or nil. The
// new program may have converted the data, so errors alone do not justify going back.
func (tr *trials) findUpdatedVolumeOwner() (found *node) {
	if tr.updates.rollout.Base == nil {
		return nil
	}
	base := tr.pools.currentShape().Outline(*tr.updates.rollout.Base)
	tr.nodes.root.walk(func(n *node) {
		if found != nil || !n.isWorker() || n.nextSpec != nil || n.job != nil {
			return
		}
		if slices.ContainsFunc(n.spec.Program.Volumes, func(v tree.Volume) bool { return !v.Shared }) && !tr.hasSameWorker(base, n.pathInSpec(), n.spec) && !tr.keepsItsCode(n) {
			found = n
		}
	})
	return found
}

// keepsItsCode reports whether the rollout has given n only other encrypted values, or another path with the same image.
// Neither converts the data in its volumes.
func (tr *trials) keepsItsCode(n *node) (keeps bool) {
	if tr.oldRulesSeeNewCodeInAnyChange() {
		return false
	}
	now := n.spec.Program
	tr.updates.rollout.Base.EachProgram(func(path string, was *tree.Program) {
		sharesVolume := slices.ContainsFunc(was.Volumes, func(v tree.Volume) bool { return !v.Shared && slices.Contains(now.Volumes, v) })
		switch {
		case !sharesVolume:
		case path != n.pathInSpec():
			keeps = was.Container != nil && now.Container != nil && equalJSON(was.Container.Folders, now.Container.Folders)
		default:
			keeps = !maps.Equal(was.SecretEnv, now.SecretEnv) && tr.sameProgramExceptSecrets(withoutEncrypted(*was), withoutEncrypted(*now))
		}
	})
	return keeps
}

func withoutEncrypted(p tree.Program) *tree.Program {
	p.SecretEnv = maps.Clone(p.SecretEnv)
	maps.DeleteFunc(p.SecretEnv, func(_, name string) bool { return tree.IsEncryptedName(name) })
	return &p
}
