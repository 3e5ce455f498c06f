package supervisor

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about restarts that a node makes while it is disconnected from the leader. It may
// restart a child that is permanent or transient and not exclusive, if the supervisor is
// one_for_one, and as long as the same crash would not have moved the child. The child keeps its
// life, and with it the epoch. The order to run the child says how many restarts are delegated to
// the node (LocalBudget). When the node is connected again, it reports what it did
// (EventRestarted: the total for the life, and the ages of the restarts in the window).
//
// Why no restart window is exceeded (P3): Let the budget of a child be Max restarts in a Period.
// An end is answered when somebody restarts the child for it, the log or a node.
//
//  1. Share restarts are delegated to a node: half of what is not reserved already. The node
//     makes at most Share of them in any Period. In its first Period with this budget, earlier
//     charges may still count. So during that time it makes at most Left restarts: earlier
//     charges, reserved restarts and Left add up to at most Max. Only events of the child's
//     present life charge its window, and they come from the node that has this life. So as long
//     as the child has this life, the log charges nothing that the node does not know of.
//  2. When the node is lost and its agent may still run (NodeLost with Apart), Share is reserved
//     (Budget.Held). The log restarts the child elsewhere, and delegates restarts to another
//     node, only from the rest. So whatever the lost node does, the sum stays within Max. This
//     also holds if one node after the other is lost: each gets half of the rest.
//  3. The reservation ends when the node has obeyed its current orders and has reported all that
//     it did (Returned). Then the delegated restarts are void, and those that it made are
//     charged. If its agent was restarted, or it left for good, nobody can report them any more.
//     Then Share stays reserved for one Period, after which no restart of that time is in any
//     window. This also applies to an agent that was restarted on a node that was not lost:
//     NodeLost with Restarted and Apart is for the lives that are there, Returned with Unreported
//     for those that had left the node (see 4). And it applies if the log has forgotten a life
//     that the node may still report, so that the report is stale (loan.Forgotten). The log
//     remembers a few former lives of a child, and first those on nodes for which restarts are
//     reserved. Any other node restarts none of them except for the latest, and has reported what
//     it did.
//     There is one exception, from level 2 on: the agent ended in order, and the leader had
//     acknowledged every restart that it made (fsm.NodeUp.Reported). These restarts are charged,
//     and the agent makes no more. The next agent inherits no delegated restarts: it gets new ones
//     with its orders, computed from a window that has these charges, so 1 holds for it. Then
//     NodeLost comes without Apart and Returned without Unreported, and nothing stays reserved.
//  4. The child may leave a healthy node without the node knowing it: when the log answers an end
//     that the node has reported and believes to be unanswered. A node itself answers such an end
//     only if the log would certainly restart the life on this node (Sure). If the life had to
//     stop and its node had not been told yet (Ordered is not set), Share is reserved as for a
//     lost node.
//  5. The node may answer an end that it has reported, without knowing that the log has already
//     answered it. So the ends of a life are numbered (tally), and each number is charged once.
//     This also makes repeated reports harmless.
//
// All this counts by the node's own clock. Cluster time stands still without a leader, so it runs
// late and never early: measured in real time, a charge leaves a window late. If a window gets
// more than Max charges when reports are merged, it keeps the newest Max. It is full in any case,
// and Used never shows more than was allowed.
//
// A Reset empties windows and starts them again: no window is exceeded that begins at the last
// reset or later. It leaves loans and tallies as they are. So reserved restarts stay reserved,
// each node still makes at most Share restarts in any Period (Share depends on Max, Held and
// move_after, and a reset changes none of them), and the log charges at most Max less Held.
// Therefore 1, 2 and 4 hold with an empty window as with any other. A disconnected node hears of
// the reset late, and does less than it might. Restarts that it made before the reset and reports
// after it are charged all the same, since no clock says on which side of the reset they were. An
// end that the log had answered before is counted in a tally and is not charged again (5).
//
// The price: while a lost node is neither back nor removed, a child that was there only has the
// rest of its budget, 3 restarts of the default 5. This is intended. To charge delegated restarts
// at once would punish children for the loss of their node; to charge them only when the node is
// back would allow twice the budget meanwhile. Nothing is reserved for a node whose agent is
// known to be gone. An Edit that lowers a budget reaches a disconnected node when it is back.

// maxTallies is how many former lives a child remembers the restarts of. If there is room, these
// are all the lives that lost nodes may still report.
const maxTallies = 4

// loan is a number of reserved restarts: a node may still be making them for a former life of the
// child, and nobody can ask it. They count against the child's budget.
type loan struct {
	Node  string `json:"node"`
	Share int    `json:"share"`
	// Until is the time when the last unreported restart has left every window; 0 while the node
	// may still make more.
	Until time.Duration `json:"until,omitempty"`
	// Forgotten: the log has forgotten a life that Node may report, so not all of its restarts
	// can be charged.
	Forgotten bool `json:"forgotten,omitempty"`
}

