package treefile

import (
	"iter"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// FindChild returns the entry of a tree file for a path, or nil. An instance has the entry of the
// child that it is an instance of.
func FindChild(file tree.Spec, path string) (found *tree.ChildSpec) {
	children := file.Children
	for _, id := range strings.Split(path, "/")[1:] {
		if found != nil && found.Program != nil {
			break // id is the name of an instance
		}
		i := slices.IndexFunc(children, func(c tree.ChildSpec) bool { return c.ID == id })
		if i < 0 {
			return nil
		}
		found, children = &children[i], children[i].Children
	}
	return found
}

// Programs yields each child of a tree that runs a process, with its path.
func Programs(t tree.Spec) iter.Seq2[string, *tree.Program] {
	return func(yield func(string, *tree.Program) bool) { yieldPrograms(t.Name, t.Children, yield) }
}

func yieldPrograms(parent string, children []tree.ChildSpec, yield func(string, *tree.Program) bool) bool {
	for _, ch := range children {
		child := parent + "/" + ch.ID
		if ch.Program != nil && ch.Program.Func == "" && !yield(child, ch.Program) {
			return false
		}
		if !yieldPrograms(child, ch.Children, yield) {
			return false
		}
	}
	return true
}
