package supervisor

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file is about rolling updates. An Edit updates every worker whose program, placement or
// exclusiveness it changes; instances of one child are workers too. If a supervisor above has an
// UpdatePolicy, it does so for a few workers at a time; the nearest supervisor with one governs.
// All other changes of an Edit take effect at once.
//
//   - A changed worker keeps its former program, placement and exclusiveness until it is updated,
//     whatever happens meanwhile: after a crash, a move or the loss of its node, the next life
//     has the former spec. So a new version runs only in workers that have been updated.
//   - Workers are updated in start order, Parallel at a time under one supervisor. Each restarts
//     alone, as after an Edit without a policy. This also holds for one_for_all and rest_for_one:
//     the order is kept, but the siblings do not restart. A worker that an operator stopped needs
//     no update: it will start with the new spec. Neither does one that ends as it should.
//   - Children that the Edit adds start at once, in addition to those that are being updated, and
//     are watched like them.
//   - The update of a worker is done when its start was confirmed and it has run for MinReady of
//     cluster time without an end. There is no ticker: NextAt returns the time of the next step,
//     and the leader proposes an Advance then. One that comes early or twice is ErrStale.
//   - The update of a worker has failed if its life ends, its start fails or its node reports it
//     unhealthy (except for a normal end, if it is not permanent); if its node reports that it
//     restarted it while disconnected; or if the start is not confirmed within Deadline. The loss
//     of its node, a lease that ran out, a drain, and a restart or move by an operator are no
//     failures: MinReady and Deadline start again.
//   - With AutoRevert, a worker whose update failed gets its former spec back at once, without
//     its siblings, and nothing is charged, even if the failure was fatal. The whole tree gets
//     back the spec that it had before the first Edit that was not completed: added children
//     leave, removed ones are back, policies are as they were. Workers with the new spec go back
//     a few at a time, by the policies of the new spec. A revert cannot be reverted: failures are
//     charged as usual then, and the update of a worker lasts until the worker runs.
//   - Without AutoRevert the rollout halts, and the failure is charged and answered like any
//     other. Workers that are being updated stay so. An operator resumes, reverts, or applies a
//     file.
//   - An Edit during a rollout replaces it. A worker that is being updated and changes again
//     restarts at once, so that no other is down beside it. A worker that has the newest spec
//     already is not touched.
//   - While nothing of the tree may start, because of trees that it comes after, no running
//     worker is stopped for an update. If other trees keep a worker that is being updated from
//     starting or stopping, its time starts again when it may.
//   - Below a supervisor that does not run, a rollout stands still, and no other part waits for
//     it. An Edit of a failed tree starts all of it with the new spec.
//
// At most Parallel workers under one supervisor are down for a rollout. There is one exception:
// an Edit lowers Parallel, or moves workers under another policy, while they are being updated.
// Then no other update starts until these are done.
//
// In the code: an Edit holds the former spec of changed children (hold), proceed updates some of
// them at a time, and Advance says that it is time for that.

// rollout is an Edit that is carried out child by child.
type rollout struct {
	Phase tree.RolloutPhase `json:"phase"`
	By    string            `json:"by,omitempty"`
	// Why it was halted or is being reverted.
	Why string `json:"why,omitempty"`
	// Base is the spec that a revert restores: the one before the first Edit that was not
	// completed. It is nil during a revert, and if only secrets have changed.
	Base *tree.Spec `json:"base,omitempty"`
	// Policies are the policies of the supervisors that govern, by path. A revert keeps them,
	// since the former spec may have none.
	Policies map[string]tree.UpdatePolicy `json:"policies,omitempty"`
	// Stopped are children that an operator had stopped before they left the tree, since Base. A
	// revert brings them back but does not start them (P11).
	Stopped []string `json:"stopped,omitempty"`
	// Done of Total children are updated.
	Total int `json:"total,omitempty"`
	Done  int `json:"done,omitempty"`
}

// wave is the part of a rollout below one supervisor with a policy. Both lists are in start
// order.
type wave struct {
	of      *node
	policy  tree.UpdatePolicy
	held    []*node // wait for their update, with their former spec
	watched []*node // are being updated
}

// former is what a child keeps of its former spec until it is updated.
type former struct {
	Program   *tree.Program  `json:"program"`
	Placement tree.Placement `json:"placement"`
	Exclusive bool           `json:"exclusive,omitempty"`
}

// watch says that a child is being updated, since Since. Failed, if set, says why the update
// counts as failed. New: the Edit added the child, so it does not count for Parallel.
type watch struct {
	Since  time.Duration `json:"since"`
	Failed string        `json:"failed,omitempty"`
	New    bool          `json:"new,omitempty"`
}

