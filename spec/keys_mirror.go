package spec

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

func mirrorEntry() entry[draft] {
	return bind(entry[draft]{name: "mirror", workerOnly: true, field: "Program.Mirror", examples: []any{"20GiB"},
		doc: "Keeps each volume of the worker on two nodes, with this size, so that the worker fails over with every confirmed write. " +
			"It applies to all children that share volumes with the worker. A larger size grows the volumes while they are in use; they never shrink. " +
			"Adding or removing the key restarts the worker, and copies its data. It is a preview; see [Mirrored volumes](../guides/mirrors.md)."},
		withMinimum(memoryKind(), tree.MinMirror, "write a size with its unit, such as 20GiB"), 0, func(d *draft) *int64 { return &d.program.Mirror })
}

// workersWithVolumes appends the workers among and below children that list volumes.
func workersWithVolumes(workers, children []*draft) []*draft {
	for _, d := range children {
		if len(d.program.Volumes) > 0 {
			workers = append(workers, d)
		}
		workers = workersWithVolumes(workers, d.children)
	}
	return workers
}

// checkMirror reports a mirror that its worker cannot have.
func (c *checker) checkMirror(d *draft) {
	switch at := d.nodeFor("mirror"); {
	case d.program.Mirror == 0:
	case len(d.program.Volumes) == 0:
		c.addError(at, "add volumes: [data], or leave it out", "mirror needs volumes, and %s has none", c.path)
	case d.spec.EachNode:
		c.addError(at, "use replicas, or leave it out", "mirror cannot be used with each_node, whose instances never leave their nodes")
	case d.program.Mirror > tree.MaxMirror:
		c.addError(at, "spread the data over several volumes", "mirror may be at most 1TiB")
	}
}

// shareMirrors gives the mirror of a worker to all workers that shared volumes link to it, and reports sizes that differ.
func (c *checker) shareMirrors(children []*draft) {
	workers := workersWithVolumes(nil, children)
	mirrored := slices.DeleteFunc(slices.Clone(workers), func(d *draft) bool { return d.program.Mirror == 0 })
	for i := 0; i < len(mirrored); i++ {
		from := mirrored[i]
		for _, d := range workers {
			switch name := sharedVolumeOf(from, d); {
			case name == "" || d.program.Mirror == from.program.Mirror:
			case d.program.Mirror == 0:
				d.program.Mirror, mirrored = from.program.Mirror, append(mirrored, d)
			default:
				c.addError(d.nodeFor("mirror"), "keep mirror on one of them; it applies to all",
					"%s and %s share the volume %s, but have different values for mirror", d.spec.ID, from.spec.ID, name)
				return
			}
		}
	}
}

// sharedVolumeOf returns the name of a shared volume that both workers list, or "".
func sharedVolumeOf(a, b *draft) string {
	for _, v := range a.program.Volumes {
		if v.Shared && slices.ContainsFunc(b.program.Volumes, func(other tree.Volume) bool { return other.Name == v.Name }) {
			return v.Name
		}
	}
	return ""
}
