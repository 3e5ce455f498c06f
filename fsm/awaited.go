package fsm

import "github.com/selfware/selfware/tree"

// awaited reports whether other children may wait for that of path to be up: later siblings, or those
// of a tree that comes after its own.
func (s *state) awaited(path string) bool {
	name := tree.TreeName(path)
	t := s.trees[name]
	return t != nil && (len(s.graph.followers[name]) > 0 || t.InOrder(path))
}
