package core

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about restarts that a node makes while it is disconnected from the leader. The node may
// restart a child if the child is permanent or transient and not exclusive, its supervisor is
// one_for_one, and the same crash would not have moved the child. The child keeps its life, and so its
// epoch. The order to run the child says how many restarts are delegated to the node (LocalBudget). When
// the node is connected again, it reports its restarts (EventRestarted: the total for the life, and the
// ages of the restarts in the window).
//
// Why no restart limit is exceeded (P3): Let the limit of a child be Max restarts in a Period. Two
// parties can restart a child after it ends: the log, which is this package, and the child's node. A
// restart is counted when it is added to the child's window.
//
//  1. Share restarts are delegated to a node: half of those that are not reserved already. The node
//     makes at most Share restarts in any Period. During its first Period with this LocalBudget, earlier
//     restarts may still be in the window. So during that time it makes at most Left restarts: earlier
//     restarts, reserved restarts and Left add up to at most Max. Only events of the child's current
//     life add to its window, and they come from the node that has this life. So as long as the child
//     has this life, the log counts no restart that the node does not know of.
//  2. When the node is lost and its agent may still run (NodeLost with Apart), Share is reserved
//     (Budget.Held). The log uses only the rest of the limit to restart the child elsewhere and to
//     delegate restarts to another node. So whatever the lost node does, the sum stays within Max. This
//     also holds if several nodes are lost one after the other: each gets half of the rest.
//  3. The reservation ends when the node has carried out its current orders and has reported all its
//     restarts (Returned). Then the delegation is void, and the restarts that the node made are counted.
//     If its agent was restarted, or the node left for good, nobody can report these restarts any more.
//     Then Share stays reserved for one Period, after which no restart of that time is in any window.
//     This also applies to an agent that was restarted on a node that was not lost: NodeLost with
//     Restarted and Apart covers the lives that are still there, and Returned with Unreported covers the
//     lives that had left the node (see 4). It also applies if the log has forgotten a life that the
//     node may still report, so that the report is stale (loan.Forgotten). The log remembers a few
//     previous lives of a child, and prefers lives on nodes for which restarts are reserved. Any other
//     node restarts only the latest of these lives, and has reported its restarts.
//     There is one exception: the agent shut down cleanly, and the leader had
//     acknowledged every restart that it made (fsm.NodeUp.Reported). These restarts are counted, and the
//     agent makes no more. The next agent inherits no delegated restarts: it gets new ones with its
//     orders, computed from a window that has the counted restarts, so 1 holds for it. In this case
//     NodeLost comes without Apart and Returned without Unreported, and nothing stays reserved.
//  4. The child may leave a healthy node without the node knowing it. This happens when the log handles
//     an end that the node has reported but has seen no response to. So a node itself restarts the child
//     after such an end only if the log would certainly restart the life on this node
//     (LocalBudget.Sure). If the life had to stop and its node had not received that order yet (Ordered
//     is not set), Share is reserved as for a lost node.
//  5. The node may restart the child after an end that it has reported, without knowing that the log has
//     already handled this end. So the ends of a life are numbered (tally), and each number is counted
//     once. This also makes repeated reports harmless.
//
// The node measures all of this by its own clock. Cluster time stands still without a leader, so it runs
// late and never early: in real time, a restart leaves a window late. If merged reports give a window
// more than Max restarts, it keeps the newest Max. The window is full either way, and Used never shows
// more than was allowed.
//
// A Reset empties windows and starts them again: the limit holds for every window that begins at the
// last reset or later. A Reset does not change loans and tallies. So reserved restarts stay reserved,
// each node still makes at most Share restarts in any Period (Share depends on Max, Held and move_after,
// and a reset changes none of them), and the log counts at most Max minus Held. Therefore 1, 2 and 4
// hold with an empty window as with any other. A disconnected node learns of the reset late, and makes
// fewer restarts than it could. Restarts that it made before the reset and reports after it are still
// counted, since no clock can tell on which side of the reset they were. An end that the log had handled
// before the reset is in a tally, and is not counted again (5).
//
// The cost: while a lost node is neither back nor removed, a child that ran there has only the rest of
// its limit, 3 restarts of the default 5. This is intended. Counting delegated restarts at once would
// penalize children for the loss of their node. Counting them only when the node is back would allow
// twice the limit in the meantime. Nothing is reserved for a node whose agent is known to be gone. If an
// Edit lowers a limit, a disconnected node gets the new limit when it is back.

