package fsm

import (
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// applyJobTick passes the leader's tick to the tree of the job.
func (s *state) applyJobTick(in *tree.JobTick) Result {
	t := s.trees[tree.TreeName(in.Path)]
	if t == nil {
		return Result{Err: tree.ErrStale}
	}
	ds, err := s.stepTree(t, *in)
	return Result{Err: err, Decisions: ds}
}

// runJob starts a run of a job on request.
func (s *state) runJob(c *Command) Result {
	in, name := *c.Run, tree.TreeName(c.Run.Path)
	t := s.trees[name]
	if t == nil {
		return Result{Err: unknownTreeError(name)}
	}
	if err := s.checkTreeTag(name, c.If); err != nil {
		return Result{Err: err}
	}
	in.By, in.Request = c.By, c.Request
	ds, err := s.stepTree(t, in)
	if err == nil {
		s.clearStartFailures(t, in.Path)
	}
	return Result{Err: err, Decisions: ds}
}

// EachJob visits the jobs of all trees, in no particular order.
func (v View) EachJob(visit func(core.Job)) {
	for _, name := range v.Timed() {
		for j := range v.s.trees[name].Jobs() {
			visit(j)
		}
	}
}

// Job returns the job at path. It returns false if there is no such job.
func (v View) Job(path string) (core.Job, bool) {
	if t := v.s.trees[tree.TreeName(path)]; t != nil {
		return t.Job(path)
	}
	return core.Job{}, false
}

// keepHandledJobTimes copies from the current state which due times have been handled, so that a restore
// does not run a job again for the same time.
func (s *state) keepHandledJobTimes(current *state) {
	for name, t := range s.trees { // order-free: each is changed alone
		if present := current.trees[name]; present != nil {
			t.KeepHandled(present)
		}
	}
}
