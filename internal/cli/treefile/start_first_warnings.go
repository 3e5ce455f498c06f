package treefile

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// startFirstWarnings returns a line for each child that has order: start_first without replicas, whose author may not
// expect two processes. It is a warning if the child has a folder that it may write to. Other children get a note, if
// withNotes is set. text is the file of t: the spec cannot tell, because it is the same with replicas: 1.
func startFirstWarnings(t tree.Spec, text []byte, withNotes bool) (lines []string) {
	root, err := spec.ReadDocument("", text)
	if err != nil {
		return nil
	}
	singles := findSinglesThatStartFirst(t.Name, root)
	for child, p := range Programs(t) {
		kind := "note"
		if mayShareFolder(p) {
			kind = "warning"
		}
		if slices.Contains(singles, child) && (kind == "warning" || withNotes) {
			lines = append(lines, fmt.Sprintf("%s: %s: with `order: start_first`, two of its processes run at the same time during an update, "+
				"so they must not share data. Remove `order` if they would, or add `replicas: 1` to silence this %[1]s.", kind, child))
		}
	}
	return lines
}

// mayShareFolder reports whether a program names a folder of the machine in which it may write.
func mayShareFolder(p *tree.Program) bool {
	if p.Container != nil {
		return slices.ContainsFunc(p.Container.Mounts, func(m tree.Mount) bool { return m.Host != "" && !m.ReadOnly })
	}
	return p.Dir != "" && len(p.Files) == 0 || p.Writes != nil // a dir inside files is read-only
}

// findSinglesThatStartFirst returns the paths of the children below parent that set order: start_first and no replicas.
func findSinglesThatStartFirst(path string, parent *spec.Value) (paths []string) {
	for _, child := range valueOfKey(parent, "children").Items {
		childPath := path + "/" + valueOfKey(child, "id").Text
		order := valueOfKey(valueOfKey(child, "update"), "order").Text
		if order == string(tree.StartFirst) && valueOfKey(child, "replicas").Text == "" {
			paths = append(paths, childPath)
		}
		paths = append(paths, findSinglesThatStartFirst(childPath, child)...)
	}
	return paths
}

// valueOfKey returns the value of a key in the map m, or an empty value if there is no such key.
func valueOfKey(m *spec.Value, key string) *spec.Value {
	for _, v := range m.Items {
		if v.Key == key {
			return v
		}
	}
	return new(spec.Value)
}
