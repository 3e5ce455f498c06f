package placement

import (
	"iter"
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// apartness answers whether a child on a node and the child of a request must be on different
// nodes. It is built once per call: to look at every placed child for every request would take
// quadratic time.
type apartness struct {
	// inside maps each path that a request is apart from to the placed children at or below it.
	// Other paths have no entry.
	inside map[string]residents
	// avoiding maps each path that placed children are apart from to these children.
	avoiding map[string]residents
}

// residents are children by the index of their node. For each node it has only the two smallest
// paths. That is enough to name one that is not the request itself.
type residents map[int][2]string

func (r residents) add(node int, path string) {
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

// other returns a child on the node that is not path; "" if there is none.
func (r residents) other(node int, path string) string {
	two := r[node]
	if two[0] == path {
		return two[1]
	}
	return two[0]
}

func newApartness(reqs []tree.Request, in Input, index map[string]int) apartness {
	a := apartness{inside: make(map[string]residents), avoiding: make(map[string]residents)}
	for _, req := range reqs {
		for _, target := range req.Placement.ApartFrom {
			if a.inside[target] == nil {
				a.inside[target] = make(residents)
			}
		}
	}
	add := func(path, id string) {
		if node, ok := index[id]; ok {
			a.add(path, node, in.ApartFrom[path])
		}
	}
	in.eachNear(slices.Sorted(maps.Keys(a.inside)), add)
	for path := range in.ApartFrom { // order-free: residents keep the smallest paths in any order
		add(path, in.Where[path])
	}
	return a
}

// add records that a child is on a node, and which paths it is apart from.
func (a *apartness) add(path string, node int, apartFrom []string) {
	if len(a.inside) > 0 {
		for prefix := range prefixes(path) {
			if r, ok := a.inside[prefix]; ok {
				r.add(node, path)
			}
		}
	}
	for _, target := range apartFrom {
		if a.avoiding[target] == nil {
			a.avoiding[target] = make(residents)
		}
		a.avoiding[target].add(node, path)
	}
}

// apartRule is one path that a request must be apart from. If mutual is set, it is the other way
// round: placed children are apart from the request. who are the placed children that matter, by
// node.
type apartRule struct {
	target string
	mutual bool
	who    residents
}

// rulesFor returns the rules for a request, in a fixed order.
func (a *apartness) rulesFor(req tree.Request) []apartRule {
	var rules []apartRule
	for _, target := range req.Placement.ApartFrom {
		rules = append(rules, apartRule{target: target, who: a.inside[target]})
	}
	if len(a.avoiding) == 0 {
		return rules
	}
	for prefix := range prefixes(req.Path) {
		if who, ok := a.avoiding[prefix]; ok {
			rules = append(rules, apartRule{target: prefix, mutual: true, who: who})
		}
	}
	return rules
}

// refuse says why the rule keeps a child off a node; "" if it does not.
func (r apartRule) refuse(node int, path string) string {
	other := r.who.other(node, path)
	switch {
	case other == "":
		return ""
	case r.mutual:
		return other + " is here and must be apart from " + r.target
	case other == r.target:
		return "must be apart from " + r.target + ", which is here"
	}
	return "must be apart from " + r.target + ", and " + other + " is here"
}

// prefixes returns the paths of a child's ancestors, the tree first, and then its own.
func prefixes(path string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := range len(path) {
			if path[i] == '/' && !yield(path[:i]) {
				return
			}
		}
		yield(path)
	}
}
