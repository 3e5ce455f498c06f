package supervisor

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// Scaled lists the pools whose size an operator has set, by path.
func (t *Tree) Scaled() []tree.Scaled {
	var all []tree.Scaled
	for _, path := range slices.Sorted(maps.Keys(t.scaled)) {
		all = append(all, t.scaled[path])
	}
	return all
}

// Shape returns the spec as it is supervised: each child that stands for many is a supervisor of
// its present instances. Do not change the result.
func (t *Tree) Shape() tree.Spec { return t.shape().Expand(t.spec) }

func (t *Tree) shape() tree.Shape {
	return tree.Shape{Scaled: t.scaled, Members: t.members, Secrets: t.secrets}
}

// shaping returns what determines the instances of the tree with a spec.
func (t *Tree) shaping(spec *tree.Spec) tree.Shape {
	kept := make(map[string]tree.Scaled)
	for path, s := range t.scaled { // order-free: each is kept or not
		if size, holds := s.Holds(spec); holds {
			s.Size = size
			kept[path] = s
		}
	}
	return tree.Shape{Scaled: kept, Members: t.known(spec), Secrets: t.secrets}
}

// onScale changes the size of a pool, whether it runs or not.
func (t *Tree) onScale(in tree.Scale) error {
	n, err := t.member(in.Path)
	switch {
	case err != nil:
		return err
	case t.deleting:
		return refuse("deleting", text(t.spec.Name))
	case n.spec == nil || n.spec.Pool == nil:
		return refuse("scale.no-pool", text(in.Path))
	case in.Size < 0 || in.Size > n.spec.Pool.Max:
		return refuse("scale.size", text(in.Path), num(n.spec.Pool.Max), num(in.Size))
	}
	was := len(n.children)
	if was == in.Size {
		return nil
	}
	cause := askedBy(in.By)
	sh := t.shaping(&t.spec)
	delete(sh.Scaled, in.Path)
	if file := n.spec.Pool.Size; in.Size != file {
		sh.Scaled[in.Path] = tree.Scaled{Path: in.Path, Size: in.Size, File: file, By: in.By}
	}
	t.decide(n, tree.VerdictScale, cause, say("scaled", num(was), num(in.Size)))
	t.reshape(t.spec, sh, cause, nil).begin(false)
	t.regroup()
	return nil
}

// regroup updates the rollout after instances have come or gone: new ones have the new spec, and
// nobody waits for those that left.
func (t *Tree) regroup() {
	r := t.rollout
	if !r.active() {
		return
	}
	t.gather()
	r.Total = r.Done + t.queued
	for _, w := range t.waves {
		r.Total += len(w.watched)
	}
	switch t.touch(t.root); {
	case r.moves():
		t.proceed()
	case len(t.waves) == 0: // the children that it was halted for have left
		t.complete()
	}
}