// active reports whether children are being updated or wait for it.
func (r *rollout) active() bool { return r != nil && r.Phase != tree.RolloutReverted }

// moves reports whether the rollout continues by itself.
func (r *rollout) moves() bool {
	return r != nil && (r.Phase == tree.RolloutUpdating || r.Phase == tree.RolloutReverting)
}

// governor returns the nearest supervisor above n with a policy; nil if there is none.
func (r *rollout) governor(n *node) *node {
	for x := n.parent; x != nil; x = x.parent {
		if _, ok := r.Policies[x.path]; ok {
			return x
		}
	}
	return nil
}

// hold lets n keep its former program, placement and exclusiveness until its update. The rest of
// the new spec takes effect now.
func (n *node) hold(h former) {
	n.next = n.spec
	c := *n.next
	c.Program, c.Placement = h.Program, h.Placement
	n.spec, n.exclusive = &c, h.Exclusive
}

// kept returns what n keeps of its former spec; nil if nothing.
func (n *node) kept() *former {
	if n.next == nil {
		return nil
	}
	return &former{n.spec.Program, n.spec.Placement, n.exclusive}
}

// gather collects the waves: the children that wait for an update or are being updated.
func (t *Tree) gather() {
	r := t.rollout
	t.waves, t.queued = nil, 0
	of := make(map[*node]*wave)
	t.root.walk(func(n *node) {
		g := r.governor(n)
		if n.next == nil && n.watch == nil || g == nil { // without a governor, it keeps its former spec because of a pause
			return
		}
		w := of[g]
		if w == nil {
			w = &wave{of: g, policy: r.Policies[g.path]}
			of[g] = w
			t.waves = append(t.waves, w)
		}
		if n.watch != nil {
			w.watched = append(w.watched, n)
		} else {
			w.held = append(w.held, n)
			t.queued++
		}
	})
	slices.SortFunc(t.waves, func(a, b *wave) int { return byOrd(a.of, b.of) })
}

// updateBlocked reports whether the rollout must leave n alone, because a supervisor above does
// not run or because of a pause.
func (n *node) updateBlocked() bool { return n.belowDown() || n.paused() != nil }

// belowDown reports whether a supervisor above n does not run.
func (n *node) belowDown() bool {
	for s := n.parent; s != nil; s = s.parent {
		if s.down != "" {
			return true
		}
	}
	return false
}

// updateOver reports whether n's update is done, or will be, without a process that has the new
// spec.
func (n *node) updateOver() bool {
	l := &n.life
	return l.stopped() || l.settled() && l.Phase != tree.PhaseRunning
}

// readyAt returns when n, which runs, will have run for long enough.
func (n *node) readyAt(p tree.UpdatePolicy) time.Duration {
	return n.life.Since + p.MinReady
}

// proved reports whether n has run its new spec for long enough.
func (t *Tree) proved(n *node, p tree.UpdatePolicy) bool {
	return n.life.Phase == tree.PhaseRunning && t.at.Time >= n.readyAt(p)
}

// dueAt returns when something must be done about a child that is being updated; false if time
// alone changes nothing.
func (t *Tree) dueAt(n *node, p tree.UpdatePolicy) (time.Duration, bool) {
	r := t.rollout
	switch {
	case n.updateBlocked():
		return 0, false
	case n.updateOver(), n.watch.Failed != "" && r.Phase == tree.RolloutUpdating:
		return 0, true
	case n.life.Phase == tree.PhaseRunning:
		return n.readyAt(p), true
	}
	return n.watch.Since + p.Deadline, r.Phase == tree.RolloutUpdating && !t.barred(n)
}

// first returns the index in held of the child to update next; -1 if there is no room for
// another, or none can be updated now. While nothing of the tree may start, no running child is
// chosen.
func (t *Tree) first(w *wave) int {
	down := 0
	for _, n := range w.watched {
		down += bool2int(!n.watch.New && !n.belowDown())
	}
	if down >= w.policy.Parallel {
		return -1
	}
	return slices.IndexFunc(w.held, func(n *node) bool { return !n.updateBlocked() && !(t.shut && n.life.lasts()) })
}

// NextAt returns the cluster time at which the leader must propose an Advance; false if it need
// not.
func (t *Tree) NextAt() (at time.Duration, ok bool) {
	r := t.rollout
	if !r.moves() || t.deleting {
		return 0, false
	}
	left := 0
	for _, w := range t.waves {
		if left += len(w.held) + len(w.watched); t.first(w) >= 0 {
			return 0, true
		}
		for _, n := range w.watched {
			if d, due := t.dueAt(n, w.policy); due && (!ok || d < at) {
				at, ok = d, true
			}
		}
	}
	return at, ok || left == 0
}

