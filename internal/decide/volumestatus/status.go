package volumestatus

import (
	"cmp"
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// Availability says whether a worker can use a volume, or else why not.
type Availability int

// If several reasons apply to a volume, it has the first of them.
const (
	// NotCreated means that the volume does not exist. A transfer may be creating or importing it.
	NotCreated Availability = iota
	// HomeGone means that the volume's node is not in this cluster, and cannot return.
	HomeGone
	// HomeLost means that the volume's node is lost, but may return.
	HomeLost
	// Transferring means that an import or the end of a move keeps the users of the volume stopped.
	Transferring
	// Available means that a worker can start on the volume's node.
	Available
)

// Status describes one volume. If the volume does not exist yet, its record has only a name.
type Status struct {
	fsm.Volume
	Availability Availability
	// HomeNode is the record of the volume's node, or nil if the state has none.
	HomeNode *fsm.Node
	// Transfer is the transfer that the volume is part of, or nil.
	Transfer *fsm.Transfer
	// Users has the paths of all workers that use the volume. Unless the volume is shared, there are several only while
	// an update gives it to another worker. The workers that have the volume in the current tree file come first.
	Users []string
	// Group is the group that the volume is part of, or nil.
	Group *fsm.VolumeGroup
}

// Exists reports whether the volume has been created or imported.
func (s Status) Exists() bool { return s.Availability != NotCreated }

// IsHomeRunning reports whether the volume exists on a node that is running.
func (s Status) IsHomeRunning() bool {
	return s.Availability == Available || s.Availability == Transferring
}

// WaitsForTransfer reports whether a transfer keeps the users of the volume stopped. Unlike Transferring, it also
// applies to a volume that is unavailable for another reason.
func (s Status) WaitsForTransfer() bool {
	t := s.Transfer
	return t != nil && t.Kind != fsm.TransferCreate && (t.Phase == tree.TransferStopping || t.Phase == tree.TransferFinal)
}

// MainUser returns the first of Users, or "" if the volume is unused.
func (s Status) MainUser() string {
	if len(s.Users) == 0 {
		return ""
	}
	return s.Users[0]
}

// List describes volumes, sorted by name.
type List []Status

// Find returns the status of a volume. A name that is not in the list is NotCreated.
func (l List) Find(name string) Status {
	if i, found := slices.BinarySearchFunc(l, name, func(s Status, name string) int { return cmp.Compare(s.Name, name) }); found {
		return l[i]
	}
	return Status{Name: name}
}

// Describe returns all volumes that exist, are part of a transfer, or are used by a worker. The result stays valid
// after the View.
func Describe(v fsm.View) List {
	byName := make(map[string]Status)
	for _, volume := range v.VolumeRecords() {
		home := v.Roster().Node(volume.Home)
		byName[volume.Name] = Status{Volume: *volume, HomeNode: home, Availability: AvailabilityOn(home)}
	}
	for _, t := range v.Transfers() {
		for _, name := range t.Volumes {
			s := byName[name]
			s.Transfer = &t
			if s.Availability == Available && s.WaitsForTransfer() {
				s.Availability = Transferring
			}
			byName[name] = s
		}
	}
	for path, names := range v.VolumesByPath() { // order-free: sorted below
		for _, name := range names {
			s := byName[name]
			s.Users = append(s.Users, path)
			byName[name] = s
		}
	}
	all := make(List, 0, len(byName))
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		s := byName[name]
		s.Name, s.Group = name, v.VolumeGroup(name)
		sortByRevision(v, s.Users)
		all = append(all, s)
	}
	return all
}

// ListUsers returns Status.Users for one volume.
func ListUsers(v fsm.View, name string) []string {
	users := v.VolumeUsers(name)
	sortByRevision(v, users)
	return users
}

// WhyRetryIsAwaited is the reason that decide.WhyVolumeStays gives if nothing but a failed move keeps a volume on its
// drained node.
func WhyRetryIsAwaited(f *fsm.MoveFailure) string { return "its last move failed: " + f.Why }

// AvailabilityOn returns Available, HomeLost or HomeGone for the volumes of a node. home is nil if the state has no
// record of the node.
func AvailabilityOn(home *fsm.Node) Availability {
	switch {
	case home == nil || home.State == fsm.NodeGone || home.Succeeded:
		return HomeGone
	case home.State != fsm.NodeAlive:
		return HomeLost
	}
	return Available
}

// sortByRevision sorts workers by the revision of the tree file that they have, the newest first, and then by path.
func sortByRevision(v fsm.View, paths []string) {
	if len(paths) < 2 {
		return
	}
	revisions := make(map[string]int, len(paths))
	for _, path := range paths {
		worker, _ := v.Tree(tree.TreeName(path)).Child(path)
		revisions[path] = worker.Revision
	}
	slices.SortFunc(paths, func(a, b string) int { return cmp.Or(cmp.Compare(revisions[b], revisions[a]), cmp.Compare(a, b)) })
}

// ChildrenOf returns the sorted paths of workers, with the path of its child in place of each instance.
func ChildrenOf(v fsm.View, workers []string) (children []string) {
	for _, path := range workers {
		children = append(children, cmp.Or(v.Tree(tree.TreeName(path)).Kin(path), path))
	}
	slices.Sort(children)
	return slices.Compact(children)
}
