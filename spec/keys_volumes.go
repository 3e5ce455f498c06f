package spec

import (
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// maxVolumes is the number of volumes that one child may have.
const maxVolumes = 32

func volumesEntry() entry[draft] {
	return bind(entry[draft]{name: "volumes", workerOnly: true, restarts: true, field: "Program.Volumes", examples: []any{[]any{"pgdata", "cache"}, "data", map[string]any{"pgdata": "/var/lib/postgresql/data"}},
		doc: "Names of folders that keep the data of the worker, one or a list. The path of `pgdata` is in `$(VOLUME_PGDATA)`. Each instance has its own. " +
			"The worker runs only on the node that has its volumes; `move` and `drain` take them along. " +
			"With `image`, it is a map of names and paths inside the container: `{pgdata: /var/lib/postgresql/data}`."},
		volumesKind(), nil, func(d *draft) *[]tree.Volume { return &d.program.Volumes })
}

// volumesKind accepts the name of a volume, a list of names, or a map of names and paths. It sorts a map by name.
func volumesKind() kind[[]tree.Volume] {
	name := map[string]any{"type": []any{"string", "number", "boolean"}, "pattern": "^[A-Za-z0-9_-]{1,32}$"}
	paths := dictKind("a map of names and paths", mountPathKind(), func(name string) string {
		if !tree.ValidPortName(name) {
			return fmt.Sprintf("%q cannot be the name of a volume, which has 1 to 32 letters, digits, '-' and '_'", truncateText(name))
		}
		return ""
	})
	return kind[[]tree.Volume]{
		schema: map[string]any{"anyOf": []any{name, map[string]any{"type": "array", "items": name, "maxItems": maxVolumes}, paths.schema}},
		read: func(r *reader, n *node) ([]tree.Volume, bool) {
			switch {
			case n.text != "":
				v, ok := readVolume(r, n)
				return []tree.Volume{v}, ok
			case len(n.items)+len(n.pairs) > maxVolumes:
				r.addError(n, "keep several folders in one volume", "%s has %d entries, and may have %d", r.key, len(n.items)+len(n.pairs), maxVolumes)
				return nil, false
			case n.typ == mapValue:
				byName, ok := paths.read(r, n)
				var volumes []tree.Volume
				for _, name := range slices.Sorted(maps.Keys(byName)) {
					volumes = append(volumes, tree.Volume{Name: name, Path: byName[name]})
				}
				return volumes, ok
			}
			return readList(r, n, "a name or a list of names", readVolume)
		},
		write: func(volumes []tree.Volume) string {
			var names []string
			byName := make(map[string]string)
			for _, v := range volumes {
				names, byName[v.Name] = append(names, v.Name), v.Path
			}
			if slices.ContainsFunc(volumes, func(v tree.Volume) bool { return v.Path != "" }) {
				return paths.write(byName)
			}
			return formatList(names)
		},
	}
}

func readVolume(r *reader, n *node) (tree.Volume, bool) {
	const hint = "write volumes: [data], and give the program the path $(VOLUME_DATA)"
	switch {
	case n.typ == mapValue:
		r.addError(n, "with image, write volumes: {data: /var/lib/data} without a list", "%s has a map inside a list", r.key)
	case !tree.ValidPortName(n.text):
		r.addError(n, hint, "%s: %s cannot be the name of a volume, which has 1 to 32 letters, digits, '-' and '_'", r.key, n.describe())
	default:
		return tree.Volume{Name: n.text}, true
	}
	return tree.Volume{}, false
}

// volumeUser is the first child in a file that lists a volume.
type volumeUser struct {
	path, volume string
	line         int
}

// checkVolumes reports volumes that are listed twice in the tree, and the keys that would move a child away from
// its volumes.
func (c *checker) checkVolumes(d *draft) {
	if len(d.program.Volumes) == 0 {
		return
	}
	for i, v := range d.program.Volumes {
		at := d.nodeFor("volumes")
		if at.typ == listValue {
			at = at.items[i]
		} else if p, isMap := at.get(v.Name); isMap {
			at = p.key
		}
		switch first, used := c.volumeUsers[v.Variable()]; {
		case !used:
			c.volumeUsers[v.Variable()] = volumeUser{c.path, v.Name, at.line}
		case first.volume != v.Name:
			c.addError(at, "rename one of them", "volumes: %s and %s on line %d would both be $(%s)", v.Name, first.volume, first.line, v.Variable())
		case first.path == c.path:
			c.addError(at, "", "volumes: %s is listed twice", v.Name)
		default:
			c.addError(at, "give each child its own volume, and let them share data through a port",
				"%s cannot have the volume %s, because %s has it on line %d", c.path, v.Name, first.path, first.line)
		}
	}
	c.checkStaysWithVolumes(d)
}

func (c *checker) checkStaysWithVolumes(d *draft) {
	if d.spec.EachNode {
		return // checkEachNodeKeys reports the same keys
	}
	refuse := func(key string, moves bool) {
		if at := d.nodeFor(key); moves && at != d.node {
			c.addError(at, "leave it out; the commands move and drain move a child together with its data",
				"%s cannot be used with volumes, which keep the child on the node that has its data", key)
		}
	}
	refuse("move_after", !d.spec.Stays && !d.isJob())
	refuse("move_on", len(d.exits.MoveOn) > 0)
	refuse("rebalance", d.spec.Rebalance && d.hasInstances())
}
