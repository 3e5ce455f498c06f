package spec

import "github.com/selfware/selfware/tree"

// moveAfterEntry returns the key move_after. A number sets ChildSpec.MoveAfter, and "never" sets
// ChildSpec.Stays.
func moveAfterEntry() entry[draft] {
	const never = "never"
	number := intKind(0, tree.MaxRestarts)
	number.schema = map[string]any{"anyOf": []any{number.schema, enumKind(never).schema}}
	plain := bind(entry[draft]{name: "move_after", workerOnly: true, field: "ChildSpec.MoveAfter", examples: []any{3, never},
		doc: "Move the child to another node after this many crashes in a row on one node. With 0 crashes never move it, but it moves when its node is lost or drained. " +
			"Its files do not move with it. With `never` it waits for the node where it has run, unless `selfware-node move PATH --to NODE` names another."},
		number, 0, func(d *draft) *int { return &d.spec.MoveAfter })
	e := plain
	e.read = func(r *reader, n *node, d *draft) {
		d.spec.Stays = n.text == never
		if !d.spec.Stays {
			plain.read(r, n, d)
		}
	}
	e.write = func(d *draft) string {
		if d.spec.Stays {
			return never
		}
		return plain.write(d)
	}
	e.isDefault = func(d *draft) bool { return !d.spec.Stays && plain.isDefault(d) }
	e.reset = func(d *draft) { d.spec.MoveAfter, d.spec.Stays = 0, false }
	return e
}
