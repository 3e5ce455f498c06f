package spec

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// maxVolumes is the number of volumes that one child may list.
const maxVolumes = 64

var volumeTable = table[tree.Volume]{name: "volume", doc: "The long form of a volume in `volumes`. A worker with `image` may give a shared volume a list of these maps, to have it at several paths.",
	entries: []entry[tree.Volume]{
		bind(entry[tree.Volume]{name: "path", field: "Volume.Path", examples: []any{"/var/www/html"},
			doc: "Where the volume appears: an absolute path inside the container, or a relative path inside `files`. Required with `image`."},
			omitZero(textKind()), "", func(v *tree.Volume) *string { return &v.Path }),
		bind(entry[tree.Volume]{name: "shared", field: "Volume.Shared", examples: []any{true},
			doc: "All workers and jobs of the tree that list this name, and all their instances, use the same volume and run on its node. Each of them must set it. " +
				"It is refused with `each_node` and `spread: strict`."},
			boolKind(), false, func(v *tree.Volume) *bool { return &v.Shared }),
		bind(entry[tree.Volume]{name: "read_only", field: "Volume.ReadOnly", examples: []any{true}, doc: "The container cannot change the volume. It needs `image`."},
			boolKind(), false, func(v *tree.Volume) *bool { return &v.ReadOnly }),
		bind(entry[tree.Volume]{name: "subfolder", field: "Volume.Subfolder", examples: []any{"wp-content/uploads"},
			doc: "The container sees only this folder of the volume, which is created if it is missing. It may also be a file that the volume has. It needs `image`."},
			checkedTextKind("a folder inside the volume", subpathHint), "", func(v *tree.Volume) *string { return &v.Subfolder }),
		bind(entry[tree.Volume]{name: "no_copy", field: "Volume.NoCopy", examples: []any{true},
			doc: "A new volume does not start with what the image has at `path`."},
			boolKind(), false, func(v *tree.Volume) *bool { return &v.NoCopy }),
	}}

func volumesEntry() entry[draft] {
	return bind(entry[draft]{name: "volumes", workerOnly: true, restarts: true, field: "Program.Volumes", examples: []any{[]any{"pgdata", "cache"}, "data", map[string]any{"pgdata": "/var/lib/postgresql/data"}},
		doc: "Names of folders that keep the data of the worker, one or a list. The path of `pgdata` is in `$(VOLUME_PGDATA)`. Each instance has its own, unless the volume is shared. " +
			"The worker runs only on the node that has its volumes; `move` and `drain` take them along. " +
			"In a map, each name has a path inside the container or inside `files`, as in `{pgdata: /var/lib/postgresql/data}`, or a [map](#volume) such as `{shared: true}`."},
		volumesKind(), nil, func(d *draft) *[]tree.Volume { return &d.program.Volumes })
}

func volumeNamesEntry() entry[treeDraft] {
	return bind(entry[treeDraft]{name: "volume_names", field: "Spec.VolumeNames", examples: []any{map[string]any{"data": "orders-live"}},
		doc: "`apply` records here the `name` of each volume of a Compose project. It has no effect, but a change is [a risk](risks.md)."},
		dictKind("a map of volumes and their names", textKind(), checkVolumeName), nil, func(t *treeDraft) *map[string]string { return &t.spec.VolumeNames })
}

func checkVolumeName(name string) string {
	if !tree.ValidPortName(name) {
		return fmt.Sprintf("%q cannot be the name of a volume, which has 1 to 32 letters, digits, '-' and '_'", textutil.Shorten(name, maxQuoted))
	}
	return ""
}

// volumesKind accepts the name of a volume, a list of names, or a map of names and listings. It sorts a map by name.
func volumesKind() kind[[]tree.Volume] {
	name := map[string]any{"type": []any{"string", "number", "boolean"}, "pattern": "^[A-Za-z0-9_-]{1,32}$"}
	dict := dictKind("a map of names and paths", volumeListingsKind(), checkVolumeName)
	return kind[[]tree.Volume]{
		schema: map[string]any{"anyOf": []any{name, map[string]any{"type": "array", "items": name, "maxItems": maxVolumes}, dict.schema}},
		read: func(r *reader, n *node) ([]tree.Volume, bool) {
			switch count := countVolumeListings(n); {
			case n.text != "":
				v, ok := readVolume(r, n)
				return []tree.Volume{v}, ok
			case count > maxVolumes:
				r.addError(n, "keep several folders in one volume", "%s has %d entries, and may have %d", r.key, count, maxVolumes)
				return nil, false
			case n.typ == mapValue:
				byName, ok := dict.read(r, n)
				var volumes []tree.Volume
				for _, name := range slices.Sorted(maps.Keys(byName)) {
					for _, v := range byName[name] {
						v.Name = name
						volumes = append(volumes, v)
					}
				}
				return volumes, ok
			}
			return readList(r, n, "a name or a list of names", readVolume)
		},
		write: func(volumes []tree.Volume) string {
			var names []string
			byName := make(map[string][]tree.Volume)
			for _, v := range volumes {
				names, byName[v.Name] = append(names, v.Name), append(byName[v.Name], v)
			}
			if slices.ContainsFunc(volumes, func(v tree.Volume) bool { return v.Path != "" || v.Shared }) {
				return dict.write(byName)
			}
			return formatList(names)
		},
	}
}

