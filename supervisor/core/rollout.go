package core

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/tree/netreach"
)

// This file is about rolling updates. An Edit updates every worker whose program, placement or
// exclusiveness it changes; instances are workers too. If a supervisor above has an UpdatePolicy, the
// Edit updates a few workers at a time, by the policy of the nearest such supervisor. All other changes
// of an Edit take effect at once.
//
//   - A changed worker keeps its previous program, placement and exclusiveness until it is updated,
//     whatever happens in the meantime: after a crash, a move or the loss of its node, the next life has
//     the previous spec. So a new version runs only in workers that have been updated.
//   - Workers are updated in start order, Parallel at a time under one supervisor. Each restarts without
//     its siblings, as after an Edit without a policy. This also holds for one_for_all and rest_for_one:
//     the order is kept, but the siblings do not restart. A worker that an operator stopped needs no
//     update, and will start with the new spec. A worker that finishes normally needs no further update
//     either.
//   - Children that the Edit adds start at once, in addition to the workers that are being updated, and
//     are watched in the same way.
//   - The update of a worker is done when its start was confirmed and it has run for MinReady of cluster
//     time without ending. There is no ticker: NextAt returns the time of the next step, and the leader
//     proposes an Advance then. An Advance that comes early or twice gets ErrStale.
//   - The update of a worker has failed if its life ends, its start fails or its node reports it
//     unhealthy (except for a normal exit of a worker that is not permanent); if its node reports that
//     it restarted the worker while disconnected; or if the start is not confirmed within Deadline. The
//     loss of its node, an expired lease, a drain, and a restart or move by an operator are not
//     failures: MinReady and Deadline start again.
//   - With AutoRevert, a worker whose update failed restarts at once with its previous spec, without its
//     siblings. This does not count as a restart, even if the failure was fatal. The whole tree gets
//     back the spec that it had before the first Edit that was not completed: added children leave,
//     removed children return, and the previous policies apply again. Workers with the new spec are
//     rolled back a few at a time, by the update policies of the new spec. A revert cannot be reverted:
//     during a revert, failures count as usual, and the update of a worker lasts until the worker runs,
//     unless it was failing or down before (left_behind.go). A worker with a volume of its own may keep
//     its new code (kept_code.go).
//   - Without AutoRevert the rollout halts. The failure is not counted, and never escalates (trial.go).
//     Workers that are being updated stay in that state. An operator then resumes, reverts, or applies a
//     file.
//   - An Edit during a rollout replaces the rollout. A worker that is being updated and changes again
//     restarts at once, so that no other worker is down at the same time. A worker that already has the
//     newest spec is not touched.
//   - While the tree waits for trees that it comes after, no running worker is stopped for an update. If
//     other trees keep a worker that is being updated from starting or stopping, its Deadline starts
//     again when it may proceed. So does the Deadline of a worker that waits for memory (memory_waits.go).
//   - Below a supervisor that does not run, a rollout stands still, and no other part of the rollout
//     waits for it. An Edit of a failed tree starts the whole tree with the new spec.
//
// At most Parallel workers under one supervisor are down for a rollout, or one wave of a named pool (waves.go).
// There is one exception: an Edit lowers Parallel, or moves workers under another policy, while they are being
// updated. Then no other update starts until these workers are done.
//
// A worker must also be ready during MinReady, and turns.go chooses the next workers: those that
// do not serve come first, and all need admission. Added instances wait for their update too (revisions.go).
// Finished workers keep their place (update_order.go), and a rollback skips them (skipped.go).
// Workers may also wait for their siblings (starts_after.go). An update answers only for the workers that
// worked before it (failing.go).
//
// In the code, keepPreviousSpec makes a changed child wait, advanceRollout updates the next children,
// and the input Advance triggers advanceRollout when the time has come.

