package supervisor

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
)

// member returns a child that an operator may name. Children that are leaving are refused.
func (t *Tree) member(path string) (*node, error) {
	n, err := t.find(path)
	if err == nil && n.parent == nil && n != t.root {
		return nil, refuse("leaving", text(path))
	}
	return n, err
}

// standing is member, where every supervisor above runs.
func (t *Tree) standing(path string) (*node, error) {
	n, err := t.member(path)
	if err != nil {
		return nil, err
	}
	if t.deleting {
		return nil, refuse("deleting", text(t.spec.Name))
	}
	for s := n.parent; s != nil; s = s.parent {
		if s.down != "" {
			return nil, refuse("supervisor-down", text(s.path), text(s.down))
		}
	}
	return n, nil
}

// startable is standing, where nothing is paused.
func (t *Tree) startable(path string) (*node, error) {
	n, err := t.standing(path)
	if err == nil {
		err = n.refusePaused()
	}
	return n, err
}

// onStart starts what does not run. A supervisor that had failed or was stopped starts as new,
// with empty windows. In one that runs, the stopped children start.
func (t *Tree) onStart(in tree.Start) error {
	n, err := t.startable(in.Path)
	if err != nil {
		return err
	}
	cause := startCause(in.By)
	switch {
	case cause.Kind == tree.CauseRetry && (n.parent != nil || !t.failed):
		return tree.ErrStale // somebody has started or stopped the tree since
	case n.worker():
		t.startWorker(n, cause)
		return nil
	case n.parent == nil:
		t.failed = false
	}
	t.startAll(n, false, cause)
	return nil
}

// startAll starts what does not run at and below n. asNew says that a supervisor above starts as
// new. A retry does not start what an operator stopped.
func (t *Tree) startAll(n *node, asNew bool, cause tree.Cause) {
	if cause.Kind == tree.CauseRetry && (n.down == tree.PhaseStopped || n.worker() && n.life.stopped()) {
		t.rejoin(n)
		return
	}
	if n.worker() {
		if asNew {
			n.forget()
			t.outdate(n)
		}
		phase := n.life.Phase
		if phase == tree.PhaseStopping { // the phase that it will have: what is finished then is not started now
			phase = n.life.Then
		}
		if asNew || phase == tree.PhaseStopped || phase == tree.PhaseFailed {
			t.startWorker(n, cause)
		}
		return
	}
	if n.down != "" {
		n.forget()
		n.down, asNew = "", true
	}
	if asNew || cause.Kind == tree.CauseInitial {
		n.born = t.epoch
		t.unblockAll()
	}
	t.touch(n)
	for _, c := range n.children {
		t.startAll(c, asNew, cause)
	}
}

func startCause(by string) tree.Cause {
	switch by {
	case "":
		return tree.Cause{Kind: tree.CauseInitial}
	case tree.RetryBy:
		return tree.Cause{Kind: tree.CauseRetry, Detail: string(say("retry"))}
	}
	return askedBy(by)
}

func (t *Tree) startWorker(n *node, cause tree.Cause) {
	switch l := n.life; {
	case n.job != nil:
		t.startJob(n, cause)
		return
	case l.Phase == tree.PhasePending, l.Phase == tree.PhaseStarting, l.Phase == tree.PhaseRunning, l.returning():
		return // it runs, or is about to
	}
	if n.paused() != nil {
		t.postpone(n, cause)
		return
	}
	t.renew(n, renewal{stay: true, start: string(cause.Kind)})
	if cause.Kind != tree.CauseInitial || !t.opens(n, tree.VerdictStart) {
		t.decide(n, tree.VerdictStart, cause, say("starts"))
	}
}

// onStop ends every life at and below the path. They stay stopped until a Start.
func (t *Tree) onStop(in tree.Stop) error {
	n, err := t.member(in.Path)
	if err != nil {
		return err
	}
	if t.deleting {
		return refuse("deleting", text(t.spec.Name))
	}
	if n.parent == nil {
		t.failed = false
	}
	t.stopAll(n, askedBy(in.By))
	return nil
}

func (t *Tree) stopAll(n *node, cause tree.Cause) {
	n.walk(func(x *node) {
		if !x.worker() {
			x.down = tree.PhaseStopped
			t.touch(x)
			return
		}
		if x.life.Phase == tree.PhaseStopped || x.life.Phase == tree.PhaseStopping && x.life.Then == tree.PhaseStopped {
			return
		}
		if x.life.returning() || x.life.Phase == tree.PhaseStopping && x.life.Then == tree.PhasePaused {
			t.redirect(x, tree.PhaseStopped, renewal{})
		} else {
			t.end(x, tree.PhaseStopped, renewal{})
		}
		t.decide(x, tree.VerdictStop, cause, say("stops"))
	})
}

