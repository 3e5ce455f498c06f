package volumestatus

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
)

// DescribeBackupRun says what a run is doing, in words that can follow its name.
func DescribeBackupRun(v fsm.View, set fsm.BackupSet, run fsm.BackupRun) string {
	node := run.To
	if n := v.Roster().Node(run.To); n != nil {
		node = n.Name
	}
	switch run.Phase {
	case fsm.BackupCopying:
		return "is copying the volumes to " + node
	case fsm.BackupStoring:
		if earlier := v.BackupJob(set.Path).Earlier; earlier != nil && earlier.Step != run.Step {
			return "has its copy on " + node + ", and waits for an earlier run to finish with the repository"
		}
		return "has its copy on " + node + ", which is storing it in the repository"
	}
	if BackupWaitsForHome(v, v.Clock(), set) {
		return "waits, because its mirror is not mounted on a running node"
	}
	return "waits, because " + cmp.Or(v.WhatBackupWaitsFor(set), "it has no node yet")
}

// lostHomePatience is how long the backup of a mirror waits for a failover, or for a home that boots later than the leader.
const lostHomePatience = 5 * time.Minute

// BackupWaitsForHome reports whether a set has a mirror whose home was lost so recently that a run should not fail yet.
func BackupWaitsForHome(v fsm.View, now time.Duration, set fsm.BackupSet) bool {
	return slices.ContainsFunc(v.ExistingVolumes(set.Volumes), func(volume fsm.Volume) bool {
		home := v.Roster().Node(volume.Home)
		return volume.Mirror.HasImage() && home != nil && home.State == fsm.NodeDown && now-home.Since < lostHomePatience
	})
}

// FindBackupSets returns the sets that an operator may mean by a path: the set with that path, or else those of the workers
// at or below it. A path may end in /backup in both cases.
func FindBackupSets(v fsm.View, path string) (sets []fsm.BackupSet) {
	if set, exists := v.BackupSet(path); exists {
		return []fsm.BackupSet{set}
	}
	child := fsm.BackupSet{Path: path}.Child()
	for _, set := range v.BackupSets() {
		if slices.ContainsFunc(set.Users, func(user string) bool { return strings.HasPrefix(user+"/", child+"/") }) {
			sets = append(sets, set)
		}
	}
	return sets
}

// FormatBackupOfPool returns a shell command that backs up each instance of a named pool.
func FormatBackupOfPool(pool string) string {
	return cmdline.Format("instances list", pool) + " | xargs -I{} " + cmdline.Format("run-job", pool+"/{}/backup")
}

// maxAdvisedVolumes limits how many volumes AdviseBackup names.
const maxAdvisedVolumes = 5

const advisedBackup = `backup: {schedule: "@daily"}`

// AdviseBackupInCompose returns the remedy of AdviseBackup for the user of a Compose file.
func AdviseBackupInCompose(names []string) string {
	remedy := "add `x-selfware: {" + advisedBackup + "}` to "
	if len(names) == 1 {
		return remedy + "its service"
	}
	return remedy + "their services"
}

// AdviseBackup returns what to say about volumes without the key backup, and what to do. names must not be empty.
func AdviseBackup(names []string) (fact, remedy string) {
	remedy = "add " + advisedBackup + " to "
	if len(names) == 1 {
		return "the volume " + names[0] + " has no backup", remedy + "its child"
	}
	if more := len(names) - maxAdvisedVolumes; more > 0 {
		names = append(slices.Clone(names[:maxAdvisedVolumes]), textutil.Count(more, "other", "others"))
	}
	return "the volumes " + textutil.AndList(names) + " have no backup", remedy + "their children"
}