// rollout is an Edit that is carried out child by child.
type rollout struct {
	Phase tree.RolloutPhase `json:"phase"`
	By    string            `json:"by,omitempty"`
	// Why is the reason why the rollout was halted or is being reverted.
	Why string `json:"why,omitempty"`
	// Base is the spec that a revert restores: the one before the first Edit that was not
	// completed. It is nil during a revert, and if only secrets have changed.
	Base *tree.Spec `json:"base,omitempty"`
	// Policies are the update policies, by the path of their supervisor. A revert keeps them, since the
	// previous spec may have none.
	Policies map[string]tree.UpdatePolicy `json:"policies,omitempty"`
	// Stopped are the children that an operator had stopped and that an Edit since Base has removed. A
	// revert brings them back but does not start them (P11).
	Stopped []string `json:"stopped,omitempty"`
	// Done of Total children are updated.
	Total int `json:"total,omitempty"`
	Done  int `json:"done,omitempty"`

	// BaseRevision is the number of the revision in Base, or 0 if that is not known.
	BaseRevision int `json:"base_revision,omitempty"`
	// Paused says who halted the rollout, unless a failure did.
	Paused rolloutPause `json:"paused,omitempty"`
	// Begun counts the canaries, by the path of the supervisor with their policy. Approved is set once an
	// operator has resumed the rollout after them.
	Begun    map[string]int `json:"begun,omitempty"`
	Approved bool           `json:"approved,omitempty"`
	// Baseline is nil in a rollback (answers.go).
	Baseline *site.Baseline `json:"baseline,omitempty"`
	// StalledUntil is when the rollout fails, if it still waits for a worker that it does not update (starts_after.go).
	StalledUntil time.Duration `json:"stalled_until,omitempty"`
	// Released has the paths of all ReleaseUpdates (conversions.go). It is replaced, never modified.
	Released []string `json:"released,omitempty" level:"4"`
	// Migration is set while the rollout waits for a running migration.
	Migration migrationWait `json:"migration,omitzero" level:"5"`
	// HasLateCrash is set only by old rules, once a worker has failed the update after its trial.
	HasLateCrash bool `json:"late_crash,omitempty" level:"5"`
	// Served is set only by old rules (old_rules_served.go). It is replaced, never modified.
	Served []string `json:"served,omitempty" level:"7"`
	// Failing has the sorted paths of the workers that were failing before the rollout (failing.go). The path of a child stands
	// for all its instances. It is replaced, never modified. ListsFailing is false in a rollout that old rules have begun.
	Failing      []string `json:"failing,omitempty" level:"8"`
	ListsFailing bool     `json:"lists_failing,omitempty" level:"8"`
	// Down is like Failing, for all workers that did not serve.
	Down []string `json:"down,omitempty" level:"8"`
	// Proven has the paths of the named pools in which an instance has passed its trial (named_updates.go). It is replaced, never
	// modified.
	Proven []string `json:"proven,omitempty" level:"8"`
	// Passed counts the instances that have passed their trial, by the path of each pool with waves (waves.go). It is replaced,
	// never modified.
	Passed map[string]int `json:"passed,omitempty" level:"9"`
	// Networks has the networks of the earlier revisions that are still in force (networks.go). It is replaced, never modified.
	Networks []netreach.Memberships `json:"networks,omitempty" level:"9"`
}

// rolloutPause is a reason why a rollout is halted although nothing has failed.
type rolloutPause string

const (
	pausedByOperator  rolloutPause = "operator"
	pausedForCanaries rolloutPause = "canaries"
)

// keepHalted halts r for the same reason as old, the rollout that r replaces, if old is halted and keep is set.
func (r *rollout) keepHalted(old *rollout, keep bool) {
	if keep && old.Phase == tree.RolloutHalted {
		r.Phase, r.Why, r.Paused = old.Phase, old.Why, old.Paused
	}
}

// rolloutGroup is the part of a rollout below one supervisor with an update policy. Both lists are in
// start order.
type rolloutGroup struct {
	supervisor *node
	policy     tree.UpdatePolicy
	waiting    []*node // children that wait for their update, with their previous spec
	updating   []*node // children that are being updated
}

// former is the part of its previous spec that a child keeps until it is updated.
type former struct {
	Program   *tree.Program  `json:"program"`
	Placement tree.Placement `json:"placement"`
	Exclusive bool           `json:"exclusive,omitempty"`
	Revision  int            `json:"revision,omitempty"`
}

// watch marks a child that is being updated, since the cluster time Since. Failed, if set, says why the
// update counts as failed. New is set if the child does not count against Parallel, as when the Edit
// has added it.
type watch struct {
	Since  time.Duration `json:"since"`
	Failed string        `json:"failed,omitempty"`
	New    bool          `json:"new,omitempty"`
	// Passed is the run whose answers the leader has found good.
	Passed tree.Epoch `json:"passed,omitempty"`
	// IsRerun is set if the child had finished when it got its turn.
	IsRerun bool `json:"rerun,omitempty" level:"8"`
	// OutlastsHalt is set only by old rules, while the child can still fail a halted update (old_rules_served.go).
	OutlastsHalt bool `json:"outlasts_halt,omitempty" level:"7"`
}

// isActive reports whether children are being updated or wait for their update. r may be nil.
func (r *rollout) isActive() bool { return r != nil && r.Phase != tree.RolloutReverted }

// isProgressing reports whether the rollout continues without an operator. r may be nil.
func (r *rollout) isProgressing() bool {
	return r != nil && (r.Phase == tree.RolloutUpdating || r.Phase == tree.RolloutReverting)
}