// countVolumeListings returns how many volumes the list or the map n has. A volume counts once for each of its paths.
func countVolumeListings(n *node) int {
	count := len(n.items)
	for _, p := range n.pairs {
		count += max(1, len(p.value.items))
	}
	return count
}

// volumeListingsKind accepts the value of one name in the map of volumes: a path, a map with the keys of volumeTable,
// or a list of such maps. The volumes that it returns have no name yet.
func volumeListingsKind() kind[[]tree.Volume] {
	long := volumeTable.asKind()
	return kind[[]tree.Volume]{
		schema: map[string]any{"anyOf": []any{textKind().schema, long.schema, map[string]any{"type": "array", "items": long.schema}}},
		read: func(r *reader, n *node) ([]tree.Volume, bool) {
			switch {
			case n.typ == mapValue:
				v, ok := long.read(r, n)
				return []tree.Volume{v}, ok
			case len(n.items) > 0:
				return readList(r, n, "a list of maps", long.read)
			case n.typ == listValue || n.typ == nullValue:
				r.addMustBeError(n, "a path or a map", "such as /var/lib/data or {shared: true}")
				return nil, false
			}
			path, ok := readText(r, n)
			return []tree.Volume{{Path: path}}, ok
		},
		write: func(listings []tree.Volume) string {
			var parts []string
			for _, v := range listings {
				parts = append(parts, long.write(v))
			}
			switch first := listings[0]; {
			case len(listings) > 1:
				return "[" + strings.Join(parts, ", ") + "]"
			case first.Path != "" && first == tree.Volume{Name: first.Name, Path: first.Path}:
				return quoteYAML(first.Path)
			}
			return parts[0]
		},
	}
}

// subpathHint returns a hint if name is not a clean path below the folder in which it starts, and otherwise "".
func subpathHint(name string) string {
	switch clean := path.Clean(name); {
	case name != "" && tree.ValidHostPath("/"+name):
		return ""
	case path.IsAbs(name):
		return "write a relative path, such as storage/uploads"
	case tree.ValidHostPath("/" + clean):
		return fmt.Sprintf("write %q", textutil.Shorten(clean, maxQuoted))
	}
	return "name a folder below it, such as storage/uploads"
}

// volumeKeyNode returns the node at which to report an error about a key of the child's i-th volume. For the short
// form of a volume, that is its path.
func (d *draft) volumeKeyNode(i int, key string) *node {
	volumes, at := d.program.Volumes, d.nodeFor("volumes")
	if p, found := at.get(volumes[i].Name); found {
		at = p.value
		if len(at.items) > 0 {
			at = at.items[i-slices.IndexFunc(volumes, func(v tree.Volume) bool { return v.Name == volumes[i].Name })]
		}
	}
	if p, found := at.get(key); found {
		return p.value
	}
	return at
}

