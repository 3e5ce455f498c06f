package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about lives that are kept while their node is lost, because nothing can replace them (P35). Package fsm
// knows where the volumes are, so it says which lives these are, and when the wait is over.
//
// The worker waits as if its life had ended: it is pending or paused, has no node and no order, and does not serve. But it
// keeps its epoch, no sibling restarts, and life.Kept has the life as it was. Whatever restarts, stops or removes a waiting
// worker replaces its life at once, and so ends the kept life without waiting for the node.
//
// Events about a kept life are stale. None is lost, because the leader acknowledges nothing to a lost node, and the node
// repeats them after the hello that brings it back.

// keepLife sets the active life of n aside.
func (sv *supervision) keepLife(n *node) {
	kept := n.life
	n.saveRestartTally(kept)
	sv.plans.restartDeadlines(n)
	if n.waitsToMove() { // its volumes cannot leave a lost node
		sv.plans.setPlannedMove(n, nil)
	}
	l := sv.nextLife(kept, startOptions{reason: "failover:" + kept.Node})
	l.Kept, l.Epoch, l.Alone, l.Bound = &kept, kept.Epoch, kept.Alone, kept.Bound
	sv.setWaitingPhase(n, l)
}

// setWaitingPhase gives n the life l, which has a kept life, as paused or as pending.
func (sv *supervision) setWaitingPhase(n *node, l life) {
	l.Phase = tree.PhasePending
	if n.effectivePause() != nil {
		l.Phase = tree.PhasePaused
	}
	sv.setLife(n, l)
}

// keptLife returns l.Kept with the changes that operators have made since.
func (l *life) keptLife() life {
	kept := *l.Kept
	kept.Crashes, kept.Bound = l.Crashes, l.Bound
	return kept
}

// continueKeptLife undoes keepLife. Nobody has seen the worker serve in between, so MinReady starts again.
func (sv *supervision) continueKeptLife(n *node) {
	l := n.life.keptLife()
	if l.isServing() {
		l.Readiness = &readiness{Since: sv.at.Time}
	}
	sv.setLife(n, l)
	n.life.Since, n.life.Readiness = l.Since, l.Readiness // setLife has reset them for the new phase
	if r := n.restarts; r != nil {
		r.tallies = slices.DeleteFunc(r.tallies, func(y tally) bool { return y.Epoch == l.Epoch })
	}
}

// onSettleKept continues some kept lives, and ends others as the loss of their node would have.
func (is *inputs) onSettleKept(in tree.SettleKept) error {
	continued, ended := is.findKept(in.Continue), is.findKept(in.End)
	if len(continued)+len(ended) == 0 {
		return tree.ErrStale
	}
	for _, n := range slices.Concat(continued, ended) {
		if n.life.Stranded {
			is.unstrandLife(n)
		} else {
			is.continueKeptLife(n)
		}
	}
	cause := tree.Cause{Kind: tree.CauseNodeLost, Path: in.Node, Detail: in.Reason}
	var lost []*node
	for _, n := range ended {
		if n.job != nil && n.job.Attempt.SkippedDue != 0 { // only now is it known that the run has ended
			n.job.Attempt.SkippedAt = is.at.Time
		}
		if n.life.Phase == tree.PhaseStopping {
			is.finishLostStop(n, true, cause, newMessage("ended-with-node"))
		} else if is.endLostLife(n, cause) {
			lost = append(lost, n)
		}
	}
	is.restartDisplaced(lost, startOptions{wasKept: true, reason: "failover:" + in.Node}, cause)
	for _, n := range continued {
		if n.life.Phase == tree.PhaseRunning { // otherwise it is still starting, or its group restarts
			is.journal.recordDecision(n, tree.VerdictUp, tree.Cause{Kind: tree.CauseConfirmed}, newMessage("kept.continues"))
		}
	}
	return nil
}

// findKept returns the workers at the paths that have a kept life, in start order.
func (is *inputs) findKept(paths []string) (found []*node) {
	for _, path := range paths {
		if n := is.nodes.nodeWithLife(path); n != nil && n.life.isKept() {
			found = append(found, n)
		}
	}
	slices.SortFunc(found, compareStartOrder)
	return found
}

// WouldBeReplaced reports whether another run would start if the run of the worker at path were lost with its node. It
// does not consider volumes.
func (t *Tree) WouldBeReplaced(path string) bool {
	switch n := t.nodes.nodeWithLife(path); {
	case n == nil:
		return true
	case n.effectivePause() != nil, t.compose.indexOfMigration(n) >= 0:
		return false
	default:
		return n.job == nil || n.hasAttemptWaiting()
	}
}

// IsKept reports whether the worker waits for a lost node, on which its process may still run.
func (c Inspected) IsKept() bool { return c.n.life.isKept() }

func (l *life) isKept() bool { return l.Kept != nil || l.Stranded }