// updatePolicies returns the update policies of an expanded tree, by path.
func updatePolicies(s tree.Spec) map[string]tree.UpdatePolicy {
	all := make(map[string]tree.UpdatePolicy)
	if s.Update != nil {
		all[s.Name] = *s.Update
	}
	collectUpdatePolicies(s.Name, s.Children, all)
	return all
}

func collectUpdatePolicies(parent string, children []tree.ChildSpec, into map[string]tree.UpdatePolicy) {
	for i := range children {
		c := &children[i]
		path := parent + "/" + c.ID
		if c.Supervisor != nil && c.Supervisor.Update != nil {
			into[path] = *c.Supervisor.Update
		}
		collectUpdatePolicies(path, c.Children, into)
	}
}

// policyOwner returns the nearest supervisor above n that has an update policy, or nil if there is none.
func (r *rollout) policyOwner(n *node) *node {
	for x := n.parent; x != nil; x = x.parent {
		if _, ok := r.Policies[x.path]; ok {
			return x
		}
	}
	return nil
}

// keepPreviousSpec lets n keep its previous program, placement and exclusiveness until its update. The
// rest of the new spec takes effect now.
func (n *node) keepPreviousSpec(previous former) {
	n.nextSpec = n.spec
	c := *n.nextSpec
	c.Program, c.Placement = previous.Program, previous.Placement
	n.spec, n.exclusive, n.previousRevision = &c, previous.Exclusive, int32(previous.Revision)
}

// takeNextSpec undoes keepPreviousSpec.
func (n *node) takeNextSpec() {
	n.spec, n.exclusive, n.nextSpec = n.nextSpec, n.parent.exclusive || n.nextSpec.Exclusive, nil
}

// previousSpec returns what n keeps of its previous spec, or nil if n waits for no update.
func (n *node) previousSpec() *former {
	if n.nextSpec == nil {
		return nil
	}
	return &former{n.spec.Program, n.spec.Placement, n.exclusive, int(n.previousRevision)}
}

// countOnTrial returns the number of workers in the group that count against Parallel.
func (w *rolloutGroup) countOnTrial() (count int) {
	for _, n := range w.updating {
		count += boolToInt(n.takesPlaceOnTrial())
	}
	return count
}

// takesPlaceOnTrial reports whether n, which is being updated, counts against Parallel. A worker whose start is held does
// not, because the sibling that it waits for may need the place.
func (n *node) takesPlaceOnTrial() bool {
	return !n.watch.New && !n.hasDownAncestor() && !n.hasHeldStart()
}

// hasUpdatesLeft reports whether a child is being updated, or waits for its update or its new form.
func (cp *composeProject) hasUpdatesLeft() bool { return len(cp.updates.groups)+len(cp.OldForms) > 0 }

// isUpdateBlocked reports whether the rollout must leave n alone, because a supervisor above does
// not run or because of a pause.
func (n *node) isUpdateBlocked() bool { return n.hasDownAncestor() || n.effectivePause() != nil }

// hasDownAncestor reports whether a supervisor above n does not run.
func (n *node) hasDownAncestor() bool {
	for s := n.parent; s != nil; s = s.parent {
		if s.down != "" {
			return true
		}
	}
	return false
}

// needsNoUpdateCheck reports whether n's update counts as done although no process runs with the new
// spec, for example because n was stopped or has finished.
func (n *node) needsNoUpdateCheck() bool {
	l := &n.life
	return l.isStoppedByOperator() || l.isSettled() && l.Phase != tree.PhaseRunning
}

// rolloutGroupIfUpdating returns the rollout group of n if n is being updated, so that an end of n now fails the
// update. Otherwise it returns nil. If n has already passed its trial, it completes n's update and
// returns nil.
func (ur *updater) rolloutGroupIfUpdating(n *node) *rolloutGroup {
	r := ur.updates.rollout
	if n.watch == nil || !r.isProgressing() && !n.watch.OutlastsHalt {
		return nil
	}
	w := ur.updates.rolloutGroupOf(n)
	if r.isProgressing() && ur.updates.hasPassedTrial(n, w.policy) {
		w.updating = slices.DeleteFunc(w.updating, func(x *node) bool { return x == n })
		ur.updates.markProven(n)
		ur.updates.completeChildUpdate(n)
		return nil
	}
	ur.updates.endTrialIfPassed(n, w.policy)
	if !ur.canFailTrial(n) {
		return nil
	}
	return w
}

// onTrialFailed is like onUpdateFailed, unless the rollout goes on without n.
func (ur *updater) onTrialFailed(n *node, w *rolloutGroup, cause tree.Cause, lastOutput string) bool {
	if ur.updates.triesKeptCode(n) {
		ur.revertAlone(n, cause)
		return true
	}
	if !ur.isFailureExcused(n) {
		return ur.onUpdateFailed(n, w, cause, lastOutput)
	}
	ur.leaveBehind(n, newMessage("left.failed", text(cause.Detail)))
	return false
}

