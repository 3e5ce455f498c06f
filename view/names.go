package view

import (
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/textutil"
)

// Names maps node ids to names. The state and its sentences contain ids, since a name can pass
// from a dead node to its successor, but people know the names.
type Names map[string]string

// NamesOf returns the names of all nodes.
func NamesOf(v fsm.View) Names {
	nodes := v.Nodes()
	n := make(Names, len(nodes))
	for _, node := range nodes {
		n[node.ID] = node.Name
	}
	return n
}

// Of returns the name of a node, or its id if the name is not known.
func (n Names) Of(id string) string {
	if name, ok := n[id]; ok {
		return name
	}
	return id
}

// Text replaces the node ids in a sentence.
func (n Names) Text(sentence string) string {
	var b strings.Builder
	changed := false
	for rest := sentence; rest != ""; {
		end := strings.IndexFunc(rest, func(r rune) bool { return !isWordChar(r) })
		if end == 0 {
			end = strings.IndexFunc(rest, isWordChar)
			if end < 0 {
				end = len(rest)
			}
			b.WriteString(rest[:end])
			rest = rest[end:]
			continue
		}
		if end < 0 {
			end = len(rest)
		}
		word := strings.TrimRight(rest[:end], ".")
		name := n.Of(word)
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

// isWordChar reports whether r can be part of an id or a path. A path counts as one word, so a child
// with the same name as a node is not replaced.
func isWordChar(r rune) bool {
	return textutil.IsAlphanumeric(r) || strings.ContainsRune("-_./", r)
}
