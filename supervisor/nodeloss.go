package supervisor

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about nodes that are lost, fenced or drained.
//
// Of an exclusive child at most one life may run in the whole cluster. But a lost node may go on
// running one until its lease has run out. So such a node is lost in two steps:
//
//  1. NodeLost with Leased replaces all other lives. An exclusive life that may have a process
//     stays as it is, and what needs it gone waits for it, as for any life that is stopping.
//  2. NodeLost without Leased ends it. A report of the agent itself (EventExited, EventFenced)
//     does so too, and then the next life is placed on another node (LastWord).
//
// If the node comes back in between, it goes on with its exclusive lives.
//
// A life is exclusive from its beginning or not at all. One that began before its child became
// exclusive has no lease. If its node is disconnected before this life has stopped, it may
// overlap with the first exclusive one.

// onNodeLost handles the loss of a node. Every life there is over, except for those in Keep and,
// while the lease of the node may still hold, exclusive ones that may have a process: these stay
// as they are, and whatever needs them gone waits. The children are not to blame, so nothing is
// charged. Each supervisor acts once, however many of its children were there. A node that is
// only fenced loses only its exclusive lives.
func (t *Tree) onNodeLost(in tree.NodeLost) error {
	keep := make(map[tree.Ref]bool, len(in.Keep))
	for _, ref := range in.Keep {
		keep[ref] = true
	}
	cause := tree.Cause{Kind: tree.CauseNodeLost, Path: in.Node, Detail: in.Reason}
	var lost []*node
	for _, n := range t.livesOn(in.Node) {
		l := n.life
		if in.Apart && l.held() {
			t.reserve(n, in.Node, in.Restarted)
		}
		if in.Restarted && l.Alone > 0 { // a restarted agent counts from 0 again
			l.Alone = 0
			t.become(n, l)
		}
		switch {
		case in.Fenced && !(l.Exclusive && l.held()):
		case keep[tree.Ref{Path: n.path, Epoch: l.Epoch}], in.Restarted && !l.held():
		case in.Leased && l.Exclusive && l.held():
			t.decideOn(n, in.Node, tree.VerdictWait, cause, say("awaits-lease"))
		case l.Phase != tree.PhaseStopping && n.paused() != nil:
			n.remember(l)
			t.lostPaused(n, cause)
		case l.Phase == tree.PhaseStopping:
			n.remember(l)
			t.ended(n, !in.Restarted)
			t.decideOn(n, in.Node, tree.VerdictStopped, cause, say("ended-with-node"))
		default:
			n.remember(l)
			l.Phase = tree.PhasePending // it is over, and what follows is not decided yet
			t.become(n, l)
			lost = append(lost, n)
		}
	}
	t.restartDisplaced(lost, renewal{stay: in.Restarted, start: "failover:" + in.Node}, cause)
	return nil
}

// refusedDelay is how long the next life waits if a life never started for want of a lease. Its
// node can be chosen again at once and may still have no lease; without the wait, the log would
// fill up.
const refusedDelay = time.Second

// onFenced handles an exclusive life that was ended, or never started, because its node's lease
// ran out. It is like a node loss for this child only. But the node may have a lease again by
// now, so placement may choose it again.
func (t *Tree) onFenced(n *node, ev tree.ChildEvent) {
	l := n.life
	if l.Phase == tree.PhaseStopping {
		t.stopped(n, ev, false)
		return
	}
	if n.paused() != nil {
		t.lostPaused(n, tree.Cause{Kind: tree.CauseNodeLost, Path: l.Node, Detail: string(describe(ev))})
		return
	}
	r := renewal{anywhere: true, start: "failover:" + l.Node}
	if !l.Spawned {
		r.notBefore = t.at.Time + refusedDelay
	}
	l.Phase = tree.PhasePending // it is over, and what follows is not decided yet
	t.become(n, l)
	t.restartDisplaced([]*node{n}, r, tree.Cause{Kind: tree.CauseNodeLost, Path: l.Node, Detail: string(describe(ev))})
}