// onUpdateFailed reverts or halts the rollout because n's update failed. lastOutput is the end of n's
// output, if it is known. The result says whether n's failure has been handled too: a revert restarts n,
// a halt does not.
func (ur *updater) onUpdateFailed(n *node, w *rolloutGroup, cause tree.Cause, lastOutput string) bool {
	why := newMessage("spoilt", text(n.path), text(cause.Detail))
	if ur.updates.rollout.onlySecretsChanged() {
		why = newMessage("spoilt.secrets", text(n.path), text(cause.Detail))
	}
	reverts := w.policy.AutoRevert
	if ur.oldRulesHaltForLateCrash(w) {
		reverts, cause.Detail = false, string(ur.blameVolumeByOldRules(text(cause.Detail)))
		why = newMessage("spoilt", text(n.path), text(cause.Detail))
	}
	if lastOutput != "" {
		why = newMessage("spoilt.wrote", why, plainText(lastOutput))
	}
	if reverts {
		return ur.revertRollout(n, cause, why)
	}
	ur.updates.haltRollout(cause, why)
	return false
}

// revertRollout gives the tree its previous spec back. n is the child that failed, or nil. It restarts
// at once with the previous spec, and that restart does not count. If a revert is not possible,
// revertRollout halts the rollout and returns false.
func (ur *updater) revertRollout(n *node, cause tree.Cause, why text) bool {
	if ur.updates.rollout.onlySecretsChanged() {
		ur.updates.haltRollout(cause, newMessage("halted.stuck", why, newMessage("secrets.gone")))
		return false
	}
	if ur.compose.isCorrecting() && cause.Kind != tree.CauseOperator && !ur.isCorrectionWorthRollback(n) {
		ur.haltCorrection(cause, why)
		return false
	}
	r := ur.updates.rollout
	base, _, err := ur.keepProtections(*r.Base)
	if err != nil {
		ur.updates.haltRollout(cause, newMessage("halted.stuck", why, message.Of(err)))
		return false
	}
	base.After = ur.nodes.spec.After // After is not reverted: other trees may have come after this one since
	sh := ur.pools.shapeForSpec(&base)
	if err := ur.validateEdit(base, sh); err != nil {
		ur.updates.haltRollout(cause, newMessage("halted.stuck", why, message.Of(err)))
		return false
	}
	keptCode, obstacle := ur.chooseKeptCode(&base, n, cause.Kind == tree.CauseOperator)
	if obstacle != "" {
		cause.Detail = string(newMessage("halted.stuck", text(cause.Detail), obstacle))
		ur.updates.haltRollout(cause, newMessage("halted.stuck", why, obstacle))
		return false
	}
	if n != nil && n.life.Phase == tree.PhasePending && n.life.Node != "" {
		if c, _ := childAt(sh.Expand(base), n.path); c != nil && !samePlacement(c, n.spec) {
			ur.reservations.reserveRestarts(n, n.life.Node, false) // the node may restart the child itself
		}
	}
	ur.journal.recordDecision(ur.nodes.root, tree.VerdictUpdate, cause, newMessage("reverts", why))
	by := "auto_revert"
	if n == nil && cause.Kind != tree.CauseUpdate {
		by = cause.Detail
	}
	next := &rollout{Phase: tree.RolloutReverting, By: r.By, Why: ur.textToStore(why), Policies: r.Policies, Stopped: r.Stopped}
	ur.recordFailing(next, &base)
	ur.forgetExtrasBeforeRevert()
	restored := ur.revisions.restoredRevision(r.BaseRevision)
	ur.saveVersionForRevert(&base, by, cause)
	ur.watchUnprovenCode()
	ur.updates.setCodeRecords(keptCode)
	ur.applySpec(base, restored, n, tree.Cause{Kind: tree.CauseRevert, Detail: string(why)}, next)
	return true
}

// childAt returns the spec of the child at path in s, or nil if there is none. exclusive says whether the
// child is exclusive, by its own spec or that of a supervisor above.
func childAt(s tree.Spec, path string) (found *tree.ChildSpec, exclusive bool) {
	children, exclusive := s.Children, s.Exclusive
	for _, id := range strings.Split(path, "/")[1:] {
		i := slices.IndexFunc(children, func(c tree.ChildSpec) bool { return c.ID == id })
		if i < 0 {
			return nil, false
		}
		found = &children[i]
		children, exclusive = found.Children, exclusive || found.Exclusive
	}
	return found, exclusive
}
