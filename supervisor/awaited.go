package supervisor

// InOrder reports whether a supervisor above path starts its children one after the other.
func (t *Tree) InOrder(path string) bool {
	for n := t.byPath[path]; n != nil && n.parent != nil; n = n.parent {
		if n.parent.strategy.Ordered() {
			return true
		}
	}
	return false
}
