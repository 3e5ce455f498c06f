package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// updates keeps the rollout and the places of the workers in it (rollout.go). It restarts no worker: updater does, and
// it changes these fields too.
type updates struct {
	*deploys

	// rollout is the Edit that is being carried out child by child, or the last one if it was reverted.
	rollout *rollout
	// groups are the parts of the rollout, in the start order of their supervisors. queued counts the children
	// that wait for their update. Both are derived.
	groups []*rolloutGroup
	queued int
	// checkedAnswers is replaced, never modified.
	checkedAnswers *int
	// codeRecords outlast the rollout if it is rolled back (kept_code.go).
	codeRecords codeRecords
}

func (up *updates) rollbackSpec() *tree.Spec {
	if !up.rollout.isActive() {
		return nil
	}
	return up.rollout.Base
}

// isRollingOutSpec reports whether a rollout from another spec to the current spec is in progress or halted.
func (up *updates) isRollingOutSpec() bool {
	return up.rollbackSpec() != nil && !equalJSON(up.rollout.Base, &up.nodes.spec)
}

// deploysRevision reports whether the rollout brings a new revision, and not an earlier revision or only new secrets.
func (up *updates) deploysRevision() bool {
	return up.rollbackSpec() != nil && !up.revisions.isRollback()
}

// goesBack reports whether the rollout restores an earlier revision, after a failure or for an operator.
func (up *updates) goesBack() bool {
	return up.rollout.isActive() && !up.rollout.onlySecretsChanged() && !up.deploysRevision()
}

// isInRollout reports whether a rollout decides when n is updated.
func (up *updates) isInRollout(n *node) bool {
	return up.rollout.isActive() && n.parent != nil && up.rollout.policyOwner(n) != nil
}

// anyInUpdate reports whether test is true for a worker that waits for its update or is being updated.
func (up *updates) anyInUpdate(test func(*node) bool) bool {
	return slices.ContainsFunc(up.groups, func(w *rolloutGroup) bool {
		return slices.ContainsFunc(w.waiting, test) || slices.ContainsFunc(w.updating, test)
	})
}

// rolloutGroupOf returns the group of n, which waits for its update or is being updated.
func (up *updates) rolloutGroupOf(n *node) *rolloutGroup {
	owner := up.rollout.policyOwner(n)
	return up.groups[slices.IndexFunc(up.groups, func(w *rolloutGroup) bool { return w.supervisor == owner })]
}

// countUpdating returns the number of workers that are being updated, without extra instances.
func (up *updates) countUpdating() (count int) {
	for _, w := range up.groups {
		for _, n := range w.updating {
			count += boolToInt(!up.extras.isExtra(n))
		}
	}
	return count
}

// collectRolloutGroups recomputes up.groups and up.queued from the children that wait for an
// update or are being updated.
func (up *updates) collectRolloutGroups() {
	r := up.rollout
	up.groups, up.queued = nil, 0
	of := make(map[*node]*rolloutGroup)
	up.nodes.root.walk(func(n *node) {
		g := r.policyOwner(n)
		if n.nextSpec == nil && n.watch == nil || g == nil { // without a policy, only a pause makes n keep its previous spec
			return
		}
		w := of[g]
		if w == nil {
			w = &rolloutGroup{supervisor: g, policy: r.Policies[g.path]}
			of[g] = w
			up.groups = append(up.groups, w)
		}
		if n.watch != nil {
			w.updating = append(w.updating, n)
		} else {
			w.waiting = append(w.waiting, n)
			up.queued += boolToInt(!up.extras.isExtra(n))
		}
	})
	slices.SortFunc(up.groups, func(a, b *rolloutGroup) int { return compareStartOrder(a.supervisor, b.supervisor) })
}

// recountRollout computes the groups and the total of the rollout again, if there is one.
func (up *updates) recountRollout() {
	if r := up.rollout; r.isActive() {
		up.collectRolloutGroups()
		r.Total = r.Done + up.queued + up.countUpdating()
		up.changes.markChanged(up.nodes.root)
	}
}

func (up *updates) dropFinishedGroups() {
	up.groups = slices.DeleteFunc(up.groups, func(w *rolloutGroup) bool { return len(w.waiting)+len(w.updating) == 0 })
}

func (up *updates) completeChildUpdate(n *node) {
	up.recordIfWorking(n)
	n.watch = nil
	up.rollout.Done += boolToInt(!up.extras.isExtra(n))
	up.changes.markChanged(n)
	up.changes.markChanged(up.nodes.root)
}

// repeatTrial watches n again, although its update was done. It does not count against Parallel.
func (up *updates) repeatTrial(n *node) {
	n.watch = &watch{Since: up.at.Time, New: true}
	up.changes.markChanged(n)
	up.rollout.Done = max(0, up.rollout.Done-1)
	up.recountRollout()
}

// haltRollout stops the rollout where it is. Children that are being updated stay in that state.
func (up *updates) haltRollout(cause tree.Cause, why text) {
	r := up.rollout
	r.Phase, r.Why = tree.RolloutHalted, up.textToStore(why)
	for _, w := range up.groups {
		for _, n := range w.updating {
			up.setOutlastsHalt(n, false)
		}
	}
	up.journal.recordDecision(up.nodes.root, tree.VerdictUpdate, cause, newMessage("halted", numberText(r.Done), numberText(r.Total), why))
}

// resumeRollout continues a halted rollout. The Deadline of the children that are being updated starts
// again.
func (up *updates) resumeRollout(cause tree.Cause) {
	r := up.rollout
	r.Approved = r.Approved || r.Paused == pausedForCanaries
	r.Phase, r.Why, r.Paused, r.StalledUntil = tree.RolloutUpdating, "", "", 0
	for _, w := range up.groups {
		for _, n := range w.updating {
			n.watch = &watch{Since: up.at.Time, New: n.watch.New, IsRerun: n.watch.IsRerun}
			up.changes.invalidateDigest(n)
		}
	}
	up.journal.recordDecision(up.nodes.root, tree.VerdictUpdate, cause, newMessage("update-resumes"))
}

// completeRollout ends the rollout. The result of a revert is kept until the next Edit.
func (up *updates) completeRollout() {
	r := up.rollout
	up.settleCodeRecords()
	if r.Phase == tree.RolloutReverting {
		up.rollout = &rollout{Phase: tree.RolloutReverted, By: r.By, Why: r.Why, Total: r.Total, Done: r.Done, Served: r.Served}
		up.journal.recordDecision(up.nodes.root, tree.VerdictUpdate, tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, newMessage("reverted"))
		return
	}
	up.rollout = nil
	up.journal.recordDecision(up.nodes.root, tree.VerdictUpdate, updateCause(r.By), newMessage(r.chooseMessageID("updated", "updated.secrets"), numberText(r.Done), numberText(r.Total)))
}
