package core

import "github.com/selfware/selfware/tree"

// This file makes today's handlers behave as those of an old level (old_rules.go). It removes what that level ignored from an
// input, refuses what it refused, and removes what it did not store from the result.
//
// It relies on the leader, which has always removed the fields with a newer level tag from a command (fsm.Command.Lower).

// dispatchByOldRules is dispatchInput for a tree below the newest level.
func (t *Tree) dispatchByOldRules(in tree.Input) error {
	if t.level < admissionLevel {
		t.revisionBefore = 0 // a worker that waits for its update does not store its revision
	}
	switch in := in.(type) {
	case tree.Restart:
		return t.restartByOldRules(in)
	case tree.Scale:
		return t.scaleByOldRules(in)
	case tree.Rollout:
		return t.controlRolloutByOldRules(in)
	case tree.Retry:
		return t.retryByOldRules(in)
	case tree.JobTick:
		return t.tickJobByOldRules(in)
	}
	return t.dispatchInput(in)
}

// dropUnknownEventFields removes from an event what the tree's level ignores.
func (env *stepEnv) dropUnknownEventFields(ev *tree.ChildEvent) {
	if env.level < messagesLevel {
		ev.Silent, ev.NewPID, ev.Background = false, false, false
	}
	if env.level < admissionLevel {
		ev.NotReady = ""
	}
	if env.level < unhealthyLevel && reportsUnhealthy(ev) {
		ev.Reason = "" // it then counts as a failed readiness check
	}
}

func (t *Tree) restartByOldRules(in tree.Restart) error {
	if t.level < admissionLevel {
		in.AtOnce = true
	}
	if t.level < deployLevel {
		if _, err := t.nodes.findInSpec(in.Path); err != nil { // even for a removed migration that still runs
			return err
		}
	}
	return t.onRestart(in)
}

// scaleByOldRules scales only pools below admissionLevel, and no single worker below takeoverLevel.
func (t *Tree) scaleByOldRules(in tree.Scale) error {
	switch n, err := t.nodes.findInSpec(in.Path); {
	case err != nil, t.nodes.deleting, n.spec != nil && n.spec.Pool != nil:
	case t.level < admissionLevel:
		return refusalError("scale.no-pool", text(n.path))
	case t.level < takeoverLevel && n.isWorker():
		return refusalError("scale.no-set", text(n.path))
	}
	return t.onScale(in)
}

func (t *Tree) controlRolloutByOldRules(in tree.Rollout) error {
	if t.level < messagesLevel && !t.updates.rollout.isActive() {
		in.Verb = tree.RolloutPause // all verbs get the same refusal
	}
	err := t.onRolloutCommand(in)
	if t.level < admissionLevel && t.updates.rollout != nil {
		t.updates.rollout.Paused = ""
	}
	return err
}

// retryByOldRules does not mark a retry as early below dependencyLevel, so its failure doubles the delay.
func (t *Tree) retryByOldRules(in tree.Retry) error {
	err := t.onRetry(in)
	if n := t.nodes.byPath[in.Path]; err == nil && t.level < dependencyLevel && n.latestRetry().isEarly() {
		unmarked := *n.latestRetry()
		unmarked.Planned = 0
		t.retries.setRetry(n, &unmarked)
	}
	return err
}

// tickJobByOldRules forgets a skipped due time below admissionLevel, so no run makes up for it.
func (t *Tree) tickJobByOldRules(in tree.JobTick) error {
	err := t.onJobTick(in)
	if err == nil && t.level < admissionLevel {
		attempt := &t.nodes.byPath[in.Path].job.Attempt
		attempt.SkippedDue, attempt.SkippedAt = 0, 0
	}
	return err
}