// open reports whether host may still be using the delegated restarts.
func (l loan) open(host string) bool { return l.Node == host && l.Until == 0 }

// tally counts the ends of a former life that were answered with a restart in the window, by the
// log or by the node while it was disconnected. So a restart is charged once, even if its report
// arrives twice, or after the log has decided on the same end.
type tally struct {
	Epoch tree.Epoch `json:"epoch"`
	Node  string     `json:"node"`
	Count int        `json:"count,omitempty"`
}

// mayDelegate reports whether a node may restart n while disconnected. With the other strategies
// a restart needs the siblings, an exclusive child needs the lease, and a shared budget would
// have to be delegated to every node.
func (n *node) mayDelegate() bool {
	return n.worker() && n.job == nil && n.parent != nil && n.parent.strategy == tree.OneForOne && !n.parent.policy.Shared() && n.spec.RestartType != tree.Temporary &&
		!n.exclusive && !n.life.Exclusive
}

// share returns how many restarts are delegated to the node of n's life: half of those that are
// not reserved already.
func (n *node) share() int {
	if !n.mayDelegate() {
		return 0
	}
	b := n.budget()
	share := min((b.Max-b.Held)/2, tree.MaxShare)
	if n.spec.MoveAfter > 0 {
		share = min(share, n.spec.MoveAfter-1)
	}
	return max(0, share)
}

// delegated returns the budget that is sent with n's order; nil if there is none.
func (n *node) delegated() *tree.LocalBudget {
	share := n.share()
	if share == 0 {
		return nil
	}
	b := n.budget()
	return &tree.LocalBudget{
		Left: max(0, min(share, b.Max-b.Used-b.Held)), Share: share, Period: b.Period, Used: b.Used,
		Backoff: n.parent.policy.Backoff, MoveAfter: n.spec.MoveAfter, Crashes: n.life.Crashes,
		Transient: n.spec.RestartType == tree.Transient,
	}
}

// reserve keeps the restarts that were delegated to host for n's life out of the budget. gone
// says that the agent which had them is gone; then they are reserved until all restarts that it
// made have left every window, otherwise until the node returns.
func (t *Tree) reserve(n *node, host string, gone bool) {
	share := n.share()
	if share == 0 {
		return
	}
	l := loan{Node: host, Share: share}
	if gone {
		l.Until = t.at.Time + n.parent.policy.MaxSeconds
	}
	n.editRestarts().loans = append(n.restarts().loans, l)
	t.reserving[n] = true
	t.touch(n)
}

// onReturned ends the reservations for a node: restarts that were delegated to it before are
// void.
func (t *Tree) onReturned(in tree.Returned) error {
	found := false
	for _, n := range slices.SortedFunc(maps.Keys(t.reserving), byOrd) {
		found = t.endReserved(n, in) || found
	}
	if !found {
		return tree.ErrStale
	}
	return nil
}

// endReserved ends the reservations for a node in n's budget.
func (t *Tree) endReserved(n *node, in tree.Returned) (found bool) {
	if n.parent == nil { // it is leaving for good
		return false
	}
	until := t.at.Time + n.parent.policy.MaxSeconds
	kept := n.restarts().loans[:0]
	for _, l := range n.restarts().loans {
		switch {
		case !l.open(in.Node):
		case !in.Unreported && !l.Forgotten:
			found = true
			continue
		default:
			l.Until, found = until, true
		}
		kept = append(kept, l)
	}
	t.setLoans(n, kept)
	if found {
		t.touch(n)
	}
	return found
}

// Lent reports whether restarts are reserved for a node until it returns.
func (t *Tree) Lent(host string) bool {
	for n := range t.reserving { // order-free: any of them
		if n.reservesFor(host) {
			return true
		}
	}
	return false
}

// setLoans replaces n's loans.
func (t *Tree) setLoans(n *node, loans []loan) {
	if len(loans) > 0 {
		n.editRestarts().loans = loans
	} else if n.restarted != nil {
		n.restarted.loans = nil
		delete(t.reserving, n)
	}
}

// expire drops the loans whose time is over.
func (t *Tree) expire(n *node) {
	if n.restarts().loans != nil {
		t.setLoans(n, slices.DeleteFunc(n.restarts().loans, func(l loan) bool { return l.Until != 0 && l.Until < t.at.Time }))
	}
}

// remember keeps the count of restarts of a life that is over for the log. Its node may not know
// yet that it is over.
func (n *node) remember(l life) {
	if !n.mayDelegate() || !l.held() {
		return
	}
	if len(n.restarts().tallies) >= maxTallies {
		n.dropTally()
	}
	n.editRestarts().tallies = append(n.restarts().tallies, tally{Epoch: l.Epoch, Node: l.Node, Count: l.Alone})
}

