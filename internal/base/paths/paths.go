package paths

import "strings"

// IsWithin reports whether path is top itself, or is below it. Every absolute path is below "".
func IsWithin(path, top string) bool {
	rest, ok := strings.CutPrefix(path, top)
	return ok && (rest == "" || rest[0] == '/')
}

// Selects reports whether a filter selects the child at path. A filter is a path, and selects everything at or below it.
// The empty filter selects all children.
func Selects(filter, path string) bool { return filter == "" || IsWithin(path, filter) }
