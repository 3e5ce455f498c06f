package compose

import (
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Value is a scalar, a list, a map or null in a compose file. A value is not changed after its file has
// been read, so merged values can share their items.
type Value struct {
	// Key is the key of this value in the enclosing map.
	Key                   string
	Text                  string
	Items                 []*Value
	IsList, IsMap, IsNull bool
	// IsText is as in spec.Value.
	IsText bool
	// File is the name of the value's file, relative to Input.Dir. It is empty for the input itself.
	File string
	Line int
	// UnsetVariable names a variable that had neither a value nor a default, and so is missing from Text.
	UnsetVariable string
	// EmptyVariables names the variables in the value that were empty or not set, so that their defaults applied.
	EmptyVariables []string
	// Template is the text as the file has it, if .env or the environment has supplied a part of Text. Otherwise it is empty.
	Template string

	dir     string // the folder at which a relative path in the value starts
	tag     string // tagReset, tagOverride or empty
	failure error  // for the key extends: why it could not be resolved
}

// Get returns the value of a key in a map, or a null value if there is no such key.
func (v *Value) Get(key string) *Value {
	if i := v.indexOf(key); i >= 0 {
		return v.Items[i]
	}
	return &Value{Key: key, IsNull: true}
}

// All yields v and all values inside it.
func (v *Value) All() iter.Seq[*Value] {
	return func(yield func(*Value) bool) { v.yieldAll(yield) }
}

func (v *Value) yieldAll(yield func(*Value) bool) bool {
	return yield(v) && !slices.ContainsFunc(v.Items, func(item *Value) bool { return !item.yieldAll(yield) })
}

// IsTrue reports whether Compose reads v as true.
func (v *Value) IsTrue() bool { return isTrue(v.Text) }

// HasOutsideText reports whether .env or the environment has supplied a part of v.
func (v *Value) HasOutsideText() bool {
	return v.Template != "" || slices.ContainsFunc(v.Items, (*Value).HasOutsideText)
}

func (v *Value) indexOf(key string) int {
	if !v.IsMap {
		return -1
	}
	return slices.IndexFunc(v.Items, func(item *Value) bool { return item.Key == key })
}

func (v *Value) isScalar() bool { return !v.IsList && !v.IsMap && !v.IsNull }

// asList returns the items of a list. Any other value, except null, counts as a list with one item.
func (v *Value) asList() []*Value {
	switch {
	case v.IsNull:
		return nil
	case v.IsList:
		return v.Items
	}
	return []*Value{v}
}

// itemTexts returns the texts of asList.
func (v *Value) itemTexts() (texts []string) {
	for _, item := range v.asList() {
		texts = append(texts, item.Text)
	}
	return texts
}

// scalarOrKey returns v if it is a scalar, which is the short syntax of many keys. Otherwise it returns the
// value of the corresponding key in the long syntax.
func (v *Value) scalarOrKey(key string) *Value {
	if v.isScalar() {
		return v
	}
	return v.Get(key)
}

// withItems returns a copy of v that has other items.
func (v *Value) withItems(items []*Value) *Value {
	copied := *v
	copied.Items = items
	return &copied
}

// withItem returns a copy of the map v in which item is added, or replaces the value of its key.
func (v *Value) withItem(item *Value) *Value {
	items := slices.Clone(v.Items)
	if i := v.indexOf(item.Key); i >= 0 {
		items[i] = item
		return v.withItems(items)
	}
	return v.withItems(append(items, item))
}

// withoutKey returns a copy of the map v that lacks a key.
func (v *Value) withoutKey(key string) *Value {
	return v.withItems(slices.DeleteFunc(slices.Clone(v.Items), func(item *Value) bool { return item.Key == key }))
}

// PathOf returns the absolute form of a path that v contains.
func (v *Value) PathOf(path string) string { return v.absPath(path) }

// absPath returns the absolute form of a path that v contains.
func (v *Value) absPath(path string) string {
	if rest, ok := strings.CutPrefix(path, "~"); ok {
		if home, err := os.UserHomeDir(); err == nil {
			return filepath.Join(home, rest)
		}
	}
	return joinUnlessAbs(v.dir, path)
}

func joinUnlessAbs(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// formatPosition returns "line 3", or "other.yaml, line 3".
func (v *Value) formatPosition() string {
	return strings.TrimPrefix(fmt.Sprintf("%s, line %d", v.File, v.Line), ", ")
}

// labelWithPosition returns "what (line 3)".
func (v *Value) labelWithPosition(what string) string {
	return fmt.Sprintf("%s (%s)", what, v.formatPosition())
}

// workToCopy returns the work that a copy of v counts for.
func (v *Value) workToCopy() int {
	size := workPerValue + len(v.Key) + len(v.Text)
	for _, item := range v.Items {
		size += item.workToCopy()
	}
	return size
}
