package core

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// fact is an end of a life, or an operator's start or stop, as it happened.
type fact struct {
	path          string
	start, stop   bool
	normal, fatal bool
	at            time.Duration
}

// chronicle is OTP's rule for whole trees in the simplest form. It only stores facts, and
// computes what follows from the newest by going through all of them from the first. No charge is
// ever dropped; for a restarted supervisor, only later ones count.
type chronicle struct {
	spec  tree.Spec
	facts []fact
}

// told is where a telling has come to.
type told struct {
	*chronicle
	is      map[string]tree.Phase // of workers: PhaseRunning if it runs or is about to
	down    map[string]tree.Phase // of supervisors that do not run
	charges map[string][]time.Duration
	from    map[string]int // how many charges of an account lie before its present life
	failed  bool
	now     time.Duration
	said    map[string]tree.Verdict // of the newest fact
	refused bool
}

// tell gives what all facts lead to, and the verdicts on the newest.
func (c *chronicle) tell() *told {
	t := &told{
		chronicle: c, is: make(map[string]tree.Phase), down: make(map[string]tree.Phase),
		charges: make(map[string][]time.Duration), from: make(map[string]int),
	}
	eachChild(&c.spec, func(path string, x *tree.ChildSpec) {
		if x.Program != nil {
			t.is[path] = tree.PhaseRunning
		}
	})
	for _, f := range c.facts {
		t.said, t.now, t.refused = make(map[string]tree.Verdict), f.at, false
		switch {
		case f.stop:
			t.stop(f.path)
		case f.start:
			t.start(f.path)
		default:
			t.end(f)
		}
	}
	return t
}

// eachChild calls f with every child, in start order.
func eachChild(s *tree.Spec, f func(path string, x *tree.ChildSpec)) {
	var visit func(parent string, children []tree.ChildSpec)
	visit = func(parent string, children []tree.ChildSpec) {
		for i := range children {
			f(parent+"/"+children[i].ID, &children[i])
			visit(parent+"/"+children[i].ID, children[i].Children)
		}
	}
	visit(s.Name, s.Children)
}

// at and below a path.
func (t *told) below(top string, f func(path string, x *tree.ChildSpec)) {
	eachChild(&t.spec, func(path string, x *tree.ChildSpec) {
		if underPath(path, top) {
			f(path, x)
		}
	})
}

func (t *told) child(path string) *tree.ChildSpec {
	c, _ := childAt(t.spec, path)
	return c
}

func above(path string) string { return path[:strings.LastIndexByte(path, '/')] }

// supervisor gives the strategy, policy and children of one, the root included.
func (t *told) supervisor(path string) (tree.Strategy, tree.RestartPolicy, []tree.ChildSpec) {
	if path == t.spec.Name {
		return t.spec.Strategy, t.spec.RestartPolicy, t.spec.Children
	}
	x := t.child(path)
	return x.Supervisor.Strategy, x.Supervisor.RestartPolicy, x.Children
}

func (t *told) end(f fact) {
	x := t.child(f.path)
	switch {
	case f.fatal:
		t.said[f.path], t.is[f.path] = tree.VerdictEscalate, tree.PhaseFailed
		t.giveUp(above(f.path))
	case f.normal && x.RestartType != tree.Permanent:
		t.said[f.path], t.is[f.path] = tree.VerdictFinish, tree.PhaseFinished
	case x.RestartType == tree.Temporary:
		t.said[f.path], t.is[f.path] = tree.VerdictFail, tree.PhaseFailed
	default:
		t.fail(f.path)
	}
}

// account is what the failures of a child are charged to.
func (t *told) account(path string) string {
	if _, p, _ := t.supervisor(above(path)); p.Shared() {
		return above(path) + "/*"
	}
	return path
}

func (t *told) fail(path string) {
	_, p, _ := t.supervisor(above(path))
	x, account := t.child(path), t.account(path)
	budget, used := p.MaxRestarts, 0
	if x.MaxRestarts != nil {
		budget = *x.MaxRestarts
	}
	for _, at := range t.charges[account][t.from[account]:] {
		if t.now-at <= p.MaxSeconds {
			used++
		}
	}
	switch {
	case used+1 <= budget:
	case x.OnExhausted != nil:
		t.exhausted(path)
		return
	default:
		if t.said[path] = tree.VerdictEscalate; x.Program != nil {
			t.is[path] = tree.PhaseFailed
		}
		t.giveUp(above(path))
		return
	}
	t.charges[account] = append(t.charges[account], t.now)
	t.said[path] = tree.VerdictRestart
	t.group(path)
}

