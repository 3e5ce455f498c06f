package decide

import (
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/tree"
)

// This file takes the steps of backups and restores that follow from the replicated state and the clock. The steps that
// depend on a node's disk are proposed by package internal/leader.

const (
	// replacementSearchInterval is how often the leader looks for copies that belong on another node.
	replacementSearchInterval = time.Second
	// After a run that has failed, the next run to replace such a copy waits. The delay doubles.
	firstReplacementRetry = 10 * time.Second
	maxReplacementRetry   = 10 * time.Minute
	// restAfterRestore keeps the next copy from taking the disk away from a database that is still recovering.
	restAfterRestore = 5 * time.Second
	// maxBackupCommands limits the commands about backups in one log entry, since each may need a placement.
	maxBackupCommands = 32
)

func backupCommand(c fsm.BackupChange) fsm.Command {
	return fsm.Command{Type: fsm.TypeBackup, Backup: &c}
}

// dueBackupCommands returns at most one command for each set, and the commands that start workers after a restore.
func (s *Scheduler) dueBackupCommands(v fsm.View, now time.Duration, wall tree.WallTime) (cmds []fsm.Command) {
	for _, r := range v.Restores() {
		for _, path := range r.ToStart {
			if r.Ended {
				cmds = append(cmds, backupCommand(fsm.BackupChange{Op: fsm.RestoreStarts, Step: r.Number, Path: path}))
			}
		}
	}
	for _, job := range v.BackupJobs() {
		if _, exists := v.BackupSet(job.Path); !exists {
			cmds = append(cmds, backupCommand(fsm.BackupChange{Op: fsm.BackupForget, Path: job.Path}))
		}
	}
	searches := now >= s.nextReplacementSearch
	if searches {
		s.nextReplacementSearch = now + replacementSearchInterval
	}
	if searches && slices.ContainsFunc(v.BackupCopies(), func(c fsm.BackupCopy) bool { return v.HasExpired(c, now) }) {
		cmds = append(cmds, backupCommand(fsm.BackupChange{Op: fsm.BackupExpire}))
	}
	for _, set := range v.BackupSets() {
		if len(cmds) >= maxBackupCommands {
			return cmds[:maxBackupCommands]
		}
		job := v.BackupJob(set.Path)
		var steps []fsm.Command
		for _, run := range job.Runs() {
			steps = append(steps, nextRunCommands(v, now, set, *run)...)
		}
		switch timer, changes := s.nextBackupTimer(job.Timer, set.Settings, wall); {
		case changes:
			cmds = append(cmds, backupCommand(fsm.BackupChange{Op: fsm.BackupTick, Path: set.Path, Timer: &timer}))
		case len(steps) > 0:
			cmds = append(cmds, steps[0])
		case searches && v.CanAddBackupRun(job) && mayReplaceCopy(v, set, wall) && !restsAfterRestore(v, set, wall) && WouldReplaceBackup(v, now, set):
			cmd := backupCommand(fsm.BackupChange{Op: fsm.BackupRequest, Path: set.Path})
			cmd.By = fsm.BackupByCluster
			cmds = append(cmds, cmd)
		}
	}
	return cmds[:min(len(cmds), maxBackupCommands)]
}

// nextBackupTimer returns the timer after a tick, or false if no tick is needed. If several due times have passed, one run
// makes up for all of them.
func (s *Scheduler) nextBackupTimer(was fsm.BackupTimer, b *tree.Backup, now tree.WallTime) (_ fsm.BackupTimer, changes bool) {
	timer := fsm.BackupTimer{Version: was.Version + 1, Schedule: b.Schedule, TimeZone: b.TimeZone, Last: was.Last, SetAt: now}
	p := s.parseCached(&tree.Job{Schedule: b.Schedule, TimeZone: b.TimeZone})
	isNew := was.Schedule != b.Schedule || was.TimeZone != b.TimeZone
	if p.err != nil {
		timer.Problem = p.err.Error()
		return timer, isNew || was.Problem != timer.Problem
	}
	switch {
	case isNew || was.Problem != "":
	case was.Next == 0:
		return was, false
	case now >= was.Next:
		timer.Last = tree.WallTimeOf(p.Latest(was.Next.Time(), now.Time()))
		if p.Interval() > 0 {
			now = timer.Last // so delays do not add up
		}
	case now >= was.SetAt-tree.WallTime(maxLateness.Milliseconds()):
		return was, false
	default: // the clock has gone back, and backups must not pause until it has caught up
		timer.Next = tree.WallTimeOf(p.Next(now.Time()))
		return timer, timer.Next < was.Next
	}
	timer.Next = tree.WallTimeOf(p.Next(now.Time()))
	return timer, true
}

// nextRunCommands returns the next step of a run, if the leader can take it now.
func nextRunCommands(v fsm.View, now time.Duration, set fsm.BackupSet, run fsm.BackupRun) []fsm.Command {
	step := fsm.BackupChange{Op: fsm.BackupFail, Path: set.Path, Step: run.Step}
	switch {
	case run.Phase == fsm.BackupWaiting && (v.WhatBackupWaitsFor(set) != "" || volumestatus.BackupWaitsForHome(v, now, set)):
		return nil
	case run.Phase == fsm.BackupWaiting:
		step.Op, step.Node, step.Why = decideBeginning(v, now, set, run)
	case run.Phase == fsm.BackupStoring && set.Settings.To == "":
		step.Op = fsm.BackupStored
	case whyNodeIsDown(v, run.To) != "":
		step.Op, step.Why = fsm.BackupRetry, whyNodeIsDown(v, run.To)
	case run.Phase == fsm.BackupCopying && whyNodeIsDown(v, run.From) != "":
		step.Why = whyNodeIsDown(v, run.From)
		if volumestatus.BackupWaitsForHome(v, now, set) {
			step.Op = fsm.BackupRetry
		}
	default:
		return nil
	}
	return []fsm.Command{backupCommand(step)}
}

