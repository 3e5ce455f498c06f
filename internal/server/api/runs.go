package api

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/syntax/schedule"
	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file serves jobs, which are workers with a schedule, and their runs.

// listedResults is how many results of a job are shown in a list of children.
const listedResults = 5

type runJobInput struct {
	Written
	Body apitype.RunJob
}

type runInput struct {
	PathInput
	Number int `path:"number" minimum:"1" doc:"Number of the run"`
}

func (s *Server) runJob(ctx context.Context, in *runJobInput) (_ *answer[apitype.JobRun], err error) {
	cmd := fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: in.Body.Path, Args: in.Body.Args}}
	var set fsm.BackupSet
	var isBackup bool
	s.cluster.Machine().View(func(v fsm.View) { set, isBackup, err = findBackupToRun(v, in.Body.Path) })
	request := repostate.Request{AcceptsNew: in.Body.AcceptNewRepository, ChecksAll: in.Body.Check}
	switch rights := requestInfoOf(ctx).rights; {
	case err != nil:
		return nil, err
	case request != repostate.Request{} && (!isBackup || set.Settings.To == ""):
		return nil, badRequest("%s is not a backup with the key to, so it has no repository to check or to accept", in.Body.Path)
	case request.AcceptsNew && (rights.Role < access.Admin || rights.Tree != ""):
		return nil, forbidden("%s may not accept a new repository: like a change of backup.to, that needs the role admin for all trees", rights.Name)
	case isBackup && len(in.Body.Args) > 0:
		return nil, badRequest("%s is a backup, which takes no arguments", set.Path)
	case isBackup:
		cmd = fsm.Command{Type: fsm.TypeBackup, Backup: &fsm.BackupChange{Op: fsm.BackupRequest, Path: set.Path, Request: request}}
	case len(in.Body.Args) > 0:
		if cmd.If, err = s.checkJobArgsAllowed(requestInfoOf(ctx).rights, in.Body.Path); err != nil {
			return nil, err
		}
	}
	if _, err := s.submitCommand(ctx, in.Written, cmd, ""); err != nil {
		return nil, err
	}
	if isBackup {
		s.recordAction(ctx, in.Written, fsm.AuditRunBackup, set.Path)
	}
	var a answer[apitype.JobRun]
	a.Index = s.readState(func(p *stateReader) {
		a.Body, err = p.findRun(in.Body.Path, func(r tree.JobRun) bool { return r.Request == in.Key })
	})
	return &a, err
}

// checkJobArgsAllowed refuses a caller who could not write the arguments into the tree file, because
// arguments can make many programs do anything. If the result depends on the tree file, tag is the tag
// of that file.
func (s *Server) checkJobArgsAllowed(rights access.Rights, path string) (tag string, err error) {
	if rights.Role < access.Admin {
		return "", forbidden("%s has the role %s here, but arguments for a job require admin: run it without them", rights.Name, rights.Role)
	}
	if rights.Tree == "" {
		return "", nil
	}
	tag = fsm.TagNone
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			file := t.Spec()
			tag, err = fsm.Tag(file), s.checkProgramRights(rights.As, &file)
			for _, kept := range t.KeptSpecs() {
				err = cmp.Or(err, s.checkProgramRights(rights.As, &kept))
			}
		}
	})
	return tag, err
}

func (s *Server) getRun(ctx context.Context, in *runInput) (*answer[apitype.JobRun], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.JobRun, error) {
		return p.findRun(in.Path, func(r tree.JobRun) bool { return r.Number == in.Number })
	})
}