// onDrain moves every life off the node: it stops there and starts elsewhere.
func (t *Tree) onDrain(in tree.Drain) error {
	cause := tree.Cause{Kind: tree.CauseDrain, Path: in.Node, Detail: cmp.Or(in.Why, string(say("draining")))}
	var leaving []*node
	for _, n := range t.livesOn(in.Node) {
		switch p := n.paused(); {
		case p != nil && n.life.Phase != tree.PhaseStopping:
			t.decide(n, tree.VerdictWait, cause, say("stays.drained", p.Text()))
			continue
		case n.life.Phase != tree.PhaseStopping:
			leaving = append(leaving, n)
			continue
		}
		l := n.life
		l.Stay = false
		t.become(n, l)
	}
	start := string(tree.CauseDrain)
	if in.Why != "" { // as when the node is lost a moment later
		start = "failover:" + in.Node
	}
	t.restartDisplaced(leaving, renewal{start: start}, cause)
	return nil
}

// onEvict moves lives off a node that does not fit them any more.
func (t *Tree) onEvict(in tree.Evict) error {
	var leaving []*node
	for _, life := range in.Lives {
		if n := t.byPath[life.Path]; n != nil && n.life.Epoch == life.Epoch && n.life.Node == in.Node && n.evictable() && n.paused() == nil {
			leaving = append(leaving, n)
		}
	}
	if len(leaving) == 0 {
		return tree.ErrStale
	}
	slices.SortFunc(leaving, byOrd)
	cause := tree.Cause{Kind: tree.CauseNodes, Path: in.Node, Detail: string(outside(in.Why))}
	t.restartDisplaced(leaving, renewal{start: string(tree.CauseNodes)}, cause)
	return nil
}

// evictable reports whether n has a life that another node may take over, unless it is paused.
func (n *node) evictable() bool {
	return n.worker() && n.home == "" && n.job == nil && (n.life.Phase == tree.PhaseStarting || n.life.Phase == tree.PhaseRunning)
}

// restartDisplaced restarts the children in gone, which lost their place or must leave it, by the
// strategy of each supervisor and once per supervisor. Supervisors act in start order. So if an
// outer group has already restarted the children of a supervisor, nothing is left to do for it.
func (t *Tree) restartDisplaced(gone []*node, r renewal, cause tree.Cause) {
	gone = t.displaceJobs(gone, cause)
	among := make(map[*node]bool, len(gone))
	of := make(map[*node][]*node) // supervisor -> those of its children that are in gone, in start order
	for _, n := range gone {
		among[n] = true
		of[n.parent] = append(of[n.parent], n)
	}
	for _, s := range slices.SortedFunc(maps.Keys(of), byOrd) {
		members := of[s]
		switch {
		case s.down != "":
			continue // an outer group has ended s for good
		case t.renewed(members[0]): // an outer group has restarted all of s
			for _, n := range members {
				t.renew(n, r)
			}
			continue
		}
		if s.strategy.Ordered() {
			members = group(s, members[0].pos)
		}
		for _, y := range members {
			if among[y] {
				t.restartOneDisplaced(y, r, cause)
			} else {
				t.restartInGroup(y, false, renewal{stay: true, start: string(tree.CauseGroup)}, cause)
			}
		}
	}
}

// renewed reports whether this Step has already decided on a worker.
func (t *Tree) renewed(n *node) bool {
	return n.worker() && (n.life.Epoch == t.epoch || n.life.Phase == tree.PhaseStopping && n.life.Next == t.epoch)
}

// restartOneDisplaced gives a child that lost its place, or must leave it, a new life.
func (t *Tree) restartOneDisplaced(n *node, r renewal, cause tree.Cause) {
	host := n.life.Node
	if n.spec.RestartType == tree.Temporary && cause.Kind == tree.CauseNodeLost {
		t.rest(n, tree.PhaseFailed)
		t.decideOn(n, host, tree.VerdictFail, cause, say("lost.temporary"))
		return
	}
	t.renew(n, r)
	verdict, what := tree.VerdictMove, "uprooted.moves"
	switch {
	case n.home != "" && !r.stay:
		verdict, what = tree.VerdictRestart, "uprooted.waits"
	case r.stay:
		verdict, what = tree.VerdictRestart, "uprooted.stays"
	case r.anywhere:
		verdict, what = tree.VerdictRestart, "uprooted"
	}
	t.decideOn(n, host, verdict, cause, say(what))
}
