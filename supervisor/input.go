package supervisor

import "github.com/selfware/selfware/tree"

// resolvedEvent is a ChildEvent from within this package. It carries the child, which saves a lookup by
// path.
type resolvedEvent struct {
	tree.ChildEvent
	child *node
}
