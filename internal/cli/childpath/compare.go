package childpath

import (
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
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
