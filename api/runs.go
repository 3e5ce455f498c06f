package api

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/schedule"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file is about workers with a schedule, and their runs.

// listedResults is how many results a job has in a list of children.
const listedResults = 5

// JobStatus is the schedule of a job, and its runs.
type JobStatus struct {
	Schedule string    `json:"schedule" example:"15 3 * * *"`
	TimeZone string    `json:"time_zone,omitempty"`
	NextRun  time.Time `json:"next_run,omitzero" doc:"Absent while the job is stopped or paused, and if it runs only on request"`
	Problem  string    `json:"problem,omitempty" doc:"Why the leader cannot use the schedule"`
	Skipped  int       `json:"skipped,omitempty" doc:"Due times that started no run because another one had not ended"`
	Runs     []JobRun  `json:"runs" doc:"Newest first. /v1/why has all results that are kept, other answers the last 5"`
}

// JobRun is one run of a job. Its times are by the leader's wall clock.
type JobRun struct {
	Number   int          `json:"number"`
	Status   string       `json:"status" enum:"queued,starting,running,succeeded,failed,timed_out,cancelled"`
	Due      time.Time    `json:"due,omitzero" doc:"Its time by the schedule; absent if somebody asked for it"`
	By       string       `json:"by,omitempty" doc:"Who asked for it"`
	Args     []string     `json:"args,omitempty" doc:"Only in answers of /v1/runs"`
	Started  time.Time    `json:"started,omitzero"`
	Ended    time.Time    `json:"ended,omitzero"`
	ExitCode *int         `json:"exit_code,omitempty" doc:"Absent if the program did not exit"`
	Signal   string       `json:"signal,omitempty"`
	Reason   string       `json:"reason,omitempty" doc:"How it ended, or what it waits for"`
	Attempts []JobAttempt `json:"attempts,omitempty" doc:"The last 8 starts of the program, oldest first"`
}

// JobAttempt is one start of the program of a job.
type JobAttempt struct {
	Number int    `json:"number"`
	Node   string `json:"node"` // its name
	Epoch  uint64 `json:"epoch"`
}

// RunJob is a request to start a run of a job now.
type RunJob struct {
	Path string   `json:"path" minLength:"1" maxLength:"8192" doc:"Path of a job" example:"shop/backup"`
	Args []string `json:"args,omitempty" maxItems:"4096" doc:"Arguments after those in the tree file, 4 KiB at most. They take the role admin"`
}

type runJobInput struct {
	Written
	Body RunJob
}

type runInput struct {
	PathInput
	Number int `path:"number" minimum:"1" doc:"Number of the run"`
}

func (s *Server) runRoutes() {
	add(s, write, access.Operate, op(http.MethodPost, "run-job", "/v1/runs", "children", "Start a run of a job now"), s.runJob)
	add(s, read, access.Operate, get("run", "/v1/runs/{number}", "children", "One run of a job"), s.getRun)
}

func (s *Server) runJob(ctx context.Context, in *runJobInput) (_ *answer[JobRun], err error) {
	cmd := fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: in.Body.Path, Args: in.Body.Args}}
	if len(in.Body.Args) > 0 {
		if cmd.If, err = s.mayPassArgs(visitOf(ctx).rights, in.Body.Path); err != nil {
			return nil, err
		}
	}
	if _, err := s.submit(ctx, in.Written, cmd, ""); err != nil {
		return nil, err
	}
	var a answer[JobRun]
	a.Index = s.picture(func(p *picture) {
		a.Body, err = p.findRun(in.Body.Path, func(r tree.JobRun) bool { return r.Request == in.Key })
	})
	return &a, err
}

// mayPassArgs refuses a caller who could not write the arguments into the tree file: they can make many a
// program do anything. If the answer depends on the file, tag is that of the file.
func (s *Server) mayPassArgs(rights access.Rights, path string) (tag string, err error) {
	if rights.Role < access.Admin {
		return "", forbidden("%s has the role %s here, and arguments for a job take admin: run it without them", rights.Name, rights.Role)
	}
	if rights.Tree == "" {
		return "", nil
	}
	tag = fsm.TagNone
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			file := t.Spec()
			tag, err = fsm.Tag(file), s.checkProgramRights(rights.As, &file)
		}
	})
	return tag, err
}

