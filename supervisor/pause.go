package supervisor

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file is about the pause of a path: a worker, a supervisor or the tree. It lasts from a
// Pause to the Resume. Meanwhile:
//
//   - What runs below the path keeps running. No life starts there, none moves, nothing is
//     charged, and no supervisor there gives up. If a life ends, with its process, node or lease,
//     its child is paused and waits. What is final stays final: a transient child that ended as
//     it should is finished, a temporary one that ended has failed, and so do the exit requests
//     finish and fail count. An exit request to move counts on resume; one to escalate is a mere
//     end. A child that asks to be moved stays.
//   - A start that was ordered and is not confirmed yet continues, since its node may have
//     obeyed. A start that waits for its back-off, its update or a node is called back. Stops
//     that are under way continue; what was to follow them waits.
//   - Group restarts from outside skip the path: its children neither stop nor start with their
//     siblings, and nobody waits for them. What would have come back with the group, such as a
//     finished transient child, starts on resume. A supervisor above that gives up or is stopped
//     ends everything at and below the path too; one above that starts again makes its children
//     start on resume.
//   - Stop, Delete, Reset and another Pause inside are possible. Start, Restart and Move at or
//     below the path are refused, since they start lives; for a supervisor above they leave the
//     path out. Drain leaves what runs there where it is.
//   - An Edit is possible. A child that it changes keeps its former spec while its life lasts, at
//     most until the resume; then it starts with the new spec, even if it had ended for good,
//     before the Edit or after it. New children start on resume too. A child that the Edit
//     removes stops and leaves. A rollout does not update what is paused, and continues on
//     resume.
//   - If a significant child ends for good, its supervisor ends on resume, if that still follows
//     from the child's end then (auto_shutdown). A paused tree does not restart with the trees
//     that it comes after. It is not up for trees that come after it while children of it wait.
//   - on_exhausted: a failed tree whose root is paused does not start again before the resume.
//   - Exclusive lives end and are fenced as always; none follows before the resume (P13). If a
//     node is lost and its lease may still hold, it keeps its exclusive lives, and goes on with
//     them when it is back.
//   - No restarts are delegated to nodes (LocalBudget). A disconnected node hears of the pause
//     late. Until then it may make the restarts that were delegated before. They are charged when
//     it reports them, and reserved if the child has left the node meanwhile. Points 3 and 4 in
//     alone.go still hold: for the log, the end of a paused life is one that it does not answer
//     on the same node.
//
// A Resume starts what should run, with nothing charged and one decision each: on the same node,
// if that still fits, and in start order. If the life of a child ended meanwhile, the siblings
// that the strategy of the supervisor names restart too, once per supervisor, as after the loss
// of a node. A child that an Edit changed starts with its new spec. What runs on a node that is
// being drained leaves it. Pauses inside the path remain.

// resumeCommand returns the command that ends a pause.
func resumeCommand(p *tree.PauseStatus) string {
	if p.Node != "" {
		return "selfware-node resume-node " + p.Node
	}
	return "selfware-node resume " + p.Path
}

// paused returns the pause that applies to n: the nearest one of a path, or else that of its
// node; nil if there is none.
func (n *node) paused() *tree.PauseStatus {
	if p := n.pausedPath(); p != nil {
		return p
	}
	return n.life.Bound
}

func (n *node) pausedPath() *tree.PauseStatus {
	for x := n; x != nil; x = x.parent {
		if x.pause != nil {
			return x.pause
		}
	}
	return nil
}

// refusePaused refuses a command that would start lives where a pause forbids it.
func (n *node) refusePaused() error {
	if p := n.paused(); p != nil {
		return refuse("paused.start", p.Text(), text(resumeCommand(p)))
	}
	return nil
}

func (t *Tree) onPause(in tree.Pause) error {
	n, err := t.member(in.Path)
	if err != nil {
		return err
	}
	if err := t.changeable(in.Why); err != nil {
		return err
	}
	if n.pause != nil {
		return refuse("paused.already", n.pause.Text())
	}
	already := n.paused() != nil
	n.pause = &tree.PauseStatus{Path: n.path, By: in.By, Why: in.Why, Since: t.at.Time}
	cause := tree.Cause{Kind: tree.CauseOperator, Path: n.path, Detail: string(asked(in.By, in.Why))}
	t.decide(n, tree.VerdictPause, cause, say("pauses"))
	n.walk(func(x *node) {
		if t.touch(x); x.worker() && !already {
			t.suspend(x, cause)
		}
	})
	return nil
}

// suspend calls back what x was about to start. A start that its node may have obeyed already
// continues.
func (t *Tree) suspend(x *node, cause tree.Cause) {
	switch l := x.life; {
	case l.Phase == tree.PhasePending, l.Phase == tree.PhaseStarting && !l.Released:
		t.waitForResume(x, l.Owed)
	case l.Phase == tree.PhaseStarting && !l.Spawned && l.NotBefore > t.at.Time:
		t.end(x, tree.PhasePaused, renewal{})
	case l.returning():
		t.redirect(x, tree.PhasePaused, renewal{stay: l.Stay, only: l.Only, avoid: l.Avoid, start: l.Start})
	default:
		return
	}
	t.decide(x, tree.VerdictWait, cause, say("suspended"))
}

