package core

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// drawSignificance makes children of some supervisors significant, wherever that is
// allowed.
func drawSignificance(rt *rapid.T, children []tree.ChildSpec) tree.AutoShutdown {
	auto := rapid.SampledFrom([]tree.AutoShutdown{"", tree.AutoNever, tree.AutoAny, tree.AutoAll}).Draw(rt, "auto_shutdown")
	for i := range children {
		c := &children[i]
		if auto.Shuts() && c.RestartType != tree.Permanent && !c.Many() {
			c.Significant = rapid.IntRange(0, 2).Draw(rt, "significant") > 0
		}
		if c.Supervisor != nil {
			c.Supervisor.AutoShutdown = drawSignificance(rt, c.Children)
		}
	}
	return auto
}

// significantEnds lets children come up, and then one of the significant ones that run
// end as it should.
func (w *walk) significantEnds(rt *rapid.T) {
	for range rapid.IntRange(0, 12).Draw(rt, "first") {
		w.obey(allNodes)
		w.checkGroups()
	}
	var ends []tree.Input
	w.tree.nodes.root.walk(func(n *node) {
		if l := n.life; n.isWorker() && n.spec.Significant && l.Phase == tree.PhaseRunning {
			ends = append(ends, tree.ChildEvent{Path: n.path, Epoch: l.Epoch, Type: tree.EventExited, Reason: tree.ExitNormal, Restarts: l.Alone})
		}
	})
	if len(ends) > 0 {
		_ = w.try(rapid.SampledFrom(ends).Draw(rt, "ends"))
	}
}

// standing tells for every child, in the plainest words, whether it runs or is due.
func standing(t *Tree) map[string]bool {
	all := make(map[string]bool)
	for path, n := range t.nodes.byPath {
		switch l := n.life; {
		case !n.isWorker():
			all[path] = n.down == ""
		case l.Phase == tree.PhaseStopping:
			all[path] = l.Then == tree.PhasePending || l.Then == tree.PhasePaused
		default:
			all[path] = slices.Contains([]tree.Phase{tree.PhasePending, tree.PhaseStarting, tree.PhaseRunning, tree.PhasePaused}, l.Phase)
		}
	}
	return all
}

// checkShutdowns: a significant child that ended by itself ended its supervisor, if that
// one's auto_shutdown says so, and nothing else did; below a pause, of its node too, none did
// before the resume. before is who stood then.
func (r *rig) checkShutdowns(ds []tree.Decision, before map[string]bool, paused calm) {
	r.Helper()
	for _, d := range ds {
		itself := slices.Contains([]tree.CauseKind{tree.CauseExit, tree.CauseCrash, tree.CauseWord, tree.CauseEscalation, tree.CauseShutdown, tree.CauseResume}, d.Cause.Kind)
		n := r.tree.nodes.byPath[d.Path]
		switch over := d.Verdict == tree.VerdictFinish || d.Verdict == tree.VerdictFail; {
		case n == nil || n.parent == nil:
		case d.Verdict == tree.VerdictShutdown && !(itself && means(n, before)):
			r.Fatalf("%s ended its supervisor: %+v", d.Path, d)
		case d.Verdict == tree.VerdictShutdown && paused.has(d.Path) && d.Cause.Kind != tree.CauseResume:
			r.Fatalf("%s was paused, and ended its supervisor: %+v", d.Path, d)
		case d.Verdict == tree.VerdictShutdown:
			r.checkShut(n.parent)
		case over && itself && means(n, before) && !paused.has(d.Path): // below a pause nothing ends with it
			r.Fatalf("%s is over and did not end its supervisor: %+v", d.Path, d)
		}
	}
	for _, n := range r.tree.nodes.byPath {
		for s := n.parent; s != nil; s = s.parent {
			if s.down != "" && n.isWorker() && !n.life.isAtRest() {
				r.Fatalf("%s is %s, and %s is %s", n.path, n.life.Phase, s.path, s.down)
			}
		}
	}
}

// means tells whether the end of n, by itself and for good, is that of its supervisor.
func means(n *node, before map[string]bool) bool {
	if !n.spec.Significant {
		return false
	}
	for _, other := range n.parent.children {
		if other != n && other.spec.Significant && n.parent.autoShutdown == tree.AutoAll && before[other.path] {
			return false
		}
	}
	return n.parent.autoShutdown == tree.AutoAny || n.parent.autoShutdown == tree.AutoAll
}

// checkShut: s has ended or restarted in this step. Nothing of it simply continues, except for
// what is paused, which a restarting supervisor skips.
func (r *rig) checkShut(s *node) {
	r.Helper()
	for _, n := range s.workersInSubtree() {
		if l := n.life; n.effectivePause() != nil && s.down == "" {
			continue
		} else if l.Phase == tree.PhaseRunning || l.Phase == tree.PhaseStarting && l.Epoch != r.tree.epoch {
			r.Fatalf("%s has shut down, and %s is %s", s.path, n.path, l.Phase)
		}
	}
}

