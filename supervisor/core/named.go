package core

import (
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file adds and removes the instances of named pools. named_updates.go has their rules for updates.
//
// The names are not in the spec, so revisions do not touch them. The State has no field for them either: they are the paths of
// the pool's children, which are sorted by name.
//
// A change of names visits no other child. So a named instance has no place of its own in the numbering of the tree: its pos is
// 0, and its ord is the ord of its pool, so that compareStartOrder sorts it by its path.

// namedPools is what a tree derives about its named pools. renumberNodes computes it.
type namedPools struct {
	pools []*node // in start order
	// placed counts the instances of each pool by the id of their node.
	placed map[*node]map[string]int
}

// addPlaced adds delta to the count for a host, if n is a named instance.
func (p *namedPools) addPlaced(n *node, host string, delta int) {
	if host == "" || !n.isNamed() {
		return
	}
	counts := p.placed[n.parent]
	counts[host] += delta
	if counts[host] == 0 {
		delete(counts, host)
	}
}

// addPool adds the named pool s, without its instances.
func (p *namedPools) addPool(s *node) {
	if p.placed == nil {
		p.placed = make(map[*node]map[string]int)
	}
	p.pools, p.placed[s] = append(p.pools, s), make(map[string]int)
}

// CountPlacedNames returns how many instances of the named pool at a path each node has, by its id. It returns false if there is no
// such pool. Do not change the result.
func (t *Tree) CountPlacedNames(pool string) (map[string]int, bool) {
	counts, found := t.named.placed[t.nodes.byPath[pool]]
	return counts, found
}

// isNamed reports whether n is an instance of a named pool.
func (n *node) isNamed() bool { return n.parent != nil && n.parent.spec.IsNamedPool() }

// Names returns the sorted names in the named pool at a path. It returns false if there is no such pool.
func (t *Tree) Names(pool string) ([]string, bool) {
	s := t.nodes.byPath[pool]
	if s == nil || !s.spec.IsNamedPool() {
		return nil, false
	}
	return t.named.namesIn(s), true
}

// AllNames returns the sorted names in each named pool, by path.
func (t *Tree) AllNames() map[string][]string {
	all := make(map[string][]string)
	for _, s := range t.named.pools {
		all[s.path] = t.named.namesIn(s)
	}
	return all
}

// namesIn returns the names of the instances of s. While an edit turns a supervisor into a named pool, that pool has none.
func (p *namedPools) namesIn(s *node) []string {
	if p.placed[s] == nil {
		return nil
	}
	names := make([]string, len(s.children))
	for i, n := range s.children {
		names[i] = n.path[len(s.path)+1:]
	}
	return names
}

// countInstances returns the number of names in all pools.
func (p *namedPools) countInstances() (count int) {
	for _, s := range p.pools {
		count += len(s.children)
	}
	return count
}

// instanceAt returns the instance with an index among the instances of all pools. The index must exist.
func (p *namedPools) instanceAt(index int) *node {
	for i := 0; ; i++ {
		instances := p.pools[i].children
		if index < len(instances) {
			return instances[index]
		}
		index -= len(instances)
	}
}

// CountNamesAboveMax returns how many children the tree would have in addition to the size of a spec, because its pools
// keep their names when max is lowered.
func (t *Tree) CountNamesAboveMax(spec *tree.Spec) (count int) {
	return t.pools.countNamesAboveMax(spec)
}

func (ps *pools) countNamesAboveMax(spec *tree.Spec) (count int) {
	for _, s := range ps.named.pools {
		if c, _ := childAt(*spec, s.path); c.IsNamedPool() {
			count += max(0, len(s.children)-c.Pool.Max)
		}
	}
	return count
}

// validateKeepsNames refuses a spec that lacks a pool with names, or that has no room for them.
func (ps *pools) validateKeepsNames(spec *tree.Spec, nodes int) error {
	for _, s := range ps.named.pools {
		if c, _ := childAt(*spec, s.path); len(s.children) > 0 && !c.IsNamedPool() {
			return refusalError("names.in-use", text(s.path), numberText(len(s.children)))
		}
	}
	if above := ps.countNamesAboveMax(spec); above > 0 && spec.SizeOn(nodes)+above > tree.MaxChildren {
		return refusalError("names.no-room", text(spec.Name), numberText(above), numberText(tree.MaxChildren))
	}
	return nil
}

func (ur *updater) onChangeNames(in tree.ChangeNames) error {
	s, err := ur.nodes.findInSpec(in.Path)
	if err != nil {
		return err
	}
	add, remove, err := ur.pools.findChangedNames(s, in)
	if err != nil || len(add)+len(remove) == 0 {
		return err
	}
	e := ur.newEdit(operatorCause(in.By))
	for _, name := range slices.Backward(remove) {
		e.removeNamed(ur.nodes.byPath[s.path+"/"+name])
	}
	for _, name := range add {
		e.addNamed(s, s.path+"/"+name)
	}
	ur.changes.markChanged(s)
	ur.changes.markChanged(ur.nodes.root)
	e.startAddedAndChanged(false)
	ur.continueWithNewInstances()
	return nil
}

// findChangedNames checks a request, and returns the sorted names for which it makes a difference.
func (ps *pools) findChangedNames(s *node, in tree.ChangeNames) (add, remove []string, err error) {
	switch inFile, _ := childAt(ps.nodes.spec, s.path); {
	case ps.nodes.deleting:
		return nil, nil, refusalError("deleting", text(ps.nodes.spec.Name))
	case !s.spec.IsNamedPool() || !inFile.IsNamedPool(): // they differ while a child keeps its old form
		return nil, nil, refusalError("names.no-pool", text(s.path))
	}
	if err := tree.CheckNames(in.Add, in.Remove); err != nil && !in.IsRestore {
		return nil, nil, err
	}
	add, remove = slices.Compact(slices.Sorted(slices.Values(in.Add))), slices.Compact(slices.Sorted(slices.Values(in.Remove)))
	exists := func(name string) bool {
		n := ps.nodes.byPath[s.path+"/"+name]
		return n != nil && n.parent == s
	}
	add = slices.DeleteFunc(add, exists)
	remove = slices.DeleteFunc(remove, func(name string) bool { return !exists(name) })
	if total := len(s.children) + len(add) - len(remove); len(add) > 0 && total > s.spec.Pool.Max && !in.IsRestore {
		return nil, nil, refusalError("names.max", text(s.path), numberText(total), numberText(s.spec.Pool.Max))
	}
	return add, remove, nil
}

// searchInstance returns the index that the instance at path has, or would have, in the named pool s.
func (s *node) searchInstance(path string) int {
	i, _ := slices.BinarySearchFunc(s.children, path, func(n *node, path string) int { return strings.Compare(n.path, path) })
	return i
}

// addNamed is like rebuildNodes for one new instance of the pool s. An instance that is still stopping after its removal
// returns to the pool, so its next process starts only after the previous one has exited.
func (e *edit) addNamed(s *node, path string) {
	n := e.rebuildChild(s, path, "", e.pools.withKeptCode(&s.spec.Children[0], path, path[len(s.path)+1:]))
	delete(e.nodes.leaving, n)
	e.pools.insertInstance(n)
	n.unsettled, n.ending, n.notUp = 0, 0, 0
	e.addToCounters(n, 0, boolToInt(n.life.Phase == tree.PhaseStopping), 0)
	e.queue.addToBatchCount(n, &n.life, +1)
	e.changes.includeInDigest(n)
	e.changes.markChanged(n)
}

// insertInstance gives the named instance n its place among the children of its pool.
func (ps *pools) insertInstance(n *node) {
	s := n.parent
	n.pos, n.ord = 0, s.ord
	s.children = slices.Insert(s.children, s.searchInstance(n.path), n)
	ps.nodes.size++
	ps.named.addPlaced(n, n.life.Node, +1)
}

// removeNamed is like rebuildNodes for one instance that leaves its pool.
func (e *edit) removeNamed(n *node) {
	s := n.parent
	e.queue.addToBatchCount(n, &n.life, -1)
	e.addToCounters(n, 0, -n.ending, 0)
	e.changes.excludeFromDigest(n)
	i := s.searchInstance(n.path)
	s.children = slices.Delete(s.children, i, i+1)
	e.nodes.size--
	e.named.addPlaced(n, n.life.Node, -1)
	e.removeChild(n)
	e.plans.forgetPlans(n)
}

// restoreNamed adds a node for a stored child if it is an instance of a named pool.
func (ur *updater) restoreNamed(instance string) {
	if s := ur.nodes.byPath[path.Dir(instance)]; s != nil && s.spec.IsNamedPool() && ur.nodes.byPath[instance] == nil {
		n := ur.buildSubtree(instance, s, &s.spec.Children[0], nil)
		n.inheritExclusive(s.exclusive)
		ur.pools.insertInstance(n)
	}
}
