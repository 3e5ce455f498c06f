package fsm

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file finds the groups of workers that shared volumes link. All volumes of a group have one home, and move in
// one transfer. Groups are derived from the specs of the workers, and are not stored.

// VolumeGroup has the volumes that are linked because a worker lists several of them, if at least one of these volumes
// is shared. A value is never modified.
type VolumeGroup struct {
	// Volumes are full names, sorted. They include volumes that do not exist yet, and those that a worker gets with an
	// update for which it waits.
	Volumes []string
	// Users are the paths of the workers and jobs that have one of the volumes now, sorted.
	Users []string

	jobs   []string        // the Users that are jobs
	shared map[string]bool // the Volumes that one of the Users lists as shared
}

// sharer describes a worker that has a shared volume, or that gets one with an update for which it waits.
type sharer struct {
	shared []string // the shared volumes that it has now
	next   []string // all volumes that it has after its update, if one of them is shared
	isJob  bool
}

func (a sharer) equals(b sharer) bool {
	return slices.Equal(a.shared, b.shared) && slices.Equal(a.next, b.next) && a.isJob == b.isJob
}

// updateSharer updates one path in s.sharers, and reports whether its entry has changed.
func (s *state) updateSharer(t *core.Tree, path string) (changed bool) {
	var now sharer
	now.shared, now.next = t.SharedVolumes(path)
	before, wasSharer := s.sharers[path]
	if len(now.shared)+len(now.next) == 0 {
		delete(s.sharers, path)
		return wasSharer
	}
	worker, _ := t.Find(path)
	now.isJob = worker.Spec().Job != nil
	s.sharers[path] = now
	return !now.equals(before)
}

// linkVolumes merges the lists that have a name in common. It returns the sorted names of each merged list, by name.
func linkVolumes(lists [][]string) map[string][]string {
	linked := make(map[string][]string)
	for _, list := range lists {
		if len(list) == 0 || !slices.ContainsFunc(list, func(name string) bool { return !slices.Contains(linked[list[0]], name) }) {
			continue
		}
		merged := slices.Clone(list)
		for _, name := range list {
			merged = append(merged, linked[name]...)
		}
		slices.Sort(merged)
		merged = slices.Compact(merged)
		for _, name := range merged {
			linked[name] = merged
		}
	}
	return linked
}

// rebuildVolumeGroups computes the groups of a tree again, after the volumes of one of its workers have changed.
func (s *state) rebuildVolumeGroups(treeName string) {
	isOfTree := func(path string) bool { return tree.TreeName(path) == treeName }
	isOfOtherTree := func(path string) bool { return !isOfTree(path) }
	var affected []string              // whether a volume is shared is part of the orders of its users
	for name := range s.volumeGroups { // order-free: only marks paths
		if isOfTree(name) {
			affected = append(affected, name)
			delete(s.volumeGroups, name)
		}
	}
	s.markVolumesChanged(affected)
	sharers := slices.DeleteFunc(slices.Sorted(maps.Keys(s.sharers)), isOfOtherTree)
	if len(sharers) == 0 {
		return
	}
	users := slices.DeleteFunc(slices.Sorted(maps.Keys(s.volumesByPath)), isOfOtherTree)
	var lists [][]string
	for _, path := range slices.Concat(users, sharers) {
		lists = append(lists, s.volumesByPath[path], s.sharers[path].next)
	}
	linked := linkVolumes(lists)
	for _, path := range sharers {
		for _, name := range slices.Concat(s.sharers[path].shared, s.sharers[path].next) {
			s.addVolumeGroup(linked[name])
		}
	}
	for _, path := range users {
		if g := s.groupOfWorker(path); g != nil {
			g.addUser(path, s.sharers[path])
			s.changed[path] = true
		}
	}
}

// addVolumeGroup adds a group without users for linked volumes, unless they have a group.
func (s *state) addVolumeGroup(volumes []string) {
	if s.volumeGroups[volumes[0]] != nil {
		return
	}
	g := &VolumeGroup{Volumes: volumes, shared: make(map[string]bool)}
	for _, name := range volumes {
		s.volumeGroups[name] = g
	}
}

func (g *VolumeGroup) addUser(path string, user sharer) {
	g.Users = append(g.Users, path)
	if user.isJob {
		g.jobs = append(g.jobs, path)
	}
	for _, name := range user.shared {
		g.shared[name] = true
	}
}

// IsShared reports whether one of the group's users lists the volume as shared. g may be nil.
func (g *VolumeGroup) IsShared(name string) bool { return g != nil && g.shared[name] }

func (s *state) groupOfWorker(path string) *VolumeGroup {
	if names := s.volumesByPath[path]; len(names) > 0 {
		return s.volumeGroups[names[0]]
	}
	return nil
}

