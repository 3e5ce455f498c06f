package fsm

import "github.com/selfware/selfware/tree"

// isAwaited reports whether other children may wait for the child at path to be up. These are its later
// siblings, and the children of trees that come after its tree.
func (s *state) isAwaited(childPath string) bool {
	name := tree.TreeName(childPath)
	t := s.trees[name]
	return t != nil && (len(s.graph.followers[name]) > 0 || t.InOrder(childPath))
}
