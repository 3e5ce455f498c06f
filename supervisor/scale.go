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

// Shape returns the spec as it is supervised: each child with instances is a supervisor of its current
// instances. Do not change the result.
func (t *Tree) Shape() tree.Spec { return t.currentShape().Expand(t.spec) }

func (t *Tree) currentShape() tree.Shape {
	return tree.Shape{Scaled: t.scaled, Members: t.members, Secrets: t.secrets}
}

// shapeForSpec returns the shape that the tree would have with spec. It keeps the pool sizes set by
// operators that still apply.
func (t *Tree) shapeForSpec(spec *tree.Spec) tree.Shape {
	kept := make(map[string]tree.Scaled)
	for path, s := range t.scaled { // order-free: each is kept or not
		if size, holds := s.Holds(spec); holds {
			s.Size = size
			kept[path] = s
		}
	}
	return tree.Shape{Scaled: kept, Members: t.membersIfNeeded(spec), Secrets: t.secrets}
}

// onScale changes the size of a pool, whether it runs or not.
func (t *Tree) onScale(in tree.Scale) error {
	n, err := t.findInSpec(in.Path)
	switch {
	case err != nil:
		return err
	case t.deleting:
		return refusalError("deleting", text(t.spec.Name))
	case n.spec == nil || n.spec.Pool == nil:
		return refusalError("scale.no-pool", text(in.Path))
	case in.Size < 0 || in.Size > n.spec.Pool.Max:
		return refusalError("scale.size", text(in.Path), numberText(n.spec.Pool.Max), numberText(in.Size))
	}
	was := len(n.children)
	if was == in.Size {
		return nil
	}
	cause := operatorCause(in.By)
	sh := t.shapeForSpec(&t.spec)
	delete(sh.Scaled, in.Path)
	if file := n.spec.Pool.Size; in.Size != file {
		sh.Scaled[in.Path] = tree.Scaled{Path: in.Path, Size: in.Size, File: file, By: in.By}
	}
	t.recordDecision(n, tree.VerdictScale, cause, newMessage("scaled", numberText(was), numberText(in.Size)))
	t.rebuildNodes(t.spec, sh, cause, nil).startAddedAndChanged(false)
	t.recountRollout()
	return nil
}

// recountRollout updates the rollout after instances were added or removed. New instances have the new
// spec, and the rollout does not wait for removed instances.
func (t *Tree) recountRollout() {
	r := t.rollout
	if !r.isActive() {
		return
	}
	t.collectRolloutGroups()
	r.Total = r.Done + t.queuedUpdates
	for _, w := range t.rolloutGroups {
		r.Total += len(w.updating)
	}
	t.markChanged(t.root)
	switch {
	case r.isProgressing():
		t.advanceRollout()
	case len(t.rolloutGroups) == 0: // the rollout was halted, and its remaining children were removed
		t.completeRollout()
	}
}
