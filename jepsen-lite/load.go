package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/nemesis"
)

func isLoad(s nemesisChoice) bool { return nemesis.IsLoad(s.name) }

// hasLoads reports whether the faults of the run are loads from children.
func (o options) hasLoads() bool { return slices.ContainsFunc(o.nemeses, isLoad) }

// validateLoads refuses loads in a run in which something else may cause an election or stop a child. The checkers of
// such runs also compare times that starved children report too late.
func (o options) validateLoads() error {
	mayStop := func(c history.Child) bool { return !c.Permanent }
	switch {
	case !o.hasLoads():
		return nil
	case o.loadPercent < 1 || o.loadPercent > 1000:
		return errors.New("--load-percent must be between 1 and 1000")
	case slices.ContainsFunc(o.nemeses, func(s nemesisChoice) bool { return !isLoad(s) }):
		return errors.New("loads cannot share a run with other faults, which may cause elections")
	case o.work.Churn || o.work.Crowd > 0 || slices.ContainsFunc(o.work.Expect(), mayStop):
		return fmt.Errorf("the workload %s disturbs the cluster by itself: run loads with another, such as exclusive", o.work.Name)
	}
	return nil
}

// raisePriority gives the tester the priority that the agents have. Otherwise a busy machine would delay the nodes'
// packets while no agent waits for a processor, and the checkers would blame the cluster. Only a run with loads
// cannot do without it.
func (t *tester) raisePriority() (restore func(), err error) {
	if !t.lab.Can().Has(lab.CanLoad) {
		return func() {}, nil
	}
	restore, err = lab.RaisePriority()
	if err != nil && !t.hasLoads() {
		return func() {}, nil
	}
	return restore, err
}

// recordTermBeforeLoads records the term and the log index from which the checker of P26 counts.
func (t *tester) recordTermBeforeLoads(ctx context.Context) error {
	if !t.hasLoads() {
		return nil
	}
	s, err := lab.Status(ctx, t.lab)
	if err != nil {
		return fmt.Errorf("cannot read the term before the first load: %w", err)
	}
	t.run.Term, t.run.Index = s.Cluster.Term, s.Cluster.Index
	return nil
}

// errLoadFailed ends the faults of a run, which then goes on to its verdict.
var errLoadFailed = errors.New("the cluster did not apply or remove a load")

// recordFailedLoad handles the failure to apply or remove a load. Nothing but loads disturbs such a run, so it records
// the failure for the checker "undisturbed" and returns errLoadFailed. If the tester is at fault, it returns err.
func (t *tester) recordFailedLoad(ctx context.Context, name string, err error) error {
	if _, ownFile := errors.AsType[*fs.PathError](err); ownFile || ctx.Err() != nil {
		return err
	}
	t.logf("%v", err)
	now := history.Now()
	t.recordFault(history.Fault{
		Nemesis: name, What: err.Error(), Start: now, End: now, Load: true, Benign: true, Evidence: map[string]uint64{"requests failed": 1},
	})
	return errLoadFailed
}

// useSleepersForIdleChildren makes the idle children of a large workload cheap. The tester cannot see the processes in
// containers, so those keep their witnesses.
func (t *tester) useSleepersForIdleChildren() {
	for _, tree := range t.work.Trees {
		for i, child := range tree.Children {
			tree.Children[i].Script.Sleeper = child.Script.Every > 0 && t.backend != "compose"
		}
	}
}