// dropTally makes room for another tally. It drops the oldest one that no lost node may report,
// or else the oldest of all. A report about that life is then stale, so the delegated restarts
// stay reserved until they have left every window.
func (n *node) dropTally() {
	i := max(0, slices.IndexFunc(n.restarts().tallies, func(y tally) bool { return !n.reservesFor(y.Node) }))
	for j := range n.restarts().loans {
		if l := &n.restarts().loans[j]; l.open(n.restarts().tallies[i].Node) {
			l.Forgotten = true
		}
	}
	n.editRestarts().tallies = slices.Delete(n.restarts().tallies, i, i+1)
}

// reservesFor reports whether n's budget has restarts reserved for host until it returns.
func (n *node) reservesFor(host string) bool {
	return slices.ContainsFunc(n.restarts().loans, func(l loan) bool { return l.open(host) })
}

// answered counts one end of n's life as answered with a charged restart.
func (n *node) answered() {
	if i := len(n.restarts().tallies) - 1; i >= 0 && n.restarts().tallies[i].Epoch == n.life.Epoch {
		n.restarts().tallies[i].Count++
	}
}

// counted returns the count of a life and its node; nil if the life is not known.
func (n *node) counted(e tree.Epoch) (count *int, host string) {
	if n.life.Epoch == e && n.life.held() {
		return &n.life.Alone, n.life.Node
	}
	for i := len(n.restarts().tallies) - 1; i >= 0; i-- {
		if n.restarts().tallies[i].Epoch == e {
			return &n.restarts().tallies[i].Count, n.restarts().tallies[i].Node
		}
	}
	return nil, ""
}

// onRestarted adds the restarts that a node made while disconnected to the window. The report has
// the total, so each restart is charged once, however often the report arrives; the ages are
// those of the newest restarts. Cluster time stood still while there was no leader, so a restart
// may get a time before the life's own beginning. That is correct: it leaves the window when a
// whole period has passed since the restart, by any clock.
func (t *Tree) onRestarted(ev tree.ChildEvent) error {
	n, err := t.find(ev.Path)
	if err != nil {
		return err
	}
	if !n.worker() || n.parent == nil {
		return tree.ErrStale
	}
	count, host := n.counted(ev.Epoch)
	if count == nil || ev.Restarts <= *count {
		return tree.ErrStale
	}
	fresh := ev.Restarts - *count
	*count = ev.Restarts
	before := t.prune(n)
	charged := t.charge(n, ev.Ages[max(0, len(ev.Ages)-fresh):])
	if l := n.life; l.Epoch == ev.Epoch && l.held() {
		if t.updatingIn(n) != nil { // Advance does what follows
			n.watch.Failed = t.keep(say("spoilt.alone", outside(host), cmp.Or(outside(ev.Detail), say("spoilt.ended"))))
		}
		t.goesOn(n, before.Used == 0, fresh, charged)
	}
	d := tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: ev.Epoch, Node: host,
		Cause: tree.Cause{Kind: tree.CauseAutonomy, Path: host, Detail: string(outside(ev.Detail))}, Before: before, After: n.budget(),
		Sentence: string(aloneSentence(n, fresh, ev)),
	}
	t.record(n, d)
	return nil
}

// goesOn updates n's life after its node has restarted it. It is not up before the node says so.
func (t *Tree) goesOn(n *node, rowEnded bool, fresh, charged int) {
	l := n.life
	if rowEnded {
		l.Crashes = 0
	}
	l.Crashes, l.Restarts, l.Delayed = l.Crashes+charged, l.Restarts+fresh, false
	if l.Phase == tree.PhaseRunning || l.Phase == tree.PhaseStarting {
		l.Phase, l.Spawned, l.PID, l.Asked = tree.PhaseStarting, false, 0, false
	}
	t.become(n, l)
}

// charge adds restarts of these ages to the window. If there are more than the budget allows, it
// keeps the newest: the window is full then, and older ones would change nothing.
func (t *Tree) charge(n *node, ages []time.Duration) (charged int) {
	b, window := n.budget(), n.editCharges()
	for _, age := range ages {
		if age > b.Period {
			continue
		}
		at := max(0, t.at.Time-max(0, age))
		i, _ := slices.BinarySearch(*window, at)
		*window = slices.Insert(*window, i, at)
		charged++
	}
	if over := len(*window) - b.Max; over > 0 {
		*window = slices.Delete(*window, 0, over)
	}
	return charged
}

func aloneSentence(n *node, fresh int, ev tree.ChildEvent) text {
	times, over := say("once"), text("")
	if fresh > 1 {
		times = say("times", num(fresh))
	}
	if n.life.Epoch != ev.Epoch {
		over = say("alone.over")
	}
	return say("alone", times, over)
}
