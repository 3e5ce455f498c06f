package table

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/base/grace"
)

// leaseMargin is the time that an exclusive function has to return after its cleanup was canceled for lack of a lease. In
// every profile, the agent has stopped the function before then.
const leaseMargin = 150 * time.Millisecond

// withGraceLimit returns a context with which supervisor.WithGrace finds the deadline of a run. Call it with mu held.
func (t *Table) withGraceLimit(ctx context.Context, f *life) context.Context {
	limit := grace.Limit{Left: func() time.Duration { return t.graceLeft(f) }}
	limit.Lease, f.cancelCleanup = context.WithCancel(context.Background())
	return context.WithValue(ctx, grace.Key{}, limit)
}

// graceLeft returns how long a function may still take to return. A lease that is being renewed does not limit that.
func (t *Table) graceLeft(f *life) time.Duration {
	isLeaseFailing := t.cfg.IsLeaseFailing != nil && t.cfg.IsLeaseFailing()
	t.mu.Lock()
	defer t.mu.Unlock()
	left := f.grace
	if !f.canceledAt.IsZero() {
		left -= time.Since(f.canceledAt)
	}
	if f.Exclusive && isLeaseFailing {
		left = min(left, t.leaseDeadline-leaseMargin-t.cfg.Clock())
	}
	return max(0, left)
}

// cancelExclusiveCleanups ends the contexts that stopping exclusive functions have from supervisor.WithGrace. Call it with
// mu held.
func (t *Table) cancelExclusiveCleanups() {
	for _, f := range t.lives {
		if f.Exclusive && f.started && f.isCanceled() {
			f.cancelCleanup()
		}
	}
}