// whyNodeIsDown returns "" if the node is running.
func whyNodeIsDown(v fsm.View, id string) string {
	switch n := v.Roster().Node(id); {
	case n == nil:
		return "its node is no longer in the cluster"
	case n.State != fsm.NodeAlive:
		return n.Name + " is not running"
	}
	return ""
}

// decideBeginning chooses the node for the copy. The copy stays on the home only if a repository gets it afterwards, or if
// the cluster has no other node that may have it.
func decideBeginning(v fsm.View, now time.Duration, set fsm.BackupSet, run fsm.BackupRun) (op fsm.BackupOp, node, why string) {
	volumes := v.ExistingVolumes(set.Volumes)
	if len(volumes) == 0 {
		return fsm.BackupCancel, "", "its volumes do not exist yet"
	}
	if why := whyNodeIsDown(v, volumes[0].Home); why != "" {
		return fsm.BackupFail, "", why
	}
	failedNode := ""
	if run.Retries > 0 {
		failedNode = run.To
	}
	result := chooseOtherNode(v, now, volumes, failedNode)
	isOtherMember := func(n *fsm.Node) bool {
		return n.ID != volumes[0].Home && volumestatus.AvailabilityOn(n) != volumestatus.HomeGone && mayHoldVolume(v, volumes[0].Name, n.ID)
	}
	switch {
	case result.Node != "":
		return fsm.BackupBegin, result.Node, ""
	case set.Settings.To != "" || !slices.ContainsFunc(v.Roster().All(), isOtherMember):
		return fsm.BackupBegin, volumes[0].Home, ""
	}
	return fsm.BackupFail, "", "no other node can take the copy: " + result.Why
}

// restsAfterRestore reports whether the volumes of a set have just been restored, and still have a copy.
func restsAfterRestore(v fsm.View, set fsm.BackupSet, wall tree.WallTime) bool {
	volume, _ := v.Volume(set.Volumes[0])
	c, _ := v.BackupOf(volume)
	return volume.RestoredFrom != 0 && c.KeptUntil != 0 && !c.IsBeforeRestore && wall.Time().Sub(tree.WallTime(volume.Since).Time()).Abs() < restAfterRestore
}

// mayReplaceCopy is false for a while after a run has failed, unless the volumes have come to another node since.
func mayReplaceCopy(v fsm.View, set fsm.BackupSet, wall tree.WallTime) bool {
	results := v.BackupJob(set.Path).Results
	failures := 0
	for failures < len(results) && results[failures].Status == tree.RunFailed {
		failures++
	}
	if failures == 0 {
		return true
	}
	delay := tree.Backoff{Kind: tree.Exponential, Base: firstReplacementRetry, Max: maxReplacementRetry}.Duration(failures - 1)
	last := results[0]
	volume, _ := v.Volume(set.Volumes[0])
	if c, exists := v.BackupOf(volume); exists && c.At >= last.Started {
		return true // only the repository has failed
	}
	return tree.WallTime(volume.Since) >= last.Ended || wall.Time().Sub(last.Ended.Time()).Abs() >= delay
}

// WouldReplaceBackup reports whether a set needs a run before its next due time, and could get it now. That is so if its
// copy is from before a restore, has left with its node, or is on the volumes' home, a drained node or an untrusted node.
func WouldReplaceBackup(v fsm.View, now time.Duration, set fsm.BackupSet) bool {
	volumes := v.ExistingVolumes(set.Volumes)
	if len(volumes) == 0 || whyNodeIsDown(v, volumes[0].Home) != "" || v.WhatBackupWaitsFor(set) != "" {
		return false
	}
	c, exists := v.BackupOf(volumes[0])
	holder := v.Roster().Node(c.Node)
	switch {
	case !exists && volumes[0].RestoredFrom == 0 && v.BackupJob(set.Path).LastSuccess < tree.WallTime(volumes[0].Since):
		return false // it has never had a copy
	case volumestatus.AvailabilityOn(holder) == volumestatus.HomeGone, volumes[0].RestoredFrom != 0 && c.Number < volumes[0].Generation,
		c.Node != volumes[0].Home && !mayHoldVolume(v, c.Volume, c.Node):
		op, _, _ := decideBeginning(v, now, set, fsm.BackupRun{})
		return op == fsm.BackupBegin
	case len(v.Roster().All()) == 1 || c.Node != volumes[0].Home && !holder.Draining:
		return false
	}
	return chooseOtherNode(v, now, volumes, "").Node != ""
}

// restoreStopCommands returns the commands that stop the next users of a restore's volumes.
func restoreStopCommands(v fsm.View, t fsm.Transfer) (cmds []fsm.Command) {
	for _, path := range nextToStop(v, v.VolumeUsers(t.Volumes...)) {
		if v.MustStopForRestore(t, path) {
			cmds = append(cmds, backupCommand(fsm.BackupChange{Op: fsm.RestoreStops, Step: t.Generation, Path: path}))
		}
	}
	return cmds
}
