package placement

import (
	"iter"
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// apartIndex finds the placed children that must not share a node with the child of a request. It is
// built once per call, because checking every placed child for every request would take quadratic time.
type apartIndex struct {
	// inside maps each path that a request is apart from to the placed children at or below it.
	// Other paths have no entry.
	inside map[string]pathsByNode
	// avoiding maps each path that placed children are apart from to these children.
	avoiding map[string]pathsByNode
}

// pathsByNode holds the paths of children by the index of their node. It keeps only the two smallest
// paths for each node, which is enough to name a child other than the request itself.
type pathsByNode map[int][2]string

func (r pathsByNode) add(node int, path string) {
	two, ok := r[node]
	switch {
	case !ok:
		two[0] = path
	case path == two[0] || path == two[1]:
	case path < two[0]:
		two = [2]string{path, two[0]}
	case two[1] == "" || path < two[1]:
		two[1] = path
	}
	r[node] = two
}

// pathOtherThan returns a child on the node other than path, or "" if there is no other child.
func (r pathsByNode) pathOtherThan(node int, path string) string {
	two := r[node]
	if two[0] == path {
		return two[1]
	}
	return two[0]
}

func newApartIndex(reqs []tree.Request, in Input, index map[string]int) apartIndex {
	a := apartIndex{inside: make(map[string]pathsByNode), avoiding: make(map[string]pathsByNode)}
	for _, req := range reqs {
		for _, target := range req.Placement.ApartFrom {
			if a.inside[target] == nil {
				a.inside[target] = make(pathsByNode)
			}
		}
	}
	add := func(path, id string) {
		if node, ok := index[id]; ok {
			a.addChild(path, node, in.ApartFrom[path])
		}
	}
	in.visitPlacedInTreesOf(slices.Sorted(maps.Keys(a.inside)), add)
	for path := range in.ApartFrom { // order-free: pathsByNode keeps the smallest paths in any order
		add(path, in.Where[path])
	}
	return a
}

// addChild records that a child is on a node, and which paths it must be apart from.
func (a *apartIndex) addChild(path string, node int, apartFrom []string) {
	if len(a.inside) > 0 {
		for prefix := range pathPrefixes(path) {
			if r, ok := a.inside[prefix]; ok {
				r.add(node, path)
			}
		}
	}
	for _, target := range apartFrom {
		if a.avoiding[target] == nil {
			a.avoiding[target] = make(pathsByNode)
		}
		a.avoiding[target].add(node, path)
	}
}

// apartRule says that a request must be apart from the path target. If reverse is set, the rule goes the
// other way: placed children must be apart from target, which contains the request. children holds the
// placed children that the rule concerns.
type apartRule struct {
	target   string
	reverse  bool
	children pathsByNode
}

// rulesFor returns the rules for a request, in a fixed order.
func (a *apartIndex) rulesFor(req tree.Request) []apartRule {
	var rules []apartRule
	for _, target := range req.Placement.ApartFrom {
		rules = append(rules, apartRule{target: target, children: a.inside[target]})
	}
	if len(a.avoiding) == 0 {
		return rules
	}
	for prefix := range pathPrefixes(req.Path) {
		if who, ok := a.avoiding[prefix]; ok {
			rules = append(rules, apartRule{target: prefix, reverse: true, children: who})
		}
	}
	return rules
}

// refusalReason returns why the rule keeps a child off a node, or "" if the rule allows the node.
func (r apartRule) refusalReason(node int, path string) string {
	other := r.children.pathOtherThan(node, path)
	switch {
	case other == "":
		return ""
	case r.reverse:
		return other + " is here and must be apart from " + r.target
	case other == r.target:
		return "must be apart from " + r.target + ", which is here"
	}
	return "must be apart from " + r.target + ", and " + other + " is here"
}

// pathPrefixes yields the paths of a child's ancestors, the tree first, and then path itself.
func pathPrefixes(path string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := range len(path) {
			if path[i] == '/' && !yield(path[:i]) {
				return
			}
		}
		yield(path)
	}
}
