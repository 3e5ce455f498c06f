package core

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about workers that must leave a node which still runs.
//
// If the node is shutting down, they all leave at once. The drain of an operator plans the moves (planned.go),
// except for three kinds of workers. Only the leader knows when these may leave, and it then proposes an Evict:
//
//   - Under the service rules, a worker leaves only if another node has room for it.
//   - A worker with volumes leaves when they have been copied (volumes.go).
//   - An each_node instance stops after all other workers have left the node, since they may use it.
//
// A forced drain moves all workers at once, except for the last two kinds.

// onDrain makes the lives on a node stop there and start elsewhere.
func (ur *updater) onDrain(in tree.Drain) error {
	cause := tree.Cause{Kind: tree.CauseDrain, Path: in.Node, Detail: cmp.Or(in.Why, string(newMessage("draining")))}
	byOperator := in.Why == ""
	var leaving []*node
	for _, n := range ur.hosts.workersOnHost(in.Node) {
		if in.Why != "" {
			ur.rememberDeparture(n)
		}
		switch p := n.effectivePause(); {
		case p != nil && n.life.Phase != tree.PhaseStopping:
			ur.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("stays.drained", p.Text()))
		case byOperator && ur.waitsForEvict(n, in.Force):
		case n.life.Phase != tree.PhaseStopping:
			leaving = append(leaving, n)
		default:
			l := n.life
			l.Stay, l.Lingers = false, l.Lingers && byOperator && !in.Force
			l.Spared = l.Spared && byOperator && !in.Force
			ur.setLife(n, l)
		}
	}
	switch {
	case byOperator && !in.Force:
		ur.planDrain(leaving, cause)
	case in.Why != "": // use the same reason as if the node were lost a moment later
		ur.restartDisplaced(leaving, startOptions{reason: "failover:" + in.Node}, cause)
	default:
		ur.restartDisplaced(leaving, startOptions{reason: string(tree.CauseDrain)}, cause)
	}
	return nil
}

// waitsForEvict reports whether n stays on a node that an operator drains, until the leader says that it may leave.
func (ur *updater) waitsForEvict(n *node, force bool) bool {
	if ur.oldRulesLackTurns() {
		return false
	}
	if n.job != nil || n.parent == nil || n.life.isAtRest() {
		return false
	}
	return n.home != "" || n.hasVolumes() || ur.nodes.spec.HasServiceRules() && !force
}

// planDrain plans the moves of workers that leave a drained node. Jobs have their own rules.
func (ur *updater) planDrain(workers []*node, cause tree.Cause) {
	ur.planMoves(ur.handleDisplacedJobs(workers, cause), "", cause)
}

// onEvict moves the given lives off their node. It ignores those that are over or paused, or already wait to move.
func (ur *updater) onEvict(in tree.Evict) error {
	cause := tree.Cause{Kind: cmp.Or(in.Cause, tree.CauseNodes), Path: in.Node, Detail: string(plainText(in.Why))}
	if in.Cause == tree.CauseDrain {
		cause.Detail = string(newMessage("draining"))
	}
	var leaving, eachNode []*node
	for _, life := range in.Lives {
		switch n := ur.nodes.byPath[life.Path]; {
		case n == nil || n.life.Epoch != life.Epoch || n.life.Node != in.Node || !n.mayBeEvicted():
		case n.home == "":
			leaving = append(leaving, n)
		case in.Cause == tree.CauseDrain:
			eachNode = append(eachNode, n)
		}
	}
	if len(leaving)+len(eachNode) == 0 {
		return tree.ErrStale
	}
	slices.SortFunc(leaving, compareStartOrder)
	ur.restartDisplaced(eachNode, startOptions{reason: string(tree.CauseDrain)}, cause)
	ur.compose.stopSparingVolumeUsers(leaving)
	ur.planMoves(leaving, in.To, cause)
	return nil
}

// mayBeEvicted reports whether an Evict would have an effect on n, provided that n is not an each_node instance or its
// node is being drained.
func (n *node) mayBeEvicted() bool {
	isOnNode := n.life.isStartingOrRunning() && !n.life.Stranded
	return n.isWorker() && n.job == nil && isOnNode && n.effectivePause() == nil && !n.waitsToMove()
}

// isEvictable reports whether n is a starting or running worker that another node could take over, and whose move is
// not planned yet. It does not check for a pause.
func (n *node) isEvictable() bool {
	return n.isWorker() && n.home == "" && n.job == nil && n.life.isStartingOrRunning() && !n.waitsToMove()
}

// Evictable returns the workers on a node for which an Evict with CauseDrain would have an effect, in start order.
// The request of an each_node instance has a Home, and that of another worker with volumes has a Volume. busy
// reports whether the node has a worker or a job that is neither paused nor an each_node instance.
func (t *Tree) Evictable(host string) (reqs []tree.Request, busy bool) {
	for _, n := range t.hosts.workersOnHost(host) {
		busy = busy || n.home == "" && (n.effectivePause() == nil || n.life.Phase == tree.PhaseStopping)
		if t.nodes.byPath[n.path] == n && n.mayBeEvicted() {
			reqs = append(reqs, t.placementRequest(n))
		}
	}
	return reqs, busy
}

// Departing returns the requests that workers will make once they have left their node, in start order. It covers all
// planned moves, and the workers that are stopping on one of the given nodes in order to start elsewhere.
func (t *Tree) Departing(hosts ...string) (reqs []tree.Request) {
	for _, n := range t.plans.plannedWorkers() {
		if n.waitsToMove() {
			r := t.placementRequest(n)
			r.Only, r.Avoid = n.plannedMove().To, []string{n.life.Node}
			reqs = append(reqs, r)
		} else if n.plannedMove() != nil && n.isStoppingToMove() {
			reqs = append(reqs, t.placementRequest(n))
		}
	}
	for _, host := range hosts {
		for _, n := range t.hosts.workersOnHost(host) {
			if n.home == "" && n.plannedMove() == nil && n.isStoppingToMove() {
				reqs = append(reqs, t.placementRequest(n))
			}
		}
	}
	return reqs
}

func (n *node) isStoppingToMove() bool { return n.life.isRestarting() && !n.life.Stay }
