package supervisor

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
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
//     during a revert, failures count as usual, and the update of a worker lasts until the worker runs.
//   - Without AutoRevert the rollout halts, and the failure is counted and handled like any other.
//     Workers that are being updated stay in that state. An operator then resumes, reverts, or applies a
//     file.
//   - An Edit during a rollout replaces the rollout. A worker that is being updated and changes again
//     restarts at once, so that no other worker is down at the same time. A worker that already has the
//     newest spec is not touched.
//   - While the tree waits for trees that it comes after, no running worker is stopped for an update. If
//     other trees keep a worker that is being updated from starting or stopping, its Deadline starts
//     again when it may proceed.
//   - Below a supervisor that does not run, a rollout stands still, and no other part of the rollout
//     waits for it. An Edit of a failed tree starts the whole tree with the new spec.
//
// At most Parallel workers under one supervisor are down for a rollout. There is one exception: an Edit
// lowers Parallel, or moves workers under another policy, while they are being updated. Then no other
// update starts until these workers are done.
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
}

// watch marks a child that is being updated, since the cluster time Since. Failed, if set, says why the
// update counts as failed. New is set if the Edit added the child, which then does not count against
// Parallel.
type watch struct {
	Since  time.Duration `json:"since"`
	Failed string        `json:"failed,omitempty"`
	New    bool          `json:"new,omitempty"`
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
	n.spec, n.exclusive = &c, previous.Exclusive
}

// previousSpec returns what n keeps of its previous spec, or nil if n waits for no update.
func (n *node) previousSpec() *former {
	if n.nextSpec == nil {
		return nil
	}
	return &former{n.spec.Program, n.spec.Placement, n.exclusive}
}

// collectRolloutGroups recomputes t.rolloutGroups and t.queuedUpdates from the children that wait for an
// update or are being updated.
func (t *Tree) collectRolloutGroups() {
	r := t.rollout
	t.rolloutGroups, t.queuedUpdates = nil, 0
	of := make(map[*node]*rolloutGroup)
	t.root.walk(func(n *node) {
		g := r.policyOwner(n)
		if n.nextSpec == nil && n.watch == nil || g == nil { // without a policy, only a pause makes n keep its previous spec
			return
		}
		w := of[g]
		if w == nil {
			w = &rolloutGroup{supervisor: g, policy: r.Policies[g.path]}
			of[g] = w
			t.rolloutGroups = append(t.rolloutGroups, w)
		}
		if n.watch != nil {
			w.updating = append(w.updating, n)
		} else {
			w.waiting = append(w.waiting, n)
			t.queuedUpdates++
		}
	})
	slices.SortFunc(t.rolloutGroups, func(a, b *rolloutGroup) int { return compareStartOrder(a.supervisor, b.supervisor) })
}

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

// minReadyAt returns the time at which the running worker n will have run for MinReady.
func (n *node) minReadyAt(p tree.UpdatePolicy) time.Duration {
	return n.life.Since + p.MinReady
}

// hasRunMinReady reports whether n is up and has run for at least MinReady.
func (t *Tree) hasRunMinReady(n *node, p tree.UpdatePolicy) bool {
	return n.life.Phase == tree.PhaseRunning && t.at.Time >= n.minReadyAt(p)
}

// nextUpdateCheck returns the time at which the rollout must look again at n, which is being updated. It
// returns false if the passing of time alone changes nothing.
func (t *Tree) nextUpdateCheck(n *node, p tree.UpdatePolicy) (time.Duration, bool) {
	r := t.rollout
	switch {
	case n.isUpdateBlocked():
		return 0, false
	case n.needsNoUpdateCheck(), n.watch.Failed != "" && r.Phase == tree.RolloutUpdating:
		return 0, true
	case n.life.Phase == tree.PhaseRunning:
		return n.minReadyAt(p), true
	}
	return n.watch.Since + p.Deadline, r.Phase == tree.RolloutUpdating && !t.isBlockedByOtherTrees(n)
}

// nextToUpdate returns the index in w.waiting of the child to update next. It returns -1 if Parallel
// children are being updated, or if no child can be updated now. While no child of the tree may start,
// it chooses no running child.
func (t *Tree) nextToUpdate(w *rolloutGroup) int {
	down := 0
	for _, n := range w.updating {
		down += boolToInt(!n.watch.New && !n.hasDownAncestor())
	}
	if down >= w.policy.Parallel {
		return -1
	}
	return slices.IndexFunc(w.waiting, func(n *node) bool { return !n.isUpdateBlocked() && !(t.startsBlocked && n.life.isActive()) })
}

