package agent

import (
	"context"
	"testing"
	"time"
)

// TestClosingSessionHasNoRenewalDeadline: a closing session sends no renewal. Its deadline for one stayed in
// the past, so the agent's loop spun until the session had ended.
func TestClosingSessionHasNoRenewalDeadline(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	a := &Agent{ses: &session{ctx: ctx, settled: true}}
	a.cfg.Lease = Lease{Renew: time.Second, Soft: 2 * time.Second, Fence: 3 * time.Second}
	a.cfg.Clock = func() time.Duration { return time.Hour }
	a.lease.wanted = true
	if at := a.leaseDeadlines(); len(at) != 1 {
		t.Errorf("an open session has the deadlines %v, want one for its renewal", at)
	}
	cancel()
	if at := a.leaseDeadlines(); len(at) != 0 {
		t.Errorf("a closing session has the deadlines %v", at)
	}
}