// findRun returns the first matching run of a job, with its arguments and the reason why it has not
// started yet.
func (p *stateReader) findRun(path string, matches func(tree.JobRun) bool) (apitype.JobRun, error) {
	if set, isBackup, _ := findBackupToRun(p.v, path); isBackup {
		runs := p.listBackupRuns(set)
		if i := slices.IndexFunc(runs, matches); i >= 0 {
			run := p.convertJobRun(runs[i])
			run.Volumes = set.Volumes
			return run, nil
		}
		return apitype.JobRun{}, notFound("%s has no such run, or does not keep it any more", set.Path)
	}
	t, st, err := p.findChild(path)
	if err != nil {
		return apitype.JobRun{}, err
	}
	j, ok := t.Job(path)
	if !ok {
		return apitype.JobRun{}, notFound("%s is not a job", path)
	}
	runs := j.Runs(math.MaxInt)
	i := slices.IndexFunc(runs, matches)
	if i < 0 {
		return apitype.JobRun{}, notFound("%s has no such run, or does not keep it any more", path)
	}
	run := p.convertJobRun(runs[i])
	run.Args = runs[i].Args
	switch runs[i].Status {
	case tree.RunQueued:
		run.Reason = "the runs before it have not ended"
	case tree.RunStarting:
		run.Reason = cmp.Or(p.describeQuarantineWait(st), p.childStatus(st).Reason)
	case tree.RunRunning:
		if c, _ := t.Find(path); c.IsKept() {
			run.Reason = "its node " + p.names.nameOf(c.Node()) + " is lost, and may still be running it"
		}
	}
	return run, nil
}

// jobStatus returns the status of a job with at most maxResults results, or nil if the child is not a
// job.
func (p *stateReader) jobStatus(path string, maxResults int) *apitype.JobStatus {
	j, ok := p.v.Job(path)
	if !ok {
		return nil
	}
	keys := j.Spec().Job
	st := &apitype.JobStatus{Schedule: keys.Schedule, TimeZone: keys.TimeZone, Problem: j.Timer().Problem, Skipped: j.Skipped(), Runs: []apitype.JobRun{}}
	if j.Active() {
		st.NextRun = j.Timer().Next.Time()
	}
	for _, r := range j.Runs(min(maxResults, keys.Keep)) {
		st.Runs = append(st.Runs, p.convertJobRun(r))
	}
	return st
}

func (p *stateReader) convertJobRun(r tree.JobRun) apitype.JobRun {
	run := apitype.JobRun{
		Number: r.Number, Status: r.Status, Due: r.Due.Time(), By: r.By, Started: r.Started.Time(), Ended: r.Ended.Time(),
		ExitCode: r.Code, Signal: r.Signal, Reason: p.names.replaceIDs(r.Reason),
	}
	for _, a := range r.Attempts {
		run.Attempts = append(run.Attempts, apitype.JobAttempt{Number: a.Number, Node: p.names.nameOf(a.Node), Epoch: uint64(a.Epoch)})
	}
	return run
}

// scheduleNotes says when jobs and backups are next due, for each one that a new file adds or reschedules.
func scheduleNotes(next *tree.Spec, changes []spec.Change, now time.Time) (notes []string) {
	changed, changedBackup := make(map[string]bool), make(map[string]bool)
	for _, c := range changes {
		changedBackup[c.Path] = c.Kind == spec.Add || slices.ContainsFunc(c.Fields, func(f spec.FieldChange) bool { return f.Name == "backup" })
		if c.Kind == spec.Add || slices.ContainsFunc(c.Fields, func(f spec.FieldChange) bool { return f.Name == "schedule" || f.Name == "time_zone" }) {
			changed[c.Path] = true
		}
	}
	var walk func(parent string, children []tree.ChildSpec)
	walk = func(parent string, children []tree.ChildSpec) {
		for _, c := range children {
			path := parent + "/" + c.ID
			walk(path, c.Children)
			if c.Job != nil && changed[path] {
				notes = append(notes, path+" "+describeNextRuns(c.Job, now))
			}
			if b := c.Backup; b != nil && changedBackup[path] {
				notes = append(notes, "the backup of "+path+" "+describeNextRuns(&tree.Job{Schedule: b.Schedule, TimeZone: b.TimeZone}, now))
			}
		}
	}
	walk(next.Name, next.Children)
	return notes
}

func describeNextRuns(j *tree.Job, now time.Time) string {
	const layout = "Mon 2006-01-02 15:04:05 MST"
	s, err := schedule.Parse(j.Schedule, j.TimeZone)
	if err != nil || s.Next(now).IsZero() {
		return "runs only on request"
	}
	return fmt.Sprintf("is due on %s, then on %s", s.Next(now).Format(layout), s.Next(s.Next(now)).Format(layout))
}
