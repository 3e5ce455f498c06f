package core

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about nodes that are lost or fenced.
//
// At most one life of an exclusive child may run in the whole cluster. But a lost node may keep running
// such a life until its lease has run out. So a node with exclusive lives is lost in two steps:
//
//  1. NodeLost with Leased replaces all other lives. An exclusive life that may have a process stays as
//     it is. Children that need it to end wait for it, as for any life that is stopping.
//  2. NodeLost without Leased ends the exclusive life. A report from the agent itself (EventExited,
//     EventFenced) also ends it, and the next life is then placed on another node (LastWord).
//
// If the node comes back between the two steps, it keeps running its exclusive lives.
//
// A life is exclusive from its start or not at all. A life that started before its child became
// exclusive has no lease. If its node is disconnected before this life has stopped, it may overlap with
// the first exclusive life.

// onNodeLost handles the loss of a node. Every life on the node ends, with two exceptions: the lives in
// in.Keep and, while the node's lease may still be valid, exclusive lives that may have a process. These
// stay as they are, and children that need them to end wait. The lives of in.Tied are set aside (kept.go).
//
// The loss is not the children's fault, so no restart is counted. Each supervisor acts once, however
// many of its children were on the node. A node that is only fenced loses only its exclusive lives.
func (is *inputs) onNodeLost(in tree.NodeLost) error {
	keep := make(map[tree.Ref]bool, len(in.Keep))
	for _, ref := range in.Keep {
		keep[ref] = true
	}
	cause := tree.Cause{Kind: tree.CauseNodeLost, Path: in.Node, Detail: in.Reason}
	var lost, kept []*node
	for _, n := range is.hosts.workersOnHost(in.Node) {
		l := n.life
		if in.Apart && l.mayHaveProcess() {
			is.reservations.reserveRestarts(n, in.Node, in.Restarted)
		}
		if in.Restarted && l.Alone > 0 { // a restarted agent counts from 0 again
			l.Alone = 0
			is.setLife(n, l)
		}
		switch _, isTied := slices.BinarySearch(in.Tied, n.path); {
		case in.Fenced && !(l.Exclusive && l.mayHaveProcess()):
		case keep[tree.Ref{Path: n.path, Epoch: l.Epoch}], in.Restarted && !l.mayHaveProcess() && !n.isGuest(is.at.Time):
		case in.Leased && l.Exclusive && l.mayHaveProcess():
			is.journal.recordDecisionOn(n, in.Node, tree.VerdictWait, cause, newMessage("awaits-lease"))
		case isTied && is.compose.mustStrand(n):
			is.strandLife(n)
			is.journal.recordDecisionOn(n, in.Node, tree.VerdictWait, cause, newMessage("kept.migration"))
		case isTied && is.supervision.mayStrandJob(n):
			is.strandLife(n)
			is.journal.recordDecisionOn(n, in.Node, tree.VerdictWait, cause, newMessage("kept"))
		case isTied && l.isActive() && !l.Exclusive && n.job == nil:
			is.keepLife(n)
			kept = append(kept, n)
		case l.Phase == tree.PhaseStopping:
			is.finishLostStop(n, !in.Restarted || n.isGuest(is.at.Time), cause, newMessage("ended-with-node"))
		default:
			if is.endLostLife(n, cause) {
				lost = append(lost, n)
			}
		}
	}
	is.restartDisplaced(lost, startOptions{stay: in.Restarted, reason: "failover:" + in.Node}, cause)
	for _, n := range kept {
		if n.life.Kept != nil { // its group has not restarted
			is.journal.recordDecisionOn(n, in.Node, tree.VerdictWait, cause, newMessage("kept"))
		}
	}
	return nil
}

// finishLostStop ends a stopping life whose node will not confirm the stop. nodeLost is as for finishStop.
func (sv *supervision) finishLostStop(n *node, nodeLost bool, cause tree.Cause, sentence text) {
	l := n.life
	n.saveRestartTally(l)
	sv.finishStop(n, nodeLost)
	sv.journal.recordDecisionOn(n, l.Node, tree.VerdictStopped, cause, sentence)
}

// endLostLife ends a life that was not stopping, and reports whether the caller must pass n to restartDisplaced.
func (is *inputs) endLostLife(n *node, cause tree.Cause) (isDisplaced bool) {
	l := n.life
	n.saveRestartTally(l)
	if n.effectivePause() != nil {
		is.onLostWhilePaused(n, cause)
		return false
	}
	l.Phase = tree.PhasePending // the life is over, and what follows is not decided yet
	is.setLife(n, l)
	return true
}

