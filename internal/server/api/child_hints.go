package api

import (
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/supervisor/core"
)

// explainUnknownChild returns the error for a path that t does not have. If the path only leaves out the supervisors above
// one child, the error suggests that child.
func explainUnknownChild(t *core.Tree, path string) error {
	var matches []string
	for c := range t.Inspect() {
		if strings.HasSuffix(c.Path(), strings.TrimPrefix(path, t.Name())) {
			matches = append(matches, c.Path())
		}
	}
	if len(matches) == 1 {
		return notFound("tree %s has no %q; did you mean %s?", t.Name(), path, matches[0])
	}
	return notFound("tree %s has no %q; see what it has: %s", t.Name(), path, cmdline.Format("tree", t.Name()))
}