// reservations keeps the restarts that are reserved for nodes. The loans themselves are in restartState.
type reservations struct {
	*basics

	// reserving is the set of children that have restarts reserved for a node.
	reserving map[*node]bool
}

// maxTallies is the number of previous lives for which a child keeps a tally. If there is room, these
// are all the lives that lost nodes may still report.
const maxTallies = 4

// loan is a number of reserved restarts. A node that cannot be reached may still be making them for a
// previous life of the child. They count against the child's restart limit.
type loan struct {
	Node  string `json:"node"`
	Share int    `json:"share"`
	// Until is the time when the last unreported restart has left every window. It is 0 while the node
	// may still make more restarts.
	Until time.Duration `json:"until,omitempty"`
	// Forgotten is set if the tally of a life that Node may report was dropped, so that not all of the
	// node's restarts can be counted.
	Forgotten bool `json:"forgotten,omitempty"`
}

// isOpenFor reports whether the loan is for host, and host may still be using the delegated restarts.
func (l loan) isOpenFor(host string) bool { return l.Node == host && l.Until == 0 }

// tally counts the ends of a previous life that led to a counted restart, either by the log or by the
// node while it was disconnected. It ensures that a restart is counted once, even if its report arrives
// twice, or after the log has handled the same end.
type tally struct {
	Epoch tree.Epoch `json:"epoch"`
	Node  string     `json:"node"`
	Count int        `json:"count,omitempty"`
}

// mayDelegateRestarts reports whether a node may restart n while it is disconnected. Strategies other
// than one_for_one need the siblings, an exclusive child needs the lease, and a shared restart limit
// would have to be delegated to every node.
func (n *node) mayDelegateRestarts() bool {
	return n.isRestartableWorker() && n.restartsIndependently() && !n.needsLease() && !n.life.Exclusive
}

// isRestartableWorker reports whether n is a worker that may start more than once, unlike a job or a temporary worker.
func (n *node) isRestartableWorker() bool {
	return n.isWorker() && n.job == nil && n.spec.RestartType != tree.Temporary
}

// restartsIndependently reports whether n restarts without its siblings, and has a restart limit of its own.
func (n *node) restartsIndependently() bool {
	return n.parent != nil && n.parent.strategy == tree.OneForOne && !n.parent.policy.Shared()
}

// delegatedShare returns how many restarts are delegated to the node of n's life: at most half of those
// that are not reserved already.
func (n *node) delegatedShare() int {
	if !n.mayDelegateRestarts() {
		return 0
	}
	b := n.restartBudget()
	share := min((b.Max-b.Held)/2, tree.MaxShare)
	if n.spec.MoveAfter > 0 {
		share = min(share, n.spec.MoveAfter-1)
	}
	return max(0, share)
}

// localBudget returns the delegated restarts that are sent with n's order, or nil if there are none.
func (n *node) localBudget() *tree.LocalBudget {
	share := n.delegatedShare()
	if share == 0 {
		return nil
	}
	b := n.restartBudget()
	return &tree.LocalBudget{
		Left: max(0, min(share, b.Max-b.Used-b.Held)), Share: share, Period: b.Period, Used: b.Used,
		Backoff: n.parent.policy.Backoff, MoveAfter: n.spec.MoveAfter, Crashes: n.life.Crashes,
		Transient: n.spec.RestartType == tree.Transient,
	}
}

// reserveRestarts subtracts the restarts that were delegated to host from n's restart limit. If
// agentGone is set, they stay reserved until all restarts that the agent made have left every window.
// Otherwise they stay reserved until the node returns.
func (rs *reservations) reserveRestarts(n *node, host string, agentGone bool) {
	share := n.delegatedShare()
	if share == 0 {
		return
	}
	l := loan{Node: host, Share: share}
	if agentGone {
		l.Until = rs.at.Time + n.parent.policy.MaxSeconds
	}
	n.mutableRestartState().loans = append(n.readRestartState().loans, l)
	rs.reserving[n] = true
	rs.changes.markChanged(n)
}

// onNodeReturned ends the reservations for a node, since the restarts that were delegated to it earlier are
// void now.
func (rs *reservations) onNodeReturned(in tree.Returned) error {
	found := false
	for _, n := range slices.SortedFunc(maps.Keys(rs.reserving), compareStartOrder) {
		found = rs.endReservations(n, in) || found
	}
	if !found {
		return tree.ErrStale
	}
	return nil
}

