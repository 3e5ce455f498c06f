package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about planned restarts and moves. A rolling restart or a changed watched file plans a
// restart. A drain, a rebalance or a changed label plans a move. The worker keeps running until turns.go gives it its
// turn. If it restarts or leaves its node for another reason before that, its turn has begun.
//
// A restart is finished when the worker has served for MinReady. If the worker fails before that, it keeps its place
// among the workers on trial until it does, so a broken file reaches no other worker. A rolling restart ends at its
// first failure. A move is finished when the worker serves again.

// plans keeps the planned restarts and moves. Those of a worker are in its restartState.
type plans struct {
	*bookkeeping

	planned map[*node]bool // the workers that have a plan; derived
}

// plannedRestart is a restart that waits for its turn or is not finished. It is replaced, never modified.
type plannedRestart struct {
	Cause tree.Cause `json:"cause"`
	// Epoch is the life that has to end.
	Epoch tree.Epoch `json:"epoch,omitempty"`
	// Since is when the restart was planned, or when the worker was last started since.
	Since time.Duration `json:"since"`
	// Failed says how the worker failed after the restart.
	Failed string `json:"failed,omitempty"`
}

// plannedMove is a move that waits for its turn or is not finished. It is replaced, never modified.
type plannedMove struct {
	Cause tree.Cause `json:"cause"`
	From  string     `json:"from"`
	// To is the node to move to. If it is empty, placement chooses.
	To    string        `json:"to,omitempty"`
	Since time.Duration `json:"since"`
	Begun bool          `json:"begun,omitempty"`
}

func (n *node) plannedRestart() *plannedRestart { return n.readRestartState().restart }

func (n *node) plannedMove() *plannedMove { return n.readRestartState().move }

func (pl *plans) setPlannedRestart(n *node, r *plannedRestart) {
	idle := n.orderedIdle()
	n.mutableRestartState().restart = r
	if n.orderedIdle() != idle {
		pl.changes.markChanged(n)
	}
	pl.indexPlanned(n)
}

func (pl *plans) setPlannedMove(n *node, m *plannedMove) {
	n.mutableRestartState().move = m
	pl.indexPlanned(n)
}

// indexPlanned updates n's entry in pl.planned.
func (pl *plans) indexPlanned(n *node) {
	setMember(&pl.planned, n, n.plannedRestart() != nil || n.plannedMove() != nil)
	pl.changes.markChanged(n)
}

// setMember adds n to a set or removes it. It allocates the set when that is first needed.
func setMember(set *map[*node]bool, n *node, member bool) {
	if !member {
		delete(*set, n)
		return
	}
	if *set == nil {
		*set = make(map[*node]bool)
	}
	(*set)[n] = true
}

// forgetPlansOfRemoved drops what was planned for children that have left the spec or have become jobs.
func (pl *plans) forgetPlansOfRemoved() {
	for _, set := range []map[*node]bool{pl.planned, pl.retries.retrying} {
		for n := range set { // order-free: each is kept or not
			if n != pl.nodes.root && (n.parent == nil || pl.nodes.byPath[n.path] != n || n.job != nil) {
				pl.forgetPlans(n)
			}
		}
	}
}

// forgetPlans drops the planned restart, the planned move and the retry of n.
func (pl *plans) forgetPlans(n *node) {
	if r := n.restarts; r != nil {
		r.restart, r.move = nil, nil
	}
	delete(pl.planned, n)
	pl.retries.forgetRetry(n)
}

func (n *node) hasBegunRestart() bool {
	r := n.plannedRestart()
	return r != nil && (n.life.Epoch != r.Epoch || n.life.isRestarting())
}

func (n *node) hasBegunMove() bool {
	m, l := n.plannedMove(), &n.life
	return m != nil && (m.Begun || l.Node != m.From || l.Phase == tree.PhaseStopping && !l.Stay)
}

// waitsToMove reports whether n has a planned move that has not begun.
func (n *node) waitsToMove() bool { return n.plannedMove() != nil && !n.hasBegunMove() }

// waitsForSecret reports whether n runs with the previous value of a secret, which any new process would replace.
func (n *node) waitsForSecret() bool {
	return n.nextSpec != nil && n.nextSpec.Program.SecretVersion != n.spec.Program.SecretVersion
}

// waitsForUntriedChange reports whether a new process of n would get a secret or a file before its turn.
func (n *node) waitsForUntriedChange() bool {
	r := n.plannedRestart()
	return n.waitsForSecret() || r != nil && r.Cause.Kind == tree.CauseFiles && !n.hasBegunRestart()
}