// VolumeGroup returns the group of the volume with a full name, or nil if the volume is in no group. The result stays
// valid after the View.
func (v View) VolumeGroup(name string) *VolumeGroup { return v.s.volumeGroups[name] }

// VolumeGroupOf returns the group of the worker at path, like VolumeGroup.
func (v View) VolumeGroupOf(path string) *VolumeGroup { return v.s.groupOfWorker(path) }

// firstPlaced returns the first of the workers that has a node, or "".
func (s *state) firstPlaced(paths []string) string {
	if i := slices.IndexFunc(paths, func(path string) bool { return s.placed.where[path] != "" }); i >= 0 {
		return paths[i]
	}
	return ""
}

// RunningJobOf returns a job of the group whose run has a node, or "". g may be nil. A move does not stop the workers
// of a group while it would still have to wait for a job.
func (v View) RunningJobOf(g *VolumeGroup) string {
	if g == nil {
		return ""
	}
	return v.s.firstPlaced(g.jobs)
}

// keepsWorkerStopped reports whether a transfer keeps the worker at path from being placed. While the move of a group
// waits for a job, it keeps only jobs from starting.
func (s *state) keepsWorkerStopped(t Transfer, path string) bool {
	if t.Phase == tree.TransferStopping && !s.sharers[path].isJob && (View{s: s}).RunningJobOf(s.groupOfWorker(path)) != "" {
		return false
	}
	return t.keepsUsersStopped()
}

// findHomeOfGroup returns a volume of the group, for the worker at path whose own volumes do not exist. If no volume of
// the group exists, the result has the node on which the first volumes are being created or will be created. It has no
// Name if the group is still free to choose a node. waitsFor is set if the worker cannot be placed now.
func (s *state) findHomeOfGroup(g *VolumeGroup, path string) (home Volume, waitsFor string) {
	creatingOn := ""
	for _, name := range g.Volumes {
		t, found := s.volumes.transferOf(name)
		if found && s.keepsWorkerStopped(t, path) {
			return Volume{}, s.describeTransfer(t, name)
		}
		if found && t.Kind == TransferCreate {
			creatingOn = t.To
		}
		if volume, exists := s.volumes.find(name); exists && home.Name == "" {
			home = volume
		}
	}
	// A job comes before other workers, because they can be evicted and a job cannot.
	node := cmp.Or(creatingOn, s.placed.where[s.firstPlaced(g.jobs)], s.placed.where[s.firstPlaced(g.Users)])
	if home.Name == "" && node != "" {
		home = Volume{Name: s.volumesByPath[path][0], Home: node, HomeName: s.nodeName(node)}
	}
	return home, ""
}

// checkLinkedVolumes refuses a spec that would link volumes in use on different nodes, since some of their workers
// could then not start. Volumes that are unused or already linked are accepted, because only a move of the new group
// can bring them together.
func (s *state) checkLinkedVolumes(spec *tree.Spec) error {
	linked := linkVolumes(appendSharedLists(nil, spec.Name, spec.Children, s.volumeLimit()))
	firstInUse := make(map[string]Volume) // by the first name of each group
	for _, volume := range (View{s: s}).VolumeRecordsOf(spec.Name) {
		names := linked[volume.Name]
		if names == nil || s.nodes[volume.Home] == nil {
			continue
		}
		first, found := firstInUse[names[0]]
		isLinkedAlready := s.volumeGroups[volume.Name] != nil && s.volumeGroups[volume.Name] == s.volumeGroups[first.Name]
		if found && (first.Home == volume.Home || isLinkedAlready) {
			continue
		}
		switch users := s.usersOfVolumes([]string{volume.Name}); {
		case len(users) == 0:
		case !found:
			firstInUse[names[0]] = *volume
		default:
			return refusalError("volume.linked", text(first.Name), plainText(first.HomeName), text(volume.Name), plainText(volume.HomeName), text(users[0]))
		}
	}
	return nil
}

// appendSharedLists appends the full names of the volumes of each worker that has a shared volume. It looks at no more
// than limit instances of a worker.
func appendSharedLists(lists [][]string, treeName string, children []tree.ChildSpec, limit int) [][]string {
	for i := range children {
		c := &children[i]
		lists = appendSharedLists(lists, treeName, c.Children, limit)
		if c.Program == nil || !slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return v.Shared }) {
			continue
		}
		var names []string
		for _, v := range c.Program.Volumes {
			names = append(names, v.FullName(treeName, ""))
			for number := 2; !v.Shared && number <= min(initialInstances(c), limit); number++ {
				names = append(names, v.FullName(treeName, strconv.Itoa(number)))
			}
		}
		lists = append(lists, names)
	}
	return lists
}
