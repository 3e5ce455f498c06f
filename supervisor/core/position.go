package core

import "github.com/selfware/selfware/tree"

// maxPredecessors limits the search for what a worker starts after, since a long chain of StartsAfter would otherwise make
// the size of all orders quadratic. The nearest are found first.
const maxPredecessors = 256

// Position returns the place of the worker at path in the start order, or nil if it has no predecessor. trees has all
// trees by name.
//
// The result includes indirect predecessors, because the workers in between may have finished, or run on other nodes.
func (t *Tree) Position(path string, trees map[string]*Tree) *tree.Position {
	n := t.nodes.byPath[path]
	if n == nil || len(t.nodes.spec.After) == 0 && !t.startOrder.isUsed && !t.InOrder(path) {
		return nil
	}
	p := &tree.Position{Index: make(map[string]int), After: make(map[string]int)}
	n.addSiblingIndexes(p.Index)
	todo := []*node{n}
	for i := 0; i < min(len(todo), maxPredecessors); i++ {
		todo[i].addSiblingIndexes(p.After)
		for _, before := range trees[tree.TreeName(todo[i].path)].nodes.namedPredecessors(todo[i]) {
			if of := trees[tree.TreeName(before)]; of != nil && of.nodes.byPath[before] != nil && p.After[before] != tree.MaxChildren {
				todo = append(todo, of.nodes.byPath[before])
			}
			p.After[before] = tree.MaxChildren
		}
	}
	if len(p.After) == 0 {
		return nil
	}
	return p
}

// addSiblingIndexes raises the entry of each supervisor above n that orders its children to the index of the child that
// contains n.
func (n *node) addSiblingIndexes(indexes map[string]int) {
	for ; n.parent != nil; n = n.parent {
		if n.parent.strategy.Ordered() && n.pos > indexes[n.parent.path] {
			indexes[n.parent.path] = n.pos
		}
	}
}

// namedPredecessors returns the paths in the StartsAfter of n, which may be a set of instances, and in the After of its tree.
func (ni *nodeIndex) namedPredecessors(n *node) (paths []string) {
	if n.parent != nil {
		for _, on := range n.startConditions() {
			paths = append(paths, n.childInSpec().parent.path+"/"+on.ID)
		}
	}
	return append(paths, ni.spec.After...)
}
