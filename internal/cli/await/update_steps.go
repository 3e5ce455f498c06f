package await

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// This file decides for how long --wait follows an update. The cluster itself waits without a limit for a rollback, for a
// paused child and for another tree.

// stepClock measures how long some work has not advanced. A step that it has seen before is no advance, so work that goes
// in circles cannot keep a command waiting. The zero value is ready to use.
type stepClock struct {
	seen  map[string]bool
	began time.Time // of the last new step
}

// recordStep reports whether a step is new.
func (c *stepClock) recordStep(step string) bool {
	if c.seen[step] {
		return false
	}
	if c.seen == nil {
		c.seen = make(map[string]bool)
	}
	c.seen[step], c.began = true, time.Now()
	return true
}

// deadlinesPerStep is how many deadlines one step may use up, if the cluster is going to decide about it. A deadline begins again
// when the previous process has exited, and when a node is lost.
const deadlinesPerStep = 3

// updateSteps follows the steps of the updates of some trees.
type updateSteps struct {
	timeout   time.Duration // of the command
	fetchFile func(ctx context.Context, name string) (tree.Spec, error)
	trees     map[string]*followedUpdate
}

type followedUpdate struct {
	stepClock
	lastTrial string // the last step in which workers were being updated
	revision  int    // whose file was read last
	// stepTime is the longest time that the files allow for a step. A rollback has the old programs and the new policy.
	stepTime time.Duration
}

func newUpdateSteps(timeout time.Duration, applied []tree.Spec, fetchFile func(context.Context, string) (tree.Spec, error)) *updateSteps {
	u := &updateSteps{timeout: timeout, fetchFile: fetchFile, trees: make(map[string]*followedUpdate)}
	for _, file := range applied {
		u.trees[file.Name] = &followedUpdate{stepTime: longestStepOf(file)}
	}
	return u
}

// isAdvancing reports whether the timeout must begin again, because the current step of a tree's update may outlast it.
func (u *updateSteps) isAdvancing(ctx context.Context, t apitype.TreeStatus) bool {
	f, r := cmp.Or(u.trees[t.Name], new(followedUpdate)), t.Rollout
	u.trees[t.Name] = f
	if r == nil || len(r.Trying) == 0 { // the end of a trial is a step too
		return f.lastTrial != "" && f.recordStep("after "+f.lastTrial)
	}
	if f.revision != t.Revision {
		if file, err := u.fetchFile(ctx, t.Name); err == nil { // otherwise the next call tries again
			f.revision, f.stepTime = t.Revision, max(f.stepTime, longestStepOf(file))
		}
	}
	allowed := max(u.timeout, cmp.Or(f.stepTime, longestStepOf(tree.Spec{})))
	if r.Status != tree.RolloutReverting && r.Until != nil {
		allowed *= deadlinesPerStep
	}
	f.lastTrial = fmt.Sprint(t.Revision, r.Status, r.Done, r.Migration, r.Trying)
	return f.recordStep(f.lastTrial) || time.Since(f.began) < allowed-u.timeout
}

// restartSteps gives the current steps their whole time again.
func (u *updateSteps) restartSteps() {
	for _, f := range u.trees {
		f.began = time.Now()
	}
}

// longestStepOf returns how long a worker of a tree may take to stop, to start and to prove itself.
func longestStepOf(file tree.Spec) time.Duration {
	root := cmp.Or(file.Update, &tree.UpdatePolicy{Deadline: tree.DefaultUpdateTime, MinReady: tree.DefaultMinReady})
	start, minReady, stop := cmp.Or(root.Deadline, tree.DefaultUpdateTime), root.MinReady, time.Duration(0)
	var addPolicies func([]tree.ChildSpec)
	addPolicies = func(children []tree.ChildSpec) {
		for _, c := range children {
			if c.Supervisor != nil && c.Supervisor.Update != nil {
				start, minReady = max(start, c.Supervisor.Update.Deadline), max(minReady, c.Supervisor.Update.MinReady)
			}
			addPolicies(c.Children)
		}
	}
	addPolicies(file.Children)
	file.EachProgram(func(_ string, p *tree.Program) {
		start, stop = max(start, p.MinUptime, cmp.Or(p.Probe, &tree.Probe{}).StartTimeout), max(stop, p.Grace)
	})
	return stop + start + minReady
}
