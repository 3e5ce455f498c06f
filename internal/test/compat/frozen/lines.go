package frozen

import (
	"slices"
	"strings"
)

// Missing gives the lines of was that are not in is.
func Missing(was, is string) (gone []string) {
	now := strings.Split(is, "\n")
	for line := range strings.Lines(was) {
		if line = strings.TrimSpace(line); line != "" && !slices.ContainsFunc(now, func(l string) bool { return strings.TrimSpace(l) == line }) {
			gone = append(gone, line)
		}
	}
	return gone
}