// NextAt returns the cluster time at which the leader must propose an Advance. ok is false if no Advance
// is needed.
func (t *Tree) NextAt() (at time.Duration, ok bool) {
	r := t.rollout
	if !r.isProgressing() || t.deleting {
		return 0, false
	}
	left := 0
	for _, w := range t.rolloutGroups {
		left += len(w.waiting) + len(w.updating)
		if t.nextToUpdate(w) >= 0 {
			return 0, true
		}
		for _, n := range w.updating {
			if d, due := t.nextUpdateCheck(n, w.policy); due && (!ok || d < at) {
				at, ok = d, true
			}
		}
	}
	return at, ok || left == 0
}

// onRolloutAdvance does the steps of the rollout whose time has come. An Advance that comes early or twice is
// stale.
func (t *Tree) onRolloutAdvance() error {
	at, ok := t.NextAt()
	if !ok || at > t.at.Time {
		return tree.ErrStale
	}
	if n, w, cause := t.findFailedUpdate(); n != nil {
		t.onUpdateFailed(n, w, cause, "")
		return nil
	}
	t.advanceRollout()
	return nil
}

// findFailedUpdate returns the first child that has missed its Deadline, or that its node restarted
// while disconnected. It returns nil if there is none.
func (t *Tree) findFailedUpdate() (*node, *rolloutGroup, tree.Cause) {
	r := t.rollout
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			at, due := t.nextUpdateCheck(n, w.policy)
			if r.Phase != tree.RolloutUpdating || !due || at > t.at.Time || n.needsNoUpdateCheck() {
				continue
			}
			c := tree.Cause{Kind: tree.CauseUpdate, Path: n.path, Detail: n.watch.Failed}
			if c.Detail == "" && n.life.Phase != tree.PhaseRunning {
				c.Detail = string(newMessage("not-up", durationText(w.policy.Deadline)))
			}
			if c.Detail != "" {
				return n, w, c
			}
		}
	}
	return nil, nil, tree.Cause{}
}

// advanceRollout completes the updates that are done, and starts the next updates. When none is left, it
// completes the rollout.
func (t *Tree) advanceRollout() {
	for _, w := range t.rolloutGroups {
		w.updating = slices.DeleteFunc(w.updating, func(n *node) bool {
			done := !n.isUpdateBlocked() && (n.needsNoUpdateCheck() || t.hasRunMinReady(n, w.policy))
			if done {
				t.completeChildUpdate(n)
			}
			return done
		})
		for i := t.nextToUpdate(w); i >= 0; i = t.nextToUpdate(w) {
			t.updateChild(w, i)
		}
	}
	t.rolloutGroups = slices.DeleteFunc(t.rolloutGroups, func(w *rolloutGroup) bool { return len(w.waiting)+len(w.updating) == 0 })
	t.markChanged(t.root)
	if len(t.rolloutGroups) == 0 {
		t.completeRollout()
	}
}

func (t *Tree) completeChildUpdate(n *node) {
	n.watch = nil
	t.rollout.Done++
	t.markChanged(n)
	t.markChanged(t.root)
}

// updateChild gives the child w.waiting[index] its new spec and restarts it without its siblings, as an
// Edit without a rollout does. A child that an operator stopped only gets the spec.
func (t *Tree) updateChild(w *rolloutGroup, index int) {
	r, n := t.rollout, w.waiting[index]
	t.queuedUpdates--
	if index == 0 {
		w.waiting = w.waiting[1:]
	} else {
		w.waiting = slices.Delete(w.waiting, index, index+1)
	}
	stay := samePlacement(n.spec, n.nextSpec)
	n.spec, n.exclusive, n.nextSpec = n.nextSpec, n.parent.exclusive || n.nextSpec.Exclusive, nil
	t.markChanged(n)
	if n.life.isStoppedByOperator() {
		r.Done++
		return
	}
	n.watch = &watch{Since: t.at.Time}
	i, _ := slices.BinarySearchFunc(w.updating, n, compareStartOrder)
	w.updating = slices.Insert(w.updating, i, n)
	cause, what := tree.Cause{Kind: tree.CauseUpdate, Detail: string(plainText(r.By))}, r.chooseMessageID("turn", "turn.secrets")
	if r.Phase == tree.RolloutReverting {
		cause, what = tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, "turn.back"
	}
	t.startNextLife(n, startOptions{stay: stay, reason: string(cause.Kind)})
	t.recordDecision(n, tree.VerdictRestart, cause, newMessage(what, numberText(r.Total-t.queuedUpdates), numberText(r.Total)))
}

