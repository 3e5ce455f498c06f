package supervisor

import (
	"cmp"
	"time"

	"github.com/selfware/selfware/tree"
)

// Only this file changes a life. It also updates the counters, the indexes and the list of
// waiting children.
//
// It keeps the order of a group without a coordinator. All children that one decision concerns
// share an epoch: they are a batch. In a one_for_all or rest_for_one supervisor, a child starts
// only when all siblings before it are settled and no life of its batch below another sibling is
// still ending. It stops only when no sibling after it is still ending. The functions mayStart
// and mayStop check this on the state. So the order is that of OTP, even over many machines, and
// survives the loss of the leader half-way. The children of a one_for_one supervisor are
// independent: they wait neither to start nor to stop. But when the supervisor itself restarts,
// all of it ends before any of it starts.

// become replaces n's life and updates every counter above it.
func (t *Tree) become(n *node, l life) {
	old := n.life
	if t.host != "" && l.Phase == tree.PhasePending && l.Node == "" {
		l.Phase, l.Node = tree.PhaseStarting, t.host
	}
	l.Away = l.Phase == tree.PhasePending && t.away(n)
	if old.Phase != l.Phase {
		l.Since = t.at.Time
	}
	n.life = l
	if !l.lasts() { // a pause kept its former spec only for as long as the life lasted
		t.catchUp(n)
	}
	t.count(n, bool2int(n.holdsUp(&l))-bool2int(n.holdsUp(&old)),
		bool2int(l.Phase == tree.PhaseStopping)-bool2int(old.Phase == tree.PhaseStopping), bool2int(n.notUp(&l))-bool2int(n.notUp(&old)))
	t.countBatch(n, &old, -1)
	t.countBatch(n, &l, +1)
	t.countLeased(&old, -1)
	t.countLeased(&l, +1)
	if old.Node != l.Node && t.host == "" {
		t.index(n, old.Node, l.Node)
	}
	if n.job != nil {
		t.followLife(n)
	}
	t.wait(n)
	t.touch(n)
}

// wait puts n on the list that release checks, if its order has not been given yet.
func (t *Tree) wait(n *node) {
	if !n.toCheck && n.waits() {
		n.toCheck = true
		t.waiting = append(t.waiting, n)
	}
}