func (s *Server) getRun(ctx context.Context, in *runInput) (*answer[JobRun], error) {
	return look(ctx, s, in.Asked, func(p *picture) (JobRun, error) {
		return p.findRun(in.Path, func(r tree.JobRun) bool { return r.Number == in.Number })
	})
}

// findRun returns a run with its arguments, and what keeps it from starting.
func (p *picture) findRun(path string, meant func(tree.JobRun) bool) (JobRun, error) {
	t, st, err := p.find(path)
	if err != nil {
		return JobRun{}, err
	}
	j, ok := t.Job(path)
	if !ok {
		return JobRun{}, notFound("%s is not a job", path)
	}
	runs := j.Runs(math.MaxInt)
	i := slices.IndexFunc(runs, meant)
	if i < 0 {
		return JobRun{}, notFound("%s has no such run, or does not keep it any more", path)
	}
	run := p.run(runs[i])
	switch run.Args = runs[i].Args; runs[i].Status {
	case tree.RunQueued:
		run.Reason = "the runs before it have not ended"
	case tree.RunStarting:
		run.Reason = p.child(st).Reason
	}
	return run, nil
}

// job returns the status of a job with at most this many results; nil if the child is no job.
func (p *picture) job(path string, results int) *JobStatus {
	j, ok := p.v.Job(path)
	if !ok {
		return nil
	}
	keys := j.Spec().Job
	st := &JobStatus{Schedule: keys.Schedule, TimeZone: keys.TimeZone, Problem: j.Timer().Problem, Skipped: j.Skipped(), Runs: []JobRun{}}
	if j.Active() {
		st.NextRun = j.Timer().Next.Time()
	}
	for _, r := range j.Runs(min(results, keys.Keep)) {
		st.Runs = append(st.Runs, p.run(r))
	}
	return st
}

func (p *picture) run(r tree.JobRun) JobRun {
	run := JobRun{
		Number: r.Number, Status: string(r.Status), Due: r.Due.Time(), By: r.By, Started: r.Started.Time(), Ended: r.Ended.Time(),
		ExitCode: r.Code, Signal: r.Signal, Reason: p.names.text(r.Reason),
	}
	for _, a := range r.Attempts {
		run.Attempts = append(run.Attempts, JobAttempt{Number: a.Number, Node: p.names.of(a.Node), Epoch: uint64(a.Epoch)})
	}
	return run
}

// scheduleNotes says when the jobs are due that a new file adds, or gives another schedule.
func scheduleNotes(next *tree.Spec, changes []spec.Change, now time.Time) (notes []string) {
	changed := make(map[string]bool)
	for _, c := range changes {
		if c.Kind == spec.Add || slices.ContainsFunc(c.Fields, func(f spec.FieldChange) bool { return f.Name == "schedule" || f.Name == "time_zone" }) {
			changed[c.Path] = true
		}
	}
	var walk func(parent string, children []tree.ChildSpec)
	walk = func(parent string, children []tree.ChildSpec) {
		for _, c := range children {
			path := parent + "/" + c.ID
			if walk(path, c.Children); c.Job != nil && changed[path] {
				notes = append(notes, path+" "+firstRuns(c.Job, now))
			}
		}
	}
	walk(next.Name, next.Children)
	return notes
}

func firstRuns(j *tree.Job, now time.Time) string {
	const layout = "Mon 2006-01-02 15:04:05 MST"
	s, err := schedule.Parse(j.Schedule, j.TimeZone)
	if err != nil || s.Next(now).IsZero() {
		return "runs only on request"
	}
	return fmt.Sprintf("is due on %s, then on %s", s.Next(now).Format(layout), s.Next(s.Next(now)).Format(layout))
}
