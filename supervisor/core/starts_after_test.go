package core

import (
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// TestPropertiesOfStartOrder deploys an application with a migration, among faults and planned operations. No worker runs a
// version before its migration has finished, no restart waits, and every wait ends when the faults stop (P24).
func TestPropertiesOfStartOrder(t *testing.T) {
	ended := reach.NewCounter(t, "trees whose operations must all end")
	reach.Check(t, func(rt *rapid.T) {
		w := &deployWalk{walk: newWalk(rt, drawProject(rt)), hasRun: make(map[string]int)}
		w.level = drawLevel(rt, w.level)
		if rapid.Bool().Draw(rt, "Compose project") {
			w.becomeComposeProject()
		}
		for range rapid.IntRange(1, 30).Draw(rt, "steps") {
			w.takeRandomStep(rt)
		}
		if rapid.Bool().Draw(rt, "the faults stop") { // this takes most of the time
			ended.CountIf(w.checkNothingPlanned())
		}
	}, ended)
}

// drawProject draws workers that start after a migration, which starts after a database. Their versions are numbers.
func drawProject(rt *rapid.T) tree.Spec {
	spec := drawApplication(rt)
	spec.Update.PerChild = rapid.Bool().Draw(rt, "per_child")
	until := rapid.SampledFrom([]tree.Until{tree.UntilStarted, tree.UntilReady})
	for i := range spec.Children {
		c := &spec.Children[i]
		c.StartsAfter = []tree.StartCondition{{ID: "migrate", Until: tree.UntilFinished}}
		if i > 0 && rapid.Bool().Draw(rt, "chained") {
			c.StartsAfter = append(c.StartsAfter, tree.StartCondition{ID: spec.Children[i-1].ID, Until: until.Draw(rt, "until")})
		}
	}
	spec.Children = rapid.Permutation(append(spec.Children,
		tree.ChildSpec{ID: "db", RestartType: tree.Permanent, Program: &tree.Program{}},
		tree.ChildSpec{ID: "migrate", RestartType: tree.Transient, Program: &tree.Program{}, StartsAfter: []tree.StartCondition{{ID: "db", Until: until.Draw(rt, "until")}}},
	)).Draw(rt, "order of the file")
	return withVersion(spec, 1, true)
}

func withVersion(spec tree.Spec, version int, changesDB bool) tree.Spec {
	spec.Children = slices.Clone(spec.Children)
	for i := range spec.Children {
		if c := &spec.Children[i]; c.ID != "db" || changesDB {
			c.Program = shallowCopy(c.Program)
			c.Program.Argv = []string{strconv.Itoa(version)}
		}
	}
	return spec
}

func versionOf(n *node) int {
	version, _ := strconv.Atoi(n.spec.Program.Argv[0])
	return version
}

type deployWalk struct {
	*walk
	schema int            // the newest version whose migration has finished
	hasRun map[string]int // the version that each worker was last ordered to run
}

func (w *deployWalk) takeRandomStep(rt *rapid.T) {
	switch rapid.IntRange(0, 7).Draw(rt, "kind of step") {
	case 0:
		_ = w.try(tree.Edit{Spec: withVersion(w.tree.Spec(), int(w.index)+1, rapid.Bool().Draw(rt, "changes db")), By: "ann"})
	case 1:
		_ = w.try(tree.NodeLost{Node: anyNode.Draw(rt, "node"), Reason: "it has restarted", Restarted: true})
	case 2, 3:
		in := w.drawOperation(rt)
		if _, isEdit := in.(tree.Edit); !isEdit {
			_ = w.try(in)
		}
	default:
		for range rapid.IntRange(1, 8).Draw(rt, "orders") {
			w.obey(allNodes)
			w.checkGroups()
			w.checkVersions()
		}
	}
	w.checkVersions()
}

func (w *deployWalk) checkVersions() {
	w.Helper()
	migrations := w.tree.nodes.byPath["t/migrate"].workersInSubtree()
	if len(migrations) == 0 { // it was scaled to 0
		w.schema = int(w.index) + 1
	}
	for _, n := range migrations {
		if n.life.Phase == tree.PhaseFinished && !n.life.Skipped {
			w.schema = max(w.schema, versionOf(n))
		}
	}
	maps.DeleteFunc(w.hasRun, func(path string, _ int) bool {
		return w.tree.nodes.byPath[path] == nil || w.tree.nodes.byPath[path].parent == nil
	})
	for _, n := range w.tree.nodes.root.workersInSubtree() {
		switch version := versionOf(n); {
		case !n.hasStartConditions() || slices.Contains(migrations, n):
		case n.life.isActive() && version > w.schema:
			w.Fatalf("%s runs version %d on the schema of version %d (P24)", n.path, version, w.schema)
		case n.life.isActive():
			w.hasRun[n.path] = version
		case n.hasHeldStart() && w.hasRun[n.path] == version:
			w.Fatalf("the restart of %s waits for its siblings (P24)", n.path)
		}
	}
}

func TestUprootRestartsTheDeadlineOfAStall(t *testing.T) {
	s := State{Rollout: &rollout{Phase: tree.RolloutUpdating, StalledUntil: time.Hour}}
	if got := s.Uproot("n1", 0).Rollout.StalledUntil; got != 0 || s.Rollout.StalledUntil != time.Hour {
		t.Errorf("the deadline is %v, and %v in the original state", got, s.Rollout.StalledUntil)
	}
}

func TestWaitForASiblingDoesNotCountAsASlowStart(t *testing.T) {
	p := newPlayer(t, "shop\n  db\n  web starts_after=db:ready",
		"start shop", "place shop/db n1", "place shop/web n1", "at 1m", "up shop/db")
	if s, _ := p.tree.Child("shop/web"); s.Phase != tree.PhaseStarting || s.Since != time.Minute {
		t.Errorf("shop/web is %s since %v", s.Phase, s.Since)
	}
}