// onAdvance does what has become due by time alone. An Advance that comes early or twice is
// stale.
func (t *Tree) onAdvance() error {
	at, ok := t.NextAt()
	if !ok || at > t.at.Time {
		return tree.ErrStale
	}
	if n, w, cause := t.overdue(); n != nil {
		t.updateFailed(n, w, cause, "")
		return nil
	}
	t.proceed()
	return nil
}

// overdue finds the first child whose update has failed without an end of its life in this Step.
func (t *Tree) overdue() (*node, *wave, tree.Cause) {
	r := t.rollout
	for _, w := range t.waves {
		for _, n := range w.watched {
			at, due := t.dueAt(n, w.policy)
			if r.Phase != tree.RolloutUpdating || !due || at > t.at.Time || n.updateOver() {
				continue
			}
			c := tree.Cause{Kind: tree.CauseUpdate, Path: n.path, Detail: n.watch.Failed}
			if c.Detail == "" && n.life.Phase != tree.PhaseRunning {
				c.Detail = string(say("not-up", span(w.policy.Deadline)))
			}
			if c.Detail != "" {
				return n, w, c
			}
		}
	}
	return nil, nil, tree.Cause{}
}

// proceed completes the updates that are done, and starts the next ones. When there are none
// left, the rollout is done.
func (t *Tree) proceed() {
	for _, w := range t.waves {
		w.watched = slices.DeleteFunc(w.watched, func(n *node) bool {
			done := !n.updateBlocked() && (n.updateOver() || t.proved(n, w.policy))
			if done {
				t.unwatch(n)
			}
			return done
		})
		for i := t.first(w); i >= 0; i = t.first(w) {
			t.updateChild(w, i)
		}
	}
	t.waves = slices.DeleteFunc(t.waves, func(w *wave) bool { return len(w.held)+len(w.watched) == 0 })
	t.touch(t.root)
	if len(t.waves) == 0 {
		t.complete()
	}
}

// unwatch completes the update of n.
func (t *Tree) unwatch(n *node) {
	n.watch = nil
	t.rollout.Done++
	t.touch(n)
	t.touch(t.root)
}

// updateChild gives the child at an index of held its new spec and restarts it alone, as an Edit
// without a rollout does. A child that an operator stopped will start with it.
func (t *Tree) updateChild(w *wave, at int) {
	r, n := t.rollout, w.held[at]
	if t.queued--; at == 0 {
		w.held = w.held[1:]
	} else {
		w.held = slices.Delete(w.held, at, at+1)
	}
	stay := samePlace(n.spec, n.next)
	n.spec, n.exclusive, n.next = n.next, n.parent.exclusive || n.next.Exclusive, nil
	t.touch(n)
	if n.life.stopped() {
		r.Done++
		return
	}
	n.watch = &watch{Since: t.at.Time}
	i, _ := slices.BinarySearchFunc(w.watched, n, byOrd)
	w.watched = slices.Insert(w.watched, i, n)
	cause, what := tree.Cause{Kind: tree.CauseUpdate, Detail: string(outside(r.By))}, r.says("turn", "turn.secrets")
	if r.Phase == tree.RolloutReverting {
		cause, what = tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, "turn.back"
	}
	t.renew(n, renewal{stay: stay, start: string(cause.Kind)})
	t.decide(n, tree.VerdictRestart, cause, say(what, num(r.Total-t.queued), num(r.Total)))
}

// complete ends the rollout. The result of a revert is kept until the next Edit.
func (t *Tree) complete() {
	r := t.rollout
	if r.Phase == tree.RolloutReverting {
		t.rollout = &rollout{Phase: tree.RolloutReverted, By: r.By, Why: r.Why, Total: r.Total, Done: r.Done}
		t.decide(t.root, tree.VerdictUpdate, tree.Cause{Kind: tree.CauseRevert, Detail: r.Why}, say("reverted"))
		return
	}
	t.rollout = nil
	t.decide(t.root, tree.VerdictUpdate, tree.Cause{Kind: tree.CauseUpdate, Detail: string(outside(r.By))}, say(r.says("updated", "updated.secrets"), num(r.Done), num(r.Total)))
}

// updatingIn returns the wave in which n is being updated, if an end of n now means that the
// update failed. If n has already run for long enough, it completes the update.
func (t *Tree) updatingIn(n *node) *wave {
	r := t.rollout
	if n.watch == nil || !r.moves() {
		return nil
	}
	g := r.governor(n)
	i := slices.IndexFunc(t.waves, func(w *wave) bool { return w.of == g })
	switch w := t.waves[i]; {
	case t.proved(n, w.policy):
		w.watched = slices.DeleteFunc(w.watched, func(x *node) bool { return x == n })
		t.unwatch(n)
	case r.Phase == tree.RolloutUpdating:
		return w
	}
	return nil
}

