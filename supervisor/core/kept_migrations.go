package core

import "github.com/selfware/selfware/tree"

// This file keeps the run of a migration while its node is lost, so that no second copy starts.
//
// Unlike the lives of kept.go, such a life must outlast deploys and rollbacks, and go on holding them back. So it is not
// set aside, but *stranded*: it keeps its phase, and all rules of migrations.go still apply to it. Like the other kept
// lives, it has no node and no order, events about it are stale, and a SettleKept continues or ends it.

// RunningMigrations returns the migrations of a Compose project that may have a process, including those that the spec no
// longer has.
func (t *Tree) RunningMigrations() (workers []Inspected) { return t.compose.runningMigrations() }

func (cp *composeProject) runningMigrations() (workers []Inspected) {
	for _, m := range cp.Migrations {
		if n := cp.workerOf(m); n != nil {
			workers = append(workers, Inspected{n})
		}
	}
	return workers
}

// mustStrand reports whether n is a migration that its lost node may go on running. That includes a migration in its
// back-off, which the node ends by itself, and a migration whose order to stop may not have arrived.
func (cp *composeProject) mustStrand(n *node) bool {
	if cp.oldRulesLackDeployRules() {
		return false
	}
	l := &n.life
	return cp.indexOfMigration(n) >= 0 && !l.Exclusive && !l.isEndedByOperator()
}

// isEndedByOperator reports whether the life is stopping because an operator has stopped or restarted it.
func (l *life) isEndedByOperator() bool {
	return l.isStoppedByOperator() || l.isRestarting() && l.Start == string(tree.CauseOperator)
}

func (sv *supervision) strandLife(n *node) {
	if n.waitsToMove() {
		sv.plans.setPlannedMove(n, nil)
	}
	l := n.life
	l.Stranded, l.Last, l.Node = true, l.Node, ""
	sv.setLife(n, l)
}

// unstrandLife undoes strandLife.
func (sv *supervision) unstrandLife(n *node) {
	l := n.life
	l.Stranded, l.Node = false, l.Last
	sv.setLife(n, l)
}

// endStrandedForOperator ends the stranded lives that an operator has asked to stop, without waiting for their nodes. Any
// other stop, such as the restart of a group, waits.
func (is *inputs) endStrandedForOperator(in tree.Input) {
	for _, c := range is.compose.runningMigrations() {
		n, l := c.n, &c.n.life
		isStopping := l.Stranded && l.Phase == tree.PhaseStopping
		if isStopping && (l.isEndedByOperator() || n.isEndedBy(in)) {
			is.giveUpStrandedStop(n)
		}
	}
}

// giveUpStrandedStop ends a stranded life that is stopping, although its process may still run.
func (is *inputs) giveUpStrandedStop(n *node) {
	is.unstrandLife(n)
	is.finishLostStop(n, true, tree.Cause{Kind: tree.CauseNodeLost, Path: n.life.Node}, newMessage("kept.given-up"))
}

// isEndedBy reports whether an input is a command of an operator to end the run of n.
func (n *node) isEndedBy(in tree.Input) bool {
	switch in := in.(type) {
	case tree.Stop:
		return n.isAtOrBelow(in.Path)
	case tree.Restart:
		return n.isAtOrBelow(in.Path)
	case tree.Move:
		return n.isAtOrBelow(in.Path)
	case tree.Delete:
		return true
	}
	return false
}
