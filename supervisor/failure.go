package supervisor

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// fail handles the failure of a child: it charges the child's window. Within the budget, it
// restarts the group or moves the child; beyond it, the supervisor gives up, unless the child has
// a rule for that. The old life of a worker n has ended by now; if n is a supervisor, its workers
// may still live. elsewhere says that the next life must start on another node.
func (t *Tree) fail(n *node, cause tree.Cause, elsewhere bool) {
	before := t.prune(n)
	if before.Spent() {
		t.exhausted(n, cause, before, elsewhere)
		return
	}
	charges := n.editCharges()
	*charges = append(*charges, t.at.Time)
	n.answered()
	t.restart(n, cause, before, n.parent.policy.Backoff.Duration(before.Used), elsewhere, "")
}

// restart restarts n and its group after a delay, or moves n. before is its budget before the
// failure; free says why nothing was charged, if so.
func (t *Tree) restart(n *node, cause tree.Cause, before tree.Budget, delay time.Duration, elsewhere bool, free text) {
	d := tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: t.epoch, Node: n.life.Node,
		Cause: cause, Before: before, After: n.budget(),
	}
	why := text("")
	elsewhere = elsewhere && n.home == "" // the instance of a node goes nowhere
	d.Delay, why = t.paced(n, delay)
	if free != "" {
		why = free
	}
	r := renewal{stay: true, start: string(tree.CauseCrash)}
	if cause.Kind == tree.CauseShutdown {
		r.start = string(tree.CauseShutdown)
	}
	if d.Delay > 0 {
		r.notBefore = t.at.Time + d.Delay
	}
	if n.worker() && n.life.Node != "" && (t.tooOftenHere(n, before) || elsewhere) && t.nowhere == nil {
		d.Verdict = tree.VerdictMove
		r.stay, r.avoid, r.start = false, []string{n.life.Node}, "move"
	}
	r.start = n.startReason(cause, r.start)
	d.Sentence = string(sentence(n, &d, elsewhere, why))
	t.record(n, d)
	t.restartGroup(n, r)
}

// SetPace lets p change the waits before restarts in the next Steps; nil leaves them as the
// policy says.
func (t *Tree) SetPace(p tree.Pace) { t.pace = p }

// SetLevel sets the level whose rules the next Steps follow. What a Step leaves in the State is a
// format, and all replicas must write the same. Level 0 has the rules of commit 042555e. From
// level 1 on, decisions are stored as messages, and Step also returns them like that: see
// Decision.InWords.
func (t *Tree) SetLevel(level int) { t.level = level }

func (t *Tree) paced(n *node, delay time.Duration) (time.Duration, text) {
	if t.pace == nil {
		return delay, ""
	}
	delay, why := t.pace(n.path, t.epoch, delay)
	return delay, text(why)
}

// sentence describes the restart or move of n. It leaves out what d already has, since it is made
// for each failure.
func sentence(n *node, d *tree.Decision, elsewhere bool, paced text) text {
	with := text("")
	if len(n.parent.children) > 1 {
		switch n.parent.strategy {
		case tree.OneForAll:
			with = say("with.all")
		case tree.RestForOne:
			with = say("with.later")
		}
	}
	switch {
	case d.Verdict != tree.VerdictMove:
		return say("restart", with, paced)
	case elsewhere:
		return say("move", with, paced)
	}
	return say("move-after", with, paced, num(n.spec.MoveAfter))
}

// prune drops the charges that are older than the window, and returns the budget. The boundary is
// inclusive: a charge that is exactly one period old still counts (supervisor:in_period/2 in
// OTP).
func (t *Tree) prune(n *node) tree.Budget {
	from := t.at.Time - n.parent.policy.MaxSeconds
	charges := n.editCharges()
	i := 0
	for i < len(*charges) && (*charges)[i] < from {
		i++
	}
	*charges = slices.Delete(*charges, 0, i)
	t.expire(n)
	return n.budget()
}

