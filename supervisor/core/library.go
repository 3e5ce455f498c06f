package core

import (
	"iter"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

// This file has what the Go library, package supervisor, needs beyond the methods of Tree. A cluster uses none of it.

// LocalNode is the only node of a Local.
const LocalNode = "local"

// LocalProgram is the Program of every worker of a Local, since a tree recognizes a worker by its program.
var LocalProgram = &tree.Program{Argv: []string{"(in this process)"}}

// Local is the tree of an in-process supervisor. It follows the rules of the newest level. Its lives start on LocalNode
// at once, and need no Assign. Step also accepts LocalEvent, LocalAdd, LocalRetire and LocalDrop.
type Local struct{ *Tree }

// NewLocal returns a tree with the settings of spec, which must be valid. children yields the id and the spec of each
// child of the root, so several children can share a spec. size is the number of children at all depths.
func NewLocal(spec tree.Spec, size int, children iter.Seq2[string, *tree.ChildSpec]) Local {
	t := newEmptyTree(spec)
	t.SetLevel(release.Level)
	size++ // the root
	t.host, t.preallocated, t.nodes.byPath = LocalNode, make([]node, size), make(map[string]*node, size)
	t.journal.compactHistories, t.queue.due, t.changes.changed = make([]compactHistory, size), make([]*node, 0, size), make([]*node, 0, size)
	root := t.buildSubtree(spec.Name, nil, nil, nil)
	root.children = make([]*node, 0, size-1)
	for id, c := range children {
		t.buildChild(root, root.path+"/"+id, c)
	}
	t.setRoot(root)
	return Local{t}
}

// Root returns the outermost supervisor.
func (l Local) Root() *Child { return (*Child)(l.nodes.root) }

// Lookup returns the child at a path, or nil.
func (l Local) Lookup(path string) *Child { return (*Child)(l.nodes.byPath[path]) }

// Find is like Lookup, but returns ErrUnknown if there is no such child.
func (l Local) Find(path string) (*Child, error) {
	n, err := l.nodes.findNode(path)
	return (*Child)(n), err
}

// Slots returns a bound for Child.Slot: all slots are lower.
func (l Local) Slots() int { return len(l.journal.compactHistories) }

// SetRootDecisionsOnly sets whether Step returns only the decisions about the root. The tree stores all decisions either way.
func (l Local) SetRootDecisionsOnly(only bool) { l.journal.rootDecisionsOnly = only }

// HasChanged reports whether TakeChanged would yield a child.
func (l Local) HasChanged() bool { return len(l.changes.changed) > 0 }

// TakeChanged is like Changed, but yields the children. Do not call Step during the loop.
func (l Local) TakeChanged() iter.Seq[*Child] {
	return func(yield func(*Child) bool) {
		for _, n := range l.changes.takeChanged() {
			if !yield((*Child)(n)) {
				return
			}
		}
	}
}

// IsSettled reports whether no worker is starting or stopping, apart from those that are being removed.
func (l Local) IsSettled() bool { return l.nodes.root.unsettled <= l.retiredUnsettled }

// IsBatchStopping reports whether a life that the step with epoch e has ordered to stop is still stopping.
func (l Local) IsBatchStopping(e tree.Epoch) bool {
	return l.queue.stopping[batch{l.nodes.root, e}] > 0
}
