package fsm

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
)

// This file indexes the workers that have volumes, so that neither a log entry nor a tick of the leader visits all of them.

// volumeIndex is derived from the trees and the volumes.
type volumeIndex struct {
	// users has the sorted paths of the workers that use each volume, by its full name.
	users map[string][]string
	// unsettled has the workers of which a volume is missing, or is not on the worker's node. During an entry it also has
	// the workers in touched, which are checked when the entry ends.
	unsettled map[string]bool
	touched   []string
	// mirrored has the workers that ask for a mirror, and apart has those with the key apart_from.
	mirrored, apart map[string]bool
}

func newVolumeIndex() volumeIndex {
	return volumeIndex{users: map[string][]string{}, unsettled: map[string]bool{}, mirrored: map[string]bool{}, apart: map[string]bool{}}
}

// updateVolumeUser updates one path in the indexes of volumes, and reports whether its volumes have changed.
func (s *state) updateVolumeUser(t *core.Tree, path string) (changed bool) {
	before, names := s.volumesByPath[path], t.Volumes(path)
	s.removeVolumeUser(path)
	if names != nil {
		s.addVolumeUser(t, path, names)
	}
	return s.updateSharer(t, path) || !slices.Equal(before, names)
}

func (s *state) addVolumeUser(t *core.Tree, path string, names []string) {
	x := &s.volumeIndex
	s.volumesByPath[path] = names
	for _, name := range names {
		x.users[name] = setSortedMember(x.users[name], path, true)
	}
	if t.AsksForMirror(path) {
		x.mirrored[path] = true
	}
	if r, _ := t.Asks(path); len(r.Placement.ApartFrom) > 0 {
		x.apart[path] = true
	}
	x.markTouched(path)
}

func (s *state) removeVolumeUser(path string) {
	x := &s.volumeIndex
	for _, name := range s.volumesByPath[path] {
		x.users[name] = setSortedMember(x.users[name], path, false)
		if len(x.users[name]) == 0 {
			delete(x.users, name)
		}
	}
	delete(s.volumesByPath, path)
	delete(x.unsettled, path)
	delete(x.mirrored, path)
	delete(x.apart, path)
}

// markTouched records that the node or a volume of the worker at path may change in this entry.
func (x *volumeIndex) markTouched(path string) {
	x.unsettled[path], x.touched = true, append(x.touched, path)
}

// dropSettledUsers ends an entry for volumeIndex.unsettled.
func (s *state) dropSettledUsers() {
	x := &s.volumeIndex
	for _, path := range x.touched {
		node := s.placed.where[path]
		isUnsettled := slices.ContainsFunc(s.volumesByPath[path], func(name string) bool {
			volume, exists := s.volumes.find(name)
			return !exists || node != "" && volume.Home != node
		})
		if !isUnsettled {
			delete(x.unsettled, path)
		}
	}
	if len(x.touched) > 0 && len(x.unsettled) == 0 {
		x.unsettled = map[string]bool{} // a range over a map takes as long as when the map was largest
	}
	x.touched = nil
}

// usersOfVolumes returns the paths of the workers that use one of the volumes, sorted.
func (s *state) usersOfVolumes(names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, s.volumeIndex.users[name]...)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// UnsettledVolumeUsers returns the workers of which a volume does not exist, or is not on the worker's node, sorted.
func (v View) UnsettledVolumeUsers() []string {
	return sortedPaths(v.s.volumeIndex.unsettled)
}

// MirrorUsers returns the workers with volumes that have the key mirror, or wait for an update that brings it, sorted.
func (v View) MirrorUsers() []string { return sortedPaths(v.s.volumeIndex.mirrored) }

// VolumeUsersKeptApart returns the workers with volumes that have the key apart_from, sorted.
func (v View) VolumeUsersKeptApart() []string { return sortedPaths(v.s.volumeIndex.apart) }

// sortedPaths allocates nothing for an empty set, because the leader asks in every tick.
func sortedPaths(set map[string]bool) []string {
	if len(set) == 0 {
		return nil
	}
	return slices.Sorted(maps.Keys(set))
}
