package spec

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// afterEntry returns the key after, which lists what must be up before a tree starts.
func afterEntry() entry[treeDraft] {
	return bind(entry[treeDraft]{name: "after", field: "Spec.After", examples: []any{"shop", []any{"shop/db", "net"}},
		doc: "Other trees, or workers and supervisors in them, that this tree depends on, as a child in rest_for_one depends on those before it: " +
			"it starts when all of them are up. When one of them restarts or fails, this tree stops, and starts again after it. " +
			"What does not exist yet is waited for."},
		listKind("a path of another tree or a list of them"), nil, func(t *treeDraft) *[]string { return &t.spec.After })
}

// checkAfterPaths checks the paths in the key after. It does not check whether the trees exist, since
// only the cluster knows that.
func (c *checker) checkAfterPaths(root *node, t *treeDraft) {
	at := root
	if p, ok := root.get("after"); ok {
		at = p.value
	}
	if len(t.spec.After) > tree.MaxAfter {
		c.addError(at, "", "a tree comes after at most %d paths", tree.MaxAfter)
		return
	}
	seen := make(map[string]bool)
	for i, path := range t.spec.After {
		n := at
		if at.typ == listValue {
			n = at.items[i]
		}
		switch first, _, _ := strings.Cut(path, "/"); {
		case !isValidPath(path):
			c.addError(n, "such as shop or shop/db", "after: %q is not the path of a tree or a child", textutil.Shorten(path, maxQuoted))
		case first == c.tree:
			c.addError(n, fmt.Sprintf("children of one tree wait for each other with strategy: %s", tree.RestForOne),
				"after: %q is in this tree itself", textutil.Shorten(path, maxQuoted))
		case seen[path]:
			c.addError(n, "", "after: %q is listed twice", textutil.Shorten(path, maxQuoted))
		}
		seen[path] = true
	}
}

func isValidPath(path string) bool {
	for part := range strings.SplitSeq(path, "/") {
		if !tree.ValidID(part) {
			return false
		}
	}
	return true
}
