package core

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// TestPausedEdits: whatever an operator does to children that a pause lets keep their former
// specs, each state of the tree can be restored, and after every resume all run their new ones.
func TestPausedEdits(t *testing.T) {
	edits := reach.NewCounter(t, "edits while a node is paused")
	reach.Check(t, func(rt *rapid.T) {
		w := newWalk(rt, drawSpec(rt))
		w.level = drawLevel(rt, w.level)
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			if rapid.IntRange(0, 2).Draw(rt, "obey") > 0 {
				w.obey(allNodes)
				w.checkGroups()
			} else {
				in := w.drawMaintenance(rt)
				_, isEdit := in.(tree.Edit)
				err := w.try(in)
				edits.CountIf(isEdit && err == nil && len(w.resting) > 0)
			}
			w.refresh()
		}
		w.heal()
	}, edits)
}

// TestFormerSpecWithoutPause: there are snapshots with children that keep their former specs
// though no pause holds them any more. They are restored: what has no life, or one that ends,
// has its new spec, and what runs gets it with its next life.
func TestFormerSpecWithoutPause(t *testing.T) {
	for when, steps := range map[string]int{"stopping": 0, "pending": 1, "running": 3} {
		t.Run(when, func(t *testing.T) {
			spec, err := parseSpec("shop one_for_one\n  web run=v2")
			if err != nil {
				t.Fatal(err)
			}
			r, err := newRig(t, spec)
			if err != nil {
				t.Fatal(err)
			}
			r.must(tree.Start{Path: "shop"})
			for range 2 {
				r.obey(allNodes)
			}
			r.must(tree.Move{Path: "shop/web", By: "ann"})
			for range steps {
				r.obey(allNodes)
			}
			s := r.tree.State()
			if s.Nodes[0].Life.Phase != tree.Phase(when) {
				t.Fatalf("it is %s", s.Nodes[0].Life.Phase)
			}
			s.Nodes[0].Held = &former{Program: &tree.Program{Argv: []string{"v1"}}}
			r.tree = restore(t, marshal(t, s))
			r.twin = restore(t, encode(t, r.tree))
			if when == "running" {
				r.must(tree.Restart{Path: "shop/web", By: "ann"})
			}
			for did := true; did; {
				did, _ = r.obey(allNodes)
			}
			if _, o, _ := r.tree.Order("shop/web"); o.Program == nil || o.Program.Argv[0] != "v2" {
				t.Errorf("it runs %+v", o.Program)
			}
		})
	}
}

// drawMaintenance draws what operators do to a tree while they pause parts of it, and the
// ends of children that come in between.
func (r *rig) drawMaintenance(rt *rapid.T) tree.Input {
	path, node := r.drawPath(rt), anyNode.Draw(rt, "node")
	switch rapid.IntRange(0, 12).Draw(rt, "maintenance") {
	case 0, 1:
		return tree.PauseNode{Node: node, By: "ann"}
	case 2:
		return tree.Pause{Path: path, By: "ann"}
	case 3:
		return tree.ResumeNode{Node: node, By: "ann"}
	case 4:
		return tree.Resume{Path: r.drawPaused(rt, path), By: "ann"}
	case 5, 6:
		return r.drawPrograms(rt)
	case 7:
		return tree.Move{Path: path, By: "ann"}
	case 8:
		return tree.Stop{Path: path, By: "ann"}
	case 9, 10:
		if status, _ := r.tree.Child(path); status.Phase == tree.PhaseRunning {
			return tree.ChildEvent{Path: path, Epoch: status.Epoch, Type: tree.EventExited, Reason: tree.ExitNormal, Restarts: r.alone(path)}
		}
	}
	return r.drawEvent(rt)
}