func bool2int(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (t *Tree) count(n *node, unsettled, ending, amiss int) {
	if unsettled == 0 && ending == 0 && amiss == 0 {
		return
	}
	for x := n; x != nil; x = x.parent {
		x.unsettled += unsettled
		x.ending += ending
		x.amiss += amiss
		t.followCount(x, unsettled, ending)
		t.touch(x) // the status of a supervisor is the sum of these
	}
}

// batch names the lives of one batch below a supervisor.
type batch struct {
	under *node
	epoch tree.Epoch
}

func (t *Tree) countBatch(n *node, l *life, d int) {
	if l.Phase != tree.PhaseStopping {
		return
	}
	for x := n.parent; x != nil; x = x.parent {
		b := batch{x, l.Next}
		if t.stopping[b] += d; t.stopping[b] == 0 {
			delete(t.stopping, b)
			t.unblock(byBatch, b)
		}
	}
}

// countLeased counts, per node, the exclusive lives that may have a process.
func (t *Tree) countLeased(l *life, d int) {
	if !l.Exclusive || !l.held() {
		return
	}
	if t.leased[l.Node] += d; t.leased[l.Node] == 0 {
		delete(t.leased, l.Node)
	}
}

func (t *Tree) index(n *node, from, to string) {
	if from != "" {
		delete(t.onNode[from], n)
		if len(t.onNode[from]) == 0 {
			delete(t.onNode, from)
		}
	}
	if to != "" {
		if t.onNode[to] == nil {
			t.onNode[to] = make(map[*node]bool)
		}
		t.onNode[to][n] = true
	}
}

// touch notes that n's order, request or status may have changed.
func (t *Tree) touch(n *node) {
	if n.parent == nil && n != t.root {
		n = cmp.Or(t.byPath[n.path], n) // its path may belong to a supervisor now
	}
	if t.outdate(n); n.parent != nil && n.parent.policy.Shared() {
		t.outdate(n.parent) // it has the window of n
	}
	if !n.dirty {
		n.dirty = true
		t.changed = append(t.changed, n)
	}
}

// renewal says how the next life of a child starts.
type renewal struct {
	// stay starts it on the node of the present life, if there is one. anywhere says that it may
	// also come back there; it only matters for the decision's text.
	stay      bool
	anywhere  bool
	avoid     []string
	only      string
	notBefore time.Duration
	start     string
}

// due returns the life that follows l: on the same node, or waiting for one.
func (t *Tree) due(l life, r renewal) life {
	next := life{
		Phase: tree.PhasePending, Epoch: t.epoch, Last: l.Last,
		Avoid: r.avoid, Only: r.only, NotBefore: r.notBefore, Delayed: r.notBefore > t.at.Time,
		Start: r.start, Restarts: l.Restarts, Moves: l.Moves, Crashes: l.Crashes, Reason: l.Reason,
	}
	if l.Node != "" {
		next.Last = l.Node
	}
	if r.stay && l.Node != "" {
		next.Phase, next.Node = tree.PhaseStarting, l.Node
	}
	return next
}

// renew gives n a new life in this Step's batch: at once if no process of the old one can exist,
// otherwise after that has stopped.
func (t *Tree) renew(n *node, r renewal) {
	if n.watch != nil {
		n.watch.Since = t.at.Time
	}
	l := n.life
	leaving := l.Phase == tree.PhaseStopping && !l.Stay
	if (leaving || l.Phase == tree.PhasePending && l.Node == "") && r.only == "" && r.avoid == nil {
		// It was on its way to another node, and still is: its old node may be draining.
		r.stay, r.only, r.avoid = false, l.Only, l.Avoid
	}
	if l.held() {
		t.end(n, tree.PhasePending, r)
		return
	}
	next := t.due(l, r)
	next.Exclusive = n.exclusive
	t.become(n, next)
}

// end orders n's life to end, and says what follows. A life that is already ending joins this
// Step's batch.
func (t *Tree) end(n *node, then tree.Phase, r renewal) {
	l := n.life
	if !l.held() {
		t.rest(n, then)
		return
	}
	next := t.due(l, r)
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Phase, l.Next, l.Then, l.Stay = tree.PhaseStopping, t.epoch, then, r.stay
	l.Avoid, l.Only, l.NotBefore, l.Delayed, l.Start = next.Avoid, next.Only, next.NotBefore, next.Delayed, next.Start
	t.become(n, l)
}

// redirect changes what follows a stop that is under way. Unlike with end, the life stays in its
// batch: whatever an operator wants, the group that it stops with waits for its end.
func (t *Tree) redirect(n *node, then tree.Phase, r renewal) {
	l := n.life
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Then, l.Stay, l.Only, l.Avoid, l.Start = then, r.stay, r.only, r.avoid, r.start
	t.become(n, l)
}

// ended handles the end of a life that was stopping. lost says that its node is gone too, or
// perhaps cannot run the next life.
func (t *Tree) ended(n *node, lost bool) {
	l := n.life
	if lost && n.watch != nil {
		n.watch.Since = t.at.Time
	}
	if l.Then != tree.PhasePending {
		t.rest(n, l.Then)
		return
	}
	next := life{
		Phase: tree.PhasePending, Epoch: l.Next, Last: l.Node,
		Avoid: l.Avoid, Only: l.Only, NotBefore: l.NotBefore, Delayed: l.Delayed, Start: l.Start,
		Restarts: l.Restarts, Moves: l.Moves, Crashes: l.Crashes, Reason: l.Reason, Exclusive: n.exclusive,
	}
	if l.Stay && !lost {
		next.Phase, next.Node = tree.PhaseStarting, l.Node
	}
	t.become(n, next)
}

// rest leaves n without a life, and none is about to start.
func (t *Tree) rest(n *node, phase tree.Phase) {
	l := n.life
	last := l.Last
	if l.Node != "" {
		last = l.Node
	}
	next := life{
		Phase: phase, Epoch: l.Epoch, Generation: l.Generation, Last: last, Start: l.Start,
		Restarts: l.Restarts, Moves: l.Moves, Reason: l.Reason,
	}
	if phase == tree.PhasePaused { // another life follows, as planned before
		next.Avoid, next.Only, next.Crashes, next.Owed, next.Bound = l.Avoid, l.Only, l.Crashes, l.Owed, l.Bound
	}
	t.become(n, next)
	if phase == phaseRemoved && n.parent == nil {
		t.setLoans(n, nil)
		t.left(n)
	}
}

// release gives the orders for which the time has come. It runs once per Step. Children that must
// still wait go to t.blocked.
func (t *Tree) release() {
	if t.unblock(byNextStep, batch{}); t.filed > 2*len(t.byPath) {
		t.unblockAll() // which drops the outdated entries
	}
	for _, n := range t.waiting {
		n.toCheck = false
		switch l := &n.life; {
		case !n.waits():
		case l.Phase == tree.PhaseStarting && t.mayStart(n):
			l.Released, l.Generation = true, t.at.Generation
			t.countLeased(l, +1)
			t.touch(n)
		case l.Phase == tree.PhaseStopping && t.mayStop(n):
			l.Halted = true
			t.touch(n)
		}
	}
	clear(t.waiting)
	t.waiting = t.waiting[:0]
}

// mayStart reports whether n may start now. In each supervisor above that orders its children,
// every sibling started before n must be settled, and no life of n's batch below another sibling
// may still be ending. If a supervisor above restarted in this batch, all of it must have ended.
// The paths that the tree comes after must be up, and the trees that come after this one must
// have ended. Like mayStop, it files n under what blocks it.
func (t *Tree) mayStart(n *node) bool {
	if t.shut || t.obstructed(n, n.life.Epoch) {
		return t.block(n, byTree, batch{})
	}
	if t.formerEnds(n) {
		return t.block(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		s, e := x.parent, n.life.Epoch
		if s.restarts().begun == e && t.stopping[batch{s, e}] > 0 {
			return t.block(n, byBatch, batch{s, e})
		}
		if !s.strategy.Ordered() {
			continue
		}
		if y := x.unsettledBefore(); y != nil {
			return t.block(n, byUnsettled, batch{under: y})
		}
		switch all, own := t.stopping[batch{s, e}], t.stopping[batch{x, e}]; {
		case all > own && own > 0:
			return t.block(n, byNextStep, batch{})
		case all > own:
			return t.block(n, byBatch, batch{s, e})
		}
	}
	return true
}

// mayStop reports whether n may stop now. In each supervisor above that orders its children, no
// sibling started after n may still be ending. Neither may trees that come after a path which
// restarts together with n.
func (t *Tree) mayStop(n *node) bool {
	if t.obstructed(n, n.life.Next) {
		return t.block(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		if !x.parent.strategy.Ordered() {
			continue
		}
		if y := x.endingAfter(); y != nil {
			return t.block(n, byEnding, batch{under: y})
		}
	}
	return true
}

// recount computes every counter again after the shape of the tree changed.
func (t *Tree) recount() {
	var sum func(n *node)
	sum = func(n *node) {
		n.unsettled, n.ending, n.amiss = 0, 0, 0
		if n.worker() {
			n.unsettled, n.ending, n.amiss = bool2int(n.holdsUp(&n.life)), bool2int(n.life.Phase == tree.PhaseStopping), bool2int(n.notUp(&n.life))
		}
		if n.rules != nil {
			n.firstUnready, n.lastEnding = 0, len(n.children)-1
		}
		for _, c := range n.children {
			sum(c)
			n.unsettled, n.ending, n.amiss = n.unsettled+c.unsettled, n.ending+c.ending, n.amiss+c.amiss
		}
	}
	sum(t.root)
	t.countFormer()
	t.sumChildren()
	clear(t.stopping)
	for _, n := range t.byPath { // order-free: sums
		t.countBatch(n, &n.life, +1)
	}
	t.unblockAll()
}
