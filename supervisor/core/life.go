package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Changes of a life go through this file, which also updates the counters, the indexes and the queue of
// children that wait for an order.
//
// It keeps the start and stop order of a group without a coordinator. All children that one decision
// affects share an epoch: they are a batch. In a one_for_all or rest_for_one supervisor, a child starts
// only when all earlier siblings are settled and no life of its batch below another sibling is still
// stopping. A child stops only when no later sibling is still stopping. mayStart and mayStop check this
// on the state. So the order is the same as in OTP, even across many machines, and it survives the loss
// of the leader half-way.
//
// The children of a one_for_one supervisor are independent: they wait neither to start nor to stop. But
// when the supervisor itself restarts, all its children stop before any of them starts.

// setLife replaces n's life, and updates the counters and indexes that depend on it.
func (t *Tree) setLife(n *node, l life) {
	old := n.life
	if t.host != "" && l.Phase == tree.PhasePending && l.Node == "" {
		l.Phase, l.Node = tree.PhaseStarting, t.host
	}
	l.Away = l.Phase == tree.PhasePending && t.isHomeNodeAway(n)
	if t.entersPhase(&old, &l) {
		l.Since, l.Readiness = t.at.Time, nil
	}
	if l.Phase != tree.PhaseStopping {
		l.Stop = nil
	}
	l.WasUnready = !l.isServing() && t.staysUnready(n)
	n.life = l
	if !l.isActive() { // a paused child keeps its previous spec only while its life is active
		t.applyPostponedSpec(n)
	}
	t.addToCounters(n, boolToInt(n.blocksLaterSiblings(&l))-boolToInt(n.blocksLaterSiblings(&old)),
		boolToInt(l.Phase == tree.PhaseStopping)-boolToInt(old.Phase == tree.PhaseStopping), boolToInt(n.isDownForDependents(&l))-boolToInt(n.isDownForDependents(&old)))
	t.addToBatchCount(n, &old, -1)
	t.addToBatchCount(n, &l, +1)
	t.addToLeaseCount(&old, -1)
	t.addToLeaseCount(&l, +1)
	if old.Node != l.Node && t.host == "" {
		t.updateHostIndex(n, old.Node, l.Node)
	}
	if n.job != nil {
		t.syncJobWithLife(n)
	}
	t.queueForOrder(n)
	t.markChanged(n)
}

// entersPhase reports whether next has another phase than old, or is another life in the same phase.
func (t *Tree) entersPhase(old, next *life) bool {
	if t.oldRulesKeepPhaseTime() {
		return old.Phase != next.Phase
	}
	return old.Phase != next.Phase || old.Epoch != next.Epoch
}

