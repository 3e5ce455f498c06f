package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// Scaled lists the pools and replicas whose size an operator has set, by path.
func (t *Tree) Scaled() []tree.Scaled {
	var all []tree.Scaled
	for _, path := range slices.Sorted(maps.Keys(t.scaled)) {
		all = append(all, t.scaled[path])
	}
	return all
}

// Shape returns the spec as it is supervised: each child with instances is a supervisor of its current
// instances. Do not change the result.
func (t *Tree) Shape() tree.Spec {
	sh := t.currentShape()
	sh.Names = t.AllNames()
	return sh.Expand(t.compose.withOldForms(t.spec))
}

// currentShape leaves out the names, which only the nodes have.
func (t *Tree) currentShape() tree.Shape {
	return tree.Shape{Scaled: t.scaled, Members: t.members, Secrets: t.secrets, Extra: t.extras}
}

// setShape stores the sizes, the members and the extra instances of sh.
func (t *Tree) setShape(sh tree.Shape) {
	t.scaled, t.members, t.extras = sh.Scaled, sh.Members, nil
	if len(sh.Extra) > 0 {
		t.extras = sh.Extra
	}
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
	return tree.Shape{Scaled: kept, Members: t.membersIfNeeded(spec), Secrets: t.secrets, Extra: t.extrasForSpec(spec)}
}

// countAddedReplicas returns how many replicas operators have added to those in the spec.
func (t *Tree) countAddedReplicas() (added int) {
	for _, s := range t.scaled { // order-free: a sum
		if s.Replicas {
			added += max(0, s.Size-s.File)
		}
	}
	return added
}

// recountSizes computes maxChildren and eachNodeChildren for the current spec.
func (t *Tree) recountSizes() {
	t.maxChildren, t.eachNodeChildren = t.spec.SizeOn(len(t.members))+t.countAddedReplicas(), countEachNodeChildren(t.spec.Children)
}

// onScale changes the number of instances of a child, whether it runs or not.
func (t *Tree) onScale(in tree.Scale) error {
	n, err := t.findInSpec(in.Path)
	if err != nil {
		return err
	}
	form, was := n, len(n.children)-t.extras[n.path]+boolToInt(n.isWorker())
	if t.hasOldForm(n) && n.parent == t.root { // the size is meant for its new form
		next, _ := childAt(t.currentShape().Expand(t.spec), n.path)
		form = &node{path: n.path, spec: next}
		was = len(next.Children) + boolToInt(form.isWorker())
	}
	if err := t.validateScale(form, in.Size); err != nil {
		return err
	}
	if was == in.Size {
		return nil
	}
	cause := operatorCause(in.By)
	sh := t.shapeForSpec(&t.spec)
	delete(sh.Scaled, in.Path)
	inFile, _ := childAt(t.spec, n.path)
	scaled := tree.Scaled{Path: in.Path, Size: in.Size, File: inFile.Replicas, By: in.By, Replicas: inFile.Pool == nil}
	if inFile.Pool != nil {
		scaled.File = inFile.Pool.Size
	}
	if in.Size != scaled.File || !inFile.Many() { // a single worker keeps its instances, even if it has only one
		sh.Scaled[in.Path] = scaled
	}
	switch {
	case !n.isWorker():
	case in.Size == 0 && form != n:
		t.forgetOldForm(n.spec.ID)
	case in.Size > 0 && t.isHeldBySibling(n): // its instances must not overtake the migration
		t.chooseOldForms(sh.WithScaledWorkers(t.spec))
	}
	t.recordDecision(n, tree.VerdictScale, cause, newMessage("scaled", numberText(was), numberText(in.Size)))
	t.rebuildNodes(t.spec, sh, cause, nil).startAddedAndChanged(false)
	if t.extras[n.path] > 0 { // other instances are the extra ones now
		n.walk(t.markChanged)
	}
	t.continueWithNewInstances()
	return nil
}

// validateScale returns an error if n cannot have this number of instances.
func (t *Tree) validateScale(n *node, size int) error {
	switch {
	case t.deleting:
		return refusalError("deleting", text(t.spec.Name))
	case n.spec.IsNamedPool():
		return refusalError("names.scale", text(n.path))
	case n.spec != nil && n.spec.Pool != nil:
		if size < 0 || size > n.spec.Pool.Max {
			return refusalError("scale.size", text(n.path), numberText(n.spec.Pool.Max), numberText(size))
		}
		return nil
	case n.isWorker() && n.instanceParentPath() == "":
		if err := t.validateScaleOfSingle(n); err != nil {
			return err
		}
	case n.spec == nil || n.spec.Replicas == 0:
		return refusalError("scale.no-set", text(n.path))
	}
	c, _ := childAt(t.spec, n.path)
	most, why := max(c.Replicas, t.scaled[n.path].Size)+max(0, tree.MaxChildren-t.countMost()), text("")
	if c.MaxScale() < most {
		most, why = c.MaxScale(), newMessage("scale.each")
	}
	if size < 0 || size > most {
		return refusalError("scale.replicas", text(n.path), numberText(most), numberText(size), why)
	}
	return nil
}

// validateScaleOfSingle returns an error if the single worker n cannot become a set of instances.
func (t *Tree) validateScaleOfSingle(n *node) error {
	c, exclusive := childAt(t.spec, n.path)
	if conflict := c.SeveralInstancesConflict(exclusive); conflict != "" {
		return refusalError("scale.single", text(n.path), text(conflict))
	}
	sh := tree.Shape{Scaled: map[string]tree.Scaled{n.path: {Path: n.path, Size: 1, Replicas: true}}}
	if err := sh.WithScaledWorkers(t.spec).Validate(); err != nil {
		return refusalError("spec", message.Of(err))
	}
	return n.refuseNewFormIfPaused()
}

// continueWithNewInstances continues the rollout after instances were added or removed. It does not wait for
// removed instances.
func (t *Tree) continueWithNewInstances() {
	t.recountRollout()
	switch r := t.rollout; {
	case r.isProgressing():
		t.advanceRollout()
	case r.isActive() && !t.hasUpdatesLeft(): // the rollout was halted, and its remaining children were removed
		t.completeRollout()
	}
}

// recountRollout computes the groups and the total of the rollout again, if there is one.
func (t *Tree) recountRollout() {
	if r := t.rollout; r.isActive() {
		t.collectRolloutGroups()
		r.Total = r.Done + t.queuedUpdates + t.countUpdating()
		t.markChanged(t.root)
	}
}

// isOnlyReplica reports whether n is an instance of a child that has one replica. So is the extra instance of an update.
func (t *Tree) isOnlyReplica(n *node) bool {
	parent := t.byPath[n.instanceParentPath()]
	return parent != nil && parent.spec != nil && parent.spec.Replicas == 1 && t.scaled[parent.path].Size <= 1
}
