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

// setLife replaces n's life, and updates the counters and indexes that depend on it.
func (sv *supervision) setLife(n *node, l life) {
	old := n.life
	if n.watch == nil { // a worker without a trial can still show that its code works
		sv.updates.recordIfWorking(n)
	}
	if sv.host != "" && l.Phase == tree.PhasePending && l.Node == "" {
		l.Phase, l.Node = tree.PhaseStarting, sv.host
	}
	l.Away = l.Phase == tree.PhasePending && sv.pools.isHomeNodeAway(n)
	if sv.entersPhase(&old, &l) {
		l.Since, l.Readiness = sv.at.Time, nil
	}
	if l.Phase != tree.PhaseStopping {
		l.Stop = nil
	}
	l.WasUnready = !l.isServing() && sv.nodes.staysUnready(n)
	l.WaitsForMemory = l.WaitsForMemory && l.Phase == tree.PhaseStarting && !l.Spawned
	n.life = l
	if old.WaitsForMemory && !l.WaitsForMemory {
		sv.restartAfterMemoryWait(n)
	}
	if !l.isActive() { // a paused child keeps its previous spec only while its life is active
		sv.updates.applyPostponedSpec(n)
	}
	sv.addToCounters(n, boolToInt(n.blocksLaterSiblings(&l))-boolToInt(n.blocksLaterSiblings(&old)),
		boolToInt(l.Phase == tree.PhaseStopping)-boolToInt(old.Phase == tree.PhaseStopping), boolToInt(n.isDownForDependents(&l))-boolToInt(n.isDownForDependents(&old)))
	sv.queue.addToBatchCount(n, &old, -1)
	sv.queue.addToBatchCount(n, &l, +1)
	sv.hosts.addToLeaseCount(&old, -1)
	sv.hosts.addToLeaseCount(&l, +1)
	if old.Node != l.Node && sv.host == "" {
		sv.hosts.updateHostIndex(n, old.Node, l.Node)
	}
	if n.job != nil {
		n.syncJobWithLife(&sv.stepEnv)
	}
	sv.queue.queueForOrder(n)
	sv.changes.markChanged(n)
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

func (sv *supervision) addToCounters(n *node, unsettled, ending, notUp int) {
	if unsettled == 0 && ending == 0 && notUp == 0 {
		return
	}
	if n.retired {
		sv.retiredUnsettled += unsettled
	}
	for x := n; x != nil; x = x.parent {
		x.unsettled += unsettled
		x.ending += ending
		x.notUp += notUp
		sv.queue.onCountersChanged(x, unsettled, ending)
		sv.changes.markChanged(x) // the status of a supervisor follows from these counters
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
func (sv *supervision) startNextLife(n *node, r startOptions) {
	sv.plans.restartDeadlines(n)
	if endsRetries(r.reason) {
		sv.retries.setRetry(n, nil)
	}
	sv.setSkipped(n, false)
	if n.job != nil && sv.isOnForbiddenNode(n, n.spec) { // its program may have changed during the run
		r.stay = false
	}
	l := n.life
	leaving := l.Phase == tree.PhaseStopping && !l.Stay
	if (leaving || l.Phase == tree.PhasePending && l.Node == "") && r.only == "" && r.avoid == nil {
		// n was on its way to another node. Keep that plan, since its old node may be draining.
		r.stay, r.only, r.avoid = false, l.Only, l.Avoid
	}
	if l.mayHaveProcess() {
		sv.stopLife(n, tree.PhasePending, r)
		return
	}
	next := sv.nextLife(l, r)
	next.Exclusive = n.needsLease()
	sv.setLife(n, next)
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
func (sv *supervision) stopLife(n *node, then tree.Phase, r startOptions) {
	l := n.life
	if !l.mayHaveProcess() {
		sv.setIdlePhase(n, then)
		return
	}
	if l.Stranded {
		sv.stoppedWhileStranded = append(sv.stoppedWhileStranded, n)
	}
	next := sv.nextLife(l, r)
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Phase, l.Next, l.Then, l.Stay = tree.PhaseStopping, sv.epoch, then, r.stay
	l.Avoid, l.Only, l.NotBefore, l.Delayed, l.Start = next.Avoid, next.Only, next.NotBefore, next.Delayed, next.Start
	sv.setLife(n, l)
}

// setPhaseAfterStop changes what follows a stop that is under way. Unlike stopLife, it leaves the life
// in its batch: whatever an operator asks for, the group that is stopping with n still waits for n.
func (sv *supervision) setPhaseAfterStop(n *node, then tree.Phase, r startOptions) {
	l := n.life
	if then != tree.PhasePaused {
		l.Bound = nil
	}
	l.Then, l.Stay, l.Only, l.Avoid, l.Start = then, r.stay, r.only, r.avoid, r.reason
	sv.setLife(n, l)
}

// finishStop handles the end of a life that was stopping. nodeLost says that its node is gone too, or
// may be unable to run the next life.
func (sv *supervision) finishStop(n *node, nodeLost bool) {
	l := n.life
	if nodeLost && n.watch != nil {
		n.watch.Since = sv.at.Time
	}
	if l.Then != tree.PhasePending {
		sv.setIdlePhase(n, l.Then)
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
	sv.setLife(n, next)
}

// setIdlePhase puts n into a phase in which it has no process and is not about to start one.
func (sv *supervision) setIdlePhase(n *node, phase tree.Phase) {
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
	sv.setLife(n, next)
	if phase == phaseRemoved && n.parent == nil {
		sv.reservations.setReservedRestarts(n, nil)
		sv.forms.forgetRemovedWorker(n)
	}
}

// recomputeCounters computes every counter again after the shape of the tree changed.
func (sv *supervision) recomputeCounters() {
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
	sum(sv.nodes.root)
	sv.forms.countOldFormWorkers()
	sv.changes.sumChildDigests()
	clear(sv.queue.stopping)
	for _, n := range sv.nodes.byPath { // order-free: sums
		sv.queue.addToBatchCount(n, &n.life, +1)
	}
	sv.queue.unblockAll()
}
