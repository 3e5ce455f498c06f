package spec

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
)

// scratchItem is an item of the key scratch.
type scratchItem struct {
	path    string
	isEmpty bool
	tree.EmptyFolder
}

var emptyScratchTable = table[scratchItem]{name: "scratch",
	doc: "An item of `scratch` that starts empty. It needs `image`. An owner or a mode that is left out is taken from the image's folder. Without such a folder, the owner is root and the mode is 1777.",
	entries: []entry[scratchItem]{
		bind(entry[scratchItem]{name: "empty", required: true, field: "Container.EmptyScratch", doc: "Path of the folder inside the container.", examples: []any{"/run/app"}},
			textKind(), "", func(s *scratchItem) *string { return &s.path }),
		bind(entry[scratchItem]{name: "uid", field: "EmptyFolder.UID", doc: "Number of the user who owns the folder.", examples: []any{1000}},
			optionalKind(intKind(0, tree.MaxContainerID)), nil, func(s *scratchItem) **int { return &s.UID }),
		bind(entry[scratchItem]{name: "gid", field: "EmptyFolder.GID", doc: "Number of the folder's group.", examples: []any{1000}},
			optionalKind(intKind(0, tree.MaxContainerID)), nil, func(s *scratchItem) **int { return &s.GID }),
		bind(entry[scratchItem]{name: "mode", field: "EmptyFolder.Mode", doc: "Permissions of the folder, in octal digits.", examples: []any{"700"}},
			optionalKind(folderModeKind()), nil, func(s *scratchItem) **int { return &s.Mode }),
		bind(entry[scratchItem]{name: "in_memory", field: "EmptyFolder.InMemory", examples: []any{true},
			doc: "Makes the folder a tmpfs, whose files count against `limits.memory`. They reach a disk only if the node swaps."},
			boolKind(), false, func(s *scratchItem) *bool { return &s.InMemory }),
		bind(entry[scratchItem]{name: "size", field: "EmptyFolder.Size", examples: []any{"64MiB"},
			doc: "How much the folder can hold. The default is half of the node's memory. It needs `in_memory`."},
			memoryKind(), 0, func(s *scratchItem) *int64 { return &s.Size }),
		bind(entry[scratchItem]{name: "exec", field: "EmptyFolder.Exec", examples: []any{true},
			doc: "Allows running programs from the folder. It needs `in_memory`; a folder on the disk always allows that."},
			boolKind(), false, func(s *scratchItem) *bool { return &s.Exec }),
		bind(entry[scratchItem]{name: "read_only", field: "EmptyFolder.ReadOnly", examples: []any{true},
			doc: "The folder stays empty, and only hides what the image has there. It needs `in_memory`."},
			boolKind(), false, func(s *scratchItem) *bool { return &s.ReadOnly }),
	}}

// scratchEntry returns the key scratch, which sets Container.Scratch and Container.EmptyScratch.
func scratchEntry() entry[draft] {
	return bind(entry[draft]{name: "scratch", workerOnly: true, restarts: true, field: "Container.Scratch", examples: []any{[]any{"/var/cache/nginx"}},
		doc: "Writable folders whose content is lost when the process exits, one or a list. They are absolute paths inside the container, or relative paths inside `files`. " +
			"In a container, a folder starts with what the image has there, unless it is a [map](#scratch) such as `{empty: /run/app, uid: 1000}`."},
		scratchListKind(), nil, func(d *draft) *[]scratchItem { return &d.scratch })
}

// scratchListKind accepts a path, or a list of paths and of maps with the keys of emptyScratchTable.
func scratchListKind() kind[[]scratchItem] {
	short, long := textKind(), emptyScratchTable.asKind()
	readItem := func(r *reader, n *node) (item scratchItem, ok bool) {
		if n.typ != mapValue {
			item.path, ok = short.read(r, n)
			return item, ok
		}
		item, ok = long.read(r, n)
		item.isEmpty = true
		if ok && item.HasMountOptions() && !item.InMemory {
			r.addError(n, "add in_memory: true", "size, exec and read_only are for a scratch folder in memory")
			return item, false
		}
		return item, ok
	}
	items := map[string]any{"anyOf": []any{short.schema, long.schema}}
	return kind[[]scratchItem]{
		schema: map[string]any{"anyOf": []any{short.schema, map[string]any{"type": "array", "items": items}}},
		read: func(r *reader, n *node) ([]scratchItem, bool) {
			if n.typ == textValue || n.typ == bareValue {
				item, ok := readItem(r, n)
				return []scratchItem{item}, ok
			}
			if len(n.items) > tree.MaxMounts {
				r.addError(n, "", "%s has %d entries, and may have %d", r.key, len(n.items), tree.MaxMounts)
				return nil, false
			}
			return readList(r, n, "a path or a list of paths", readItem)
		},
		write: func(list []scratchItem) string {
			var texts []string
			for _, item := range list {
				if item.isEmpty {
					texts = append(texts, long.write(item))
				} else {
					texts = append(texts, quoteYAML(item.path))
				}
			}
			if len(texts) == 0 {
				return ""
			}
			return "[" + strings.Join(texts, ", ") + "]"
		},
	}
}

// folderModeKind accepts permissions, together with the sticky, setgid and setuid bits.
func folderModeKind() kind[int] {
	return kind[int]{
		schema: map[string]any{"type": []any{"string", "integer"}, "pattern": "^0?[0-7]{1,4}$"},
		read: func(r *reader, n *node) (int, bool) {
			mode, err := strconv.ParseUint(n.text, 8, 12)
			if err != nil {
				r.addMustBeError(n, "octal digits from 000 to 7777", "such as 700 or 1777")
			}
			return int(mode), err == nil
		},
		write: func(mode int) string { return fmt.Sprintf(`"%03o"`, mode) },
	}
}

// resolveScratch splits the key scratch of the worker n into Container.Scratch and Container.EmptyScratch. listScratchItems does
// the reverse.
func resolveScratch(r *reader, n *node, d *draft) {
	_, hasImage := n.get("image")
	d.container.Scratch = nil
	for _, item := range d.scratch {
		d.container.Scratch = append(d.container.Scratch, item.path)
		switch {
		case !item.isEmpty:
		case !hasImage:
			r.addError(d.nodeFor("scratch"), "write only the path", "scratch: empty is for containers, and %s has no image", r.owner)
		case d.container.EmptyScratch == nil:
			d.container.EmptyScratch = map[string]tree.EmptyFolder{item.path: item.EmptyFolder}
		default:
			d.container.EmptyScratch[item.path] = item.EmptyFolder
		}
	}
}

func listScratchItems(c *tree.Container) (items []scratchItem) {
	for _, path := range c.Scratch {
		folder, isEmpty := c.EmptyScratch[path]
		items = append(items, scratchItem{path, isEmpty, folder})
	}
	return items
}
