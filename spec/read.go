package spec

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// reader converts nodes into values and collects the errors.
type reader struct {
	errs          []Error
	warning       string        // about the first schedule that is never due
	backupWarning string        // about the first backup that would keep no history
	childCount    int           // number of children read so far
	depth         int           // depth of the list of children being read; 1 for the children of the root
	stopped       bool          // a limit was reached, so nothing more is read
	usage         *clusterUsage // nil if the limits of a cluster are not checked
	isStored      bool          // see ParseStored
	// readByTable has the maps that a table has read.
	readByTable map[*node]bool
	// key, owner and path describe the current position, for error messages. Examples are
	// "probe.interval", `child "api"` and "shop/web/api".
	key, owner, path string
	// readChildren holds the function readChildren. If the tables called that function directly, there
	// would be an initialization cycle.
	readChildren func(r *reader, n *node) []*draft
	// unknownKeyHint returns the hint for an unknown key. It is also a field to avoid an initialization
	// cycle.
	unknownKeyHint func(name string, valid []string) string
}

// addError records an error at the position of n.
func (r *reader) addError(n *node, hint, format string, args ...any) {
	if len(r.errs) >= maxCollectedErrors {
		r.stopped = true
		return
	}
	e := Error{Line: n.line, Column: n.col, Path: r.path, Msg: fmt.Sprintf(format, args...), Hint: hint}
	if n.typ == textValue || n.typ == bareValue {
		e.Text = textutil.Shorten(n.text, maxQuoted)
	}
	r.errs = append(r.errs, e)
}

// wantsCostlyHints reports whether a hint that searches the whole tree is still worth its time. It is not
// once there are more errors than are shown.
func (r *reader) wantsCostlyHints() bool { return len(r.errs) < MaxErrors }

// addMustBeError records the error "KEY must be <expected>, not <n>" for the current key.
func (r *reader) addMustBeError(n *node, expected, hint string) {
	r.addError(n, hint, "%s must be %s, not %s", r.key, expected, n.describe())
}

// kind is a type of value in the file: how it is read, written and documented.
type kind[V any] struct {
	schema map[string]any
	// read returns false after it has recorded an error.
	read func(*reader, *node) (V, bool)
	// write returns the value as YAML on one line, or "" if the value is not set.
	write func(V) string
}

// entry is one key of a map in the file. T is the Go type that the map is read into.
type entry[T any] struct {
	name       string
	doc        string
	examples   []any
	required   bool
	workerOnly bool   // for a key of a child: supervisors may not have it
	restarts   bool   // for a key of a child: a change restarts the process
	field      string // the field in package tree that the key sets; a test checks it

	schema    map[string]any
	read      func(*reader, *node, *T)
	write     func(*T) string // also writes the default value
	isDefault func(*T) bool   // whether it has the default value
	reset     func(*T)        // sets the default value
	// unchanged, if set, reports whether Diff should leave the key out even though write differs.
	unchanged func(old, new *T) bool
	// keepsRunning, if set, reports whether a change restarts nothing although restarts is set.
	keepsRunning func(old, new *T) bool
	// summarize, if set, returns the value as Diff shows it.
	summarize func(*T) string
}

// withContextDefault returns e for a key whose default depends on other keys. Diff leaves the key out if it
// has its default on both sides, because it lists the key that changed the default.
func (e entry[T]) withContextDefault(isDefault func(*T) bool) entry[T] {
	delete(e.schema, "default")
	e.isDefault = isDefault
	e.unchanged = func(old, new *T) bool { return isDefault(old) && isDefault(new) }
	return e
}

