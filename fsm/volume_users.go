package fsm

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/treeinfo/volumeuse"
	"github.com/selfware/selfware/tree"
)

// This file applies the rules of volumes.go to the requests and the orders of workers.

// TieToVolumes restricts a request to the home of the worker's volumes. If the worker cannot be placed now, it returns
// the reason. A worker whose volumes do not exist yet goes to the node of its group, or else to any node.
func (v View) TieToVolumes(r *tree.Request) (waitsFor string) {
	names := v.s.volumesByPath[r.Path]
	if len(names) == 0 {
		return ""
	}
	var first Volume
	for _, name := range names {
		if t, found := v.s.volumes.transferOf(name); found && v.s.keepsWorkerStopped(t, r.Path) {
			return v.s.describeTransfer(t, name)
		}
		switch volume, exists := v.s.volumes.find(name); {
		case !exists:
		case first.Name == "":
			first = volume
		case volume.Home != first.Home:
			return fmt.Sprintf("its volume %s is on %s, but %s is on %s; move it to one of these nodes", first.Name, first.HomeName, name, volume.HomeName)
		}
	}
	if g := v.s.groupOfWorker(r.Path); g != nil && first.Name == "" {
		first, waitsFor = v.s.findHomeOfGroup(g, r.Path)
	}
	switch {
	case waitsFor != "":
		return waitsFor
	case first.Name == "":
		r.Stays, r.Volume, r.Mirrored = false, "", v.s.trees[tree.TreeName(r.Path)].Program(r.Path).Mirror > 0
	case v.s.nodes[first.Home] == nil:
		return fmt.Sprintf("its volume %s is on a node %s that is no longer in this cluster", first.Name, first.HomeName)
	case r.Home != "" && r.Home != first.Home:
		return fmt.Sprintf("it must run on %s, but its volume %s is on another node, %s", v.s.nodeName(r.Home), first.Name, first.HomeName)
	case r.Home == "":
		r.Stays, r.Volume, r.Last, r.Only = true, first.Name, first.Home, ""
	}
	return ""
}

func (s *state) describeTransfer(t Transfer, name string) string {
	switch t.Kind {
	case TransferImport:
		return "its volume " + name + " is being imported"
	case TransferRestore:
		return "its volume " + name + " is being restored"
	}
	return "its volume " + name + " is being moved to " + s.nodeName(t.To)
}

// nodeName returns the name of a node, or its id if the state has no such node.
func (s *state) nodeName(id string) string {
	if n := s.nodes[id]; n != nil {
		return n.Name
	}
	return id
}

// IsOnlyDraining reports whether the node would be Eligible if it were not being drained. Such a node still starts the
// workers whose volumes it has, since they can run nowhere else.
func (n *Node) IsOnlyDraining() bool {
	undrained := *n
	undrained.Draining = false
	return n.Draining && undrained.Eligible()
}

// mayAssign reports whether the worker at path may be placed on a node.
func (s *state) mayAssign(path string, n *Node) bool {
	if len(s.volumesByPath[path]) == 0 {
		return n.Eligible()
	}
	r := tree.Request{Path: path}
	switch waitsFor := (View{s: s}).TieToVolumes(&r); {
	case waitsFor != "":
		return false
	case r.Volume != "":
		return r.Last == n.ID && (n.Eligible() || n.IsOnlyDraining())
	}
	return n.Eligible()
}

// hasVolumeOn reports whether a volume of the worker at path has its home on a node.
func (s *state) hasVolumeOn(path, nodeID string) bool {
	return slices.ContainsFunc(s.volumesByPath[path], func(name string) bool {
		volume, exists := s.volumes.find(name)
		return exists && volume.Home == nodeID
	})
}

// addVolumesToOrder fills in the generations of the order's volumes. It returns false if the node must not get the
// order yet. A life that is about to stop keeps its order, because the node would otherwise stop it out of turn.
func (s *state) addVolumesToOrder(nodeID string, o *tree.Order) bool {
	if o.Program == nil || len(o.Program.Volumes) == 0 {
		return true
	}
	treeName, program, usable := tree.TreeName(o.Path), *o.Program, true
	program.Volumes = slices.Clone(program.Volumes)
	for i, wanted := range program.Volumes {
		name := wanted.FullName(treeName, o.Instance)
		volume, exists := s.volumes.find(name)
		transfer, _ := s.volumes.transferOf(name)
		isOwn := slices.Contains(s.volumesByPath[o.Path], name) // false for a worker that is leaving its tree
		if !exists || !isOwn || volume.Home != nodeID || transfer.Phase == tree.TransferFinal || s.mustWaitForMirror(volume, o) {
			usable = false
			continue
		}
		program.Volumes[i].Generation, program.Volumes[i].Opened, program.Volumes[i].Mark = volume.Generation, volume.Opened, volume.Mark
		// While an update makes a volume shared or undoes that, its users must not wait for each other to exit.
		program.Volumes[i].Shared = wanted.Shared || s.volumeGroups[name].IsShared(name)
	}
	spec := s.trees[treeName].Spec()
	o.Program, o.SharedUses = &program, volumeuse.ListShared(&spec, &program)
	if writers := volumeuse.ListWriters(&spec, program.Volumes, o.Instance); len(writers) <= volumeuse.MaxWriters {
		o.Writers = writers
	}
	c, found := s.trees[treeName].Find(o.Path)
	return usable || !found || c.Epoch() != o.Epoch || c.Phase() == tree.PhaseStopping
}
