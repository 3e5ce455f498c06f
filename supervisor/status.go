package supervisor

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// Name returns the tree's name, the first part of every path.
func (t *Tree) Name() string { return t.spec.Name }

// Size returns the number of children in the spec, workers and supervisors. leaving is the number
// of those that left it but whose life is still ending.
func (t *Tree) Size() (size, leaving int) {
	return t.size - 1, len(t.byPath) - t.size + len(t.outgoing)
}

// Most returns the most children that the tree can have: a pool counts with its Max.
func (t *Tree) Most() int { return t.most }

// Spec returns the spec of the tree. Do not change it.
func (t *Tree) Spec() tree.Spec { return t.spec }

// order returns the node that has n's life, and what the node must do for it. Attempt is that of
// the life's beginning; the node itself adds the restarts that it makes.
func (t *Tree) order(n *node) (string, tree.Order, bool) {
	l := &n.life
	action := l.action()
	if action == "" {
		return "", tree.Order{}, false
	}
	o := tree.Order{
		Action: action,
		Ref:    tree.Ref{Path: n.path, Epoch: l.Epoch}, Program: n.program(), StartReason: l.Start, Attempt: l.Restarts - l.Alone,
		Exclusive: l.Exclusive, Generation: l.Generation, Instance: n.instance(), Reloads: t.reloads(n),
	}
	if l.Phase == tree.PhaseStarting {
		o.NotBefore = l.NotBefore
	}
	if l.Phase != tree.PhaseStopping && n.paused() == nil {
		if o.Local = n.delegated(); o.Local != nil {
			o.Exits = n.spec.Exits
		}
	}
	return l.Node, o, true
}

// action returns what the node of a life must do about it; "" if nothing.
func (l *life) action() tree.Action {
	switch {
	case l.Phase == tree.PhaseStopping && l.Halted:
		return tree.Halt
	case l.held():
		return tree.Run
	}
	return ""
}

// Order returns the node that must act for a child, and what it must do; false if there is none.
func (t *Tree) Order(path string) (string, tree.Order, bool) {
	if n := t.holder(path); n != nil && n.worker() {
		return t.order(n)
	}
	return "", tree.Order{}, false
}

// Orders returns everything that a node must do for this tree, in start order.
func (t *Tree) Orders(host string) []tree.Order {
	var orders []tree.Order
	for _, n := range t.livesOn(host) {
		if _, o, ok := t.order(n); ok {
			orders = append(orders, o)
		}
	}
	return orders
}

// request returns the placement that n waits for.
func (n *node) request() (tree.Request, bool) {
	if !n.worker() || n.life.Phase != tree.PhasePending {
		return tree.Request{}, false
	}
	return n.placement(), true
}

// placement returns what n asks for when it needs a node.
func (n *node) placement() tree.Request {
	l := &n.life
	r := tree.Request{
		Ref: tree.Ref{Path: n.path, Epoch: l.Epoch}, Placement: n.spec.Placement, Func: funcOf(n.spec.Program), Starts: n.spec.Program.Prerequisites(), Last: l.Last, Avoid: l.Avoid, Only: l.Only, Kin: n.kin(), Home: n.home,
	}
	r.Listens, r.Uses = n.spec.Program.Listens(), n.spec.Program.Used()
	if r.Stays = n.spec.Stays; r.Stays && l.Node != "" {
		r.Last = l.Node
	}
	if n.home != "" {
		r.Avoid = nil // it may have asked to be moved, but can run nowhere else
	}
	r.OutOfMemory = l.Start == string(tree.CauseOOM) && len(r.Avoid) > 0
	return r
}

// Displaced returns what the children on a node would ask for if they had to leave it, in start
// order. Jobs, and those that belong to the node or are paused, would not leave it.
func (t *Tree) Displaced(host string) []tree.Request {
	var reqs []tree.Request
	for _, n := range t.livesOn(host) {
		if n.home == "" && n.job == nil && n.paused() == nil {
			r := n.placement()
			r.Only = ""
			reqs = append(reqs, r)
		}
	}
	return reqs
}

// Request returns the placement that a child waits for; false if it waits for none.
func (t *Tree) Request(path string) (tree.Request, bool) {
	if n := t.byPath[path]; n != nil {
		return n.request()
	}
	return tree.Request{}, false
}

// Unplaced lists the lives that need a node, in start order.
func (t *Tree) Unplaced() []tree.Request {
	var reqs []tree.Request
	t.root.walk(func(n *node) {
		if r, ok := n.request(); ok {
			reqs = append(reqs, r)
		}
	})
	return reqs
}

// Unfit is a child whose node has not all labels that it needs: they have changed.
type Unfit struct {
	Node string
	// Request is what it asks for to leave; Paused why it stays all the same.
	tree.Request
	Paused *tree.PauseStatus
}

// Unfit returns these children, in start order. labels are those of each node.
func (t *Tree) Unfit(labels map[string]map[string]string) (all []Unfit) {
	t.root.walk(func(n *node) {
		if !n.evictable() || len(n.spec.Placement.Needs) == 0 {
			return
		}
		if has, known := labels[n.life.Node]; known && !n.spec.Placement.NeedsAreMet(has) {
			u := Unfit{Node: n.life.Node, Request: n.placement(), Paused: n.paused()}
			u.Only, u.Last = "", n.life.Node
			all = append(all, u)
		}
	})
	return all
}

