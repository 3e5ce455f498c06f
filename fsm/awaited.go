package fsm

import "github.com/selfware/selfware/tree"

// Awaited reports whether other children may wait for that of path to be up: later siblings, or those
// of a tree that comes after its own.
func (v View) Awaited(path string) bool {
	name := tree.TreeName(path)
	t := v.s.trees[name]
	return t != nil && (len(v.s.graph.followers[name]) > 0 || t.InOrder(path))
}
