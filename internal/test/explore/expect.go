package main

import (
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// due is what a failure must lead to, by OTP's rules over a naive list of all charges.
type due struct {
	// escalates are the children whose budget is spent, from the failed one upwards.
	escalates []string
	// restarts is the child that is restarted with its group; -1 if none is. downs is the
	// supervisor that ends with all below it; -1 if none does.
	restarts, downs int
	// account is whose window is charged.
	charged int
	// reserved, if not 0, is the number of reserved restarts for which this restart must wait.
	reserved int
}

// expect says what the report of an end must lead to; nil if it is not that of a failure.
func (w *world) expect(in tree.Input) *due {
	ev, ok := end(in)
	if !ok {
		return nil
	}
	k := w.by[ev.Path]
	n := w.node(k)
	if n == nil || n.Life.Epoch != ev.Epoch || ev.Restarts < n.Life.Alone || !held(n) || n.Life.Phase == tree.PhaseStopping {
		return nil
	}
	d := &due{restarts: -1, downs: -1, charged: -1}
	if w.paused(k) || ev.Unfit {
		return d // it waits, for the resume or for another node
	}
	if ev.Word != tree.VerdictFinish && w.tries(k, n) && (ev.Fatal || ev.Word != "" || ev.Reason != tree.ExitNormal ||
		w.family()[k].restart == tree.Permanent) {
		return nil // the former spec is the answer
	}
	unproven := w.runsUnprovenChange(k, n)
	switch x := &w.family()[k]; {
	case ev.Word == tree.VerdictFinish, ev.Word == tree.VerdictFail, unproven && x.restart == tree.Temporary:
		w.over(d, k)
	case unproven && (x.restart == tree.Permanent || ev.Reason != tree.ExitNormal || ev.Word != "" || ev.Fatal):
		return nil // it restarts alone, and the restart does not count
	case ev.Fatal, ev.Word == tree.VerdictEscalate:
		d.escalates = append(d.escalates, x.path)
		w.above(d, k)
	case x.restart == tree.Temporary, x.restart == tree.Transient && ev.Reason == tree.ExitNormal && ev.Word == "":
		w.over(d, k)
	default:
		w.fails(d, k)
	}
	return d
}

// tries: the child has a new spec that it has yet to stand the test of, and its failure
// gives the tree the former one back.
func (w *world) tries(k int, n *core.NodeState) bool {
	r := w.st.Rollout
	if n.Watch == nil || r == nil || r.Phase != tree.RolloutUpdating {
		return false
	}
	p, _ := w.governor(k)
	return p.AutoRevert && !(n.Life.Phase == tree.PhaseRunning && w.now >= n.Life.Since+p.MinReady)
}

// runsUnprovenChange reports whether the worker k runs a change that is being rolled out or rolled back. An instance
// does so until all instances of its child have the change. Below level 2 that makes no difference.
func (w *world) runsUnprovenChange(k int, n *core.NodeState) bool {
	r := w.st.Rollout
	if rulesLevel < 2 || r == nil || r.Phase == tree.RolloutReverted {
		return false
	}
	p, owner := w.governor(k)
	hasPassed := r.Phase != tree.RolloutHalted && n.Life.Phase == tree.PhaseRunning && w.now >= n.Life.Since+p.MinReady
	switch {
	case owner < 0:
		return false
	case n.Watch != nil && !hasPassed:
		return true
	case n.Held != nil:
		return r.Phase == tree.RolloutReverting
	}
	parent := &w.family()[w.family()[k].parent]
	return (parent.path == w.pool || w.family()[k].home != "") && slices.ContainsFunc(parent.children, func(y int) bool {
		return y != k && (w.node(y).Held != nil || w.node(y).Watch != nil)
	})
}

// governor gives the policy by which a child is updated, that of the nearest supervisor
// with one, and which that is.
func (w *world) governor(k int) (p tree.UpdatePolicy, s int) {
	for s = w.family()[k].parent; s >= 0; s = w.family()[s].parent {
		if p, ok := w.st.Rollout.Policies[w.family()[s].path]; ok {
			return p, s
		}
	}
	return p, -1
}

// fails: a child of a supervisor is over and should not be.
func (w *world) fails(d *due, k int) {
	x := &w.family()[k]
	charges := w.own[k]
	if w.family()[x.parent].shares() {
		charges = w.shared[x.parent]
	}
	used, reserved := len(w.recent(charges)), 0
	if n := w.node(k); n != nil {
		for _, l := range n.Loans {
			if l.Until == 0 || l.Until >= w.now {
				reserved += l.Share
			}
		}
	}
	switch {
	case used+reserved+1 <= x.max:
		d.restarts, d.charged = k, k
	case rulesLevel >= 2 && used+1 <= x.max && (x.exhausted == nil || x.givesUp()):
		d.restarts, d.charged, d.reserved = k, k, reserved
	case x.exhausted != nil:
		w.ruled(d, k)
	default:
		d.escalates = append(d.escalates, x.path)
		w.above(d, k)
	}
}

// ruled: k cannot be kept running, and has a rule for that.
func (w *world) ruled(d *due, k int) {
	if !w.family()[k].givesUp() {
		d.restarts = k
		return
	}
	d.downs = k
	w.over(d, k)
}

// above: k's supervisor gives up.
func (w *world) above(d *due, k int) {
	s := w.family()[k].parent
	switch {
	case s == 0:
		d.downs = s
	case w.family()[s].exhausted != nil:
		w.ruled(d, s)
	case w.family()[s].restart != tree.Permanent:
		d.downs = s
		w.over(d, s)
	default:
		w.fails(d, s)
	}
}

// over: k has ended by itself and for good. If it is significant, that may be the end of
// its supervisor, which is one by itself, too.
func (w *world) over(d *due, k int) {
	x := &w.family()[k]
	s := &w.family()[max(0, x.parent)]
	if !x.significant || s.auto != tree.AutoAny && s.auto != tree.AutoAll {
		return
	}
	for _, y := range s.children {
		if s.auto == tree.AutoAll && y != k && w.family()[y].significant && w.goesOn(y) {
			return
		}
	}
	switch {
	case x.parent == 0:
		d.downs = 0
	case s.restart == tree.Permanent:
		d.downs = -1
		w.fails(d, x.parent)
	default:
		d.downs = x.parent
		w.over(d, x.parent)
	}
}

// goesOn: it runs, or is to.
func (w *world) goesOn(k int) bool {
	n := w.node(k)
	if !w.family()[k].worker {
		return n.Down == ""
	}
	l := &n.Life
	due := l.Then == tree.PhasePending || l.Then == tree.PhasePaused // or on resume
	return l.Phase == tree.PhaseRunning || l.Phase == tree.PhasePaused || !settled(n) && (l.Phase != tree.PhaseStopping || due)
}

// follow keeps what an operator stopped, and the naive list of charges.
func (w *world) follow(e *event) {
	if e.due != nil && e.due.charged >= 0 {
		w.countRestart(e, e.due.charged)
	}
	if ev, ok := e.in.(tree.ChildEvent); ok && ev.Type == tree.EventRestarted {
		w.merge(ev)
	}
	w.followPauses(e)
	w.followRollout(e)
	w.forget(e)
	switch in := e.in.(type) {
	case tree.Stop:
		w.mark(w.by[in.Path], true)
	case tree.Delete:
		w.mark(0, true)
	case tree.Start:
		if in.By != tree.RetryBy {
			w.mark(w.by[in.Path], false)
		}
	case tree.Restart:
		k := w.by[in.Path]
		if w.family()[k].worker || w.downIn(e.before, e.variant, k) {
			w.mark(k, false)
		}
	}
	for k := range w.family() {
		w.stopped[k] = w.stopped[k] && w.family()[k].in // else it leaves
	}
}

// countRestart adds the restart of k to its window. A restart that waits for reserved restarts counts at the time when
// it happens. It takes the place of older restarts, which must have left the window by then (P3).
func (w *world) countRestart(e *event, k int) {
	x, window, at := &w.family()[k], &w.own[k], w.now
	if w.family()[x.parent].shares() {
		window = &w.shared[x.parent]
	}
	times := slices.Clone(w.recent(*window))
	if i := slices.IndexFunc(e.decisions, func(d tree.Decision) bool { return d.Path == x.path }); i >= 0 && e.due.reserved > 0 {
		at += e.decisions[i].Delay
	}
	for ; len(times) > 0 && len(times)+e.due.reserved+1 > x.max; times = times[1:] {
		if times[0] >= at-period {
			w.violate("P3", "%s restarts at %v, when its restart at %v still counts and %d are reserved", x.path, at, times[0], e.due.reserved)
		}
	}
	*window = slices.Clip(append(times, at))
	slices.Sort(*window)
	if ev, ok := end(e.in); ok && w.alone && w.by[ev.Path] == k {
		w.answered(k, answer{epoch: ev.Epoch, nth: ev.Restarts, at: at, known: true})
	}
}

// mark notes what an operator stopped, or started, at and below k.
func (w *world) mark(k int, stopped bool) {
	w.below(k, func(x int) {
		if w.family()[x].worker {
			w.stopped[x] = stopped
		}
	})
}

// below calls f with k and all below it.
func (w *world) below(k int, f func(x int)) {
	f(k)
	for _, c := range w.family()[k].children {
		w.below(c, f)
	}
}

// forget empties windows: a supervisor that begins anew has new ones for its children,
// and one that an operator starts again after it had ended is as new itself.
func (w *world) forget(e *event) {
	if reset, ok := e.in.(tree.Reset); ok {
		w.below(w.by[reset.Path], func(x int) {
			if w.blank(x); x > 0 && w.family()[w.family()[x].parent].shares() {
				w.shared[w.family()[x].parent] = nil
			}
		})
	}
	for k := range w.family() {
		if x := &w.family()[k]; x.in && !x.worker {
			w.forgetBelow(e, k)
		}
	}
	for k := range w.family() {
		if w.node(k) == nil && k > 0 {
			w.own[k], w.shared[k] = nil, nil // it left the tree
		}
	}
}

// forgetBelow empties the windows below the supervisor k, if it has begun anew with e.
func (w *world) forgetBelow(e *event, k int) {
	begun := w.st.Begun
	if n := w.node(k); n != nil {
		begun = n.Begun
	}
	if begun == e.at.Epoch() {
		w.shared[k] = nil
		for _, c := range w.family()[k].children {
			if !w.paused(c) { // else it was passed by
				w.blank(c)
				w.shared[c] = nil
			}
		}
	}
	_, start := e.in.(tree.Start)
	_, restart := e.in.(tree.Restart)
	if (start || restart) && w.downIn(e.before, e.variant, k) && !w.downIn(&w.st, w.variant, k) {
		w.below(k, func(c int) {
			w.blank(c)
			w.shared[c] = nil
		})
	}
}

// blank empties the window of k: a new one begins. What nodes have yet to tell of comes
// into it all the same.
func (w *world) blank(k int) {
	w.own[k] = nil
	if len(w.answers[k]) > 0 {
		w.answers[k] = slices.Clone(w.answers[k])
		for i := range w.answers[k] {
			w.answers[k][i].past = true
		}
	}
}

// downIn tells whether a supervisor does not run.
func (w *world) downIn(st *core.State, variant, k int) bool {
	if k == 0 {
		return st.Down != ""
	}
	n := w.nodeOf(st, variant, k)
	return n != nil && n.Down != ""
}
