package decide

import (
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// This file chooses the node that gets the copy of a backup, and the node on which a backup is restored.

// chooseOtherNode chooses a node other than their home for the copy of volumes. In this order, it prefers a node that has room
// and is not failedNode, that is not the standby of a mirror, that could run the users of the volumes, and that has the
// previous copy. A worker node gets only the data of children that it could run.
func chooseOtherNode(v fsm.View, now time.Duration, volumes []fsm.Volume, failedNode string) (result placement.Result) {
	var names, standbys []string
	for _, volume := range volumes {
		names = append(names, volume.Name)
		if volume.Mirror.HasImage() {
			standbys = append(standbys, volume.Mirror.Standby)
		}
	}
	in := withoutNodes(placementInput(v, now), "has the volume", func(id string) bool { return id == volumes[0].Home })
	in.TwinHomes = nil // a copy stays on its node, whatever runs there
	previous, _ := v.BackupOf(volumes[0])
	users := requestOnTarget(v, fsm.Transfer{From: volumes[0].Home, Volumes: names})
	users.Avoid, users.Last = slices.Concat(users.Avoid, homesToAvoid(v, users)), previous.Node
	users.Pinned = false // a copy belongs on another node than the child
	for i := range users.With {
		users.With[i].Pinned = false
	}

	mayFail := func(id string) bool { return id == failedNode || v.WhyNoStore(id) != "" || v.IsStoreFull(id) }
	withRoom := withoutNodes(in, "has no room", mayFail)
	third := withoutNodes(withRoom, "is the standby", func(id string) bool { return slices.Contains(standbys, id) })
	for _, candidates := range []placement.Input{third, withRoom, in} {
		result = placement.Result{Why: "an each_node instance runs only on its own node"}
		if !volumes[0].PerNode {
			result = placement.Place(users, candidates)
		}
		if result.Node == "" {
			result = placeData(v, candidates, names[0], previous.Node)
		}
		if result.Node != "" {
			break
		}
	}
	return result
}

// withoutNodes returns a copy of in whose matching nodes are not eligible.
func withoutNodes(in placement.Input, why string, matches func(id string) bool) placement.Input {
	in.Nodes = slices.Clone(in.Nodes)
	for i := range in.Nodes {
		if n := &in.Nodes[i]; matches(n.ID) {
			n.Eligible, n.Why = false, why
		}
	}
	return in
}

// placeData chooses a node that only stores the data of a volume, and is no worker node. preferred may be "".
func placeData(v fsm.View, in placement.Input, volume, preferred string) placement.Result {
	in = withoutNodes(in, "is a worker node that could not run the child", func(id string) bool { return v.Roster().Node(id).Worker })
	in.ApartFrom = nil
	return placement.Place(tree.Request{Path: volume, Last: preferred}, in)
}

// NodeForRestore returns the id of the node on which a backup should be restored into volumes, or else the reason why no node
// fits. holder is the node with the backup if that is a copy of these same volumes, and otherwise "". It is preferred,
// because no data needs to be sent to it.
func NodeForRestore(v fsm.View, volumes []string, holder string) (node, why string) {
	for _, other := range v.ExistingVolumes(VolumesUsedWith(v, volumes...)) {
		if !slices.Contains(volumes, other.Name) && whyNodeIsDown(v, other.Home) == "" {
			return other.Home, "" // a worker needs all its volumes on one node
		}
	}
	used := slices.IndexFunc(volumes, func(name string) bool { return len(v.VolumeUsers(name)) > 0 })
	name, in := volumes[max(used, 0)], placementInput(v, v.Clock())
	volume, exists := v.Volume(name)
	for i := range in.Nodes { // a drained node starts the workers whose volumes it has
		in.Nodes[i].Eligible = in.Nodes[i].Eligible || in.Nodes[i].ID == holder && in.Nodes[i].OnlyDraining
	}
	onHolder := requestOnTarget(v, fsm.Transfer{To: holder, Volumes: volumes})
	if pinsAllowNode(v, onHolder, holder) && !volume.PerNode && placement.Place(onHolder, in).Node != "" {
		return holder, ""
	}
	node, why = NodeForImport(v, name)
	if node != "" && used < 0 && !exists && v.Roster().Node(node).Worker {
		result := placeData(v, in, name, "")
		return result.Node, result.Why
	}
	if node == "" && slices.ContainsFunc(usersMovingWith(v, name), func(path string) bool { return isPinnedWorker(v, path) }) {
		why += "; to use another node, apply the tree with that node in nodes"
	}
	return node, why
}

// VolumesUsedWith returns the names of all volumes of the workers and groups that use one of the given volumes, sorted.
func VolumesUsedWith(v fsm.View, volumes ...string) (names []string) {
	for _, name := range volumes {
		for _, path := range usersMovingWith(v, name) {
			names = append(names, v.VolumesByPath()[path]...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
