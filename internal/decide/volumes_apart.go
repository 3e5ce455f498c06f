package decide

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/tree"
)

// homesToAvoid returns the nodes that should not get the volumes of a worker: those that cannot open their store,
// those whose store is full unless the worker prefers them, and those that apart_from excludes. Placement knows only the
// workers that have a node. But a worker with volumes, such as a job that makes backups, is tied to their home even while
// it does not run.
func homesToAvoid(v fsm.View, r tree.Request) (nodes []string) {
	for _, n := range v.Roster().All() {
		isPreferred := slices.Contains(r.Placement.Nodes, n.Name) || slices.Contains(r.Placement.Nodes, n.ID)
		if v.WhyNoStore(n.ID) != "" || v.IsStoreFull(n.ID) && !isPreferred {
			nodes = append(nodes, n.ID)
		}
	}
	others := v.VolumeUsersKeptApart()
	if len(r.Placement.ApartFrom) > 0 {
		others = slices.AppendSeq(others[:0], maps.Keys(v.VolumesByPath())) // order-free: the result is sorted
	}
	for _, path := range others {
		volume, exists := v.Volume(v.VolumesByPath()[path][0])
		if !exists || path == r.Path {
			continue
		}
		other, _ := v.Tree(tree.TreeName(path)).Asks(path)
		if namesPath(r.Placement.ApartFrom, path) || namesPath(other.Placement.ApartFrom, r.Path) {
			nodes = append(nodes, volume.Home)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// namesPath reports whether path is at or below one of the paths in list.
func namesPath(list []string, path string) bool {
	return slices.ContainsFunc(list, func(above string) bool { return paths.IsWithin(path, above) })
}