// planRestarts plans a restart of the workers, and begins those whose turn it is.
func (ur *updater) planRestarts(workers []*node, cause tree.Cause) {
	for _, n := range workers {
		ur.plans.setPlannedRestart(n, &plannedRestart{Cause: cause, Epoch: n.life.Epoch, Since: ur.at.Time})
		if ur.restartsWithoutTrial(n) {
			ur.beginRestart(n)
			ur.plans.setPlannedRestart(n, nil)
		}
	}
	ur.takeTurns()
	for _, n := range workers {
		if n.plannedRestart() != nil && !n.hasBegunRestart() {
			ur.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("planned.restart"))
		}
	}
}

// planMoves plans a move of the workers, and begins those whose turn it is. to is a node, or empty for any other node.
func (ur *updater) planMoves(workers []*node, to string, cause tree.Cause) {
	if ur.oldRulesLackTurns() {
		ur.moveAllAtOnce(workers, cause)
		return
	}
	for _, n := range workers {
		ur.plans.setPlannedMove(n, &plannedMove{Cause: cause, From: n.life.Node, To: to, Since: ur.at.Time})
	}
	ur.takeTurns()
	for _, n := range workers {
		if n.waitsToMove() {
			ur.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("planned.move"))
		}
	}
}

// movesAlone reports whether a move for this cause leaves the worker's siblings alone, whatever the strategy.
func movesAlone(cause tree.CauseKind) bool {
	return cause == tree.CauseOperator || cause == tree.CauseRebalance
}

// findUnheardInGroup returns an unheard worker that the planned move of n would restart too, or nil. The whole group would stay down
// until that worker's node answers or is lost.
func (env *stepEnv) findUnheardInGroup(n *node) *node {
	if movesAlone(n.plannedMove().Cause.Kind) {
		return nil
	}
	for _, member := range n.listRestartGroup() {
		for _, y := range member.workersInSubtree() {
			if y != n && env.isUnheard(y) && y.job == nil && y.effectivePause() == nil {
				return y
			}
		}
	}
	return nil
}

// beginRestart restarts n without its siblings. The restart does not count.
func (ur *updater) beginRestart(n *node) {
	cause, what := n.plannedRestart().Cause, "restarts"
	if cause.Kind == tree.CauseFiles {
		what = "changed.files"
	}
	ur.startNextLife(n, startOptions{stay: true, reason: string(cause.Kind)})
	ur.journal.recordDecision(n, tree.VerdictRestart, cause, newMessage(what))
}

// beginMoves moves the workers. Each supervisor applies its strategy once to those that must leave their node.
func (ur *updater) beginMoves(workers []*node) {
	var causes []tree.Cause
	displaced := make(map[tree.Cause][]*node)
	slices.SortFunc(workers, compareStartOrder)
	for _, n := range workers {
		m := *n.plannedMove()
		m.Begun, m.Since = true, ur.at.Time
		ur.plans.setPlannedMove(n, &m)
		if !n.isInterchangeable() { // no other worker waits for it
			ur.plans.setPlannedMove(n, nil)
		}
		if movesAlone(m.Cause.Kind) {
			ur.moveWorker(n, m.To, m.Cause)
			continue
		}
		if displaced[m.Cause] == nil {
			causes = append(causes, m.Cause)
		}
		displaced[m.Cause] = append(displaced[m.Cause], n)
	}
	for _, cause := range causes {
		ur.restartDisplaced(displaced[cause], startOptions{reason: string(cause.Kind)}, cause)
	}
}

// finishPlanned drops the restarts and moves that are finished, and fails the restarts that have missed their deadline.
func (p *schedule) finishPlanned() {
	for _, n := range p.plans.plannedWorkers() {
		if n.plannedMove() != nil && (!n.shouldServe() || n.hasBegunMove() && n.life.isServing()) {
			p.add(func() { p.plans.setPlannedMove(n, nil) })
		}
		r := n.plannedRestart()
		if r == nil {
			continue
		}
		_, policy := p.nodes.plannedPolicy(n, r.Cause.Kind)
		switch l := &n.life; {
		case l.Kept != nil && !n.hasBegunRestart(): // its process would otherwise miss the restart
		case !n.shouldServe() && (l.Phase != tree.PhaseFailed || n.hasDownAncestor()):
			p.add(func() { p.plans.setPlannedRestart(n, nil) })
		case !n.hasBegunRestart(), p.isUnheard(n), p.isHeldUpByMemory(n):
		case l.isServing():
			if p.hasReached(n.minReadyAt(policy)) {
				p.add(func() { p.plans.setPlannedRestart(n, nil) })
			}
		case r.Failed == "" && p.hasReached(r.Since+policy.Deadline):
			p.add(func() { p.plans.failPlannedRestart(n, p.updates.describeMissedDeadline(n, policy)) })
		}
	}
}