// noLeaseDelay is how long the next life waits if a life never started because its node had no lease.
// Placement can choose the same node again at once, and it may still have no lease. Without the delay,
// the log would fill up.
const noLeaseDelay = time.Second

// onFenced handles an exclusive life that was killed, or never started, because its node's lease ran
// out. This is like the loss of the node, but only for this child. The node may have a lease again by
// now, so placement may choose it again.
func (is *inputs) onFenced(n *node, ev tree.ChildEvent) {
	l := n.life
	if l.Phase == tree.PhaseStopping {
		is.onStopConfirmed(n, ev, false)
		return
	}
	if n.effectivePause() != nil {
		is.onLostWhilePaused(n, tree.Cause{Kind: tree.CauseNodeLost, Path: l.Node, Detail: string(describeEnd(ev))})
		return
	}
	r := startOptions{anywhere: true, reason: "failover:" + l.Node}
	if !l.Spawned {
		r.notBefore = is.at.Time + noLeaseDelay
	}
	l.Phase = tree.PhasePending // the life is over, and what follows is not decided yet
	is.setLife(n, l)
	is.restartDisplaced([]*node{n}, r, tree.Cause{Kind: tree.CauseNodeLost, Path: l.Node, Detail: string(describeEnd(ev))})
}

// restartDisplaced restarts children that lost their node or must leave it. Each supervisor applies its
// strategy once. Supervisors act in start order, so an outer group may already have restarted all
// children of a supervisor; its strategy is then not applied again.
func (sv *supervision) restartDisplaced(displaced []*node, r startOptions, cause tree.Cause) {
	displaced = sv.handleDisplacedJobs(displaced, cause)
	among := make(map[*node]bool, len(displaced))
	of := make(map[*node][]*node) // for each supervisor, its displaced children in start order
	for _, n := range displaced {
		among[n] = true
		of[n.parent] = append(of[n.parent], n)
	}
	for _, s := range slices.SortedFunc(maps.Keys(of), compareStartOrder) {
		members := of[s]
		switch {
		case s.down != "":
			continue // an outer group has ended s for good
		case sv.isRenewedInThisStep(members[0]): // an outer group has restarted all of s
			for _, n := range members {
				sv.startNextLife(n, n.optionsForGuest(sv.at.Time, r))
			}
			continue
		}
		if s.strategy.Ordered() {
			members = members[0].listRestartGroup()
		}
		for _, y := range members {
			if among[y] {
				sv.restartOneDisplaced(y, y.optionsForGuest(sv.at.Time, r), cause)
			} else {
				sv.restartInGroup(y, false, startOptions{stay: true, reason: string(tree.CauseGroup)}, cause)
			}
		}
	}
}

// restartOneDisplaced gives a new life to a child that lost its node or must leave it.
func (sv *supervision) restartOneDisplaced(n *node, r startOptions, cause tree.Cause) {
	host := n.life.Node
	if n.spec.RestartType == tree.Temporary && cause.Kind == tree.CauseNodeLost {
		sv.setIdlePhase(n, tree.PhaseFailed)
		sv.journal.recordDecisionOn(n, host, tree.VerdictFail, cause, newMessage("lost.temporary"))
		return
	}
	sv.startNextLife(n, r)
	verdict, what := tree.VerdictMove, "uprooted.moves"
	switch {
	case n.home != "" && !r.stay:
		verdict, what = tree.VerdictRestart, "uprooted.waits"
	case r.stay:
		verdict, what = tree.VerdictRestart, "uprooted.stays"
	case r.anywhere:
		verdict, what = tree.VerdictRestart, "uprooted"
	}
	waitsForVolumes := n.hasVolumes() && strings.HasPrefix(r.reason, string(tree.CauseNodeLost))
	if (n.spec.Stays || waitsForVolumes) && !r.stay {
		what = "uprooted.waits"
	}
	if waitsForVolumes && !r.stay && n.spec.Program.Mirror > 0 {
		what = "uprooted.mirror"
	}
	if sv.oldRulesApply() {
		what = sv.chooseOldDisplacedMessage(n, r, what)
	}
	if r.wasKept {
		verdict, what = tree.VerdictRestart, "kept.ends"
	}
	sv.journal.recordDecisionOn(n, host, verdict, cause, newMessage(what))
}
