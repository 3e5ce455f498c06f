package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// pools knows which instances a child must have, apart from named and extra instances, and with which secrets.
type pools struct {
	*deploys

	members []tree.Member          // of the cluster, by id; none if there is no each_node
	scaled  map[string]tree.Scaled // pools whose size an operator has set, by path
	secrets []tree.Secret          // by name; see secrets.go

	// These are derived by recountSizes.
	maxChildren      int // the maximum number of children
	eachNodeChildren int // the number of children with each_node
}

// Scaled lists the pools and replicas whose size an operator has set, by path.
func (t *Tree) Scaled() []tree.Scaled {
	var all []tree.Scaled
	for _, path := range slices.Sorted(maps.Keys(t.pools.scaled)) {
		all = append(all, t.pools.scaled[path])
	}
	return all
}

// Shape returns the spec as it is supervised: each child with instances is a supervisor of its current
// instances. Do not change the result.
func (t *Tree) Shape() tree.Spec {
	sh := t.pools.currentShape()
	sh.Names = t.AllNames()
	return sh.Expand(t.compose.withOldForms(t.nodes.spec))
}

// currentShape leaves out the names, which only the nodes have.
func (ps *pools) currentShape() tree.Shape {
	return tree.Shape{Scaled: ps.scaled, Members: ps.members, Secrets: ps.secrets, Extra: ps.extras.counts}
}

// setShape stores the sizes, the members and the extra instances of sh.
func (ps *pools) setShape(sh tree.Shape) {
	ps.scaled, ps.members, ps.extras.counts = sh.Scaled, sh.Members, nil
	if len(sh.Extra) > 0 {
		ps.extras.counts = sh.Extra
	}
}

// shapeForSpec returns the shape that the tree would have with spec. It keeps the pool sizes set by
// operators that still apply.
func (ps *pools) shapeForSpec(spec *tree.Spec) tree.Shape {
	kept := make(map[string]tree.Scaled)
	for path, s := range ps.scaled { // order-free: each is kept or not
		if size, holds := s.Holds(spec); holds {
			s.Size = size
			kept[path] = s
		}
	}
	return tree.Shape{Scaled: kept, Members: ps.membersIfNeeded(spec), Secrets: ps.secrets, Extra: ps.extrasForSpec(spec)}
}

// countAddedReplicas returns how many replicas operators have added to those in the spec.
func (ps *pools) countAddedReplicas() (added int) {
	for _, s := range ps.scaled { // order-free: a sum
		if s.Replicas {
			added += max(0, s.Size-s.File)
		}
	}
	return added
}

// recountSizes computes maxChildren and eachNodeChildren for the current spec.
func (ps *pools) recountSizes() {
	ps.maxChildren, ps.eachNodeChildren = ps.nodes.spec.SizeOn(len(ps.members))+ps.countAddedReplicas(), countEachNodeChildren(ps.nodes.spec.Children)
}

// onScale changes the number of instances of a child, whether it runs or not.
func (ur *updater) onScale(in tree.Scale) error {
	n, err := ur.nodes.findInSpec(in.Path)
	if err != nil {
		return err
	}
	form, was := n, len(n.children)-ur.extras.counts[n.path]+boolToInt(n.isWorker())
	if ur.compose.hasOldForm(n) && n.parent == ur.nodes.root { // the size is meant for its new form
		next, _ := childAt(ur.pools.currentShape().Expand(ur.nodes.spec), n.path)
		form = &node{path: n.path, spec: next}
		was = len(next.Children) + boolToInt(form.isWorker())
	}
	if err := ur.pools.validateScale(form, in.Size); err != nil {
		return err
	}
	if was == in.Size {
		return nil
	}
	cause := operatorCause(in.By)
	sh := ur.pools.shapeForSpec(&ur.nodes.spec)
	delete(sh.Scaled, in.Path)
	inFile, _ := childAt(ur.nodes.spec, n.path)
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
		ur.compose.forgetOldForm(n.spec.ID)
	case in.Size > 0 && ur.isHeldBySibling(n): // its instances must not overtake the migration
		ur.chooseOldForms(sh.WithScaledWorkers(ur.nodes.spec))
	}
	ur.journal.recordDecision(n, tree.VerdictScale, cause, newMessage("scaled", numberText(was), numberText(in.Size)))
	ur.rebuildNodes(ur.nodes.spec, sh, cause, nil).startAddedAndChanged(false)
	if ur.extras.counts[n.path] > 0 { // other instances are the extra ones now
		n.walk(ur.changes.markChanged)
	}
	ur.continueWithNewInstances()
	return nil
}