// exhausted: the child cannot be kept running, and has a rule for that.
func (t *told) exhausted(path string) {
	x := t.child(path)
	switch {
	case x.OnExhausted.RetryAfter > 0:
		t.said[path] = tree.VerdictRestart
		t.group(path)
		return
	case x.Program != nil:
		t.is[path] = tree.PhaseFailed
	default:
		t.allEnd(path, tree.PhaseFailed)
	}
	t.said[path] = tree.VerdictFail
}

func (t *told) giveUp(s string) {
	switch {
	case s == t.spec.Name:
		t.failed = true
		t.allEnd(s, tree.PhaseFailed)
		t.said[s] = tree.VerdictFail
	case t.child(s).OnExhausted != nil:
		t.exhausted(s)
	case t.child(s).RestartType != tree.Permanent:
		t.allEnd(s, tree.PhaseFailed)
		t.said[s] = tree.VerdictFail
	default:
		t.fail(s)
	}
}

// allEnd: what runs ends, and what an operator stopped stays stopped.
func (t *told) allEnd(top string, how tree.Phase) {
	if top == t.spec.Name {
		t.down[top] = how
	}
	t.below(top, func(path string, x *tree.ChildSpec) {
		switch {
		case x.Program != nil && t.is[path] == tree.PhaseRunning:
			t.is[path] = how
		case x.Supervisor != nil && t.down[path] != tree.PhaseStopped:
			t.down[path] = how
		}
	})
}

// group restarts a child, and those siblings that its supervisor's strategy names.
func (t *told) group(path string) {
	strategy, _, children := t.supervisor(above(path))
	past := false
	for i := range children {
		y := &children[i]
		sibling := above(path) + "/" + y.ID
		switch past = past || sibling == path; {
		case sibling == path && y.Program != nil:
			t.is[path] = tree.PhaseRunning
		case sibling == path:
			t.anew(path)
		case strategy == tree.OneForAll, strategy == tree.RestForOne && past:
			t.shares(sibling, y)
		}
	}
}

// shares: y shares the fate of a sibling that restarts.
func (t *told) shares(path string, y *tree.ChildSpec) {
	temporary := y.RestartType == tree.Temporary
	switch {
	case t.is[path] == tree.PhaseStopped, t.down[path] == tree.PhaseStopped:
	case t.is[path] == tree.PhaseFailed, t.down[path] == tree.PhaseFailed && y.OnExhausted != nil && y.OnExhausted.RetryAfter == 0:
	case y.Program != nil && !temporary:
		t.is[path], t.said[path] = tree.PhaseRunning, tree.VerdictRestart
	case y.Program != nil:
		if t.is[path] == tree.PhaseRunning {
			t.is[path], t.said[path] = tree.PhaseFinished, tree.VerdictStop
		}
	case !temporary:
		t.anew(path)
	case t.down[path] == "":
		t.allEnd(path, tree.PhaseFinished)
		t.said[path] = tree.VerdictFail
	}
}

// anew starts a supervisor as if it had never run, except for what an operator stopped.
func (t *told) anew(s string) {
	delete(t.down, s)
	t.forget(s + "/*")
	_, _, children := t.supervisor(s)
	for i := range children {
		path := s + "/" + children[i].ID
		t.forget(path)
		t.forget(path + "/*")
		switch {
		case t.is[path] == tree.PhaseStopped, t.down[path] == tree.PhaseStopped:
		case children[i].Program != nil:
			t.is[path], t.said[path] = tree.PhaseRunning, tree.VerdictRestart
		default:
			t.anew(path)
		}
	}
}

func (t *told) forget(account string) { t.from[account] = len(t.charges[account]) }

func (t *told) stop(top string) {
	if top == t.spec.Name {
		t.failed, t.down[top] = false, tree.PhaseStopped
	}
	t.below(top, func(path string, x *tree.ChildSpec) {
		switch {
		case x.Supervisor != nil:
			t.down[path] = tree.PhaseStopped
		case t.is[path] != tree.PhaseStopped:
			t.is[path], t.said[path] = tree.PhaseStopped, tree.VerdictStop
		}
	})
}

// start starts what does not run. A supervisor that does not run begins as new, and then
// all below it does; in one that runs, what finished stays finished.
func (t *told) start(top string) {
	for s := top; s != t.spec.Name; {
		if s = above(s); t.down[s] != "" {
			t.refused = true
			return
		}
	}
	if top == t.spec.Name {
		t.failed = false
	}
	t.startAt(top, false, true)
}

func (t *told) startAt(path string, asNew, named bool) {
	if x := t.child(path); x != nil && x.Program != nil {
		if asNew {
			t.forget(path)
		}
		if p := t.is[path]; p != tree.PhaseRunning && (named || asNew || p != tree.PhaseFinished) {
			t.is[path], t.said[path] = tree.PhaseRunning, tree.VerdictStart
		}
		return
	}
	if t.down[path] != "" {
		delete(t.down, path)
		t.forget(path)
		t.forget(path + "/*")
		asNew = true
	}
	_, _, children := t.supervisor(path)
	for i := range children {
		t.startAt(path+"/"+children[i].ID, asNew, false)
	}
}