// completeRollout ends the rollout. The result of a revert is kept until the next Edit.
func (t *Tree) completeRollout() {
	r := t.rollout
	if r.Phase == tree.RolloutReverting {
		t.rollout = &rollout{Phase: tree.RolloutReverted, By: r.By, Why: r.Why, Total: r.Total, Done: r.Done}
		t.recordDecision(t.root, tree.VerdictUpdate, tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, newMessage("reverted"))
		return
	}
	t.rollout = nil
	t.recordDecision(t.root, tree.VerdictUpdate, tree.Cause{Kind: tree.CauseUpdate, Detail: string(plainText(r.By))}, newMessage(r.chooseMessageID("updated", "updated.secrets"), numberText(r.Done), numberText(r.Total)))
}

// rolloutGroupIfUpdating returns the rollout group of n if n is being updated, so that an end of n now fails the
// update. Otherwise it returns nil. If n has already run for MinReady, it completes n's update and
// returns nil.
func (t *Tree) rolloutGroupIfUpdating(n *node) *rolloutGroup {
	r := t.rollout
	if n.watch == nil || !r.isProgressing() {
		return nil
	}
	g := r.policyOwner(n)
	i := slices.IndexFunc(t.rolloutGroups, func(w *rolloutGroup) bool { return w.supervisor == g })
	switch w := t.rolloutGroups[i]; {
	case t.hasRunMinReady(n, w.policy):
		w.updating = slices.DeleteFunc(w.updating, func(x *node) bool { return x == n })
		t.completeChildUpdate(n)
	case r.Phase == tree.RolloutUpdating:
		return w
	}
	return nil
}

// onUpdateFailed reverts or halts the rollout because n's update failed. lastOutput is the end of n's
// output, if it is known. The result says whether n's failure has been handled too: a revert restarts n,
// a halt does not.
func (t *Tree) onUpdateFailed(n *node, w *rolloutGroup, cause tree.Cause, lastOutput string) bool {
	why := newMessage("spoilt", text(n.path), text(cause.Detail))
	if t.rollout.onlySecretsChanged() {
		why = newMessage("spoilt.secrets", text(n.path), text(cause.Detail))
	}
	if lastOutput != "" {
		why = newMessage("spoilt.wrote", why, plainText(lastOutput))
	}
	if w.policy.AutoRevert {
		return t.revertRollout(n, cause, why)
	}
	t.haltRollout(cause, why)
	return false
}

// haltRollout stops the rollout where it is. Children that are being updated stay in that state.
func (t *Tree) haltRollout(cause tree.Cause, why text) {
	r := t.rollout
	r.Phase, r.Why = tree.RolloutHalted, t.textToStore(why)
	t.recordDecision(t.root, tree.VerdictUpdate, cause, newMessage("halted", numberText(r.Done), numberText(r.Total), why))
}

// revertRollout gives the tree its previous spec back. n is the child that failed, or nil. It restarts
// at once with the previous spec, and that restart does not count. If a revert is not possible,
// revertRollout halts the rollout and returns false.
func (t *Tree) revertRollout(n *node, cause tree.Cause, why text) bool {
	if t.rollout.onlySecretsChanged() {
		t.haltRollout(cause, newMessage("halted.stuck", why, newMessage("secrets.gone")))
		return false
	}
	r, base := t.rollout, *t.rollout.Base
	base.After = t.spec.After // After is not reverted: other trees may have come after this one since
	sh := t.shapeForSpec(&base)
	if err := t.validateEdit(base, sh, t.level); err != nil {
		t.haltRollout(cause, newMessage("halted.stuck", why, message.Of(err)))
		return false
	}
	if n != nil && n.life.Phase == tree.PhasePending && n.life.Node != "" {
		if c := childAt(sh.Expand(base), n.path); c != nil && !samePlacement(c, n.spec) {
			t.reserveRestarts(n, n.life.Node, false) // the node may restart the child itself
		}
	}
	t.recordDecision(t.root, tree.VerdictUpdate, cause, newMessage("reverts", why))
	by := "auto_revert"
	if n == nil {
		by = cause.Detail
	}
	t.saveVersion(&base, by)
	t.applySpec(base, n, tree.Cause{Kind: tree.CauseRevert, Detail: string(why)}, &rollout{
		Phase: tree.RolloutReverting, By: r.By, Why: t.textToStore(why), Policies: r.Policies, Stopped: r.Stopped,
	})
	return true
}

// childAt returns the spec of the child at path in an expanded tree, or nil if there is none.
func childAt(s tree.Spec, path string) *tree.ChildSpec {
	children := s.Children
	var found *tree.ChildSpec
	for _, id := range strings.Split(path, "/")[1:] {
		i := slices.IndexFunc(children, func(c tree.ChildSpec) bool { return c.ID == id })
		if i < 0 {
			return nil
		}
		found = &children[i]
		children = found.Children
	}
	return found
}