// failPlannedRestart notes that n has failed after its planned restart, if it had one. If an operator asked for a
// rolling restart, the workers that still wait are not restarted.
func (pl *plans) failPlannedRestart(n *node, how text) {
	if !n.hasBegunRestart() || n.plannedRestart().Failed != "" {
		return
	}
	r := *n.plannedRestart()
	r.Failed = string(cmp.Or(how, newMessage("spoilt.ended")))
	pl.setPlannedRestart(n, &r)
	if r.Cause.Kind != tree.CauseOperator {
		return
	}
	for _, y := range pl.plannedWorkers() {
		if other := y.plannedRestart(); other != nil && other.Cause == r.Cause && !y.hasBegunRestart() {
			pl.setPlannedRestart(y, nil)
			pl.journal.recordDecision(y, tree.VerdictStay, r.Cause, newMessage("planned.cancelled", text(n.path), text(r.Failed)))
		}
	}
}

// onUndrain cancels the moves that wait because the node was being drained.
func (pl *plans) onUndrain(in tree.Undrain) error {
	err := tree.ErrStale
	for _, n := range pl.hosts.workersOnHost(in.Node) {
		if n.waitsToMove() && n.plannedMove().Cause.Kind == tree.CauseDrain {
			err = nil
			pl.journal.recordDecision(n, tree.VerdictStay, n.plannedMove().Cause, newMessage("planned.undrained"))
			pl.setPlannedMove(n, nil)
		}
	}
	return err
}

// Planned lists the restarts and moves that wait for their turn or are not finished, in start order.
func (t *Tree) Planned() (all []tree.Planned) {
	missing := make(map[*node]text)
	for _, n := range t.plans.plannedWorkers() {
		if r := n.plannedRestart(); r != nil {
			p := tree.Planned{Path: n.path, Cause: r.Cause.Kind, Begun: n.hasBegunRestart(), Since: r.Since, Failed: renderText(text(r.Failed))}
			if !p.Begun {
				p.WaitsFor = renderText(t.describeWait(n, n.waitsForSecret(), missing))
			}
			all = append(all, p)
		}
		if m := n.plannedMove(); m != nil {
			p := tree.Planned{Path: n.path, Cause: m.Cause.Kind, From: m.From, Begun: n.hasBegunMove(), Since: m.Since}
			if !p.Begun {
				p.WaitsFor = renderText(t.describeWait(n, n.waitsForUntriedChange(), missing))
				if y := t.findUnheardInGroup(n); y != nil {
					p.WaitsFor = renderText(newMessage("planned.unheard", text(y.path)))
				}
			}
			all = append(all, p)
		}
	}
	return all
}

// describeWait says what keeps n from its turn. missing caches the answer for the instances of a child.
func (t *Tree) describeWait(n *node, untriedChange bool, missing map[*node]text) text {
	s := n.parent
	switch {
	case n.effectivePause() != nil:
		return n.effectivePause().Text()
	case t.extras.isStandIn(n):
		return newMessage("planned.stand-in")
	case untriedChange:
		return newMessage("planned.untried")
	case !n.isInterchangeable():
		return ""
	}
	if _, known := missing[s]; !known {
		missing[s] = ""
		if i := slices.IndexFunc(s.children, func(y *node) bool { return y.shouldServe() && !t.isInService(y) }); i >= 0 {
			id := "planned.not-ready"
			switch {
			case t.isUnheard(s.children[i]):
				id = "planned.unheard"
			case t.extras.isExtra(s.children[i]):
				id = "planned.extra"
			}
			missing[s] = newMessage(id, text(s.children[i].path))
		}
	}
	return missing[s]
}

// plannedCause returns the cause of n's planned move or restart, or "" if there is none.
func (n *node) plannedCause() tree.CauseKind {
	if m := n.plannedMove(); m != nil {
		return m.Cause.Kind
	}
	if r := n.plannedRestart(); r != nil {
		return r.Cause.Kind
	}
	return ""
}
