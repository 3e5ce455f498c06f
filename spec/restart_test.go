package spec

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// drawTree draws a small tree. Ids come from a small set, so that two of them have
// children in common.
func drawTree(rt *rapid.T) tree.Spec {
	s := tree.Spec{
		Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(),
		Exclusive: rapid.IntRange(0, 4).Draw(rt, "exclusive") == 0, Children: drawChildren(rt, 2),
	}
	if rapid.Bool().Draw(rt, "update") {
		s.Update = &tree.UpdatePolicy{Parallel: rapid.IntRange(1, 3).Draw(rt, "parallel"), Deadline: time.Minute}
	}
	return s
}

func drawChildren(rt *rapid.T, depth int) []tree.ChildSpec {
	var children []tree.ChildSpec
	ids := rapid.Permutation([]string{"a", "b", "c"}).Draw(rt, "ids")
	for _, id := range ids[:rapid.IntRange(1, 3).Draw(rt, "children")] {
		c := tree.ChildSpec{
			ID: id, RestartType: tree.Permanent, Exclusive: rapid.IntRange(0, 2).Draw(rt, "exclusive") == 0,
			Placement: tree.Placement{Mode: tree.SpreadOut},
			Program:   &tree.Program{Argv: []string{rapid.SampledFrom([]string{"v1", "v1", "v2"}).Draw(rt, "run")}},
		}
		if rapid.IntRange(0, 3).Draw(rt, "func") == 0 {
			c.Program = &tree.Program{Func: rapid.SampledFrom([]string{"f1", "f2"}).Draw(rt, "function")}
		}
		if rapid.IntRange(0, 3).Draw(rt, "cpu") == 0 {
			c.Placement.CPU = 500
		}
		if rapid.IntRange(0, 2).Draw(rt, "many") == 0 {
			n := rapid.IntRange(1, 3).Draw(rt, "instances")
			if rapid.Bool().Draw(rt, "pool") {
				c.Pool = &tree.Pool{Size: n, Max: 3, RestartPolicy: tree.DefaultRestartPolicy()}
			} else {
				c.Replicas = n
			}
		}
		children = append(children, c)
		if depth > 0 && rapid.Bool().Draw(rt, "nested") {
			children = append(children, tree.ChildSpec{
				ID: "s" + id, RestartType: tree.Permanent, Exclusive: rapid.IntRange(0, 2).Draw(rt, "exclusive") == 0,
				Supervisor: &tree.SupervisorSpec{Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy()},
				Children:   drawChildren(rt, depth-1),
			})
		}
	}
	return children
}

// TestDiffTellsTheTruth: an edit restarts, starts and removes exactly the children for which
// Diff says so.
func TestDiffTellsTheTruth(t *testing.T) {
	changes := reach.NewCounter(t, "changed workers")
	reach.Check(t, func(rt *rapid.T) {
		old, next := drawTree(rt), drawTree(rt)
		sup, err := core.NewTree(old)
		if err != nil {
			rt.Fatal(err)
		}
		step := func(in tree.Input, index uint64) []tree.Decision {
			ds, err := sup.Step(in, tree.Stamp{Index: index})
			if err != nil {
				rt.Fatalf("%+v: %v", in, err)
			}
			return ds
		}
		sup.SetLevel(1)
		step(tree.Start{Path: "t"}, 1)
		for i, r := range sup.Unplaced() {
			step(tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: "n1"}, uint64(2*i+2))
			step(tree.ChildEvent{Path: r.Path, Epoch: r.Epoch, Type: tree.EventStarted}, uint64(2*i+3))
		}
		workers := workersOf(old, next)
		said, done := make(map[string]string), make(map[string]string)
		for _, c := range Diff(&old, &next) {
			if many := manyOf(c.Path, old, next); many != [2]int{} {
				sayOfEach(said, c, many)
				if c.Kind == Changed && (many[0] == 0 || many[1] == 0) { // it is one worker in one of them
					said[c.Path] = c.Effect
				}
			} else if c.Effect != NoRestart && workers[c.Path] {
				said[c.Path] = c.Effect
			}
		}
		effects := map[tree.Verdict]string{
			tree.VerdictRestart: Restarts, tree.VerdictWait: Restarts, tree.VerdictStart: Starts, tree.VerdictRemove: Stops,
		}
		for _, d := range step(tree.Edit{Spec: next}, 1000) {
			if d.Verdict != tree.VerdictUpdate {
				done[d.Path] = effects[d.Verdict]
			}
		}
		for path, effect := range said {
			if effect == InTurn && next.Update != nil {
				said[path] = Restarts
			}
		}
		changes.Add(len(done))
		if !maps.Equal(said, done) {
			rt.Fatalf("Diff said %v, the edit did %v", said, done)
		}
	}, changes)
}

// workersOf are the paths that are workers in any of the trees.
func workersOf(trees ...tree.Spec) map[string]bool {
	found := make(map[string]bool)
	var walk func(parent string, children []tree.ChildSpec)
	walk = func(parent string, children []tree.ChildSpec) {
		for _, c := range children {
			found[parent+"/"+c.ID] = c.Program != nil
			walk(parent+"/"+c.ID, c.Children)
		}
	}
	for _, t := range trees {
		walk(t.Name, t.Children)
	}
	return found
}

// manyOf are the numbers of instances of a path in two trees.
func manyOf(path string, old, next tree.Spec) (many [2]int) {
	var walk func(i int, parent string, children []tree.ChildSpec)
	walk = func(i int, parent string, children []tree.ChildSpec) {
		for _, c := range children {
			if parent+"/"+c.ID == path {
				if many[i] = c.Replicas; c.Pool != nil {
					many[i] = c.Pool.Size
				}
			}
			walk(i, parent+"/"+c.ID, c.Children)
		}
	}
	walk(0, old.Name, old.Children)
	walk(1, next.Name, next.Children)
	return many
}

// sayOfEach says of each instance what a change says of all of them.
func sayOfEach(said map[string]string, c Change, many [2]int) {
	for i := range max(many[0], many[1]) {
		effect := ""
		switch {
		case i >= many[0]:
			effect = Starts
		case i >= many[1]:
			effect = Stops
		case c.Effect == Restarts, c.Effect == InTurn:
			effect = Restarts
		default:
			continue
		}
		if effect == Starts && c.Effect == Shrinks || effect == Stops && c.Effect == Grows || c.Effect == NoRestart {
			effect = "(not said)"
		}
		said[fmt.Sprintf("%s/%d", c.Path, i+1)] = effect
	}
}