// endReservations ends n's reservations for the node that returned, and reports whether there were any.
func (rs *reservations) endReservations(n *node, in tree.Returned) (found bool) {
	if n.parent == nil { // n was removed from the spec
		return false
	}
	until := rs.at.Time + n.parent.policy.MaxSeconds
	kept := n.readRestartState().loans[:0]
	for _, l := range n.readRestartState().loans {
		switch {
		case !l.isOpenFor(in.Node):
		case !in.Unreported && !l.Forgotten:
			found = true
			continue
		default:
			l.Until, found = until, true
		}
		kept = append(kept, l)
	}
	rs.setReservedRestarts(n, kept)
	if found {
		rs.changes.markChanged(n)
	}
	return found
}

// Lent reports whether restarts are reserved for a node until it returns.
func (t *Tree) Lent(host string) bool {
	for n := range t.reservations.reserving { // order-free: any of them
		if n.hasReservationFor(host) {
			return true
		}
	}
	return false
}

func (rs *reservations) setReservedRestarts(n *node, loans []loan) {
	if len(loans) > 0 {
		n.mutableRestartState().loans = loans
	} else if n.restarts != nil {
		n.restarts.loans = nil
		delete(rs.reserving, n)
	}
}

// nextReservationExpiry returns the first time at which a reservation has expired.
func (rs *reservations) nextReservationExpiry() (at time.Duration, ok bool) {
	if rs.oldRulesLackExpiry() {
		return 0, false
	}
	for n := range rs.reserving { // order-free: the minimum
		for _, l := range n.readRestartState().loans {
			if n.parent != nil && l.Until != 0 && (!ok || l.Until < at) {
				at, ok = l.Until+1, true
			}
		}
	}
	return at, ok
}

// expireReservations drops the reservations that have expired, so that new orders delegate these restarts again.
func (rs *reservations) expireReservations() {
	if rs.oldRulesLackExpiry() {
		return
	}
	for _, n := range slices.SortedFunc(maps.Keys(rs.reserving), compareStartOrder) {
		before := n.restartBudget()
		rs.dropExpiredReservations(n)
		if n.restartBudget() != before {
			rs.changes.markChanged(n)
		}
	}
}

func (rs *reservations) dropExpiredReservations(n *node) {
	if n.readRestartState().loans != nil {
		rs.setReservedRestarts(n, slices.DeleteFunc(n.readRestartState().loans, func(l loan) bool { return l.Until != 0 && l.Until < rs.at.Time }))
	}
}

// saveRestartTally saves the restart count of the life l, which has ended as far as the log is concerned. Its
// node may not know that yet.
func (n *node) saveRestartTally(l life) {
	if !n.mayDelegateRestarts() || !l.mayHaveProcess() {
		return
	}
	if len(n.readRestartState().tallies) >= maxTallies {
		n.dropOldestTally()
	}
	n.mutableRestartState().tallies = append(n.readRestartState().tallies, tally{Epoch: l.Epoch, Node: l.Node, Count: l.Alone})
}

// dropOldestTally makes room for another tally. It drops the oldest tally that no lost node may report, or
// else the oldest of all. A report about that life is then stale, so the delegated restarts stay
// reserved until they have left every window.
func (n *node) dropOldestTally() {
	i := max(0, slices.IndexFunc(n.readRestartState().tallies, func(y tally) bool { return !n.hasReservationFor(y.Node) }))
	for j := range n.readRestartState().loans {
		if l := &n.readRestartState().loans[j]; l.isOpenFor(n.readRestartState().tallies[i].Node) {
			l.Forgotten = true
		}
	}
	n.mutableRestartState().tallies = slices.Delete(n.readRestartState().tallies, i, i+1)
}

// hasReservationFor reports whether n has restarts reserved until host returns.
func (n *node) hasReservationFor(host string) bool {
	return slices.ContainsFunc(n.readRestartState().loans, func(l loan) bool { return l.isOpenFor(host) })
}

// countRestartInTally notes in the tally of n's life that one more end has led to a counted restart.
func (n *node) countRestartInTally() {
	if i := len(n.readRestartState().tallies) - 1; i >= 0 && n.readRestartState().tallies[i].Epoch == n.life.Epoch {
		n.readRestartState().tallies[i].Count++
	}
}