// bind completes an entry with its kind and its default value. fieldOf returns the field of T that holds
// the value.
func bind[T, V any](e entry[T], k kind[V], def V, fieldOf func(*T) *V) entry[T] {
	e.schema = maps.Clone(k.schema)
	e.schema["description"] = e.doc
	if text := k.write(def); text != "" && text != `""` {
		e.schema["default"] = schemaDefault(text)
	}
	if len(e.examples) > 0 {
		e.schema["examples"] = e.examples
	}
	e.read = func(r *reader, n *node, t *T) {
		if v, ok := k.read(r, n); ok {
			*fieldOf(t) = v
		}
	}
	e.write = func(t *T) string { return k.write(*fieldOf(t)) }
	e.isDefault = func(t *T) bool { return e.write(t) == k.write(def) }
	e.reset = func(t *T) { *fieldOf(t) = def }
	return e
}

// table describes a map in the file: its entries in canonical order.
type table[T any] struct {
	name    string // used in error messages
	doc     string
	entries []entry[T]
}

func (t *table[T]) keyNames() []string {
	names := make([]string, len(t.entries))
	for i, e := range t.entries {
		names[i] = e.name
	}
	return names
}

func (t *table[T]) findEntry(name string) (entry[T], bool) {
	i := slices.IndexFunc(t.entries, func(e entry[T]) bool { return e.name == name })
	if i < 0 {
		return entry[T]{}, false
	}
	return t.entries[i], true
}

// setDefaults sets every key to its default value.
func (t *table[T]) setDefaults(into *T) {
	for _, e := range t.entries {
		e.reset(into)
	}
}

// read sets the defaults and then reads the map n. It returns false if n is not a map or has errors.
func (t *table[T]) read(r *reader, n *node, into *T) bool {
	t.setDefaults(into)
	if n.typ != mapValue {
		r.addMustBeError(n, "a map with "+joinFirstThree(t.keyNames()), "")
		return false
	}
	if r.readByTable == nil {
		r.readByTable = make(map[*node]bool)
	}
	r.readByTable[n] = true
	before := len(r.errs)
	seen := make(map[string]*node, len(n.pairs))
	for _, p := range n.pairs {
		if r.stopped {
			return false
		}
		t.readPair(r, p, seen, into)
	}
	for _, e := range t.entries {
		if e.required && seen[e.name] == nil {
			r.addError(n, "", "%s has no %s", r.owner, e.name)
		}
	}
	return len(r.errs) == before
}

func (t *table[T]) readPair(r *reader, p pair, seen map[string]*node, into *T) {
	name := p.key.text
	e, known := t.findEntry(name)
	first := seen[name]
	seen[name] = p.key
	switch {
	case !known:
		r.addError(p.key, r.unknownKeyHint(name, t.keyNames()), "unknown key %q in %s", textutil.Shorten(name, maxQuoted), r.owner)
	case first != nil:
		r.addError(p.key, "", "duplicate key %q in %s"+alsoOnLine+"%d", name, r.owner, first.line)
	case p.value.typ == nullValue:
		r.addError(p.key, "", "%s in %s has no value", name, r.owner)
	default:
		outer := r.key
		if r.key != "" {
			name = r.key + "." + name
		}
		r.key = name
		before := len(r.errs)
		e.read(r, p.value, into)
		if len(r.errs) == before && !r.stopped && !r.isStored {
			r.checkVariables(p.value, variableRules[e.field])
		}
		r.key = outer
	}
}

// formatInline returns the map as YAML on one line, without the keys that have their default value.
func (t *table[T]) formatInline(from *T) string {
	var parts []string
	for _, e := range t.entries {
		if !e.isDefault(from) {
			parts = append(parts, e.name+": "+e.write(from))
		}
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// asKind returns a kind that reads and writes the map that the table describes.
func (t *table[T]) asKind() kind[T] {
	return kind[T]{
		schema: t.jsonSchema(),
		read: func(r *reader, n *node) (v T, ok bool) {
			outer := r.owner
			r.owner = t.name + " of " + r.owner
			ok = t.read(r, n, &v)
			r.owner = outer
			return v, ok
		},
		write: func(v T) string { return t.formatInline(&v) },
	}
}

func joinFirstThree(names []string) string {
	if len(names) > 3 {
		return strings.Join(names[:3], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}