// waitForResume makes n, which has no process, wait for the resume. owed says that its last life
// ended during the pause; then its group restarts with it.
func (t *Tree) waitForResume(n *node, owed bool) {
	t.rest(n, tree.PhasePaused)
	l := n.life
	l.Owed = owed
	t.become(n, l)
}

// endPaused handles the end of a life during a pause, if another life must follow: later, and
// nothing is charged. The node may not know of the pause and may answer the end itself, so the
// delegated restarts are reserved. If owed is false, the child had ended for good, and the next
// life is only due to a new spec.
func (t *Tree) endPaused(n *node, ev tree.ChildEvent, cause tree.Cause, said tree.Verdict, owed bool) {
	host := n.life.Node
	if owed && !ev.Ordered {
		t.reserve(n, host, false)
	}
	if l := n.life; said == tree.VerdictMove {
		l.Avoid = []string{host}
		t.become(n, l)
	}
	t.resumeLater(n, host, owed, cause, say("ended-on"))
}

// resumeLater makes n, whose life is over, wait for the resume, and records why.
func (t *Tree) resumeLater(n *node, host string, owed bool, cause tree.Cause, what text) {
	t.waitForResume(n, owed)
	t.decideOn(n, host, tree.VerdictWait, cause, say("awaits-resume", what, n.paused().Text()))
}

// lostPaused handles the loss of a paused life, with its node or its lease.
func (t *Tree) lostPaused(n *node, cause tree.Cause) {
	if n.job != nil {
		t.runLost(n, cause)
		return
	}
	host, owed := n.life.Node, n.spec.RestartType != tree.Temporary
	if owed || t.revised(n) {
		t.resumeLater(n, host, owed, cause, say("lost"))
		return
	}
	t.rest(n, tree.PhaseFailed)
	t.decideOn(n, host, tree.VerdictFail, cause, say("lost.temporary"))
}

// postpone delays a start until the resume. An operator asked for it, or a supervisor above that
// starts.
func (t *Tree) postpone(n *node, cause tree.Cause) {
	switch l := n.life; {
	case n.job != nil:
		t.startJob(n, cause)
		return
	case l.Phase == tree.PhasePaused, l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused:
		return
	case l.Phase == tree.PhaseStopping:
		t.end(n, tree.PhasePaused, renewal{})
	default:
		t.waitForResume(n, false)
	}
	t.decide(n, tree.VerdictWait, cause, say("postponed", n.paused().Text()))
}

// skipPaused is what a group restart, or a supervisor above that starts again, does to a paused
// y: what runs keeps running, and what would come back with the others starts on resume.
func (t *Tree) skipPaused(y *node, fresh bool, cause tree.Cause) {
	stays := (y.spec.RestartType == tree.Temporary || y.gaveUp()) && !fresh
	switch {
	case y.worker():
		l := y.life
		over := l.Phase
		if over == tree.PhaseStopping {
			over = l.Then
		}
		if !stays && (over == tree.PhaseFinished || over == tree.PhaseFailed && fresh) {
			t.postpone(y, cause)
		}
	case y.down != "" && y.down != tree.PhaseStopped && !stays:
		y.down = ""
		t.touch(y)
		for _, c := range y.children {
			t.skipPaused(c, true, cause)
		}
	}
	t.rejoin(y)
}

// keepFormer lets a paused child that an Edit changed keep its former spec until the resume. A
// child without a process gets the new spec at once, and starts on resume even if it had ended
// for good.
func (t *Tree) keepFormer(n *node, was former, cause tree.Cause) {
	if !n.life.lasts() {
		t.postpone(n, cause)
		return
	}
	n.hold(was)
	n.watch = nil // if it was being updated by a rollout, it needs another update
	t.decide(n, tree.VerdictWait, cause, say("keeps.paused", n.paused().Text()))
}

// governed reports whether a rollout decides when n is updated.
func (t *Tree) governed(n *node) bool {
	return t.rollout.active() && n.parent != nil && t.rollout.governor(n) != nil
}

// revised reports whether n has its former spec because of a pause.
func (t *Tree) revised(n *node) bool { return n.next != nil && n.parent != nil && !t.governed(n) }

// catchUp gives n the new spec that it was to get on resume, or when its life ends. It reports
// whether there was one, and whether n's node fits the new spec too.
func (t *Tree) catchUp(n *node) (changed, fits bool) {
	if !t.revised(n) {
		return false, true
	}
	fits = samePlace(n.spec, n.next)
	n.spec, n.exclusive, n.next = n.next, n.parent.exclusive || n.next.Exclusive, nil
	t.touch(n)
	return true, fits
}

