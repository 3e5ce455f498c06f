package spec

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// textKind accepts any scalar that is not empty, and stores it as written.
func textKind() kind[string] {
	return kind[string]{
		schema: map[string]any{"type": []any{"string", "number", "boolean"}},
		read:   readText,
		write:  quoteYAML,
	}
}

func readText(r *reader, n *node) (string, bool) {
	switch {
	case n.typ != textValue && n.typ != bareValue:
		r.addMustBeError(n, "a text", "")
	case n.text == "":
		r.addError(n, "", "%s is empty", r.key)
	case strings.ContainsRune(n.text, 0):
		r.addError(n, "", "%s contains a NUL character, which cannot be passed to a program", r.key)
	default:
		return n.text, true
	}
	return "", false
}

// idKind accepts a name that is safe in a path, a folder name and a URL.
func idKind() kind[string] {
	const allowed = "1 to 64 letters, digits, '-', '_' and '.'"
	return kind[string]{
		schema: map[string]any{"type": []any{"string", "number"}, "minLength": 1, "maxLength": 64,
			"pattern": `^[A-Za-z0-9._-]+$`, "not": map[string]any{"enum": []any{".", ".."}}},
		read: func(r *reader, n *node) (string, bool) {
			s, ok := readText(r, n)
			if ok && !tree.ValidID(s) {
				r.addMustBeError(n, allowed, "")
				return "", false
			}
			return s, ok
		},
		write: quoteYAML,
	}
}

// enumKind accepts one of words.
func enumKind[E ~string](words ...E) kind[E] {
	var names []string
	var values []any
	for _, w := range words {
		names, values = append(names, string(w)), append(values, string(w))
	}
	return kind[E]{
		schema: map[string]any{"enum": values},
		read: func(r *reader, n *node) (E, bool) {
			if n.typ == textValue && slices.Contains(names, n.text) {
				return E(n.text), true
			}
			r.addMustBeError(n, "one of "+strings.Join(names, ", "), didYouMean(n.text, names))
			return "", false
		},
		write: func(e E) string { return string(e) },
	}
}

// intKind accepts a whole number from least to most.
func intKind(least, most int) kind[int] {
	return kind[int]{
		schema: map[string]any{"type": "integer", "minimum": least, "maximum": most},
		read: func(r *reader, n *node) (int, bool) {
			v, err := strconv.Atoi(n.text)
			hint := ""
			if n.typ == textValue && err == nil {
				hint = "leave out the quotes"
			}
			if n.typ != bareValue || err != nil || v < least || v > most {
				r.addMustBeError(n, fmt.Sprintf("a whole number from %d to %d", least, most), hint)
				return 0, false
			}
			return v, true
		},
		write: strconv.Itoa,
	}
}

// boolKind accepts true or false, in the three spellings that all versions of YAML have.
func boolKind() kind[bool] {
	return kind[bool]{
		schema: map[string]any{"type": "boolean"},
		read: func(r *reader, n *node) (bool, bool) {
			isBoolean := slices.Contains([]string{"true", "True", "TRUE", "false", "False", "FALSE"}, n.text)
			if n.typ == bareValue && isBoolean {
				return strings.EqualFold(n.text, "true"), true
			}
			hint := ""
			switch word := strings.ToLower(n.text); {
			case isBoolean:
				hint = "leave out the quotes"
			case slices.Contains([]string{"yes", "on", "y", "1"}, word):
				hint = "write true"
			case slices.Contains([]string{"no", "off", "n", "0"}, word):
				hint = "write false"
			default:
				hint = didYouMean(word, []string{"true", "false"})
			}
			r.addMustBeError(n, "true or false", hint)
			return false, false
		},
		write: strconv.FormatBool,
	}
}

// optionalKind returns a kind that stores the value of k as a pointer, so that nil means that the key is
// not set.
func optionalKind[V any](k kind[V]) kind[*V] {
	return kind[*V]{
		schema: k.schema,
		read: func(r *reader, n *node) (*V, bool) {
			v, ok := k.read(r, n)
			return &v, ok
		},
		write: func(v *V) string {
			if v == nil {
				return ""
			}
			return k.write(*v)
		},
	}
}

// listKind accepts a list of strings, or a single string as a list with one item.
func listKind(what string) kind[[]string] {
	item := textKind()
	return kind[[]string]{
		schema: map[string]any{"anyOf": []any{item.schema, map[string]any{"type": "array", "items": item.schema}}},
		read: func(r *reader, n *node) ([]string, bool) {
			if n.typ == textValue || n.typ == bareValue {
				s, ok := readText(r, n)
				return []string{s}, ok
			}
			return readList(r, n, what, readText)
		},
		write: formatList,
	}
}

// readList reads each item of a list with read. It returns nil for an empty list.
func readList[V any](r *reader, n *node, what string, read func(*reader, *node) (V, bool)) (list []V, ok bool) {
	if n.typ != listValue {
		r.addMustBeError(n, what, "")
		return nil, false
	}
	ok = true
	for _, item := range n.items {
		if r.stopped {
			return nil, false
		}
		v, good := read(r, item)
		list, ok = append(list, v), ok && good
	}
	return list, ok
}

func formatList(list []string) string {
	if len(list) == 0 {
		return ""
	}
	quoted := make([]string, len(list))
	for i, s := range list {
		quoted[i] = quoteYAML(s)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// dictKind accepts a map whose keys the user chooses. checkName returns an error message for an invalid
// key, and otherwise "".
func dictKind[V any](what string, each kind[V], checkName func(string) string) kind[map[string]V] {
	return kind[map[string]V]{
		schema: map[string]any{"type": "object", "additionalProperties": each.schema},
		read: func(r *reader, n *node) (map[string]V, bool) {
			if n.typ != mapValue {
				r.addMustBeError(n, what, "")
				return nil, false
			}
			return readDict(r, n, each, checkName)
		},
		write: func(m map[string]V) string {
			if len(m) == 0 {
				return ""
			}
			var parts []string
			for _, name := range slices.Sorted(maps.Keys(m)) {
				parts = append(parts, quoteYAML(name)+": "+each.write(m[name]))
			}
			return "{" + strings.Join(parts, ", ") + "}"
		},
	}
}

func readDict[V any](r *reader, n *node, each kind[V], checkName func(string) string) (map[string]V, bool) {
	values, places, before := make(map[string]V), make(map[string]*node), len(r.errs)
	for _, p := range n.pairs {
		if r.stopped {
			return nil, false
		}
		name := p.key.text
		if fault := checkName(name); fault != "" {
			r.addError(p.key, "", "%s: %s", r.key, fault)
		} else if first := places[name]; first != nil {
			r.addError(p.key, "", "duplicate key %q in %s"+alsoOnLine+"%d", textutil.Shorten(name, maxQuoted), r.key, first.line)
		} else {
			outer := r.key
			r.key += "." + textutil.Shorten(name, maxQuoted)
			if v, ok := each.read(r, p.value); ok {
				values[name] = v
			}
			r.key = outer
		}
		places[name] = p.key
	}
	if len(values) == 0 {
		return nil, len(r.errs) == before
	}
	return values, len(r.errs) == before
}

// scalarKind accepts a string that may be empty, such as the value of a variable or label.
func scalarKind() kind[string] {
	k := textKind()
	k.read = func(r *reader, n *node) (string, bool) {
		if n.typ == textValue && n.text == "" {
			return "", true
		}
		if n.typ == nullValue {
			r.addError(n, `write "" for an empty text`, "%s has no value", r.key)
			return "", false
		}
		return readText(r, n)
	}
	return k
}
