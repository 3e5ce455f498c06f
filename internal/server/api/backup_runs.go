package api

import (
	"context"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/wire/repostate"
)

// This file has what the runs of backups have in addition to those of jobs.

type cancelBackupInput struct {
	Written
	Path string `query:"path" required:"true" maxLength:"8192" doc:"Path of a backup" example:"shop/db/backup"`
}

func (s *Server) cancelBackup(ctx context.Context, in *cancelBackupInput) (_ *answer[apitype.Done], err error) {
	var set fsm.BackupSet
	var isBackup bool
	s.cluster.Machine().View(func(v fsm.View) { set, isBackup, err = findBackupToRun(v, in.Path) })
	if err != nil {
		return nil, err
	}
	if !isBackup {
		return nil, badRequest("%s is not a backup, such as shop/db/backup; to end the run of a job, use: %s", in.Path, cmdline.Format("stop", in.Path))
	}
	cmd := fsm.Command{Type: fsm.TypeBackup, Backup: &fsm.BackupChange{Op: fsm.BackupStop, Path: set.Path}}
	done, err := s.submitCommand(ctx, in.Written, cmd, "Cancelled the runs of "+set.Path+". Its schedule and its complete backups stay.")
	if err == nil {
		s.recordAction(ctx, in.Written, fsm.AuditCancelBackup, set.Path)
	}
	return done, err
}

// describeRepositoryCheck returns nil for a set without a repository.
func describeRepositoryCheck(set fsm.BackupSet, job fsm.BackupJob) *apitype.RepositoryCheck {
	check := volumestatus.RepositoryOf(job, set.Settings).Check
	out := &apitype.RepositoryCheck{Status: apitype.CheckPassed, At: check.At.Time(), AllData: check.Part == repostate.AllParts, Fault: check.Fault}
	switch {
	case set.Settings.To == "":
		return nil
	case check.IsDamaged:
		out.Status = apitype.CheckDamaged
	case set.Settings.NoCheck && !out.AllData:
		return &apitype.RepositoryCheck{Status: apitype.CheckOff}
	case check.Part == 0:
		out.Status = apitype.CheckPending
	case check.Fault != "":
		out.Status = apitype.CheckUnfinished
	}
	return out
}