// drawPrograms changes the programs of some workers, wherever they are, and nothing else.
func (r *rig) drawPrograms(rt *rapid.T) tree.Input {
	spec := r.tree.Spec()
	var change func(children []tree.ChildSpec) []tree.ChildSpec
	change = func(children []tree.ChildSpec) []tree.ChildSpec {
		children = slices.Clone(children)
		for i := range children {
			c := &children[i]
			if c.Program != nil && rapid.Bool().Draw(rt, "changes") {
				c.Program = &tree.Program{Argv: []string{fmt.Sprint("v", r.index)}}
			}
			c.Children = change(c.Children)
		}
		return children
	}
	spec.Children = change(spec.Children)
	return tree.Edit{Spec: spec, By: "ann", Members: r.members}
}

// drawPaused draws a path that is paused; the other one if none is.
func (r *rig) drawPaused(rt *rapid.T, other string) string {
	var paths []string
	for path, n := range r.tree.nodes.byPath {
		if n.pause != nil {
			paths = append(paths, path)
		}
	}
	if len(paths) == 0 {
		return other
	}
	slices.Sort(paths)
	return rapid.SampledFrom(paths).Draw(rt, "paused")
}

// calm is what a pause must not change: the lives below it that should run, by path, and the
// charges of each child there.
type calm struct {
	lives map[string]life
	used  map[string]int
}

// has tells whether a worker was under a pause.
func (c calm) has(path string) bool {
	_, was := c.lives[path]
	return was
}

// calmed looks at all that is under a pause.
func calmed(t *Tree) calm {
	c := calm{make(map[string]life), make(map[string]int)}
	for path, n := range t.nodes.byPath {
		if n.effectivePause() == nil {
			continue
		}
		if n.parent != nil && !(n.parent.policy.Shared() && n.parent.effectivePause() == nil) { // else siblings spend it
			c.used[path] = len(n.restartWindow())
		}
		if n.isWorker() {
			c.lives[path] = n.life
		}
	}
	return c
}

// nodeOfProcess returns the node on which the process of a life runs, even if that node is lost.
func nodeOfProcess(l life) string {
	if l.Stranded {
		return l.Last
	}
	return l.Node
}

// checkPaused: below a path that was paused before an input and still is, nothing has started,
// moved or been charged, no supervisor gave up, and no restarts are delegated to nodes.
// Everything that ran still runs, unless it ended by itself, or an operator or a supervisor above
// ended it.
func (r *rig) checkPaused(before calm, ds []tree.Decision) {
	r.Helper()
	now := calmed(r.tree)
	for path, l := range now.lives {
		was, known := before.lives[path]
		if !known {
			continue
		}
		_, o, ordered := r.tree.Order(path)
		switch {
		case l.Phase == tree.PhasePending, l.Phase == tree.PhaseStarting && !l.Released, l.isRestarting():
			r.Fatalf("%s is paused and %s: it is to begin", path, l.Phase)
		case l.mayHaveProcess() && l.Epoch != was.Epoch, l.mayHaveProcess() && !was.mayHaveProcess():
			r.Fatalf("%s is paused, and a life of it began: %+v, before %+v", path, l, was)
		case l.mayHaveProcess() && nodeOfProcess(l) != nodeOfProcess(was):
			r.Fatalf("%s is paused, and went from %s to %s", path, nodeOfProcess(was), nodeOfProcess(l))
		case ordered && o.Local != nil:
			r.Fatalf("%s is paused, and its node is lent %+v", path, *o.Local)
		}
	}
	if ev, ok := r.last.(tree.ChildEvent); ok && ev.Type == tree.EventRestarted {
		return // restarts by its disconnected node, which did not know of the pause, count
	}
	if _, edited := r.last.(tree.Edit); edited {
		return
	}
	for path, used := range now.used {
		if was, known := before.used[path]; known && used > was {
			r.Fatalf("%s is paused, and was charged after %+v: %+v", path, r.last, ds)
		}
	}
	for _, d := range ds {
		if _, known := before.used[d.Path]; known && now.used[d.Path] >= 0 && d.Verdict == tree.VerdictEscalate && r.tree.nodes.byPath[d.Path].effectivePause() != nil {
			r.Fatalf("%s is paused, and escalates: %+v", d.Path, d)
		}
	}
}

