package supervisor

import (
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// onEvent handles what an agent saw happen to a life. If the child has another life by now, the
// event is stale: this is how duplicates and late or reordered reports end. fit says whether the
// node can run the next life.
func (t *Tree) onEvent(ev tree.ChildEvent, fit bool) error {
	if ev.Type == tree.EventRestarted {
		return t.onRestarted(ev)
	}
	if n := t.outgoing[ev.Path]; n != nil {
		return t.onEventOf(n, ev, fit)
	}
	n, err := t.find(ev.Path)
	if err != nil {
		return err
	}
	return t.onEventOf(n, ev, fit)
}

func (t *Tree) onEventOf(n *node, ev tree.ChildEvent, fit bool) error {
	if !n.worker() || n.life.Epoch != ev.Epoch || !n.life.held() || ev.Restarts < n.life.Alone {
		return tree.ErrStale
	}
	switch ev.Type {
	case tree.EventSpawned:
		return t.onSpawned(n, ev)
	case tree.EventStarted:
		return t.onStarted(n, ev)
	case tree.EventExited, tree.EventCrashed:
		if !n.job.inProgress() || !t.onRunEnd(n, ev) {
			t.onEnd(n, ev, fit)
		}
		return nil
	case tree.EventFenced:
		t.onFenced(n, ev)
		return nil
	case tree.EventAsked:
		if ev.Silent && t.level > 0 {
			return t.onSilent(n, fit)
		}
		return t.onAsked(n, ev, fit)
	}
	return refuse("event", outside(ev.Type))
}

func (t *Tree) onSpawned(n *node, ev tree.ChildEvent) error {
	l := n.life
	prepared := len(n.spec.Program.BeforeStart) > 0 && l.PID == 0 && ev.PID != 0 // the first event was of that hook
	if l.Phase != tree.PhaseStarting || l.Spawned && !prepared {
		return tree.ErrStale
	}
	l.Spawned, l.PID = true, ev.PID
	t.become(n, l)
	return nil
}

func (t *Tree) onStarted(n *node, ev tree.ChildEvent) error {
	l := n.life
	if ev.NewPID && t.level > 0 && l.Phase == tree.PhaseRunning && l.PID != ev.PID {
		l.PID = ev.PID
		t.become(n, l)
		return nil
	}
	if l.Phase != tree.PhaseStarting {
		return tree.ErrStale
	}
	l.Phase, l.Spawned, l.PID = tree.PhaseRunning, true, ev.PID
	t.become(n, l)
	if !t.opens(n, tree.VerdictUp) {
		t.decide(n, tree.VerdictUp, tree.Cause{Kind: tree.CauseConfirmed}, say("runs", num(ev.PID)))
	}
	return nil
}

// onSilent restarts a worker alone and uncharged, since its node gives it another environment. What may
// start only once is left to its liveness check.
func (t *Tree) onSilent(n *node, fit bool) error {
	if n.life.Phase == tree.PhaseStopping || !fit || n.updateBlocked() || t.shut || n.job != nil || n.spec.RestartType == tree.Temporary {
		return tree.ErrStale
	}
	t.renew(n, renewal{stay: true, start: string(tree.CauseUpdate)})
	t.decide(n, tree.VerdictRestart, tree.Cause{Kind: tree.CauseUpdate, Path: n.path}, say("watchdog.silent"))
	return nil
}

// ending is what follows from the end of a child, before its restart window is considered.
type ending struct {
	cause    tree.Cause
	left     bool         // it went into the background
	said     tree.Verdict // exit request or else exit rule; "" if there is none
	finished bool         // the child is finished
	last     bool         // it is not restarted
}

func (n *node) endingOf(ev *tree.ChildEvent) ending {
	normal := ev.Type == tree.EventExited && ev.Reason == tree.ExitNormal
	e := ending{left: ev.Background, cause: tree.Cause{Kind: tree.CauseCrash, Path: n.path, Detail: string(describe(*ev))}}
	if normal {
		e.cause.Kind = tree.CauseExit
	}
	if ev.OOM != "" {
		e.cause.Kind = tree.CauseOOM
	}
	said, why := n.spec.Exits.Rule(ev)
	if e.said = said; said != "" {
		e.cause.Detail = string(say("ruled", text(e.cause.Detail), why))
	}
	e.finished = said == tree.VerdictFinish || said == "" && normal && n.spec.RestartType != tree.Permanent && !ev.Fatal
	e.last = e.finished || said == tree.VerdictFail || n.spec.RestartType == tree.Temporary
	return e
}

// onEnd decides what follows when a child has ended. The first rule that applies counts:
//
//   - The end was ordered: it is no failure (stopped).
//   - The node cannot start the program: another one may (onUnfit).
//   - It is fatal, or the child asked to escalate: the supervisor gives up, whatever is left of
//     the budget.
//   - The child, its exit rules or its restart type say that it is not restarted (conclude).
//   - Its machine was out of memory: it restarts, whatever its window says (restartUncharged).
//   - Otherwise the restart window decides (fail).
func (t *Tree) onEnd(n *node, ev tree.ChildEvent, fit bool) {
	l := n.life
	if t.host == "" { // a tree in one process has no node that could be disconnected
		n.remember(l)
	}
	if l.Phase == tree.PhaseStopping {
		t.stopped(n, ev, fit)
		return
	}
	if ev.Unfit {
		t.onUnfit(n, ev)
		return
	}
	e, calm := n.endingOf(&ev), n.paused() == nil
	if t.nowhere != nil && t.nowhere.Others != "" {
		e.cause.Detail = string(say("unfit.nowhere", text(e.cause.Detail), text(t.nowhere.Others)))
	}
	if !calm && (!e.last || t.revised(n)) {
		t.endPaused(n, ev, e.cause, e.said, !e.last)
		return
	}
	trial := t.updatingIn(n)
	l.Phase = tree.PhasePending // it is over, and what follows is not decided yet
	if !fit {
		l.Last, l.Node = l.Node, ""
	}
	if trial != nil && calm && !e.finished {
		t.become(n, l)
		if t.updateFailed(n, trial, e.cause, ev.Wrote) {
			return
		}
	}
	switch {
	case calm && (ev.Fatal || e.said == tree.VerdictEscalate): // whatever its window says
		t.become(n, l)
		e.cause.Kind = tree.CauseFatal
		t.giveUp(n, e.cause, t.prune(n))
	case e.last:
		t.concludeEnd(n, e)
	case ev.OOM == tree.OOMMachine:
		t.become(n, l)
		t.restartUncharged(n, e.cause, e.said == tree.VerdictMove)
	default:
		t.become(n, l)
		t.fail(n, e.cause, e.said == tree.VerdictMove)
	}
}

// concludeEnd ends a child that is not restarted.
func (t *Tree) concludeEnd(n *node, e ending) {
	if e.said == tree.VerdictFinish || e.said == tree.VerdictFail {
		e.cause.Kind = tree.CauseWord
	}
	switch {
	case e.said == tree.VerdictFinish:
		t.conclude(n, tree.VerdictFinish, e.cause, say("finished.said"))
	case e.said == tree.VerdictFail:
		t.conclude(n, tree.VerdictFail, e.cause, say("failed.said"))
	case e.finished && e.left && t.level > 0:
		t.conclude(n, tree.VerdictFinish, e.cause, say("finished.left", text(n.spec.RestartType)))
	case e.finished:
		t.conclude(n, tree.VerdictFinish, e.cause, say("finished", text(n.spec.RestartType)))
	default:
		t.conclude(n, tree.VerdictFail, e.cause, say("failed.temporary"))
	}
}

// stopped confirms a stop that was ordered, which is no failure (as in OTP). If the node cannot
// run the next life, for example because its lease ran out meanwhile, that life is placed again.
func (t *Tree) stopped(n *node, ev tree.ChildEvent, fit bool) {
	host := n.life.Node
	if !ev.Ordered && !(n.life.Then == tree.PhasePending && n.life.Stay) {
		t.reserve(n, host, false) // the node may answer this end itself
	}
	t.ended(n, !fit)
	t.decideOn(n, host, tree.VerdictStopped, tree.Cause{Kind: tree.CauseOrdered, Detail: string(describe(ev))}, say("stopped"))
}

// onAssign gives a waiting life its node.
func (t *Tree) onAssign(in tree.Assign) error {
	n, err := t.find(in.Path)
	if err != nil {
		return err
	}
	l := n.life
	if !n.worker() || l.Phase != tree.PhasePending || l.Epoch != in.Epoch || n.home != "" && in.Node != n.home {
		return tree.ErrStale
	}
	if in.Node == "" {
		return refuse("no-node", text(in.Path))
	}
	if l.Last != "" && l.Last != in.Node {
		l.Moves++
		l.Crashes = 0
	}
	l.Phase, l.Node, l.Avoid, l.Only = tree.PhaseStarting, in.Node, nil, ""
	t.become(n, l)
	t.decide(n, tree.VerdictPlace, tree.Cause{Kind: tree.CausePlacement, Detail: string(outside(in.Why))}, say("placed"))
	return nil
}

// describe says how a life ended.
func describe(ev tree.ChildEvent) text {
	switch {
	case ev.Detail != "":
		return outside(ev.Detail)
	case ev.Type == tree.EventFenced:
		return say("end.lease")
	case ev.Reason == tree.ExitNormal:
		return say("end.code", "0")
	case ev.Signal != "":
		return say("end.signal", outside(ev.Signal))
	case ev.Reason == tree.ExitTimeout:
		return say("end.late")
	case ev.Type == tree.EventExited:
		return say("end.code", num(ev.Code))
	}
	return say("end.unstarted")
}

// decide records a decision about n as it is now.
func (t *Tree) decide(n *node, v tree.Verdict, c tree.Cause, sentence text) {
	t.decideOn(n, n.life.Node, v, c, sentence)
}

func (t *Tree) decideOn(n *node, host string, v tree.Verdict, c tree.Cause, sentence text) {
	b := n.budget()
	d := tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: v, Epoch: n.life.Epoch, Node: host,
		Cause: c, Before: b, After: b, Sentence: string(sentence),
	}
	if n.life.returning() {
		d.Epoch = n.life.Next
	}
	t.record(n, d)
}

func (t *Tree) record(n *node, d tree.Decision) {
	n.life.Reason = ""
	if t.old() {
		t.wordFirst(n, &d)
	}
	t.addToHistory(n, &d)
	if !t.terse || n == t.root {
		t.out = append(t.out, d)
	}
	t.touch(n)
}

// wordFirst gives a decision the words of level 0, where the life has a copy of them.
func (t *Tree) wordFirst(n *node, d *tree.Decision) {
	worded := *d // Word moves it to the heap, which other levels need not pay for
	t.room = worded.Word(message.First, t.room)
	*d, n.life.Reason = worded, worded.Sentence
}