// Placed returns the node where a child runs or is about to, and the placement that it asked for.
func (t *Tree) Placed(path string) (host string, p tree.Placement, ok bool) {
	n := t.holder(path)
	if n == nil || !n.worker() || n.life.Node == "" {
		return "", tree.Placement{}, false
	}
	return n.life.Node, n.spec.Placement, true
}

// On lists the paths of the children that run on a node or are about to.
func (t *Tree) On(host string) []string {
	var paths []string
	for _, n := range t.livesOn(host) {
		paths = append(paths, n.path)
	}
	return paths
}

// Leased reports whether a node may have a process of an exclusive life.
func (t *Tree) Leased(host string) bool { return t.leased[host] > 0 }

// Changed lists the paths whose order, request or status may have changed since the last call. If
// siblings share a budget, it names only the child that was charged.
func (t *Tree) Changed() []string {
	changed := t.takeChanged()
	paths := make([]string, len(changed))
	for i, n := range changed {
		paths[i] = n.path
	}
	return paths
}

// takeChanged is like Changed. The next Step overwrites its result.
func (t *Tree) takeChanged() []*node {
	changed := t.changed
	for _, n := range changed {
		n.dirty = false
	}
	t.changed = changed[:0]
	return changed
}

// Children returns the status of every child, supervisors included, in start order. Children that
// are leaving come last.
func (t *Tree) Children() []tree.Status {
	var all []tree.Status
	t.EachStatus(func(s tree.Status, r Reason) {
		s.Reason = r.String()
		all = append(all, s)
	})
	return all
}

// Child returns the status of one child.
func (t *Tree) Child(path string) (tree.Status, bool) {
	if n := t.byPath[path]; n != nil {
		return t.status(n), true
	}
	return tree.Status{}, false
}

// History returns the decisions that led to a child's present state, oldest first, at most
// HistoryLimit. From level 1 on, those that repeat are folded (Decision.Count).
func (t *Tree) History(path string) []tree.Decision {
	n := t.byPath[path]
	if n == nil {
		return nil
	}
	ds := t.decisions(n, nil)
	for i := range ds {
		ds[i] = ds[i].InWords()
	}
	return ds
}

// reason returns the last decision about n in words. Only at level 0, the life has a copy of it.
func (t *Tree) reason(n *node) string {
	last := t.lastDecision(n)
	if !text(last.Sentence).IsMessage() {
		return n.life.Reason
	}
	return last.InWords().Sentence
}

func (t *Tree) status(n *node) tree.Status { return t.statusWith(n, t.reason(n)) }

func (t *Tree) statusWith(n *node, reason string) tree.Status {
	l := &n.life
	s := tree.Status{
		Path: n.path, Phase: l.Phase, Node: l.Node, Epoch: l.Epoch, Restarts: l.Restarts, Moves: l.Moves,
		Since: l.Since, Budget: n.budget(), Reason: reason,
		Exclusive: n.exclusive || l.Exclusive, Generation: l.Generation, Turn: n.turn(), Paused: n.paused(),
	}
	if !n.worker() {
		s.Supervisor, s.Phase = true, n.phase()
		if t.outgoing[n.path] != nil {
			s.Phase = tree.PhaseStopping
		}
		return s
	}
	if l.Phase == tree.PhaseRunning || l.Phase == tree.PhaseStarting || l.Phase == tree.PhaseStopping {
		s.PID = l.PID
	}
	if l.Delayed && !l.Spawned && (l.Phase == tree.PhaseStarting || l.Phase == tree.PhasePending) {
		s.Phase = tree.PhaseBackoff
	}
	if l.Away {
		s.Phase = tree.PhaseAway
	}
	return s
}

// phase returns the phase of a supervisor, which follows from its children.
func (n *node) phase() tree.Phase {
	switch {
	case n.ending > 0:
		return tree.PhaseStopping
	case n.down != "":
		return n.down
	case n.unsettled > 0:
		return tree.PhaseStarting
	}
	return tree.PhaseRunning
}

// Status returns the state of the whole tree.
func (t *Tree) Status() tree.TreeStatus {
	if t.failed {
		return tree.TreeFailed
	}
	if t.root.down == tree.PhaseStopped && t.root.ending == 0 {
		return tree.TreeStopped
	}
	if t.root.down == tree.PhaseFinished && t.root.ending == 0 {
		return tree.TreeFinished
	}
	if t.root.unsettled > 0 {
		return tree.TreeDegraded
	}
	status := tree.TreeRunning
	t.root.walk(func(n *node) {
		if n.life.Phase == tree.PhaseFailed || n.life.Phase == tree.PhasePaused || n.down == tree.PhaseFailed {
			status = tree.TreeDegraded
		}
	})
	return status
}

// RetryAt returns the cluster time at which a failed tree must start again (on_exhausted:
// retry_after); false if it must not.
func (t *Tree) RetryAt() (time.Duration, bool) {
	return t.failedAt + t.spec.RetryAfter, t.failed && t.spec.RetryAfter > 0 && t.root.pause == nil
}

// Gone reports whether the tree was deleted and none of its lives is left.
func (t *Tree) Gone() bool {
	_, leaving := t.Size()
	return t.deleting && t.root.ending == 0 && leaving == 0
}
