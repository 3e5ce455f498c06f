package compose

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
)

// The YAML tags that change how a value is merged.
const (
	tagReset    = "!reset"    // removes the key
	tagOverride = "!override" // replaces the earlier value instead of being merged with it
)

// servicePath is the place of a service in a document. The place of its command is servicePath+".command".
const servicePath = "services.*"

// mergeValues applies override to base, which has no tags. place says where they are in the document. The result
// keeps the tags of override, because they also apply to the files before this one.
func (l *loader) mergeValues(base, override *Value, place string) *Value {
	key, inService := strings.CutPrefix(place, servicePath+".")
	if !inService {
		key = ""
	}
	switch {
	case override.tag != "" || isReplaced(key, base, override):
		return override
	case override.IsNull:
		return base
	case slices.Contains([]string{"dns", "dns_opt", "dns_search", "env_file", "label_file", "tmpfs"}, key):
		base, override = scalarToList(base), scalarToList(override)
	case key == "build" && base.IsMap != override.IsMap:
		base, override = buildToMap(base), buildToMap(override)
	}
	switch {
	case base.IsMap && override.IsMap:
		return l.mergeMaps(base, override, place)
	case base.IsList && override.IsList:
		return l.mergeLists(base, override, listIdentity(key))
	}
	return override
}

// isReplaced reports whether a key of a service is replaced as a whole, even by null.
func isReplaced(key string, base, override *Value) bool {
	if key == "logging" { // the options of one driver mean nothing to another
		old, now := base.Get("driver"), override.Get("driver")
		return !old.IsNull && !now.IsNull && old.Text != now.Text
	}
	return key == "command" || key == "entrypoint" || key == "healthcheck.test" ||
		strings.HasPrefix(key, "environment.") || strings.HasPrefix(key, "build.args.")
}

func scalarToList(v *Value) *Value {
	if !v.isScalar() {
		return v
	}
	item := *v
	item.Key = ""
	return &Value{Key: v.Key, IsList: true, Items: []*Value{&item}, File: v.File, Line: v.Line}
}

// buildToMap rewrites "build: ." as "build: {context: .}".
func buildToMap(v *Value) *Value {
	if !v.isScalar() {
		return v
	}
	context := *v
	context.Key = "context"
	return &Value{Key: v.Key, IsMap: true, Items: []*Value{&context}, File: v.File, Line: v.Line}
}

func (l *loader) mergeMaps(base, override *Value, place string) *Value {
	if !l.countWork(workPerVisit * len(base.Items)) {
		return override
	}
	items, index := slices.Clone(base.Items), indexByKey(base)
	for _, item := range override.Items {
		i, inBoth := index[item.Key]
		switch {
		case !inBoth:
			items = append(items, item)
		case place == "services":
			items[i] = l.mergeValues(items[i], item, servicePath)
		default:
			items[i] = l.mergeValues(items[i], item, strings.TrimPrefix(place+"."+item.Key, "."))
		}
	}
	return override.withItems(items)
}

func indexByKey(v *Value) map[string]int {
	index := make(map[string]int, len(v.Items))
	for i, item := range v.Items {
		index[item.Key] = i
	}
	return index
}

// mergeLists appends the items of override. An item replaces an earlier item with the same identity. If
// identity is nil, only items that are equal have the same identity.
func (l *loader) mergeLists(base, override *Value, identity func(*Value) string) *Value {
	if !l.countWork(base.workToCopy()) {
		return override
	}
	if identity == nil {
		identity = fullText
	}
	return override.withItems(keepLast(slices.Concat(base.Items, override.Items), identity, nil))
}

// listIdentity returns the function that identifies the items of a key of a service, or nil if the key may
// have equal items.
func listIdentity(key string) func(*Value) string {
	switch key {
	case "volumes":
		return func(v *Value) string { return decodeMount(v).Target }
	case "devices":
		return func(v *Value) string {
			parts := strings.Split(v.scalarOrKey("target").Text, ":")
			return parts[min(1, len(parts)-1)]
		}
	case "secrets":
		return func(v *Value) string { return joinUnlessAbs(SecretsDir, targetOfFile(v)) }
	case "configs":
		return func(v *Value) string { return path.Join("/", targetOfFile(v)) }
	case "env_file":
		return func(v *Value) string { return v.dir + " " + v.scalarOrKey("path").Text }
	case "ports", "expose", "cap_add", "cap_drop", "links", "profiles":
		return fullText
	}
	return nil
}

// targetOfFile returns the name that a secret or a config has in the container.
func targetOfFile(v *Value) string { return cmp.Or(v.Get("target").Text, v.scalarOrKey("source").Text) }

// fullText returns a text that is the same for equal values.
func fullText(v *Value) string {
	var items []string
	for _, item := range v.Items {
		items = append(items, fullText(item))
	}
	if v.IsMap {
		slices.Sort(items)
	}
	return fmt.Sprintf("%q%q[%s]", v.Key, v.Text, strings.Join(items, ","))
}

// removeTags returns v without its tags, and without the values that are reset.
func (l *loader) removeTags(v *Value) *Value {
	if !l.countWork(workPerVisit) || v.tag == "" && len(v.Items) == 0 {
		return v
	}
	untagged := v.withItems(make([]*Value, 0, len(v.Items)))
	untagged.tag = ""
	for _, item := range v.Items {
		if item.tag != tagReset {
			untagged.Items = append(untagged.Items, l.removeTags(item))
		}
	}
	return untagged
}