// TestNestedReference compares the verdicts of whole trees, and who runs afterwards, with
// what the chronicle of every event says.
func TestNestedReference(t *testing.T) {
	exits := reach.NewCounter(t, "exits")
	reach.Check(t, func(rt *rapid.T) {
		spec := drawPlain(rt)
		w, c := newWalk(rt, spec), &chronicle{spec: spec}
		for range rapid.IntRange(1, 80).Draw(rt, "steps") {
			switch rapid.IntRange(0, 7).Draw(rt, "do") {
			case 0:
				w.now += timeSteps.Draw(rt, "pause")
			case 1, 2, 3:
				w.obey(allNodes)
			default:
				w.happen(rt, c)
			}
		}
		for _, f := range c.facts {
			exits.CountIf(!f.start && !f.stop)
		}
	}, exits)
}

// drawPlain draws a tree of up to 12 children, 4 levels deep, without what would make a
// child more than its restart type.
func drawPlain(rt *rapid.T) tree.Spec {
	spec := drawSpec(rt)
	spec.Update, spec.AutoShutdown = nil, ""
	eachChild(&spec, func(_ string, x *tree.ChildSpec) {
		x.MoveAfter, x.Exits, x.Update, x.Replicas, x.Pool, x.Significant, x.EachNode = 0, nil, nil, 0, nil, false, false
		if x.Supervisor != nil {
			x.Supervisor.Update, x.Supervisor.AutoShutdown = nil, ""
		}
	})
	return spec
}

// happen lets a life end, or an operator say something, and compares.
func (w *walk) happen(rt *rapid.T, c *chronicle) {
	w.Helper()
	paths := []string{c.spec.Name}
	eachChild(&c.spec, func(path string, _ *tree.ChildSpec) { paths = append(paths, path) })
	f := fact{path: rapid.SampledFrom(paths).Draw(rt, "path"), at: w.now}
	n := w.tree.nodes.byPath[f.path]
	var in tree.Input
	switch do := rapid.IntRange(0, 9).Draw(rt, "what"); {
	case do == 0:
		f.stop, in = true, tree.Stop{Path: f.path, By: "ann"}
	case do <= 2 || w.tree.nodes.failed:
		f.start, in = true, tree.Start{Path: f.path, By: "ann"}
	case !n.isWorker() || !n.life.mayHaveProcess() || n.life.Phase == tree.PhaseStopping:
		return
	default:
		f.normal, f.fatal = do == 3, do == 4
		ev := tree.ChildEvent{Path: f.path, Epoch: n.life.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1, Fatal: f.fatal}
		if f.normal {
			ev.Reason, ev.Code = tree.ExitNormal, 0
		}
		in = ev
	}
	c.facts = append(c.facts, f)
	want := c.tell()
	ds, err := w.step(in)
	if want.refused != errors.Is(err, tree.ErrRefused) || !want.refused && err != nil {
		rt.Fatalf("%+v: %v, by the chronicle it is refused: %v", in, err, want.refused)
	}
	got := make(map[string]tree.Verdict)
	for _, d := range ds {
		got[d.Path] = d.Verdict
	}
	if want.refused {
		c.facts = c.facts[:len(c.facts)-1]
		return
	}
	if !maps.Equal(got, want.said) {
		rt.Fatalf("%+v at %v: %v, by the chronicle %v", in, w.now, got, want.said)
	}
	w.runsAs(want)
}

// runsAs: each child is where the chronicle says.
func (w *walk) runsAs(want *told) {
	w.Helper()
	if w.tree.nodes.failed != want.failed {
		w.Fatalf("the tree has failed: %v, by the chronicle: %v", w.tree.nodes.failed, want.failed)
	}
	eachChild(&want.spec, func(path string, x *tree.ChildSpec) {
		n := w.tree.nodes.byPath[path]
		is := n.life.Phase
		switch {
		case x.Supervisor != nil:
			if n.down != want.down[path] {
				w.Fatalf("supervisor %s is %q, by the chronicle %q", path, n.down, want.down[path])
			}
			return
		case is == tree.PhaseStopping && n.life.Then != tree.PhasePending:
			is = n.life.Then
		case is == tree.PhaseStopping || is == tree.PhasePending || is == tree.PhaseStarting:
			is = tree.PhaseRunning
		}
		if is != want.is[path] {
			w.Fatalf("%s is %s, by the chronicle %s", path, is, want.is[path])
		}
	})
}
