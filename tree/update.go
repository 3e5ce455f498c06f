package tree

import (
	"time"
)

// Bounds of an UpdatePolicy.
const (
	MaxUpdateWait     = 24 * time.Hour
	DefaultParallel   = 1
	DefaultMinReady   = 10 * time.Second
	DefaultUpdateTime = 5 * time.Minute
)

// UpdatePolicy says how an Edit updates the workers below a supervisor, if it gives them another
// program or placement.
type UpdatePolicy struct {
	// Parallel is how many of them are updated at the same time, in start order.
	Parallel int `json:"parallel"`
	// MinReady is how long an updated child must run without an end before the next one is
	// updated. It is cluster time.
	MinReady time.Duration `json:"min_ready"`
	// Deadline is how long an updated child may take until its start is confirmed. The time
	// starts again when its node is lost.
	Deadline time.Duration `json:"deadline"`
	// AutoRevert gives the tree its former spec back if an updated child fails. Otherwise the
	// rollout halts.
	AutoRevert bool `json:"auto_revert,omitempty"`
	// How is for a change of Program.WatchFiles. If it is empty, the next policy above counts; if none
	// says, the worker restarts. It is all that counts in the policy of a single worker.
	How UpdateHow `json:"how,omitempty" level:"1"`
}

// validUpdate checks the limits of an update policy.
func validUpdate(path string, p *UpdatePolicy) error {
	switch {
	case p == nil:
	case p.How != "" && p.How != UpdateByRestart && p.How != UpdateByReload:
		return unfit("spec.update.how", text(path), outside(p.How))
	case p.Parallel < 1 || p.Parallel > MaxChildren:
		return unfit("spec.update.parallel", text(path), num(MaxChildren))
	case p.MinReady < 0 || p.MinReady > MaxUpdateWait:
		return unfit("spec.update.min_ready", text(path), text(MaxUpdateWait.String()))
	case p.Deadline <= 0 || p.Deadline > MaxUpdateWait:
		return unfit("spec.update.deadline", text(path), text(MaxUpdateWait.String()))
	}
	return nil
}
