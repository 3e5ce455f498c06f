package fsm

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file finds the volumes that are backed up together. These sets are derived from the specs of the workers, and are
// not stored.

// backupSuffix turns the path of a worker into the path of its backups.
const backupSuffix = "/backup"

// BackupSet has the volumes of one worker or group that has the key backup. A value is never modified.
type BackupSet struct {
	// Path names the backups like a job, such as shop/db/backup. It is below the first user that has the key.
	Path string
	// Volumes are full names, sorted. They include volumes that do not exist yet.
	Volumes []string
	// Users are the paths of the workers that use the volumes, sorted.
	Users    []string
	Settings *tree.Backup
}

// backupIndex is derived from the trees.
type backupIndex struct {
	settings map[string]*tree.Backup // by the path of each worker that has the key
	sets     []BackupSet             // sorted by Path; replaced, never modified
}

// updateBackupUser updates one path in the index, and reports whether its settings may have changed.
func (s *state) updateBackupUser(t *core.Tree, path string) (changed bool) {
	var settings *tree.Backup
	if len(s.volumesByPath[path]) > 0 {
		worker, _ := t.Find(path)
		settings = worker.Spec().Backup
	}
	changed = settings != s.backupIndex.settings[path]
	if settings == nil {
		delete(s.backupIndex.settings, path)
	} else {
		s.backupIndex.settings[path] = settings
	}
	return changed
}

// rebuildBackupSets computes the sets again, after the volumes or the settings of a worker have changed.
func (s *state) rebuildBackupSets() {
	maps.DeleteFunc(s.backupIndex.settings, func(path string, _ *tree.Backup) bool { return len(s.volumesByPath[path]) == 0 })
	var sets []BackupSet
	isCovered := make(map[*VolumeGroup]bool)
	for _, path := range slices.Sorted(maps.Keys(s.backupIndex.settings)) {
		set, g := s.ownBackupSet(path), s.groupOfWorker(path)
		if isCovered[g] {
			continue
		}
		if g != nil {
			isCovered[g] = true
			set.Path, set.Volumes, set.Users = cmp.Or(s.trees[tree.TreeName(path)].Kin(path), path)+backupSuffix, g.Volumes, g.Users
		}
		sets = append(sets, set)
	}
	slices.SortStableFunc(sets, func(a, b BackupSet) int { return cmp.Compare(a.Path, b.Path) })
	s.backupIndex.sets = slices.CompactFunc(sets, func(a, b BackupSet) bool { return a.Path == b.Path })
}

// ownBackupSet returns the set of the worker at path as if it were in no group.
func (s *state) ownBackupSet(path string) BackupSet {
	volumes := slices.Sorted(slices.Values(s.volumesByPath[path]))
	return BackupSet{Path: path + backupSuffix, Volumes: volumes, Users: []string{path}, Settings: s.backupIndex.settings[path]}
}

// isAloneWithVolumes reports whether the worker at path is in no group, and no group's set is named after it.
func (s *state) isAloneWithVolumes(path string) bool {
	set, exists := View{s: s}.BackupSet(path + backupSuffix)
	return s.groupOfWorker(path) == nil && (!exists || slices.Equal(set.Users, []string{path})) && len(s.sharers[path].next) == 0
}

// updateBackupSetOf has the result of rebuildBackupSets if only one worker has changed, which is and was in no group.
func (s *state) updateBackupSetOf(path string) {
	sets, set := s.backupIndex.sets, s.ownBackupSet(path)
	i, found := slices.BinarySearchFunc(sets, set.Path, compareSetPath)
	rest := sets[i:]
	if found {
		rest = rest[1:]
	}
	switch {
	case set.Settings != nil:
		s.backupIndex.sets = slices.Concat(sets[:i], []BackupSet{set}, rest)
	case found:
		s.backupIndex.sets = slices.Concat(sets[:i], rest)
	}
}

func compareSetPath(set BackupSet, path string) int { return cmp.Compare(set.Path, path) }

// BackupSets returns all sets, sorted by Path. The result stays valid after the View, and must not be changed.
func (v View) BackupSets() []BackupSet { return v.s.backupIndex.sets }

// BackupSet returns the set with a Path.
func (v View) BackupSet(path string) (BackupSet, bool) {
	sets := v.s.backupIndex.sets
	if i, found := slices.BinarySearchFunc(sets, path, compareSetPath); found {
		return sets[i], true
	}
	return BackupSet{}, false
}

// BackupSetOf returns the set that has the volume with a full name.
func (v View) BackupSetOf(volume string) (BackupSet, bool) {
	users := v.s.volumeIndex.users[volume]
	if len(users) == 1 && v.s.volumeGroups[volume] == nil {
		return v.BackupSet(users[0] + backupSuffix)
	}
	for _, set := range v.s.backupIndex.sets {
		if slices.Contains(set.Volumes, volume) {
			return set, true
		}
	}
	return BackupSet{}, false
}

// Child returns the path of the child that has the key backup.
func (set BackupSet) Child() string { return strings.TrimSuffix(set.Path, backupSuffix) }

// BackupsUsingSecret returns the paths of the backups that use a secret.
func (v View) BackupsUsingSecret(name string) (paths []string) {
	for _, set := range v.s.backupIndex.sets {
		if slices.Contains(set.Settings.UsesSecrets(), name) {
			paths = append(paths, set.Path)
		}
	}
	return paths
}
