package paths

import "strings"

// IsWithin reports whether path is top itself, or is below it. Every absolute path is below "".
func IsWithin(path, top string) bool {
	rest, ok := strings.CutPrefix(path, top)
	return ok && (rest == "" || rest[0] == '/')
}