// onDelete stops the tree for good.
func (t *Tree) onDelete(in tree.Delete) error {
	t.failed, t.deleting = false, true
	t.stopAll(t.root, askedBy(in.By))
	return nil
}

// onRestart restarts a worker alone (restart_child in OTP), or everything below a supervisor; with
// Group, also their siblings, by the strategy. Nothing is charged.
func (t *Tree) onRestart(in tree.Restart) error {
	n, err := t.startable(in.Path)
	if err != nil {
		return err
	}
	cause := tree.Cause{Kind: tree.CauseOperator, Path: in.Path, Detail: string(outside(in.By))}
	switch {
	case n.life.Phase == tree.PhaseScheduled:
		return refuse("job.idle", text(n.path))
	case n.job.inProgress() && !n.life.held():
		t.stopRun(n, tree.RunCancelled, cause)
	case n.job != nil:
		t.restartJob(n, renewal{stay: true, start: string(tree.CauseOperator)}, cause)
	case n.down != "" || n.worker() && !n.life.held() && n.life.settled():
		err = t.onStart(tree.Start{Path: in.Path, By: in.By})
	case n.worker():
		if !n.life.returning() { // otherwise it already restarts, and its group waits for it
			t.renew(n, renewal{stay: true, start: string(tree.CauseOperator)})
		}
		t.decide(n, tree.VerdictRestart, cause, say("restarts"))
	default:
		t.restartSupervisor(n, renewal{stay: true, start: string(tree.CauseOperator)}, cause)
	}
	if err == nil && in.Group {
		t.restartSiblings(n)
	}
	return err
}

// restartSiblings restarts those that a crash of n would restart with it.
func (t *Tree) restartSiblings(n *node) {
	for _, y := range n.siblings() {
		t.restartInGroup(y, false, renewal{stay: true, start: string(tree.CauseGroup)}, tree.Cause{Kind: tree.CauseGroup, Path: n.path})
	}
}

// siblings returns those that restart with n, by the strategy of its supervisor.
func (n *node) siblings() []*node {
	if n.parent == nil || n.job != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(group(n.parent, n.pos)), func(y *node) bool { return y == n })
}

// Siblings lists the siblings that a crash of a child would restart with it now.
func (t *Tree) Siblings(path string) (paths []string) {
	n := t.byPath[path]
	if n == nil {
		return nil
	}
	for _, y := range n.siblings() {
		if y.goesOn() && y.spec.RestartType != tree.Temporary && y.paused() == nil {
			paths = append(paths, y.path)
		}
	}
	return paths
}

// onMove moves a worker, or every worker below a supervisor, to another node.
func (t *Tree) onMove(in tree.Move) error {
	n, err := t.standing(in.Path)
	if err != nil {
		return err
	}
	if n.pausedPath() != nil { // a paused node may be left
		return n.refusePaused()
	}
	if n.home != "" || n.spec != nil && n.spec.EachNode {
		return refuse("move.each", text(in.Path))
	}
	if n.job != nil {
		return refuse("job.move", text(in.Path))
	}
	all := n.workers()
	if !slices.ContainsFunc(all, func(x *node) bool { return x.movable(in.To) }) {
		return refuse("move.none", text(in.Path))
	}
	for _, x := range all {
		if x.movable(in.To) {
			t.move(x, in.To, askedBy(in.By))
		}
	}
	if in.Group {
		t.restartSiblings(n)
	}
	return nil
}

// movable reports whether a worker can be moved to a node; "" is any node but its own.
func (n *node) movable(to string) bool {
	return n.home == "" && n.job == nil && !n.life.atRest() && n.pausedPath() == nil && !(to != "" && n.life.Node == to)
}

// move moves a worker to a node; "" is any node but its own.
func (t *Tree) move(n *node, to string, cause tree.Cause) {
	r := renewal{start: "move", only: to}
	if to == "" { // anywhere but here; not nil, which would keep an earlier To
		r.avoid = slices.DeleteFunc([]string{cmp.Or(n.life.Node, n.life.Last)}, func(s string) bool { return s == "" })
	}
	if n.life.returning() {
		t.redirect(n, tree.PhasePending, r)
	} else {
		t.renew(n, r)
	}
	t.decide(n, tree.VerdictMove, cause, say("moves"))
}
