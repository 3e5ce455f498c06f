package spec

import "github.com/selfware/selfware/tree"

// editionEntry returns the key edition.
func editionEntry() entry[treeDraft] {
	return bind(entry[treeDraft]{name: "edition", field: "Spec.Edition", examples: []any{2},
		doc: "Selects the defaults of the file. Edition 2 has defaults for services that must stay up: retries that never end, and rolling updates " +
			"with automatic rollback. The defaults on this page are those of edition 1, unless a key says otherwise."},
		editionKind(), 0, func(t *treeDraft) *int { return &t.spec.Edition })
}

// editionKind accepts 1 or 2. In a spec, edition 1 is stored as 0, to match versions that had no editions.
func editionKind() kind[int] {
	return kind[int]{
		schema: map[string]any{"type": "integer", "minimum": 1, "maximum": tree.EditionServices},
		read: func(r *reader, n *node) (int, bool) {
			edition, ok := parseEdition(n)
			if !ok {
				r.addMustBeError(n, "1 or 2", "write edition: 2; a later edition needs a later version of selfware")
			}
			return edition, ok
		},
		write: func(edition int) string { return intKind(1, tree.EditionServices).write(max(edition, 1)) },
	}
}

// parseEdition returns the value of Spec.Edition that n stands for.
func parseEdition(n *node) (edition int, ok bool) {
	switch {
	case n.typ != bareValue:
		return 0, false
	case n.text == "2":
		return tree.EditionServices, true
	}
	return 0, n.text == "1"
}

// editionOf returns the edition of a file, so that it is known before any other key is read. It returns 0
// if the key is missing or wrong.
func editionOf(root *node) int {
	p, given := root.get("edition")
	if !given {
		return 0
	}
	edition, _ := parseEdition(p.value)
	return edition
}