// budget returns n's budget as of the last charge; a root has none.
func (n *node) budget() tree.Budget {
	if n.parent == nil || n.spec == nil {
		return tree.Budget{}
	}
	b := tree.Budget{Used: len(n.charged()), Max: n.parent.policy.MaxRestarts, Period: n.parent.policy.MaxSeconds}
	if n.spec.MaxRestarts != nil {
		b.Max = *n.spec.MaxRestarts
	}
	for _, l := range n.restarts().loans {
		b.Held += l.Share
	}
	return b
}

// tooOftenHere counts a crash on the present node, and reports whether the child must move.
// Crashes are in a row as long as the window has an earlier one.
func (t *Tree) tooOftenHere(n *node, before tree.Budget) bool {
	if before.Used == 0 {
		n.life.Crashes = 0
	}
	n.life.Crashes++
	return n.spec.MoveAfter > 0 && n.life.Crashes >= n.spec.MoveAfter
}

// restartGroup restarts n and the siblings that the strategy of its supervisor names.
func (t *Tree) restartGroup(n *node, r renewal) {
	cause := tree.Cause{Kind: tree.CauseGroup, Path: n.path}
	sibling := renewal{stay: true, start: string(tree.CauseGroup), notBefore: r.notBefore}
	for _, y := range group(n.parent, n.pos) {
		switch {
		case y != n:
			t.restartInGroup(y, false, sibling, cause)
		case n.worker():
			n.life.Restarts++
			t.renew(n, r)
		default:
			why := tree.CauseEscalation
			if r.start == string(tree.CauseShutdown) {
				why = tree.CauseShutdown
			}
			t.restartSupervisor(n, renewal{stay: true, start: string(why), notBefore: r.notBefore}, tree.Cause{Kind: why, Path: n.path})
		}
	}
}

// group returns the siblings that restart together with the child at pos, in start order.
func group(s *node, pos int) []*node {
	switch s.strategy {
	case tree.OneForAll:
		return s.children
	case tree.RestForOne:
		return s.children[pos:]
	}
	return s.children[pos : pos+1]
}

// restartInGroup restarts y together with its group. fresh says that y's supervisor restarts as a
// whole: then temporary children come back too, and windows are empty. A child that an operator
// stopped stays stopped (P11; OTP would start it).
func (t *Tree) restartInGroup(y *node, fresh bool, r renewal, cause tree.Cause) {
	if y.paused() != nil {
		t.skipPaused(y, fresh, cause)
		return
	}
	if fresh {
		t.setLoans(y, nil)
		if r := y.restarted; r != nil {
			r.window, r.shared, r.tallies = nil, nil, nil
		}
		t.touch(y)
	}
	if !y.worker() {
		t.restartSupervisorInGroup(y, fresh, r, cause)
		return
	}
	switch {
	case y.life.stopped():
		t.rejoin(y)
	case y.life.Epoch == t.epoch, y.life.returning() && y.life.Next == t.epoch: // it already starts in this batch
	case y.job != nil:
		t.restartJob(y, r, cause)
	case y.spec.RestartType == tree.Temporary && !fresh:
		t.endTemporary(y, cause)
	case y.life.Phase == tree.PhaseFailed && !fresh: // it stays failed
	default:
		y.life.Restarts++
		t.renew(y, r)
		t.decide(y, tree.VerdictRestart, cause, say("restarts.group"))
	}
}

// endTemporary stops a temporary child whose group restarts (OTP removes it).
func (t *Tree) endTemporary(y *node, cause tree.Cause) {
	switch l := y.life; {
	case l.Phase == tree.PhaseFinished, l.Phase == tree.PhaseFailed:
		return
	case l.Phase == tree.PhaseStopping && l.Then == tree.PhaseFinished:
		t.rejoin(y) // this was decided before
		return
	}
	t.end(y, tree.PhaseFinished, renewal{})
	t.decide(y, tree.VerdictStop, cause, say("stops.temporary"))
}

