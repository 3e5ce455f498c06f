package core

import (
	"errors"
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestFormsChange gives several running workers another form at once, and back. What is said of a path
// never names an older epoch, whatever form it has (P1), and all replicas store the same.
func TestFormsChange(t *testing.T) {
	spec, err := parseSpec("t\n  a\n  b\n  c\n  d")
	if err != nil {
		t.Fatal(err)
	}
	w := newWalk(t, spec)
	w.level = 1
	last := make(map[string]tree.Epoch)
	for _, replicas := range []int{2, 0, 3} {
		for did := true; did; {
			did, _ = w.obey(allNodes)
		}
		for path, n := range w.tree.nodes.byPath {
			last[path] = max(last[path], n.life.Epoch)
		}
		next := w.tree.Spec()
		next.Children = nil
		for _, c := range spec.Children {
			c.Replicas = replicas
			next.Children = append(next.Children, c)
		}
		ds, err := w.step(tree.Edit{Spec: next, By: "ann"})
		if err != nil {
			t.Fatal(err)
		}
		turned := 0
		for _, d := range ds {
			if turned += boolToInt(d.Verdict == tree.VerdictRestart); d.Verdict != tree.VerdictRemove && d.Epoch <= last[d.Path] {
				t.Errorf("with %d replicas %s has epoch %v after %v", replicas, d.Path, d.Epoch, last[d.Path])
			}
		}
		if turned != 4 {
			t.Errorf("with %d replicas %d children have another form", replicas, turned)
		}
		first := encode(t, w.tree)
		for range 20 {
			if encode(t, w.tree) != first {
				t.Fatal("the state is stored in an order of chance")
			}
		}
	}
}

// TestFormerWorkersEndInOneOrder: a worker that got another form, and one that left the tree later, end
// in the same order on a replica that was restored in between.
func TestFormerWorkersEndInOneOrder(t *testing.T) {
	spec, err := parseSpec("t\n  a\n  b\n  c")
	if err != nil {
		t.Fatal(err)
	}
	w := newWalk(t, spec)
	w.level = 1
	for did := true; did; {
		did, _ = w.obey([]string{"n1"})
	}
	edit := func(replicas int, ids ...string) {
		next := w.tree.Spec()
		next.Children = nil
		for _, id := range ids {
			c := spec.Children[0]
			if c.ID = id; id == "b" {
				c.Replicas = replicas
			}
			next.Children = append(next.Children, c)
		}
		if _, err := w.step(tree.Edit{Spec: next, By: "ann"}); err != nil {
			t.Fatal(err)
		}
	}
	order := func(t *Tree) (paths []string) {
		for _, n := range t.hosts.workersOnHost("n1") {
			paths = append(paths, n.path)
		}
		return paths
	}
	edit(2, "a", "b", "c")
	edit(2, "b", "c", "d", "e", "f")
	here, there := order(w.tree), order(restore(t, encode(t, w.tree)))
	if len(here) < 3 || !slices.Equal(here, there) {
		t.Errorf("they end in the order %v, and after a restore in the order %v", here, there)
	}
}

func TestPausedChildChangesItsFormOnlyWithoutAProcess(t *testing.T) {
	p := newPlayer(t, "t\n  a\n  b", "boot", "rest t/b")
	spec, err := parseSpec("t\n  a\n  b replicas=2")
	if err != nil {
		t.Fatal(err)
	}
	p.expect("true", errors.Is(p.tree.CanEdit(tree.Edit{Spec: spec}), tree.ErrRefused))

	p.play("crash t/b")
	p.must(tree.Edit{Spec: spec})
	p.expect("true paused", p.inspect("t/b").OwnPause() != nil, p.inspect("t/b/1").Phase())
}

func TestNewFormKeepsTheHistoryOfTheChild(t *testing.T) {
	p := newPlayer(t, "t\n  a", "boot")
	p.edit("t\n  a replicas=2")
	var verdicts []tree.Verdict
	for _, d := range p.tree.History("t/a") {
		verdicts = append(verdicts, d.Verdict)
	}
	p.expect("[start place up restart]", verdicts)
}
