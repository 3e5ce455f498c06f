package spec

import "github.com/selfware/selfware/tree"

const autoShutdownDoc = "Whether this supervisor shuts down when its significant children have exited by themselves and are not restarted: `never`, after the first of them (`any`), or " +
	"after the last (`all`). For its own parent that is a normal exit. At the root, the tree has finished."

// autoShutdownKind accepts never, any or all. In a spec, never is stored as an empty string, to match
// versions that had no auto_shutdown.
func autoShutdownKind() kind[tree.AutoShutdown] {
	k := enumKind(tree.AutoNever, tree.AutoAny, tree.AutoAll)
	read := k.read
	k.read = func(r *reader, n *node) (tree.AutoShutdown, bool) {
		a, ok := read(r, n)
		if a == tree.AutoNever {
			a = ""
		}
		return a, ok
	}
	k.write = func(a tree.AutoShutdown) string {
		if a == "" {
			a = tree.AutoNever
		}
		return string(a)
	}
	return k
}

// autoShutdownEntry returns the key auto_shutdown, for the tree or for a supervisor.
func autoShutdownEntry[T any](field string, place func(*T) *tree.AutoShutdown) entry[T] {
	return bind(entry[T]{name: "auto_shutdown", field: field, doc: autoShutdownDoc, examples: []any{"any"}}, autoShutdownKind(), "", place)
}

func significantEntry() entry[draft] {
	return bind(entry[draft]{name: "significant", field: "ChildSpec.Significant", examples: []any{true},
		doc: "Whether the exit of this child counts for the auto_shutdown of its supervisor: the normal exit of a transient child, any exit of a temporary one. " +
			"A stop by an operator or together with its siblings does not count, nor does the loss of its node."},
		boolKind(), false, func(d *draft) *bool { return &d.spec.Significant })
}

// checkSignificant reports each child below parent that has significant: true but may not. a is the
// auto_shutdown of parent.
func (c *checker) checkSignificant(parent string, a tree.AutoShutdown, children []*draft) {
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		at := d.nodeFor("significant")
		switch {
		case !d.spec.Significant:
		case !a.Shuts():
			hint := "add auto_shutdown: any, or all, to the tree"
			if parent != c.tree {
				hint = "write supervisor: {auto_shutdown: any}, or all, at " + parent
			}
			c.addError(at, hint, "significant has no effect here: auto_shutdown of %s is never", parent)
		case d.spec.RestartType == tree.Permanent:
			c.addError(at, "add restart_type: transient, or temporary", "a permanent child cannot be significant: it is always restarted, so it never ends by itself")
		case d.spec.Many():
			c.addError(at, "make it one worker, or leave it out", "a child with several instances cannot be significant")
		}
		if d.sup != nil {
			c.checkSignificant(parent+"/"+d.spec.ID, d.sup.AutoShutdown, d.children)
		}
	}
}
