package core

import (
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// setUnheard tells the tree that exactly these nodes are unheard, and returns the inputs for the stand-ins that it then wants.
func (r *rig) setUnheard(nodes ...string) (standIns []tree.Input) {
	r.unheard = make(map[string]bool)
	for _, node := range nodes {
		r.unheard[node] = true
	}
	r.tree.SetUnheard(r.unheard)
	r.twin.SetUnheard(r.unheard)
	for _, node := range nodes {
		for _, req := range r.tree.WantedStandIns(node) {
			standIns = append(standIns, tree.StandIn{Path: req.Path})
		}
	}
	return standIns
}

func (s *script) setUnheard(a arguments) (out string) {
	var nodes []string
	for _, arg := range a {
		nodes = append(nodes, arg.Key)
	}
	for _, in := range s.rig.setUnheard(nodes...) {
		out += s.input(in)
	}
	return out
}

// TestPropertiesOfStandIns mixes suspicions with planned operations and faults. No turn stops an instance on a suspect node, the
// exit of a stand-in changes no other life (P38), and when the faults stop, every stand-in is gone and every operation ends.
func TestPropertiesOfStandIns(t *testing.T) {
	started, exited := reach.NewCounter(t, "trees with a stand-in"), reach.NewCounter(t, "trees with a stand-in that exits")
	reach.Check(t, func(rt *rapid.T) {
		w := newWalk(rt, drawApplication(rt))
		w.level = release.Level
		for did := true; did; {
			did, _ = w.obey(allNodes[:rapid.IntRange(1, 2).Draw(rt, "nodes in use")])
			w.checkGroups()
		}
		var hasStarted, hasExited bool
		for range rapid.IntRange(1, 40).Draw(rt, "steps") {
			switch rapid.IntRange(0, 8).Draw(rt, "kind of step") {
			case 0:
				w.random(rt)
			case 1:
				_ = w.try(w.drawOperation(rt))
			case 2, 3:
				for _, in := range w.setUnheard(rapid.SliceOfN(rapid.SampledFrom(allNodes[:2]), 0, 2).Draw(rt, "unheard")...) {
					hasStarted = w.try(in) == nil || hasStarted
				}
			case 4:
				hasExited = w.crashStandIn(rt) || hasExited
			default:
				w.obeyBesideUnheard()
			}
		}
		w.setUnheard()
		w.heal()
		if w.checkNothingPlanned() && len(w.tree.extras.outages) > 0 {
			w.Fatalf("the outages %v have not ended: %+v", w.tree.extras.outages, w.tree.Children())
		}
		started.CountIf(hasStarted)
		exited.CountIf(hasExited)
	}, started, exited)
}

// obeyBesideUnheard is obey for the nodes that answer. It checks that no turn begins for an instance that serves on another node.
func (w *walk) obeyBesideUnheard() {
	served := servingInstances(w.tree)
	maps.DeleteFunc(served, func(n *node, _ bool) bool { return !w.unheard[n.life.Node] })
	index := w.index
	w.obey(slices.DeleteFunc(slices.Clone(allNodes), func(node string) bool { return w.unheard[node] }))
	w.checkGroups()
	if _, advances := w.last.(tree.Advance); !advances || w.index == index {
		return
	}
	for n := range served {
		if n.parent != nil && n.life.isRestarting() && n.isInTurn() {
			w.Fatalf("%s has got its turn although its node is unheard (P24): %+v", n.path, w.tree.Children())
		}
	}
}

// crashStandIn lets a stand-in fail in the worst way, and reports whether there was one.
func (w *walk) crashStandIn(rt *rapid.T) bool {
	workers := w.tree.nodes.root.workersInSubtree()
	i := slices.IndexFunc(workers, func(n *node) bool {
		return w.tree.extras.isStandIn(n) && n.life.isActive() && n.life.Kept == nil && n.effectivePause() == nil
	})
	if i < 0 {
		return false
	}
	standIn, others := workers[i], make(map[*node]life)
	for _, n := range slices.Delete(workers, i, i+1) {
		others[n] = n.life
	}
	w.now += time.Second
	w.mustTry(tree.ChildEvent{
		Path: standIn.path, Epoch: standIn.life.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1,
		Fatal: rapid.Bool().Draw(rt, "fatal"), Restarts: w.alone(standIn.path),
	})
	for n, before := range others {
		if l := n.life; l.Epoch != before.Epoch || l.Phase != before.Phase || l.Restarts != before.Restarts {
			w.Fatalf("the exit of the stand-in %s has changed %s from %+v to %+v (P38)", standIn.path, n.path, before, l)
		}
	}
	return true
}
