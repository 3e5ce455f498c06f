package core

import (
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// TestReorder: an Edit that only changes the order of children, at any depth and in any state of
// the tree, decides nothing, changes no life, and takes back no order. If no order was waiting
// for others, none is given either. The new order counts for what comes next: the siblings that
// restart after a crash, and (checkGroups) who waits for whom.
func TestReorder(t *testing.T) {
	permuted := reach.NewCounter(t, "permuted trees")
	groups := reach.NewCounter(t, "restarts of groups")
	reach.Check(t, func(rt *rapid.T) {
		w := newWalk(rt, drawSpec(rt))
		for range rapid.IntRange(0, 40).Draw(rt, "steps") {
			w.random(rt)
		}
		if w.tree.nodes.failed || w.tree.nodes.deleting || w.heldBack() {
			return // an Edit starts a failed tree, and starts again what has not started yet
		}
		w.permute(rt)
		permuted.Add(1)
		for range rapid.IntRange(0, 10).Draw(rt, "more") {
			w.random(rt)
		}
		if w.heal(); w.heldBack() {
			return
		}
		w.permute(rt)
		groups.Add(w.crashInOrder(rt))
		w.heal()
	}, permuted, groups)
}

// heldBack: a rollout or a pause lets children keep their former specs, or a supervisor gave up and
// starts again with any Edit.
func (w *walk) heldBack() bool {
	held := w.tree.updates.rollout.isActive()
	w.tree.nodes.root.walk(func(n *node) { held = held || n.previousSpec() != nil || n.parent != nil && n.hasGivenUp() })
	return held
}

// shuffled permutes children and all below them.
func shuffled(rt *rapid.T, children []tree.ChildSpec) []tree.ChildSpec {
	if len(children) == 0 {
		return children
	}
	next := rapid.Permutation(children).Draw(rt, "order")
	for i := range next {
		next[i].Children = shuffled(rt, next[i].Children)
	}
	return next
}

func (w *walk) permute(rt *rapid.T) {
	w.Helper()
	spec := w.tree.Spec()
	spec.Children = shuffled(rt, spec.Children)
	before, waited := views(w.tree), slices.ContainsFunc(everyone(w.tree), (*node).awaitsOrder)
	ds, err := w.step(tree.Edit{Spec: spec, By: "ann", Members: w.members})
	if err != nil || len(ds) > 0 {
		w.Fatalf("a new order of children: %v, decided %+v", err, ds)
	}
	for path, v := range views(w.tree) {
		v.status.Revision = before[path].status.Revision // the new order is a new revision
		was := before[path]
		if waited { // it may be allowed to start now
			v.order, v.ordered, v.host, v.status.Generation = was.order, was.ordered || v.ordered, was.host, was.status.Generation
			was.ordered = was.ordered || v.ordered
		}
		if !reflect.DeepEqual(v, was) {
			w.Fatalf("a new order of children changed %s:\n%+v\n%+v", path, was, v)
		}
	}
	w.checkGroups()
}

// crashInOrder lets a child of a rest_for_one supervisor crash; what restarts with it
// are the workers below the siblings that now stand after it, and no others.
func (w *walk) crashInOrder(rt *rapid.T) (tried int) {
	w.Helper()
	var running []*node
	w.tree.nodes.root.walk(func(n *node) {
		if n.isWorker() && n.life.Phase == tree.PhaseRunning && n.spec.RestartType == tree.Permanent && n.spec.Exits == nil && n.spec.OnExhausted == nil && n.parent.strategy == tree.RestForOne && n.parent.down == "" {
			running = append(running, n)
		}
	})
	if len(running) == 0 {
		return 0
	}
	n := rapid.SampledFrom(running).Draw(rt, "crashes")
	var want []string
	siblings := w.childrenOf(n.parent.path)
	i := slices.IndexFunc(siblings, func(c tree.ChildSpec) bool { return n.parent.path+"/"+c.ID == n.path })
	for _, c := range siblings[i:] {
		want = append(want, n.parent.path+"/"+c.ID)
	}
	ds, err := w.step(tree.ChildEvent{Path: n.path, Epoch: n.life.Epoch, Type: tree.EventCrashed, Detail: "not well", Restarts: n.life.Alone})
	if err != nil {
		w.Fatalf("%v", err)
	}
	for _, d := range ds {
		switch {
		case d.Verdict == tree.VerdictEscalate:
			w.checkGroups()
			return 0
		case !slices.ContainsFunc(want, func(top string) bool { return underPath(d.Path, top) }):
			w.Fatalf("%s crashed, siblings after it are %v, and this followed: %+v", n.path, want[1:], d)
		}
	}
	for _, c := range siblings[i:] {
		path := n.parent.path + "/" + c.ID
		if y := w.tree.nodes.byPath[path]; y.isWorker() && y.life.Phase == tree.PhaseRunning {
			w.Fatalf("%s crashed, and %s, started after it, runs on", n.path, path)
		}
	}
	w.checkGroups()
	return 1
}

// childrenOf are the children of a supervisor as the spec orders them.
func (w *walk) childrenOf(path string) []tree.ChildSpec {
	spec := w.tree.Spec()
	var find func(parent string, children []tree.ChildSpec) []tree.ChildSpec
	find = func(parent string, children []tree.ChildSpec) []tree.ChildSpec {
		if parent == path {
			return children
		}
		for _, c := range children {
			if found := find(parent+"/"+c.ID, c.Children); found != nil {
				return found
			}
		}
		return nil
	}
	return find(spec.Name, spec.Children)
}
