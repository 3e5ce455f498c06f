package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about UpdatePolicy.Canary. The update of a changed spec reaches that number of workers, and then halts
// until an operator resumes or reverts it. A rollback and a new value of a secret have no canaries.

// hasCanaries reports whether the rollout must halt after the canaries of the group.
func (t *Tree) hasCanaries(w *rolloutGroup) bool {
	return w.policy.Canary > 0 && t.rollout.Base != nil && !t.rollout.Approved
}

// hasAllCanaries reports whether the group has workers that may not be updated without an operator.
func (t *Tree) hasAllCanaries(w *rolloutGroup) bool {
	return len(w.waiting) > 0 && t.hasCanaries(w) && t.rollout.Begun[w.supervisor.path] >= w.policy.Canary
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

// adoptCanaries makes canaries of the workers that a replaced rollout was updating, since they get the new spec at once.
func (t *Tree) adoptCanaries() {
	for _, w := range t.rolloutGroups {
		count := 0
		for _, n := range w.updating {
			count += boolToInt(!n.watch.New && !t.isExtra(n) && !t.mustFinish(n))
		}
		for range count - t.rollout.Begun[w.supervisor.path] {
			t.countCanary(w)
		}
	}
}

// haltAfterCanaries halts the rollout when all canaries have passed, and nothing else can be updated.
func (p *schedule) haltAfterCanaries() {
	t := p.t
	if t.rollout == nil || t.rollout.Phase != tree.RolloutUpdating || !slices.ContainsFunc(t.rolloutGroups, t.hasAllCanaries) {
		return
	}
	order, conditions := t.currentUpdateOrder(), t.newSearch()
	canProceed := func(n *node) bool {
		hasStarted := n.watch != nil && n.life.mayHaveProcess()
		return !n.isUpdateBlocked() && (hasStarted || !order.holdsBack(n)) && !conditions.holdsBack(n)
	}
	for _, w := range t.rolloutGroups {
		if slices.ContainsFunc(w.updating, canProceed) || !t.hasAllCanaries(w) && slices.ContainsFunc(w.waiting, canProceed) {
			return
		}
	}
	p.add(func() {
		t.haltRollout(updateCause(t.rollout.By), newMessage("canaries"))
		t.rollout.Paused = pausedForCanaries
	})
}