// findRestartCount returns the restart count and the node of the life with the epoch e. count is nil if
// the life is not known.
func (n *node) findRestartCount(e tree.Epoch) (count *int, host string) {
	if n.life.Epoch == e && n.life.mayHaveProcess() {
		return &n.life.Alone, n.life.Node
	}
	for i := len(n.readRestartState().tallies) - 1; i >= 0; i-- {
		if n.readRestartState().tallies[i].Epoch == e {
			return &n.readRestartState().tallies[i].Count, n.readRestartState().tallies[i].Node
		}
	}
	return nil, ""
}

// onLocalRestarts adds the restarts that a node made while disconnected to the window. The report has the
// total, so each restart is counted once, however often the report arrives. The report has the ages of
// the newest restarts.
//
// Cluster time stood still while there was no leader, so a restart may get a time before the start of
// the life itself. That is correct: the restart leaves the window when a whole period has passed since
// it happened, by any clock.
func (is *inputs) onLocalRestarts(ev tree.ChildEvent) error {
	n, err := is.nodes.findNode(ev.Path)
	if err != nil {
		return err
	}
	if !n.isWorker() || n.parent == nil || n.life.isKept() && n.life.Epoch == ev.Epoch {
		return tree.ErrStale
	}
	count, host := n.findRestartCount(ev.Epoch)
	if count == nil || ev.Restarts <= *count {
		return tree.ErrStale
	}
	fresh := ev.Restarts - *count
	*count = ev.Restarts
	before := is.reservations.pruneWindow(n)
	charged := n.addRestartsToWindow(is.at.Time, ev.Ages[max(0, len(ev.Ages)-fresh):])
	if l := n.life; l.Epoch == ev.Epoch && l.mayHaveProcess() {
		if is.rolloutGroupIfUpdating(n) != nil { // the next Advance fails the update
			n.watch.Failed = is.textToStore(newMessage("spoilt.alone", plainText(host), cmp.Or(plainText(ev.Detail), newMessage("spoilt.ended"))))
		}
		is.applyLocalRestarts(n, before.Used == 0, fresh, charged)
	}
	d := tree.Decision{
		Stamp: is.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: ev.Epoch, Node: host,
		Cause: tree.Cause{Kind: tree.CauseAutonomy, Path: host, Detail: string(plainText(ev.Detail))}, Before: before, After: n.restartBudget(),
		Sentence: string(describeLocalRestarts(n, fresh, ev)),
	}
	is.journal.storeDecision(n, d)
	return nil
}

// applyLocalRestarts updates n's life after its node has restarted it. The life is not up until the node
// reports that it is.
func (sv *supervision) applyLocalRestarts(n *node, crashSeriesEnded bool, newRestarts, countedRestarts int) {
	l := n.life
	if crashSeriesEnded {
		l.Crashes = 0
	}
	l.Crashes += countedRestarts
	l.Restarts += newRestarts
	l.Delayed = false
	if l.Phase == tree.PhaseRunning || l.Phase == tree.PhaseStarting {
		l.Phase, l.Spawned, l.PID, l.Asked = tree.PhaseStarting, false, 0, false
	}
	sv.setLife(n, l)
}

// addRestartsToWindow adds restarts with the given ages to n's window, and returns how many it added. If
// the window then exceeds the limit, it keeps the newest restarts: it is full either way.
func (n *node) addRestartsToWindow(now time.Duration, ages []time.Duration) (added int) {
	b, window := n.restartBudget(), n.mutableWindow()
	for _, age := range ages {
		if age > b.Period {
			continue
		}
		at := max(0, now-max(0, age))
		i, _ := slices.BinarySearch(*window, at)
		*window = slices.Insert(*window, i, at)
		added++
	}
	if over := len(*window) - b.Max; over > 0 {
		*window = slices.Delete(*window, 0, over)
	}
	return added
}

func describeLocalRestarts(n *node, newRestarts int, ev tree.ChildEvent) text {
	times, over := newMessage("once"), text("")
	if newRestarts > 1 {
		times = newMessage("times", numberText(newRestarts))
	}
	if n.life.Epoch != ev.Epoch {
		over = newMessage("alone.over")
	}
	return newMessage("alone", times, over)
}