// programs are those that the workers have.
func programs(t *Tree) map[string]*tree.Program {
	all := make(map[string]*tree.Program)
	for _, n := range t.nodes.root.workersInSubtree() {
		all[n.path] = n.spec.Program
	}
	return all
}

// checkMended: who gets another program runs it, or is to, paused or not, though it had ended
// for good or does so now; unless an operator stopped it, a rollback skipped it, or its supervisor does not run.
func (r *rig) checkMended(before map[string]*tree.Program) {
	r.Helper()
	for path, now := range programs(r.tree) {
		n := r.tree.nodes.byPath[path]
		over := n.life.Phase
		if over == tree.PhaseStopping {
			over = n.life.Then
		}
		was := before[path]
		isChanged := was != nil && !equalJSON(was, now)
		if isChanged && !n.life.Skipped && !n.staysFinished() && (over == tree.PhaseFinished || over == tree.PhaseFailed) && n.parent.down == "" {
			r.Fatalf("%s has another program and is %s", path, over)
		}
	}
}

// checkResting: on a node that is paused no life begins, and of those that would go on
// there none is without its pause.
func (r *rig) checkResting(before map[string]view, in tree.Input) {
	r.Helper()
	switch in := in.(type) {
	case tree.PauseNode:
		r.resting[in.Node] = true
	case tree.ResumeNode:
		delete(r.resting, in.Node)
	}
	for path, n := range r.tree.nodes.byPath {
		l, was := n.life, before[path].status
		if n.parent == nil || !n.isWorker() {
			continue
		}
		if bound := l.Bound != nil; bound && (!r.resting[l.Bound.Node] || l.Node != "" && l.Node != l.Bound.Node || l.Phase == tree.PhasePending) {
			r.Fatalf("%s is %s on %q, and bound to %s", path, l.Phase, l.Node, l.Bound.Node)
		} else if stays := l.Phase != tree.PhaseStopping || l.Stay; r.resting[l.Node] && stays && !bound {
			r.Fatalf("%s is %s on %s, which is paused, and not bound to it", path, l.Phase, l.Node)
		}
		goesOn := was.Epoch == l.Epoch && was.Node == l.Node // its node may report that it restarted it while disconnected
		if l.Phase == tree.PhaseStarting && r.resting[l.Node] && !goesOn {
			r.Fatalf("%s begins on %s, which is paused", path, l.Node)
		}
	}
}

// goOn ends every pause, and checks that what should run is about to, or runs.
func (w *walk) goOn() {
	w.Helper()
	for _, node := range slices.Sorted(maps.Keys(w.resting)) {
		w.must(tree.ResumeNode{Node: node, By: "ann"})
		w.checkGroups()
	}
	for _, path := range slices.Sorted(maps.Keys(w.tree.nodes.byPath)) {
		if n := w.tree.nodes.byPath[path]; n.pause != nil && (n == w.tree.nodes.root || n.parent != nil) {
			w.must(tree.Resume{Path: path, By: "ann"})
			w.checkGroups()
		}
	}
	for path, n := range w.tree.nodes.byPath {
		if n.effectivePause() != nil || n.life.Unheeded || n.life.Phase == tree.PhasePaused || n.life.Phase == tree.PhaseStopping && n.life.Then == tree.PhasePaused {
			w.Fatalf("%s is left %s after every resume", path, n.life.Phase)
		}
	}
}

func TestOrdersSayWhatIsPaused(t *testing.T) {
	p := newPlayer(t, "t\n  s supervisor\n    a\n  b", "boot nodes=(n1)")
	for _, step := range [][2]string{
		{"rest t/b", "false true"}, {"wake t/b", "false false"}, {"rest t/s", "true false"}, {"wake t/s", "false false"},
		{"rest-node n1", "true true"}, {"wake-node n1", "false false"},
	} {
		p.play(step[0])
		orders := p.tree.Orders("n1")
		p.expect(step[1], orders[0].Paused, orders[1].Paused)
	}
}