// TestSignificantIsDrawn: the random walks see what is to be tested, of every kind. These
// are always the same ones.
func TestSignificantIsDrawn(t *testing.T) {
	walks := rapid.Custom(func(rt *rapid.T) map[string]int {
		seen := make(map[string]int)
		w := newWalk(rt, drawSpec(rt))
		for range rapid.IntRange(1, 80).Draw(rt, "steps") {
			index := w.index
			w.random(rt)
			for _, n := range w.tree.nodes.byPath {
				w.noteShutdowns(n, index, seen)
			}
		}
		return seen
	})
	seen := make(map[string]int)
	kinds := []string{"any", "all", "tree", "finish", "restart"}
	isRare := func(kind string) bool { return seen[kind] < 3 }
	for seed := 0; seed < 1000 && slices.ContainsFunc(kinds, isRare); seed++ {
		for what, n := range walks.Example(seed) {
			seen[what] += n
		}
	}
	for _, kind := range kinds {
		if isRare(kind) {
			t.Errorf("%q came to be %d times: %v", kind, seen[kind], seen)
		}
	}
}

// noteShutdowns counts what was decided on n since an index because significant children
// had ended, and under which auto_shutdown.
func (w *walk) noteShutdowns(n *node, since uint64, seen map[string]int) {
	for _, d := range n.history.toStateFormat(n.path) {
		switch {
		case d.Index <= since:
		case d.Cause.Kind == tree.CauseShutdown && n == w.tree.nodes.root:
			seen["tree"]++
		case d.Cause.Kind == tree.CauseShutdown:
			seen[string(d.Verdict)]++
		}
		if d.Index > since && d.Verdict == tree.VerdictShutdown && n.parent != nil {
			seen[string(n.parent.autoShutdown)]++
		}
	}
}

// endsTree is what significant children mean to the naive model.
func (m *naive) endsTree(c tree.ChildSpec) bool {
	if !c.Significant {
		return false
	}
	for _, other := range m.spec.Children {
		if other.ID != c.ID && other.Significant && m.alive[m.path(other)] && m.spec.AutoShutdown == tree.AutoAll {
			return false
		}
	}
	return true
}

// gone is what the end of a child for good leads to.
func (m *naive) gone(c tree.ChildSpec, v tree.Verdict) map[string]tree.Verdict {
	m.alive[m.path(c)] = false
	m.unheard[m.path(c)] = m.paused
	if m.endsTree(c) && !m.paused {
		m.failed = true
		return map[string]tree.Verdict{m.path(c): tree.VerdictShutdown, m.spec.Name: tree.VerdictFinish}
	}
	return map[string]tree.Verdict{m.path(c): v}
}

// TestFinishedStaysFinished: a finished tree stays so, whatever follows, until somebody starts
// it; then all of it starts again.
func TestFinishedStaysFinished(t *testing.T) {
	inputs := reach.NewCounter(t, "inputs to a finished tree")
	reach.Check(t, func(rt *rapid.T) {
		spec := drawSpec(rt)
		spec.AutoShutdown = tree.AutoAny
		spec.Children = append(spec.Children, tree.ChildSpec{
			ID: "last", RestartType: tree.Transient, Significant: true, Program: &tree.Program{Argv: []string{"v1"}},
		})
		w := newWalk(rt, spec)
		for w.tree.nodes.byPath["t/last"].life.Phase != tree.PhaseRunning {
			did, _ := w.obey(allNodes)
			if w.checkGroups(); !did {
				return // an elder sibling ended the tree
			}
		}
		if err := w.try(tree.ChildEvent{Path: "t/last", Epoch: w.tree.nodes.byPath["t/last"].life.Epoch, Type: tree.EventExited, Reason: tree.ExitNormal}); err != nil {
			rt.Fatalf("%v", err)
		}
		for range rapid.IntRange(0, 20).Draw(rt, "steps") {
			switch rapid.IntRange(0, 4).Draw(rt, "do") {
			case 0:
				_ = w.try(w.drawEvent(rt))
			case 1:
				_ = w.try(w.drawLoss(rt))
			case 2:
				_ = w.try(w.drawEdit(rt))
			case 3:
				_ = w.try(tree.Start{Path: rapid.SampledFrom([]string{"t/last", "t/nobody"}).Draw(rt, "path"), By: tree.RetryBy})
			default:
				w.obey(allNodes)
				w.checkGroups()
			}
			inputs.Add(1)
			if _, retries := w.tree.RetryAt(); w.tree.nodes.root.down != tree.PhaseFinished || retries {
				rt.Fatalf("the tree is %s, %q", w.tree.Status(), w.tree.nodes.root.down)
			}
		}
		if err := w.try(tree.Start{Path: "t", By: "ann"}); err != nil {
			rt.Fatalf("%v", err)
		}
		w.heal()
	}, inputs)
}
