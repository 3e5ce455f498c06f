package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file updates a large named pool in waves, unless its file sets Parallel. The first trial is alone. After that, as many
// instances may be on trial as have passed, up to a quarter of the pool. So the time of an update grows with the logarithm of
// the pool's size, and a revision never risks more instances than it has already served.
//
// The first instance of a wave takes an ordinary turn (turns.go), and the others join it. So the other workers of the group wait
// for a wave as they wait for one worker.

// wavesPerPool is how many of the largest waves make up a pool.
const wavesPerPool = 4

// maxWave returns the most instances of the child of n that may be on trial at once in waves. It returns 0 if that child has no
// waves under the policy.
func (ni *nodeIndex) maxWave(n *node, policy tree.UpdatePolicy) int {
	if !n.isNamed() || !ni.spec.HasLevel9Rules || !policy.AllowsWaves() {
		return 0
	}
	return max(1, len(n.parent.children)/wavesPerPool)
}

// nextWave returns how many instances of a pool may be on trial. limit is the result of maxWave.
func nextWave(passed, limit int) int { return max(1, min(passed, limit)) }

// countWaves returns how many waves the instances that are left in a pool need.
func countWaves(left, passed, limit int) (waves int) {
	for ; left > 0; waves++ {
		size := nextWave(passed, limit)
		left, passed = left-size, passed+size
	}
	return waves
}

// HasWaves reports whether an update can give several instances of the child of the worker at path a trial at once, although
// their policy has the default Parallel.
func (t *Tree) HasWaves(path string) bool {
	n := t.nodes.byPath[path]
	if n == nil {
		return false
	}
	_, policy := t.nodes.nearestUpdatePolicy(n)
	return policy != nil && t.nodes.maxWave(n, *policy) > 1
}

// limitsWaves reports whether a policy of a spec rules out waves.
func limitsWaves(s *tree.Spec) bool {
	policies := slices.Collect(maps.Values(updatePolicies(s.Expand()))) // order-free: any of them
	return slices.ContainsFunc(policies, func(p tree.UpdatePolicy) bool { return !p.AllowsWaves() })
}

// describeWidth says how many workers may be on trial together with n, to be followed by "at a time".
func (up *updates) describeWidth(n *node, policy tree.UpdatePolicy) text {
	if up.nodes.maxWave(n, policy) > 1 {
		return newMessage("wave")
	}
	return numberText(policy.Parallel)
}

// countPassed notes that the named instance n has passed its trial.
func (up *updates) countPassed(n *node) {
	r := up.rollout
	if up.nodes.maxWave(n, r.Policies[r.policyOwner(n).path]) == 0 {
		return
	}
	passed := map[string]int{} // a Copy of the tree shares the old map
	maps.Copy(passed, r.Passed)
	passed[n.parent.path]++
	r.Passed = passed
}

// fillWaves lets healthy instances join the trials that their pool has under way. It reports whether there are any.
func (p *schedule) fillWaves(w *rolloutGroup, conditions *conditionSearch) (found bool) {
	hasUnhandledFailure := func(n *node) bool { return n.watch.Failed != "" }
	if len(p.updates.rollout.Passed) == 0 || slices.ContainsFunc(w.updating, hasUnhandledFailure) {
		return false
	}
	onTrial, order := w.countOnTrialByChild(), p.updates.currentUpdateOrder()
	for _, n := range w.waiting {
		pool := n.parent
		width := nextWave(p.updates.rollout.Passed[pool.path], p.nodes.maxWave(n, w.policy))
		hasRoom := 0 < onTrial[pool] && onTrial[pool] < width
		if hasRoom && p.updates.isProvenFor(n) && p.fitnessOf(n) == fitnessHealthy && p.mayUpdateNamedNow(n, order, conditions) {
			found = true
			onTrial[pool]++
			p.add(func() { p.updateWaitingChild(n) })
		}
	}
	return found
}

// leavesWave reports whether the named instance n, which is on trial and has changed again, waits for another turn. Otherwise a
// whole wave would get the untried change. The trials that remain go to instances that do not serve, if there are any. The
// rollback of an unfinished update brings nothing untried.
func (e *edit) leavesWave(n *node) bool {
	r := e.updates.rollout
	if !n.isNamed() || !e.nodes.spec.HasLevel9Rules || !r.isActive() || r.Phase == tree.RolloutReverting || !n.takesPlaceOnTrial() {
		return false
	}
	ahead := 0
	for _, y := range n.parent.children {
		isOnTrial := y != n && y.watch != nil && y.takesPlaceOnTrial() && !y.isUpdateBlocked()
		ahead += boolToInt(isOnTrial && (n.life.isServing() || !y.life.isServing()))
	}
	_, policy := e.nodes.plannedPolicy(n, tree.CauseUpdate)
	return ahead >= policy.Parallel
}