// validateScale returns an error if n cannot have this number of instances.
func (ps *pools) validateScale(n *node, size int) error {
	switch {
	case ps.nodes.deleting:
		return refusalError("deleting", text(ps.nodes.spec.Name))
	case n.spec.IsNamedPool():
		return refusalError("names.scale", text(n.path))
	case n.spec != nil && n.spec.Pool != nil:
		if size < 0 || size > n.spec.Pool.Max {
			return refusalError("scale.size", text(n.path), numberText(n.spec.Pool.Max), numberText(size))
		}
		return nil
	case n.isWorker() && n.instanceParentPath() == "":
		if err := ps.validateScaleOfSingle(n); err != nil {
			return err
		}
	case n.spec == nil || n.spec.Replicas == 0:
		return refusalError("scale.no-set", text(n.path))
	}
	c, _ := childAt(ps.nodes.spec, n.path)
	most, why := max(c.Replicas, ps.scaled[n.path].Size)+max(0, tree.MaxChildren-ps.countMost()), text("")
	if c.MaxScale() < most {
		most, why = c.MaxScale(), newMessage("scale.each")
		if c.Program.Idle > 0 && most == 1 {
			why = newMessage("scale.idle")
		}
	}
	if size < 0 || size > most {
		return refusalError("scale.replicas", text(n.path), numberText(most), numberText(size), why)
	}
	return nil
}

// validateScaleOfSingle returns an error if the single worker n cannot become a set of instances.
func (ps *pools) validateScaleOfSingle(n *node) error {
	c, exclusive := childAt(ps.nodes.spec, n.path)
	if conflict := c.SeveralInstancesConflict(exclusive); conflict != "" {
		return ps.refuseScaleOfSingle(c, n.path, conflict)
	}
	sh := tree.Shape{Scaled: map[string]tree.Scaled{n.path: {Path: n.path, Size: 1, Replicas: true}}}
	if err := sh.WithScaledWorkers(ps.nodes.spec).Validate(); err != nil {
		return refusalError("spec", message.Of(err))
	}
	return n.refuseNewFormIfPaused()
}

func (ps *pools) refuseScaleOfSingle(c *tree.ChildSpec, path, conflict string) error {
	refusal := refusalError("scale.single", text(path), text(conflict))
	if ps.oldRulesLackRefusalOfJobs() {
		return refusal
	}
	if c.Job != nil {
		return refusalError("scale.job", text(path))
	}
	return refusal
}

// continueWithNewInstances continues the rollout after instances were added or removed. It does not wait for
// removed instances.
func (ur *updater) continueWithNewInstances() {
	ur.updates.recountRollout()
	switch r := ur.updates.rollout; {
	case r.isProgressing():
		ur.advanceRollout()
	case r.isActive() && !ur.compose.hasUpdatesLeft(): // the rollout was halted, and its remaining children were removed
		ur.updates.completeRollout()
	}
}

// isOnlyReplica reports whether n is an instance of a child that has one replica. So is the extra instance of an update.
func (ps *pools) isOnlyReplica(n *node) bool {
	parent := ps.nodes.byPath[n.instanceParentPath()]
	return parent != nil && parent.spec != nil && parent.spec.Replicas == 1 && ps.scaled[parent.path].Size <= 1
}
