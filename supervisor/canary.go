package supervisor

import (
	"maps"

	"github.com/selfware/selfware/tree"
)

// This file is about UpdatePolicy.Canary. The update of a changed spec reaches that number of workers, and then halts
// until an operator resumes or reverts it. A rollback and a new value of a secret have no canaries.

// hasCanaries reports whether the rollout must halt after the canaries of the group.
func (t *Tree) hasCanaries(w *rolloutGroup) bool {
	return w.policy.Canary > 0 && t.rollout.Base != nil && !t.rollout.Approved
}

// hasAllCanaries reports whether the group may update no further worker without an operator.
func (t *Tree) hasAllCanaries(w *rolloutGroup) bool {
	return t.hasCanaries(w) && t.rollout.Begun[w.supervisor.path] >= w.policy.Canary
}

// countCanary notes that the update of one more worker of the group has begun.
func (t *Tree) countCanary(w *rolloutGroup) {
	if !t.hasCanaries(w) {
		return
	}
	begun := map[string]int{} // a Copy of the tree shares the old map
	maps.Copy(begun, t.rollout.Begun)
	begun[w.supervisor.path]++
	t.rollout.Begun = begun
}

// haltAfterCanaries halts the rollout when all canaries have passed, and nothing else is left to update.
func (p *schedule) haltAfterCanaries() {
	t := p.t
	if t.rollout == nil || t.rollout.Phase != tree.RolloutUpdating || len(t.rolloutGroups) == 0 {
		return
	}
	for _, w := range t.rolloutGroups {
		if len(w.updating) > 0 || !t.hasAllCanaries(w) {
			return
		}
	}
	p.add(func() {
		t.haltRollout(tree.Cause{Kind: tree.CauseUpdate, Detail: string(plainText(t.rollout.By))}, newMessage("canaries"))
		t.rollout.Paused = pausedForCanaries
	})
}
