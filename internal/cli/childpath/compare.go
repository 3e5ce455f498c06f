package childpath

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/tree"
)

// WithAncestors returns the supervisors between a path and its tree, followed by the path itself.
func WithAncestors(path string) (paths []string) {
	for i := strings.IndexByte(path, '/') + 1; i < len(path); i++ {
		if path[i] == '/' {
			paths = append(paths, path[:i])
		}
	}
	return append(paths, path)
}

// AreInLine reports whether one of two paths is at or below the other.
func AreInLine(a, b string) bool { return paths.IsWithin(b, a) || paths.IsWithin(a, b) }

// Set is a set of paths. A lookup takes the same time for any number of paths.
type Set map[string]bool

// NewSet returns the set of some paths.
func NewSet(paths ...string) Set {
	s := make(Set, len(paths))
	for _, path := range paths {
		s[path] = true
	}
	return s
}

// Covers reports whether path is at or below one of the paths in s.
func (s Set) Covers(path string) bool {
	return s[tree.TreeName(path)] || slices.ContainsFunc(WithAncestors(path), func(above string) bool { return s[above] })
}