func (t *Tree) restartSupervisorInGroup(y *node, fresh bool, r renewal, cause tree.Cause) {
	temporary := y.spec.RestartType == tree.Temporary && !fresh
	switch {
	case y.down == tree.PhaseStopped, y.down != "" && temporary, y.gaveUp() && !fresh:
		t.rejoin(y)
	case temporary:
		t.takeDown(y, tree.PhaseFinished, cause)
	default:
		t.restartSupervisor(y, r, cause)
	}
}

// rejoin makes the stops that are under way at and below y part of this batch. So the group waits
// for them, although nothing follows them.
func (t *Tree) rejoin(y *node) {
	for _, n := range y.workers() {
		if n.life.Phase == tree.PhaseStopping {
			t.end(n, n.life.Then, renewal{})
		}
	}
}

// restartSupervisor starts all children of s, as a new supervisor process would.
func (t *Tree) restartSupervisor(s *node, r renewal, cause tree.Cause) {
	own := s.editRestarts()
	s.down, s.born, own.begun, own.shared = "", t.epoch, t.epoch, nil
	t.unblockAll()
	t.touch(s)
	for _, c := range s.children {
		t.restartInGroup(c, true, r, cause)
	}
}

// giveUp handles a failure of n that is beyond its budget, or fatal: the supervisor stops its
// children and fails as a child of its own supervisor. It ends with reason shutdown, which is a
// normal end, so only a permanent supervisor is restarted (as in OTP).
func (t *Tree) giveUp(n *node, cause tree.Cause, before tree.Budget) {
	s := n.parent
	gives, gave := "gives-up", "gave-up"
	if cause.Kind == tree.CauseFatal {
		gives, gave = "gives-up.fatal", "gave-up.fatal"
	}
	t.record(n, tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: tree.VerdictEscalate, Epoch: n.life.Epoch, Node: n.life.Node,
		Cause: cause, Before: before, After: before, Sentence: string(say(gives, text(s.path))),
	})
	if n.worker() {
		t.rest(n, tree.PhaseFailed)
	}
	up := tree.Cause{Kind: tree.CauseEscalation, Path: n.path, Detail: string(say(gave, text(n.path), text(cause.Detail)))}
	switch {
	case s.parent == nil:
		t.failTree(up)
	case s.spec.OnExhausted != nil:
		t.exhausted(s, up, t.prune(s), false)
	case s.spec.RestartType != tree.Permanent:
		t.endAll(s, tree.PhaseFailed)
		t.endedForGood(s, tree.VerdictFail, up, notRestarted(s))
	default:
		t.fail(s, up, false)
	}
}

// takeDown ends a temporary supervisor whose group restarts, and all children below it.
func (t *Tree) takeDown(s *node, phase tree.Phase, cause tree.Cause) {
	t.endAll(s, phase)
	t.decide(s, tree.VerdictFail, cause, notRestarted(s))
}

func notRestarted(s *node) text { return say("ends", text(s.spec.RestartType)) }

// failTree stops everything: there is no supervisor left to escalate to.
func (t *Tree) failTree(cause tree.Cause) {
	t.failed, t.failedAt = true, t.at.Time
	t.endAll(t.root, tree.PhaseFailed)
	again := text("")
	if t.spec.RetryAfter > 0 {
		again = span(t.spec.RetryAfter)
	}
	t.decide(t.root, tree.VerdictFail, cause, say("tree-failed", again))
}

// endAll ends every life at and below s that runs or is about to. Children that had finished or
// were stopped before, or are about to, keep that state.
func (t *Tree) endAll(s *node, then tree.Phase) {
	s.walk(func(n *node) {
		if !n.worker() {
			if n.down != tree.PhaseStopped {
				n.down = then
			}
			t.touch(n)
			return
		}
		switch l := n.life; {
		case l.Phase == tree.PhasePaused:
			t.rest(n, then)
		case n.job != nil && l.onSchedule():
			t.end(n, then, renewal{})
		case l.settled() && !l.held() && !l.Away:
		case l.Phase == tree.PhaseStopping && l.Then != tree.PhasePending && l.Then != tree.PhasePaused: // like one that has ended
			t.rejoin(n)
		default:
			t.end(n, then, renewal{})
		}
	})
}
