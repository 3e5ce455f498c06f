package fsm

import (
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// jobTick passes on what the leader's clocks say about a job.
func (s *state) jobTick(in *tree.JobTick) Result {
	t := s.trees[tree.TreeName(in.Path)]
	if t == nil {
		return Result{Err: tree.ErrStale}
	}
	ds, err := s.step(t, *in)
	return Result{Err: err, Decisions: ds}
}

// runJob starts a run of a job on request.
func (s *state) runJob(c *Command) Result {
	in, name := *c.Run, tree.TreeName(c.Run.Path)
	t := s.trees[name]
	if t == nil {
		return Result{Err: unknownTree(name)}
	}
	if err := s.expect(name, c.If); err != nil {
		return Result{Err: err}
	}
	in.By, in.Request = c.By, c.Request
	ds, err := s.step(t, in)
	if err == nil {
		s.tryAnew(t, in.Path)
	}
	return Result{Err: err, Decisions: ds}
}

// EachJob visits the jobs of all trees, in no particular order.
func (v View) EachJob(visit func(supervisor.Job)) {
	for _, name := range v.Timed() {
		for j := range v.s.trees[name].Jobs() {
			visit(j)
		}
	}
}

// Job returns the job at a path; false if there is none.
func (v View) Job(path string) (supervisor.Job, bool) {
	if t := v.s.trees[tree.TreeName(path)]; t != nil {
		return t.Job(path)
	}
	return supervisor.Job{}, false
}

// keepHandled keeps a restore from making a time due again that has had its run here.
func (s *state) keepHandled(here *state) {
	for name, t := range s.trees { // order-free: each is changed alone
		if present := here.trees[name]; present != nil {
			t.KeepHandled(present)
		}
	}
}