// checkWritablePathsInFiles checks the scratch folders and the volumes of a worker without an image.
func checkWritablePathsInFiles(r *reader, d *draft) {
	var paths []string
	claim := func(at *node, key, name string) {
		overlapped := slices.IndexFunc(paths, func(other string) bool {
			return strings.HasPrefix(name+"/", other+"/") || strings.HasPrefix(other, name+"/")
		})
		switch hint := subpathHint(name); {
		case hint != "":
			r.addError(at, hint, "%s: without image, %q must be a folder inside files", key, textutil.Shorten(name, maxQuoted))
		case overlapped >= 0:
			r.addError(at, "give each volume and scratch folder its own path", "%s: the path %q overlaps %q", key, textutil.Shorten(name, maxQuoted), textutil.Shorten(paths[overlapped], maxQuoted))
		}
		paths = append(paths, name)
	}
	hasFiles := d.nodeFor("files") != d.node
	if at := d.nodeFor("scratch"); at != d.node && !hasFiles {
		r.addError(at, "add one of them, or leave it out", "scratch needs image or files, and %s has neither", r.owner)
	} else {
		for _, name := range d.program.Scratch {
			claim(at, "scratch", name)
		}
	}
	for i, v := range d.program.Volumes {
		switch {
		case v.ReadOnly:
			r.addError(d.volumeKeyNode(i, "read_only"), "add image, or leave it out", "read_only is for the volumes of containers, and %s has no image", r.owner)
		case v.Subfolder != "":
			r.addError(d.volumeKeyNode(i, "subfolder"), "give the program the path $("+v.Variable()+")/"+textutil.Shorten(v.Subfolder, maxQuoted),
				"subfolder is for the volumes of containers, and %s has no image", r.owner)
		case v.Path == "":
		case !hasFiles:
			r.addError(d.volumeKeyNode(i, "path"), "leave out the path, and give the program $("+v.Variable()+")",
				"volumes cannot give a volume a path, because %s has neither image nor files", r.owner)
		default:
			claim(d.volumeKeyNode(i, "path"), "volumes", v.Path)
		}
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
	isShared     bool
	// container and unprivileged are the paths of a child with an image, and of one without that has a user other than root.
	container, unprivileged string
}

// checkVolumes reports volumes that are listed twice in the tree without being shared, and the keys that would move a
// child away from its volumes.
func (c *checker) checkVolumes(d *draft) {
	if len(d.program.Volumes) == 0 {
		return
	}
	for i, v := range d.program.Volumes {
		isRepeated := i > 0 && d.program.Volumes[i-1].Name == v.Name
		at := d.nodeFor("volumes")
		if at.typ == listValue {
			at = at.items[i]
		} else if p, isMap := at.get(v.Name); isMap {
			at = p.key
		}
		switch first, used := c.volumeUsers[v.Variable()]; {
		case !used:
			c.volumeUsers[v.Variable()] = volumeUser{path: c.path, volume: v.Name, line: at.line, isShared: v.Shared}
		case first.volume != v.Name:
			c.addError(at, "rename one of them", "volumes: %s and %s on line %d would both be $(%s)", v.Name, first.volume, first.line, v.Variable())
		case isRepeated && d.program.Container == nil, first.path == c.path && !v.Shared && !isRepeated:
			c.addError(at, "", "volumes: %s is listed twice", v.Name)
		case v.Shared && first.isShared:
		case isRepeated:
			c.addError(at, "add shared: true to each of them", "volumes: %s has several paths, so it must be shared", v.Name)
		case v.Shared || first.isShared:
			c.addError(at, "add shared: true to both, or rename one of them",
				"%s and %s on line %d both have the volume %s, but only one of them shares it", c.path, first.path, first.line, v.Name)
		default:
			c.addError(at, "give each child its own volume, or add shared: true to both",
				"%s cannot have the volume %s, because %s has it on line %d", c.path, v.Name, first.path, first.line)
		}
		if v.Shared {
			c.checkReachesSharedVolume(d, v, at)
		}
	}
	c.checkStaysWithVolumes(d)
	c.checkSharesNode(d)
}

// checkReachesSharedVolume reports a volume that containers share with a user of the machine other than root. The node
// closes the volumes of containers to such users.
func (c *checker) checkReachesSharedVolume(d *draft, v tree.Volume, at *node) {
	users := c.volumeUsers[v.Variable()]
	wasReported := users.container != "" && users.unprivileged != ""
	if d.program.Container != nil {
		users.container = c.path
	} else if !slices.Contains([]string{"", "root", "0"}, d.program.User) {
		users.unprivileged = c.path
	}
	c.volumeUsers[v.Variable()] = users
	if !wasReported && users.container != "" && users.unprivileged != "" {
		c.addError(at, "give it an image too, or leave out its user",
			"%s cannot share the volume %s with the container %s, because only root can reach it from the machine", users.unprivileged, v.Name, users.container)
	}
}

// checkSharesNode reports the keys that would keep the instances of a worker with a shared volume on different nodes.
func (c *checker) checkSharesNode(d *draft) {
	i := slices.IndexFunc(d.program.Volumes, func(v tree.Volume) bool { return v.Shared })
	if i < 0 {
		return
	}
	const problem = "%s cannot be used with the shared volume %s, whose users all run on one node"
	if d.spec.EachNode {
		c.addError(d.nodeFor("each_node"), "use replicas, or leave out shared", problem, "each_node", d.program.Volumes[i].Name)
	} else if d.spec.Placement.Instances == tree.ApartStrictly {
		c.addError(d.nodeFor("spread"), "leave it out", problem, "spread: strict", d.program.Volumes[i].Name)
	}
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
