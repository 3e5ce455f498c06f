package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// Changes of a life go through this file, which also updates the counters, the indexes and the queue of
// children that wait for an order.
//
// It keeps the start and stop order of a group without a coordinator. All children that one decision
// affects share an epoch: they are a batch. In a one_for_all or rest_for_one supervisor, a child starts
// only when all earlier siblings are settled and no life of its batch below another sibling is still
// stopping. A child stops only when no later sibling is still stopping. mayStart and mayStop (orders.go)
// check this on the state. So the order is the same as in OTP, even across many machines, and it survives
// the loss of the leader half-way.
//
// The children of a one_for_one supervisor are independent: they wait neither to start nor to stop. But
// when the supervisor itself restarts, all its children stop before any of them starts.

// lives starts, stops and replaces the life of one worker. It knows nothing of groups.
type lives struct {
	*basics
	hosts        *hostIndex
	queue        *orderQueue
	reservations *reservations
	retries      *retries
	plans        *plans
	forms        *forms
	updates      *updates
	pools        *pools

	// retiredUnsettled is how much the retired workers add to node.unsettled of the root.
	retiredUnsettled int
	// stoppedWhileStranded has the workers that endStoppedJobs must look at. It is empty between steps.
	stoppedWhileStranded []*node
}

// setLife replaces n's life, and updates the counters and indexes that depend on it.
func (ls *lives) setLife(n *node, l life) {
	old := n.life
	if n.watch == nil { // a worker without a trial can still show that its code works
		ls.updates.recordIfWorking(n)
	}
	if ls.host != "" && l.Phase == tree.PhasePending && l.Node == "" {
		l.Phase, l.Node = tree.PhaseStarting, ls.host
	}
	l.Away = l.Phase == tree.PhasePending && ls.pools.isHomeNodeAway(n)
	if ls.entersPhase(&old, &l) {
		l.Since, l.Readiness = ls.at.Time, nil
	}
	if l.Phase != tree.PhaseStopping {
		l.Stop = nil
	}
	l.WasUnready = !l.isServing() && ls.nodes.staysUnready(n)
	l.WaitsForMemory = l.WaitsForMemory && l.Phase == tree.PhaseStarting && !l.Spawned
	n.life = l
	if old.WaitsForMemory && !l.WaitsForMemory {
		ls.restartAfterMemoryWait(n)
	}
	if !l.isActive() { // a paused child keeps its previous spec only while its life is active
		ls.updates.applyPostponedSpec(n)
	}
	ls.addToCounters(n, boolToInt(n.blocksLaterSiblings(&l))-boolToInt(n.blocksLaterSiblings(&old)),
		boolToInt(l.Phase == tree.PhaseStopping)-boolToInt(old.Phase == tree.PhaseStopping), boolToInt(n.isDownForDependents(&l))-boolToInt(n.isDownForDependents(&old)))
	ls.queue.addToBatchCount(n, &old, -1)
	ls.queue.addToBatchCount(n, &l, +1)
	ls.hosts.addToLeaseCount(&old, -1)
	ls.hosts.addToLeaseCount(&l, +1)
	if old.Node != l.Node && ls.host == "" {
		ls.hosts.updateHostIndex(n, old.Node, l.Node)
	}
	if n.job != nil {
		n.syncJobWithLife(&ls.stepEnv)
	}
	ls.queue.queueForOrder(n)
	ls.changes.markChanged(n)
}

