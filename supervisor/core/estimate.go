package core

import (
	"slices"
	"time"
)

// This file estimates how long a rollout will take. It counts rounds of MinReady, because nothing tells how long a new program
// needs to start, or a migration to finish.

// EstimateRollout returns the time of the trials that are left, until the rollout ends or waits after its canaries.
func (t *Tree) EstimateRollout() (longest time.Duration) {
	if !t.updates.rollout.isProgressing() {
		return 0
	}
	for _, w := range t.updates.groups {
		longest = max(longest, time.Duration(t.countRounds(w))*w.policy.MinReady)
	}
	return longest
}

// childTrials counts the trials that are left for one child of the tree file.
type childTrials struct {
	worker *node // any of its workers
	count  int
}

// listTrialsLeft returns the trials of the group that take turns, by child.
func (ur *updater) listTrialsLeft(w *rolloutGroup) (all []childTrials) {
	room := len(w.updating) + len(w.waiting)
	if ur.updates.hasCanaries(w) {
		room = w.countOnTrial() + w.policy.Canary - ur.updates.rollout.Begun[w.supervisor.path]
	}
	positions := make(map[*node]int)
	for _, n := range slices.Concat(w.updating, w.waiting) {
		isAdded := n.watch != nil && n.watch.New
		needsNoTurn := n.life.isStoppedByOperator() || n.life.hasFinished() || ur.startOrder.mustFinish(n) || n.isUpdateBlocked()
		if room <= 0 || isAdded || needsNoTurn || ur.extras.isExtra(n) {
			continue
		}
		if _, isListed := positions[n.childInSpec()]; !isListed {
			positions[n.childInSpec()] = len(all)
			all = append(all, childTrials{worker: n})
		}
		all[positions[n.childInSpec()]].count++
		room--
	}
	return all
}

// countRounds returns how many trials of the group must still follow one another.
func (ur *updater) countRounds(w *rolloutGroup) (rounds int) {
	divide := func(trials int) int { return (trials + w.policy.Parallel - 1) / w.policy.Parallel }
	shared := 0 // the trials that share the places of the group
	for _, c := range ur.listTrialsLeft(w) {
		own := boolToInt(ur.awaitsTrialOfExtra(c.worker, w))
		if limit := ur.nodes.maxWave(c.worker, w.policy); limit > 0 && !ur.updates.hasCanaries(w) {
			own, c.count = countWaves(c.count, ur.updates.rollout.Passed[c.worker.parent.path], limit), 0
		}
		if w.policy.PerChild {
			rounds = max(rounds, own+divide(c.count))
			continue
		}
		rounds, shared = rounds+own, shared+c.count
	}
	return max(rounds+divide(shared), min(1, len(w.updating)))
}

// awaitsTrialOfExtra reports whether an extra instance must pass its trial before the waiting worker n has its turn.
func (ur *updater) awaitsTrialOfExtra(n *node, w *rolloutGroup) bool {
	if n.nextSpec == nil || !n.isInterchangeable() || !n.life.isServing() || !ur.extras.startsFirst(n, w.policy) {
		return false
	}
	_, extras := ur.extras.splitInstances(n.parent)
	return len(extras) == 0 || slices.ContainsFunc(extras, (*node).isOnTrial)
}