func (t *Tree) onResume(in tree.Resume) error {
	n, err := t.member(in.Path)
	if err != nil {
		return err
	}
	if err := t.changeable(in.Why); err != nil {
		return err
	}
	p := n.paused()
	switch {
	case p == nil:
		return refuse("paused.not", text(n.path))
	case n.pause == nil:
		return refuse("paused.above", p.Text())
	}
	n.pause = nil
	cause := tree.Cause{Kind: tree.CauseResume, Path: n.path, Detail: string(asked(in.By, in.Why))}
	t.decide(n, tree.VerdictResume, cause, t.resumeSentence(n, p))
	n.walk(func(x *node) { t.touch(x) })
	t.wake(n.workers(), cause, in.Draining)
	return nil
}

func (t *Tree) resumeSentence(n *node, was *tree.PauseStatus) text {
	after := span(t.at.Time - was.Since)
	if p := n.paused(); p != nil {
		return say("resumes", after, p.Text())
	}
	var still []string
	n.walk(func(x *node) {
		if x.pause != nil {
			still = append(still, x.path)
		}
	})
	return say("resumes", after, "", text(strings.Join(still, ", ")))
}

// waking is a Resume that is being carried out.
type waking struct {
	t        *Tree
	cause    tree.Cause
	resumed  map[*node]bool // workers to which no pause applies any more
	draining []string
}

// wake starts those of the workers that waited for the pause to end, unless another pause applies
// to them.
func (t *Tree) wake(workers []*node, cause tree.Cause, draining []string) {
	w := waking{t: t, cause: cause, resumed: make(map[*node]bool), draining: draining}
	workers = slices.DeleteFunc(workers, func(n *node) bool { return n.paused() != nil })
	for _, n := range workers {
		w.resumed[n] = true
		if n.life.lasts() {
			t.unbegun = false // otherwise followOn would skip the tree again
		}
	}
	w.wake(workers)
}

func (w *waking) wake(workers []*node) {
	t := w.t
	for _, n := range workers {
		w.endSupervisor(n)
	}
	var owed, rest, ending []*node
	for _, n := range workers {
		changed, fits := t.catchUp(n)
		switch l := n.life; {
		case changed:
			t.renew(n, renewal{stay: fits, start: string(tree.CauseUpdate)})
			t.decide(n, tree.VerdictRestart, w.cause, say("changed.paused"))
		case l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused:
			ending = append(ending, n)
		case l.Phase == tree.PhasePaused && l.Owed:
			owed = append(owed, n)
		case l.Phase == tree.PhasePaused:
			rest = append(rest, n)
		}
	}
	w.groups(owed)
	for _, n := range ending {
		if l := n.life; l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused { // no group has restarted it
			t.redirect(n, tree.PhasePending, renewal{stay: l.Stay, only: l.Only, avoid: l.Avoid, start: string(tree.CauseResume)})
			t.decide(n, tree.VerdictStart, w.cause, say("starts.resumed"))
		}
	}
	for _, n := range rest {
		w.start(n)
	}
	for _, host := range w.draining {
		w.leave(host)
	}
}

// endSupervisor ends n's supervisor if it would have ended with n without the pause.
func (w *waking) endSupervisor(n *node) {
	if !n.life.Unheeded {
		return
	}
	l := n.life
	l.Unheeded = false
	w.t.become(n, l)
	if n.parent.down == "" && n.shutsParent() {
		w.t.shutParent(n, w.cause, say("ended.paused"))
	}
}

// start starts a child that waits, unless a group has restarted it already.
func (w *waking) start(n *node) {
	if l := n.life; l.Phase == tree.PhasePaused {
		w.t.renew(n, renewal{only: l.Only, avoid: l.Avoid, start: string(tree.CauseResume)})
		w.t.decide(n, tree.VerdictStart, w.cause, say("starts.resumed"))
	}
}

// groups starts the children whose life ended during the pause, by the strategy of each
// supervisor and once per supervisor, as after the loss of a node.
func (w *waking) groups(owed []*node) {
	among, of := make(map[*node]bool), make(map[*node][]*node)
	for _, n := range owed {
		among[n] = true
		of[n.parent] = append(of[n.parent], n)
	}
	for _, s := range slices.SortedFunc(maps.Keys(of), byOrd) {
		members := of[s]
		cause := tree.Cause{Kind: tree.CauseGroup, Path: members[0].path}
		if s.strategy.Ordered() {
			members = group(s, members[0].pos)
		}
		for _, y := range members {
			switch {
			case among[y]:
				w.start(y)
			case !w.t.renewed(y):
				w.t.restartInGroup(y, false, renewal{stay: true, start: string(tree.CauseGroup)}, cause)
			}
		}
	}
}

// leave moves away what the pause kept on a node that is being drained.
func (w *waking) leave(host string) {
	t, r := w.t, renewal{start: string(tree.CauseDrain)}
	var leaving []*node
	for _, n := range t.livesOn(host) {
		switch l := n.life; {
		case !w.resumed[n]:
		case l.Phase == tree.PhaseStopping:
			l.Stay = false
			t.become(n, l)
		case t.renewed(n):
			t.renew(n, r)
		default:
			leaving = append(leaving, n)
		}
	}
	t.restartDisplaced(leaving, r, tree.Cause{Kind: tree.CauseDrain, Path: host, Detail: string(say("draining"))})
}