// updateFailed handles the failed update of n. wrote is the end of its output, if that is known. It
// reports whether that was also the answer to n's failure: a revert restarts n, a halt does not.
func (t *Tree) updateFailed(n *node, w *wave, cause tree.Cause, wrote string) bool {
	why := say("spoilt", text(n.path), text(cause.Detail))
	if t.rollout.ofSecrets() {
		why = say("spoilt.secrets", text(n.path), text(cause.Detail))
	}
	if wrote != "" {
		why = say("spoilt.wrote", why, outside(wrote))
	}
	if w.policy.AutoRevert {
		return t.revert(n, cause, why)
	}
	t.halt(cause, why)
	return false
}

// halt stops the rollout where it is. Children that are being updated stay so.
func (t *Tree) halt(cause tree.Cause, why text) {
	r := t.rollout
	r.Phase, r.Why = tree.RolloutHalted, t.keep(why)
	t.decide(t.root, tree.VerdictUpdate, cause, say("halted", num(r.Done), num(r.Total), why))
}

// revert gives the tree its former spec back. If n is not nil, it failed and restarts with the
// former spec at once; nothing is charged. It returns false if a revert is not possible; then the
// rollout is halted.
func (t *Tree) revert(n *node, cause tree.Cause, why text) bool {
	if t.rollout.ofSecrets() {
		t.halt(cause, say("halted.stuck", why, say("secrets.gone")))
		return false
	}
	r, base := t.rollout, *t.rollout.Base
	base.After = t.spec.After // After is not reverted: other trees may have come after this one since
	sh := t.shaping(&base)
	if err := t.editable(base, sh, t.level); err != nil {
		t.halt(cause, say("halted.stuck", why, message.Of(err)))
		return false
	}
	if n != nil && n.life.Phase == tree.PhasePending && n.life.Node != "" {
		if c := childAt(sh.Expand(base), n.path); c != nil && !samePlace(c, n.spec) {
			t.reserve(n, n.life.Node, false) // its node may answer the end itself
		}
	}
	t.decide(t.root, tree.VerdictUpdate, cause, say("reverts", why))
	by := "auto_revert"
	if n == nil {
		by = cause.Detail
	}
	t.keepSpec(&base, by)
	t.edit(base, n, tree.Cause{Kind: tree.CauseRevert, Detail: string(why)}, &rollout{
		Phase: tree.RolloutReverting, By: r.By, Why: t.keep(why), Policies: r.Policies, Stopped: r.Stopped,
	})
	return true
}

// childAt returns the spec of a child in a plain tree; nil if there is none at that path.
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

// onRollout handles a command of an operator about the rollout.
func (t *Tree) onRollout(in tree.Rollout) error {
	n, err := t.member(in.Path)
	r, cause := t.rollout, askedBy(in.By)
	switch {
	case err != nil:
		return err
	case n != t.root:
		return refuse("update.tree", text(t.spec.Name))
	case t.deleting:
		return refuse("deleting", text(t.spec.Name))
	case !r.active() && in.Verb == tree.RolloutRevert && t.level > 0:
		return refuse("update.none.revert", text(t.spec.Name))
	case !r.active():
		return refuse("update.none", text(t.spec.Name))
	case r.Phase == tree.RolloutReverting:
		return refuse("update.reverting", text(t.spec.Name))
	case r.ofSecrets() && in.Verb == tree.RolloutRevert:
		return refuse("update.secrets", text(t.spec.Name))
	}
	switch in.Verb {
	case tree.RolloutPause:
		if r.Phase == tree.RolloutHalted {
			return refuse("update.halted", text(t.spec.Name))
		}
		t.halt(cause, cause.Because())
	case tree.RolloutResume:
		if r.Phase != tree.RolloutHalted {
			return refuse("update.runs", text(t.spec.Name))
		}
		t.resume(cause)
	case tree.RolloutRevert:
		t.revert(nil, cause, cause.Because())
	default:
		return refuse("verb", outside(in.Verb))
	}
	return nil
}

// resume continues a halted rollout. For children that are being updated, the time starts again.
func (t *Tree) resume(cause tree.Cause) {
	r := t.rollout
	r.Phase, r.Why = tree.RolloutUpdating, ""
	for _, w := range t.waves {
		for _, n := range w.watched {
			n.watch = &watch{Since: t.at.Time, New: n.watch.New}
			t.outdate(n)
		}
	}
	t.decide(t.root, tree.VerdictUpdate, cause, say("update-resumes"))
}