// queueForOrder adds n to the queue that releaseOrders checks, if n's order has not been given yet.
func (t *Tree) queueForOrder(n *node) {
	if !n.inOrderQueue && n.awaitsOrder() {
		n.inOrderQueue = true
		t.orderQueue = append(t.orderQueue, n)
	}
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (t *Tree) addToCounters(n *node, unsettled, ending, notUp int) {
	if unsettled == 0 && ending == 0 && notUp == 0 {
		return
	}
	if n.retired {
		t.retiredUnsettled += unsettled
	}
	for x := n; x != nil; x = x.parent {
		x.unsettled += unsettled
		x.ending += ending
		x.notUp += notUp
		t.onCountersChanged(x, unsettled, ending)
		t.markChanged(x) // the status of a supervisor follows from these counters
	}
}

// batch identifies the lives with one epoch below one supervisor.
type batch struct {
	under *node
	epoch tree.Epoch
}

// addToBatchCount adds delta to t.stopping for each supervisor above n, if the life l is stopping.
func (t *Tree) addToBatchCount(n *node, l *life, delta int) {
	if l.Phase != tree.PhaseStopping {
		return
	}
	for x := n.parent; x != nil; x = x.parent {
		b := batch{x, l.Next}
		t.stopping[b] += delta
		if t.stopping[b] == 0 {
			delete(t.stopping, b)
			t.unblockWaiters(byBatch, b)
		}
	}
}

// addToLeaseCount adds delta to t.leased for l's node, if l is exclusive and may have a process.
func (t *Tree) addToLeaseCount(l *life, delta int) {
	if !l.Exclusive || !l.mayHaveProcess() {
		return
	}
	t.leased[l.Node] += delta
	if t.leased[l.Node] == 0 {
		delete(t.leased, l.Node)
	}
}

func (t *Tree) updateHostIndex(n *node, from, to string) {
	t.named.addPlaced(n, from, -1)
	t.named.addPlaced(n, to, +1)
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

// markChanged notes that n's order, placement request or status may have changed.
func (t *Tree) markChanged(n *node) {
	if n.parent == nil && n != t.root {
		n = cmp.Or(t.byPath[n.path], n) // its path may belong to a supervisor now
	}
	t.invalidateDigest(n)
	if n.parent != nil && n.parent.policy.Shared() {
		t.invalidateDigest(n.parent) // the parent has n's restart window
	}
	if !n.dirty {
		n.dirty = true
		t.changed = append(t.changed, n)
	}
}

// unmarkChanged takes n off the list of changed children.
func (t *Tree) unmarkChanged(n *node) {
	if n.dirty {
		n.dirty = false
		t.changed = slices.DeleteFunc(t.changed, func(x *node) bool { return x == n })
	}
}

// startOptions says how the next life of a child starts.
type startOptions struct {
	// stay starts the next life on the node of the current life, if it has one. anywhere says that
	// placement may also choose that node again; it only affects the text of the decision.
	stay      bool
	anywhere  bool
	wasKept   bool          // the current life was kept; this also affects only the text
	avoid     []string      // nodes that placement should not choose
	only      string        // the node that an operator named
	notBefore time.Duration // cluster time
	reason    string        // the value of SELFWARE_START_REASON
}

// nextLife returns the life that follows l. It starts on the same node, or waits for a node.
func (t *Tree) nextLife(l life, r startOptions) life {
	next := life{
		Phase: tree.PhasePending, Epoch: t.epoch, Last: l.Last,
		Avoid: r.avoid, Only: r.only, NotBefore: r.notBefore, Delayed: r.notBefore > t.at.Time,
		Start: r.reason, Restarts: l.Restarts, Moves: l.Moves, Crashes: l.Crashes, Reason: l.Reason,
	}
	if l.Node != "" {
		next.Last = l.Node
	}
	if r.stay && l.Node != "" {
		next.Phase, next.Node = tree.PhaseStarting, l.Node
	}
	return next
}

// startNextLife gives n a new life in the current batch. It does so at once if the old life cannot have
// a process, and otherwise after that process has stopped.
func (t *Tree) startNextLife(n *node, r startOptions) {
	t.restartDeadlines(n)
	if endsRetries(r.reason) {
		t.setRetry(n, nil)
	}
	t.setSkipped(n, false)
	l := n.life
	leaving := l.Phase == tree.PhaseStopping && !l.Stay
	if (leaving || l.Phase == tree.PhasePending && l.Node == "") && r.only == "" && r.avoid == nil {
		// n was on its way to another node. Keep that plan, since its old node may be draining.
		r.stay, r.only, r.avoid = false, l.Only, l.Avoid
	}
	if l.mayHaveProcess() {
		t.stopLife(n, tree.PhasePending, r)
		return
	}
	next := t.nextLife(l, r)
	next.Exclusive = n.needsLease()
	t.setLife(n, next)
}

// restartDeadlines gives n the whole Deadline again for its update or its planned restart.
func (t *Tree) restartDeadlines(n *node) {
	if n.watch != nil {
		n.watch.Since = t.at.Time
	}
	if planned := shallowCopy(n.plannedRestart()); planned != nil {
		planned.Since = t.at.Time
		t.setPlannedRestart(n, planned)
	}
}

// stopLife orders n's life to stop, and sets the phase that follows. A life that is already stopping
// joins the current batch.
func (t *Tree) stopLife(n *node, then tree.Phase, r startOptions) {
	l := n.life
	if !l.mayHaveProcess() {
		t.setIdlePhase(n, then)
		return
	}
	next := t.nextLife(l, r)
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Phase, l.Next, l.Then, l.Stay = tree.PhaseStopping, t.epoch, then, r.stay
	l.Avoid, l.Only, l.NotBefore, l.Delayed, l.Start = next.Avoid, next.Only, next.NotBefore, next.Delayed, next.Start
	t.setLife(n, l)
}

// setPhaseAfterStop changes what follows a stop that is under way. Unlike stopLife, it leaves the life
// in its batch: whatever an operator asks for, the group that is stopping with n still waits for n.
func (t *Tree) setPhaseAfterStop(n *node, then tree.Phase, r startOptions) {
	l := n.life
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Then, l.Stay, l.Only, l.Avoid, l.Start = then, r.stay, r.only, r.avoid, r.reason
	t.setLife(n, l)
}

// finishStop handles the end of a life that was stopping. nodeLost says that its node is gone too, or
// may be unable to run the next life.
func (t *Tree) finishStop(n *node, nodeLost bool) {
	l := n.life
	if nodeLost && n.watch != nil {
		n.watch.Since = t.at.Time
	}
	if l.Then != tree.PhasePending {
		t.setIdlePhase(n, l.Then)
		return
	}
	next := life{
		Phase: tree.PhasePending, Epoch: l.Next, Last: l.Node,
		Avoid: l.Avoid, Only: l.Only, NotBefore: l.NotBefore, Delayed: l.Delayed, Start: l.Start,
		Restarts: l.Restarts, Moves: l.Moves, Crashes: l.Crashes, Reason: l.Reason, Exclusive: n.needsLease(),
	}
	if l.Stay && !nodeLost {
		next.Phase, next.Node = tree.PhaseStarting, l.Node
	}
	t.setLife(n, next)
}

// setIdlePhase puts n into a phase in which it has no process and is not about to start one.
func (t *Tree) setIdlePhase(n *node, phase tree.Phase) {
	l := n.life
	last := l.Last
	if l.Node != "" {
		last = l.Node
	}
	next := life{
		Phase: phase, Epoch: l.Epoch, Generation: l.Generation, Last: last, Start: l.Start,
		Restarts: l.Restarts, Moves: l.Moves, Reason: l.Reason, Skipped: l.Skipped,
	}
	if phase == tree.PhasePaused { // keep the plan for the life that follows on resume
		next.Avoid, next.Only, next.Crashes, next.Owed, next.Bound = l.Avoid, l.Only, l.Crashes, l.Owed, l.Bound
	}
	t.setLife(n, next)
	if phase == phaseRemoved && n.parent == nil {
		t.setReservedRestarts(n, nil)
		t.forgetRemovedWorker(n)
	}
}

// SetFenceTime sets the first part of the fencing tokens of the starts that the next Steps order. Without it, or if it is
// smaller, they get the generation of the cluster.
func (t *Tree) SetFenceTime(seconds uint64) { t.fenceTime = seconds }

// releaseOrders gives the start and stop orders that no longer have to wait. It runs once per Step.
// Children that must still wait go to t.blocked.
func (t *Tree) releaseOrders() {
	t.unblockWaiters(byNextStep, batch{})
	if t.blockedEntries > 2*len(t.byPath) {
		t.unblockAll() // this also drops the outdated entries
	}
	t.holdBackAdded()
	t.updateClientWaits()
	conditions, predecessors := t.newSearch(), predecessorSearch{t: t}
	for _, n := range t.orderQueue {
		n.inOrderQueue = false
		switch l := &n.life; {
		case !n.awaitsOrder():
		case l.Phase == tree.PhaseStarting && (n.hasHeldStart() && conditions.holdsBack(n) || predecessors.holdsBack(n)):
			t.blockOn(n, byNextStep, batch{})
		case l.Phase == tree.PhaseStarting && t.holdsBackMigration(n), l.Spared && t.isProtected(n), l.waitsForClient():
			t.blockOn(n, byNextStep, batch{})
		case l.Phase == tree.PhaseStarting && t.mayStart(n):
			t.releaseHeldStart(n)
			l.Released, l.Generation = true, max(t.at.Generation, t.fenceTime)
			t.addToLeaseCount(l, +1)
			t.markChanged(n)
		case l.Phase == tree.PhaseStopping && t.mayStop(n):
			l.Halted = true
			t.markChanged(n)
		}
	}
	clear(t.orderQueue)
	t.orderQueue = t.orderQueue[:0]
}

// mayStart reports whether n may start now. If not, it lists n under its blocker. These conditions must
// hold:
//
//   - The paths that the tree comes after are up, and the trees that come after n have stopped.
//   - The workers of n's old form have stopped, unless they linger.
//   - If a supervisor above n restarted in this batch, all its children have stopped.
//   - In each supervisor above n that orders its children, every earlier sibling is settled, and no life
//     of n's batch below another sibling is still stopping.
func (t *Tree) mayStart(n *node) bool {
	if t.startsBlocked || t.waitsForDependents(n, n.life.Epoch) {
		return t.blockOn(n, byTree, batch{})
	}
	if t.waitsForOldForm(n) {
		return t.blockOn(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		s, e := x.parent, n.life.Epoch
		if s.readRestartState().begun == e && t.stopping[batch{s, e}] > 0 {
			return t.blockOn(n, byBatch, batch{s, e})
		}
		if !s.strategy.Ordered() {
			continue
		}
		if y := x.unsettledSiblingBefore(); y != nil {
			return t.blockOn(n, byUnsettled, batch{under: y})
		}
		switch all, own := t.stopping[batch{s, e}], t.stopping[batch{x, e}]; {
		case all > own && own > 0:
			return t.blockOn(n, byNextStep, batch{})
		case all > own:
			return t.blockOn(n, byBatch, batch{s, e})
		}
	}
	return true
}

// mayStop reports whether n may stop now. If not, it lists n under its blocker. In each supervisor above
// n that orders its children, all later siblings must have finished stopping. So must the trees that
// come after a path which restarts together with n. A worker that lingers does not stop at all.
func (t *Tree) mayStop(n *node) bool {
	if n.life.Lingers {
		return t.blockOn(n, byTree, batch{})
	}
	if t.waitsForDependents(n, n.life.Next) {
		return t.blockOn(n, byTree, batch{})
	}
	for x := n; x.parent != nil; x = x.parent {
		if !x.parent.strategy.Ordered() {
			continue
		}
		if y := x.endingSiblingAfter(); y != nil {
			return t.blockOn(n, byEnding, batch{under: y})
		}
	}
	return true
}

// recomputeCounters computes every counter again after the shape of the tree changed.
func (t *Tree) recomputeCounters() {
	var sum func(n *node)
	sum = func(n *node) {
		n.unsettled, n.ending, n.notUp = 0, 0, 0
		if n.isWorker() {
			n.unsettled, n.ending, n.notUp = boolToInt(n.blocksLaterSiblings(&n.life)), boolToInt(n.life.Phase == tree.PhaseStopping), boolToInt(n.isDownForDependents(&n.life))
		}
		if n.supervisorRules != nil {
			n.firstUnready, n.lastEnding = 0, len(n.children)-1
		}
		for _, c := range n.children {
			sum(c)
			n.unsettled += c.unsettled
			n.ending += c.ending
			n.notUp += c.notUp
		}
	}
	sum(t.root)
	t.countOldFormWorkers()
	t.sumChildDigests()
	clear(t.stopping)
	for _, n := range t.byPath { // order-free: sums
		t.addToBatchCount(n, &n.life, +1)
	}
	t.unblockAll()
}