// entersPhase reports whether next has another phase than old, or is another life in the same phase.
func (env *stepEnv) entersPhase(old, next *life) bool {
	if env.oldRulesKeepPhaseTime() {
		return old.Phase != next.Phase
	}
	return old.Phase != next.Phase || old.Epoch != next.Epoch
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (ls *lives) addToCounters(n *node, unsettled, ending, notUp int) {
	if unsettled == 0 && ending == 0 && notUp == 0 {
		return
	}
	if n.retired {
		ls.retiredUnsettled += unsettled
	}
	for x := n; x != nil; x = x.parent {
		x.unsettled += unsettled
		x.ending += ending
		x.notUp += notUp
		ls.queue.onCountersChanged(x, unsettled, ending)
		ls.changes.markChanged(x) // the status of a supervisor follows from these counters
	}
}

// batch identifies the lives with one epoch below one supervisor.
type batch struct {
	under *node
	epoch tree.Epoch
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
func (env *stepEnv) nextLife(l life, r startOptions) life {
	next := life{
		Phase: tree.PhasePending, Epoch: env.epoch, Last: l.Last,
		Avoid: r.avoid, Only: r.only, NotBefore: r.notBefore, Delayed: r.notBefore > env.at.Time,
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
func (ls *lives) startNextLife(n *node, r startOptions) {
	ls.plans.restartDeadlines(n)
	if endsRetries(r.reason) {
		ls.retries.setRetry(n, nil)
	}
	ls.setSkipped(n, false)
	if n.job != nil && ls.isOnForbiddenNode(n, n.spec) { // its program may have changed during the run
		r.stay = false
	}
	l := n.life
	leaving := l.Phase == tree.PhaseStopping && !l.Stay
	if (leaving || l.Phase == tree.PhasePending && l.Node == "") && r.only == "" && r.avoid == nil {
		// n was on its way to another node. Keep that plan, since its old node may be draining.
		r.stay, r.only, r.avoid = false, l.Only, l.Avoid
	}
	if l.mayHaveProcess() {
		ls.stopLife(n, tree.PhasePending, r)
		return
	}
	next := ls.nextLife(l, r)
	next.Exclusive = n.needsLease()
	ls.setLife(n, next)
}

// restartDeadlines gives n the whole Deadline again for its update or its planned restart.
func (pl *plans) restartDeadlines(n *node) {
	if n.watch != nil {
		n.watch.Since = pl.at.Time
	}
	if planned := shallowCopy(n.plannedRestart()); planned != nil {
		planned.Since = pl.at.Time
		pl.setPlannedRestart(n, planned)
	}
}

// stopLife orders n's life to stop, and sets the phase that follows. A life that is already stopping
// joins the current batch.
func (ls *lives) stopLife(n *node, then tree.Phase, r startOptions) {
	l := n.life
	if !l.mayHaveProcess() {
		ls.setIdlePhase(n, then)
		return
	}
	if l.Stranded {
		ls.stoppedWhileStranded = append(ls.stoppedWhileStranded, n)
	}
	next := ls.nextLife(l, r)
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Phase, l.Next, l.Then, l.Stay = tree.PhaseStopping, ls.epoch, then, r.stay
	l.Avoid, l.Only, l.NotBefore, l.Delayed, l.Start = next.Avoid, next.Only, next.NotBefore, next.Delayed, next.Start
	ls.setLife(n, l)
}

// setPhaseAfterStop changes what follows a stop that is under way. Unlike stopLife, it leaves the life
// in its batch: whatever an operator asks for, the group that is stopping with n still waits for n.
func (ls *lives) setPhaseAfterStop(n *node, then tree.Phase, r startOptions) {
	l := n.life
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Then, l.Stay, l.Only, l.Avoid, l.Start = then, r.stay, r.only, r.avoid, r.reason
	ls.setLife(n, l)
}

// finishStop handles the end of a life that was stopping. nodeLost says that its node is gone too, or
// may be unable to run the next life.
func (ls *lives) finishStop(n *node, nodeLost bool) {
	l := n.life
	if nodeLost && n.watch != nil {
		n.watch.Since = ls.at.Time
	}
	if l.Then != tree.PhasePending {
		ls.setIdlePhase(n, l.Then)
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
	ls.setLife(n, next)
}

// setIdlePhase puts n into a phase in which it has no process and is not about to start one.
func (ls *lives) setIdlePhase(n *node, phase tree.Phase) {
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
	ls.setLife(n, next)
	if phase == phaseRemoved && n.parent == nil {
		ls.reservations.setReservedRestarts(n, nil)
		ls.forms.forgetRemovedWorker(n)
	}
}

// recomputeCounters computes every counter again after the shape of the tree changed.
func (ls *lives) recomputeCounters() {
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
	sum(ls.nodes.root)
	ls.forms.countOldFormWorkers()
	ls.changes.sumChildDigests()
	clear(ls.queue.stopping)
	for _, n := range ls.nodes.byPath { // order-free: sums
		ls.queue.addToBatchCount(n, &n.life, +1)
	}
	ls.queue.unblockAll()
}
