package fsm

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/supervisor/core"
)

// Limits for the description of two states that differ.
const (
	maxDifferences   = 8
	maxDifferenceLen = 200 // bytes per difference
)

// Differences describes the first few places where two encoded states differ, with our value first. It
// helps to find out why a replica has diverged.
func Differences(ours, theirs []byte) []string {
	var a, b snapshot
	if err := decMode.Unmarshal(ours, &a); err != nil {
		return []string{truncateDifference("our state cannot be decoded: " + err.Error())}
	}
	if err := decMode.Unmarshal(theirs, &b); err != nil {
		return []string{truncateDifference("their state cannot be decoded: " + err.Error())}
	}
	var d differ
	d.compareValues("", reflect.ValueOf(a), reflect.ValueOf(b))
	if d.omitted > 0 {
		d.found = append(d.found, fmt.Sprintf("and %d more", d.omitted))
	}
	return d.found
}

// differ collects differences in the order of the state's fields.
type differ struct {
	found   []string
	omitted int
}

func (d *differ) addDifference(where, ours, theirs string) {
	if len(d.found) == maxDifferences {
		d.omitted++
		return
	}
	ours, theirs = trimCommonPrefix(ours, theirs)
	half := (maxDifferenceLen - len(where) - len(":  here,  there")) / 2
	d.found = append(d.found, truncateDifference(fmt.Sprintf("%s: %s here, %s there", where, truncateTo(ours, half), truncateTo(theirs, half))))
}

// trimCommonPrefix removes most of a long prefix that a and b share.
func trimCommonPrefix(a, b string) (string, string) {
	const lead = 12
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	if same <= 2*lead {
		return a, b
	}
	same -= lead
	return "..." + strings.ToValidUTF8(a[same:], ""), "..." + strings.ToValidUTF8(b[same:], "")
}

func truncateDifference(s string) string { return truncateTo(s, maxDifferenceLen) }

func truncateTo(s string, limit int) string {
	limit = max(limit, 16)
	if len(s) > limit {
		return strings.ToValidUTF8(s[:limit-3], "") + "..."
	}
	return s
}

// compareValues compares two values of the same type recursively.
func (d *differ) compareValues(where string, a, b reflect.Value) {
	if a.CanInterface() && reflect.DeepEqual(a.Interface(), b.Interface()) {
		return
	}
	switch {
	case a.Kind() == reflect.Pointer && !a.IsNil() && !b.IsNil():
		d.compareValues(where, a.Elem(), b.Elem())
	case a.Kind() == reflect.Struct:
		d.compareFields(where, a, b)
	case a.Kind() == reflect.Slice && isListOfStructs(a.Type()):
		d.compareByName(where, a, b)
	case a.Kind() == reflect.Slice && a.Len() == b.Len():
		for i := range a.Len() {
			d.compareValues(fmt.Sprintf("%s[%d]", where, i), a.Index(i), b.Index(i))
		}
	default:
		d.addDifference(where, formatValue(a), formatValue(b))
	}
}

func (d *differ) compareFields(where string, a, b reflect.Value) {
	for i := range a.NumField() {
		f := a.Type().Field(i)
		at := where
		if !f.IsExported() && !f.Anonymous {
			continue // not encoded
		}
		if !f.Anonymous {
			at = strings.TrimPrefix(where+"."+strings.ToLower(f.Name), ".")
		}
		d.compareValues(at, a.Field(i), b.Field(i))
	}
}

// compareByName compares two lists by the names of their items, so an item that only one list has does
// not shift the others.
func (d *differ) compareByName(where string, a, b reflect.Value) {
	ours, theirs := itemsByName(a), itemsByName(b)
	all := append(slices.Sorted(maps.Keys(ours)), slices.Sorted(maps.Keys(theirs))...)
	slices.Sort(all)
	for _, k := range slices.Compact(all) {
		x, here := ours[k]
		y, there := theirs[k]
		at := fmt.Sprintf("%s[%s]", where, k)
		switch {
		case !there:
			d.addDifference(at, formatValue(x), "nothing")
		case !here:
			d.addDifference(at, "nothing", formatValue(y))
		default:
			d.compareValues(at, x, y)
		}
	}
}

// itemsByName returns the items of a list by name. A number is appended to repeated names.
func itemsByName(list reflect.Value) map[string]reflect.Value {
	items := make(map[string]reflect.Value, list.Len())
	seen := make(map[string]int)
	for i := range list.Len() {
		item := reflect.Indirect(list.Index(i))
		if !item.IsValid() {
			continue
		}
		k := itemName(item)
		seen[k]++
		if seen[k] > 1 {
			k = fmt.Sprintf("%s#%d", k, seen[k])
		}
		items[k] = item
	}
	return items
}

// nameFields lists the groups of fields that can name an item of a list. The first group whose fields
// the item has is used.
var nameFields = [][]string{{"Index", "N"}, {"Index", "Pos"}, {"Path"}, {"ID"}, {"Name"}, {"Node"}}

func itemName(item reflect.Value) string {
	if t, ok := item.Interface().(core.State); ok {
		return t.Spec.Name
	}
	for _, fields := range nameFields {
		var parts []string
		for _, f := range fields {
			if v := item.FieldByName(f); v.IsValid() {
				parts = append(parts, fmt.Sprint(v.Interface()))
			}
		}
		if len(parts) == len(fields) {
			return strings.Join(parts, "/")
		}
	}
	return ""
}

// isListOfStructs reports whether the items of a list are structs or pointers to structs.
func isListOfStructs(list reflect.Type) bool {
	e := list.Elem()
	return e.Kind() == reflect.Struct || e.Kind() == reflect.Pointer && e.Elem().Kind() == reflect.Struct
}

func formatValue(v reflect.Value) string {
	return cmp.Or(fmt.Sprintf("%+v", reflect.Indirect(v)), "nothing")
}
