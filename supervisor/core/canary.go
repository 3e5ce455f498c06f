package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about UpdatePolicy.Canary. The update of a changed spec reaches that number of workers, and then halts
// until an operator resumes or reverts it. A rollback and a new value of a secret have no canaries.

// hasCanaries reports whether the rollout must halt after the canaries of the group.
func (up *updates) hasCanaries(w *rolloutGroup) bool {
	return w.policy.Canary > 0 && up.rollout.Base != nil && !up.rollout.Approved
}

// hasAllCanaries reports whether the group has workers that may not be updated without an operator.
func (up *updates) hasAllCanaries(w *rolloutGroup) bool {
	return len(w.waiting) > 0 && up.hasCanaries(w) && up.rollout.Begun[w.supervisor.path] >= w.policy.Canary
}

// countCanary notes that the update of one more worker of the group has begun.
func (up *updates) countCanary(w *rolloutGroup) {
	if !up.hasCanaries(w) {
		return
	}
	begun := map[string]int{} // a Copy of the tree shares the old map
	maps.Copy(begun, up.rollout.Begun)
	begun[w.supervisor.path]++
	up.rollout.Begun = begun
}

// adoptCanaries makes canaries of the workers that a replaced rollout was updating, since they get the new spec at once.
func (up *updates) adoptCanaries() {
	for _, w := range up.groups {
		count := 0
		for _, n := range w.updating {
			count += boolToInt(!n.watch.New && !up.extras.isExtra(n) && !up.startOrder.mustFinish(n))
		}
		for range count - up.rollout.Begun[w.supervisor.path] {
			up.countCanary(w)
		}
	}
}

// haltAfterCanaries halts the rollout when all canaries have passed, and nothing else can be updated.
func (p *schedule) haltAfterCanaries() {
	if p.updates.rollout == nil || p.updates.rollout.Phase != tree.RolloutUpdating || !slices.ContainsFunc(p.updates.groups, p.updates.hasAllCanaries) {
		return
	}
	order, conditions := p.updates.currentUpdateOrder(), p.newSearch()
	canProceed := func(n *node) bool {
		hasStarted := n.watch != nil && n.life.mayHaveProcess()
		return !n.isUpdateBlocked() && (hasStarted || !order.holdsBack(n)) && !conditions.holdsBack(n)
	}
	for _, w := range p.updates.groups {
		if slices.ContainsFunc(w.updating, canProceed) || !p.updates.hasAllCanaries(w) && slices.ContainsFunc(w.waiting, canProceed) {
			return
		}
	}
	p.add(func() {
		p.updates.haltRollout(updateCause(p.updates.rollout.By), newMessage("canaries"))
		p.updates.rollout.Paused = pausedForCanaries
	})
}
