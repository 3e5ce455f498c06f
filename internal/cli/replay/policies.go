package replay

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// Kept is a child, or the tree, with the settings that were not taken from the other file.
type Kept struct {
	Path string `json:"path"`
	// What lists the fields of the specification that differ. It is empty if only one of the trees has
	// the child.
	What []string `json:"what,omitempty"`
}

// withPolicies copies all settings about exits and failures from another version of a tree, child by
// child. It returns the remaining differences: what runs, where, in how many instances, and how it is
// updated. Those settings are not copied, because the events in the log fit only their old values.
func withPolicies(tree, other tree.Spec) (tree.Spec, []Kept) {
	tree.Strategy, tree.RestartPolicy, tree.RetryAfter, tree.AutoShutdown = other.Strategy, other.RestartPolicy, other.RetryAfter, other.AutoShutdown
	tree.RetryMax = other.RetryMax
	kept := appendDifferences(nil, tree.Name, tree, other)
	tree.Children, kept = childrenWithPolicies(kept, tree.Name, tree.Children, other.Children)
	return tree, kept
}

func childrenWithPolicies(kept []Kept, parent string, children, others []tree.ChildSpec) ([]tree.ChildSpec, []Kept) {
	byID := make(map[string]tree.ChildSpec, len(others))
	for _, o := range others {
		byID[o.ID] = o
	}
	out := make([]tree.ChildSpec, len(children))
	for i, c := range children {
		path := parent + "/" + c.ID
		o, ok := byID[c.ID]
		delete(byID, c.ID)
		switch {
		case !ok:
			kept = append(kept, Kept{Path: path})
		case (c.Supervisor == nil) != (o.Supervisor == nil):
			kept = appendDifferences(kept, path, c, o)
		default:
			c = childWithPolicies(c, o)
			kept = appendDifferences(kept, path, c, o)
			c.Children, kept = childrenWithPolicies(kept, path, c.Children, o.Children)
		}
		out[i] = c
	}
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		kept = append(kept, Kept{Path: parent + "/" + id})
	}
	return out, kept
}

func childWithPolicies(c, other tree.ChildSpec) tree.ChildSpec {
	c.RestartType, c.MaxRestarts, c.MoveAfter, c.Exits, c.Significant = other.RestartType, other.MaxRestarts, other.MoveAfter, other.Exits, other.Significant
	if c.Supervisor != nil {
		sup := *other.Supervisor
		sup.Update = c.Supervisor.Update
		c.Supervisor = &sup
	}
	if c.Pool != nil && other.Pool != nil {
		pool := *c.Pool
		pool.RestartPolicy = other.Pool.RestartPolicy
		c.Pool = &pool
	}
	return c
}

// appendDifferences appends to kept the fields in which two specifications differ, apart from their
// children.
func appendDifferences(kept []Kept, path string, a, b any) []Kept {
	x, y := flatJSONFields(a), flatJSONFields(b)
	var what []string
	for _, name := range slices.Sorted(maps.Keys(x)) {
		if name != "children" && !bytes.Equal(x[name], y[name]) {
			what = append(what, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(y)) {
		if _, ok := x[name]; name != "children" && !ok {
			what = append(what, name)
		}
	}
	if what != nil {
		kept = append(kept, Kept{Path: path, What: what})
	}
	return kept
}

// flatJSONFields returns the fields of a specification that are set, as canonical JSON. The fields of a
// supervisor are merged into the top level.
func flatJSONFields(spec any) map[string]json.RawMessage {
	data, err := json.Marshal(spec)
	all := make(map[string]json.RawMessage)
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	if err != nil {
		panic(err) // a spec is plain data
	}
	if sup, ok := all["supervisor"]; ok {
		delete(all, "supervisor")
		maps.Copy(all, flatJSONFields(sup))
	}
	return all
}
