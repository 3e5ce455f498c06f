package spec

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

func startsAfterEntry() entry[draft] {
	return bind(entry[draft]{name: "starts_after", workerOnly: true, field: "ChildSpec.StartsAfter", examples: []any{map[string]any{"db": "started"}, []any{"db"}},
		doc: "Siblings that this worker waits for, before it starts for the first time or with a new revision. A map gives each a condition: `started`, `ready` or `finished`. " +
			"In a list, a permanent sibling must be ready, and any other must have finished. Restarts and failovers do not wait, and a change restarts nothing."},
		startsAfterKind(), nil, func(d *draft) *[]tree.StartCondition { return &d.spec.StartsAfter })
}

// startsAfterKind accepts a list of ids, or a map from ids to conditions. checkStartsAfter fills in the conditions of a list.
func startsAfterKind() kind[[]tree.StartCondition] {
	const what = "a list of siblings, or a map such as {db: ready}"
	short := listKind(what)
	long := dictKind(what, enumKind(tree.UntilStarted, tree.UntilReady, tree.UntilFinished), func(string) string { return "" })
	return kind[[]tree.StartCondition]{
		schema: map[string]any{"anyOf": []any{short.schema, long.schema}},
		read: func(r *reader, n *node) (conditions []tree.StartCondition, ok bool) {
			var ids []string
			var until map[string]tree.Until
			if n.typ == mapValue {
				until, ok = long.read(r, n)
				ids = slices.Sorted(maps.Keys(until))
			} else {
				ids, ok = short.read(r, n)
				slices.Sort(ids)
			}
			for _, id := range slices.Compact(ids) {
				conditions = append(conditions, tree.StartCondition{ID: id, Until: until[id]})
			}
			return conditions, ok
		},
		write: func(conditions []tree.StartCondition) string {
			until := make(map[string]tree.Until)
			for _, on := range conditions {
				until[on.ID] = on.Until
			}
			return long.write(until)
		},
	}
}

// checkStartsAfter completes and checks the key starts_after of all children below parent.
func (c *checker) checkStartsAfter(parent string, strategy tree.Strategy, children []*draft) {
	isUsed := false
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		c.resolveStartsAfter(parent, d, children)
		isUsed = isUsed || len(d.spec.StartsAfter) > 0
		if d.sup != nil {
			c.checkStartsAfter(c.path, d.sup.Strategy, d.children)
		}
	}
	if !isUsed || len(c.errs) > 0 {
		return
	}
	if i, err := tree.CheckStartsAfter(parent, strategy, toChildSpecs(children)); err != nil {
		c.path = parent + "/" + children[i].spec.ID
		c.addError(children[i].nodeFor("starts_after"), "", "%.1000v", err)
	}
}

func (c *checker) resolveStartsAfter(parent string, d *draft, siblings []*draft) {
	d.spec.StartsAfter = slices.Clone(d.spec.StartsAfter)
	for i := range d.spec.StartsAfter {
		on := &d.spec.StartsAfter[i]
		switch other := c.paths[parent+"/"+on.ID]; {
		case other == nil:
			c.addError(d.nodeFor("starts_after"), c.suggestSibling(d, siblings, on.ID), "starts_after: there is no child %q in %s", textutil.Shorten(on.ID, maxQuoted), parent)
		case on.Until != "":
		case other.spec.RestartType == tree.Permanent:
			on.Until = tree.UntilReady
		default:
			on.Until = tree.UntilFinished
		}
	}
}

// describeStartConditions returns words such as "db is ready and migrate has finished", or "" if d has no starts_after.
func (d *draft) describeStartConditions() string {
	var clauses []string
	for _, on := range d.templateOrSelf().spec.StartsAfter {
		verb := " has "
		if on.Until == tree.UntilReady {
			verb = " is "
		}
		clauses = append(clauses, on.ID+verb+string(on.Until))
	}
	return strings.Join(clauses, " and ")
}
