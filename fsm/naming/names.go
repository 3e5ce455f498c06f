package naming

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// What a reader with rights for one tree gets in place of a name in another tree.
const (
	OtherTree  = "another tree"
	otherChild = "a child of " + OtherTree
)

// Names puts the names that a reader should see into the sentences of the state. These contain the ids of nodes, since a
// name can pass from a dead node to its successor. They may also contain paths that the reader must not learn.
type Names struct {
	Nodes map[string]string // by id
	// hiddenTrees has the trees that the reader may not see. known has the paths in them that the reader's own file names.
	hiddenTrees, known map[string]bool
}

// NamesOf returns the names for a reader who may see all trees.
func NamesOf(v fsm.View) Names {
	nodes := v.Nodes()
	n := Names{Nodes: make(map[string]string, len(nodes))}
	for _, node := range nodes {
		n.Nodes[node.ID] = node.Name
	}
	return n
}

// NamesFor returns the names for a reader who is restricted to onlyTree. "" means all trees.
func NamesFor(v fsm.View, onlyTree string) Names {
	n := NamesOf(v)
	if onlyTree == "" {
		return n
	}
	n.hiddenTrees, n.known = make(map[string]bool), make(map[string]bool)
	for _, name := range v.TreeNames() {
		n.hiddenTrees[name] = name != onlyTree
	}
	if t := v.Tree(onlyTree); t != nil {
		for _, reference := range listReferences(t.Spec()) {
			path, _, _ := strings.Cut(reference, ":")
			n.known[path] = true
		}
	}
	return n
}

// IsVisible reports whether a reader who is restricted to onlyTree may see a path. "" means all trees.
func IsVisible(onlyTree, path string) bool { return onlyTree == "" || tree.TreeName(path) == onlyTree }

// listReferences returns what a tree file names in after, apart_from, uses and hosts.
func listReferences(file tree.Spec) []string {
	all := slices.Clone(file.After)
	var addApart func([]tree.ChildSpec)
	addApart = func(children []tree.ChildSpec) {
		for i := range children {
			all = append(all, children[i].Placement.ApartFrom...)
			addApart(children[i].Children)
		}
	}
	addApart(file.Children)
	file.EachProgram(func(_ string, p *tree.Program) {
		all = append(all, p.Used()...)
		if p.Container != nil {
			all = append(all, slices.Sorted(maps.Values(p.Container.Hosts))...)
		}
	})
	return all
}

// Of returns the name of a node, or its id if the name is not known.
func (n Names) Of(id string) string {
	if name, ok := n.Nodes[id]; ok {
		return name
	}
	return id
}

// isHidden reports whether a word is a path in another tree that the reader does not know.
func (n Names) isHidden(word string) bool {
	name, _, isPath := strings.Cut(word, "/")
	return isPath && n.hiddenTrees[name] && !n.known[word]
}

// Text replaces the node ids in a sentence, and the paths that the reader must not learn, with their ports. The quoted
// output of a program keeps its paths.
func (n Names) Text(sentence string) string {
	var b strings.Builder
	changed := false
	for rest := sentence; rest != ""; {
		end := lengthOfWord(rest)
		if end == 0 {
			end = strings.IndexFunc(rest, isWordChar)
			if end < 0 {
				end = len(rest)
			}
			b.WriteString(rest[:end])
			rest = rest[end:]
			continue
		}
		word := strings.TrimRight(rest[:end], ".")
		name := n.Of(word)
		if n.isHidden(word) && !endsInQuote(sentence[:len(sentence)-len(rest)]) {
			if port, hasPort := strings.CutPrefix(rest[end:], ":"); hasPort && lengthOfWord(port) > 0 {
				end += 1 + lengthOfWord(port)
			}
			name, word = otherChild, strings.TrimRight(rest[:end], ".")
		}
		changed = changed || name != word
		b.WriteString(name)
		b.WriteString(rest[len(word):end])
		rest = rest[end:]
	}
	if !changed {
		return sentence
	}
	return b.String()
}

// lengthOfWord returns the length of the word with which text begins, or 0.
func lengthOfWord(text string) int { return len(text) - len(strings.TrimLeftFunc(text, isWordChar)) }

// endsInQuote reports whether text has opened a string in Go's syntax, and has not closed it.
func endsInQuote(text string) bool {
	return strings.Count(strings.NewReplacer(`\\`, "", `\"`, "").Replace(text), `"`)%2 == 1
}

// isWordChar reports whether r can be part of an id or a path. A path counts as one word, so a child
// with the same name as a node is not replaced.
func isWordChar(r rune) bool {
	return textutil.IsAlphanumeric(r) || strings.ContainsRune("-_./", r)
}
