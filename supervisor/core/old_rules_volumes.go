package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has the rollbacks of workers with volumes below keptCodeLevel (old_rules.go). No worker keeps its code. Instead, a
// late crash or the answers of a site halt the update if it has changed any worker with a volume of its own.

// oldRulesHaltForVolume reports whether such a failure in the group w halts the update.
func (ur *updater) oldRulesHaltForVolume(w *rolloutGroup) bool {
	return ur.level < keptCodeLevel && w.policy.AutoRevert && ur.findUpdatedVolumeOwner() != nil
}

func (ur *updater) oldRulesHaltForLateCrash(w *rolloutGroup) bool {
	return ur.updates.rollout.HasLateCrash && ur.oldRulesHaltForVolume(w)
}

// blameVolumeByOldRules adds the reason for the halt to the description of a failure.
func (dp *deploys) blameVolumeByOldRules(failure text) text {
	return newMessage("halted.stuck", failure, newMessage("errors.volume", text(dp.findUpdatedVolumeOwner().path)))
}

// findUpdatedVolumeOwner returns a worker with a volume of its own that a revert would give another program, or nil. The
// new program may have converted the data, so errors alone do not justify going back.
func (dp *deploys) findUpdatedVolumeOwner() (found *node) {
	if dp.updates.rollout.Base == nil {
		return nil
	}
	base := dp.pools.currentShape().Outline(*dp.updates.rollout.Base)
	dp.nodes.root.walk(func(n *node) {
		if found != nil || !n.isWorker() || n.nextSpec != nil || n.job != nil {
			return
		}
		if slices.ContainsFunc(n.spec.Program.Volumes, func(v tree.Volume) bool { return !v.Shared }) && !dp.hasSameWorker(base, n.pathInSpec(), n.spec) && !dp.keepsItsCode(n) {
			found = n
		}
	})
	return found
}

// keepsItsCode reports whether the rollout has given n only other encrypted values, or another path with the same image.
// Neither converts the data in its volumes.
func (dp *deploys) keepsItsCode(n *node) (keeps bool) {
	if dp.oldRulesSeeNewCodeInAnyChange() {
		return false
	}
	now := n.spec.Program
	dp.updates.rollout.Base.EachProgram(func(path string, was *tree.Program) {
		sharesVolume := slices.ContainsFunc(was.Volumes, func(v tree.Volume) bool { return !v.Shared && slices.Contains(now.Volumes, v) })
		switch {
		case !sharesVolume:
		case path != n.pathInSpec():
			keeps = was.Container != nil && now.Container != nil && equalJSON(was.Container.Folders, now.Container.Folders)
		default:
			keeps = !maps.Equal(was.SecretEnv, now.SecretEnv) && dp.sameProgramExceptSecrets(withoutEncrypted(*was), withoutEncrypted(*now))
		}
	})
	return keeps
}

func withoutEncrypted(p tree.Program) *tree.Program {
	p.SecretEnv = maps.Clone(p.SecretEnv)
	maps.DeleteFunc(p.SecretEnv, func(_, name string) bool { return tree.IsEncryptedName(name) })
	return &p
}
