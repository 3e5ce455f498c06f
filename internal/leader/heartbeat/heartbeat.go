package heartbeat

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	interval = time.Minute
	// checkInterval is how soon a new leader or a new URL causes a request.
	checkInterval = 2 * time.Second
	verifyTimeout = 10 * time.Second
)

// Cluster is one node's view of the cluster.
type Cluster interface {
	// URLVersion identifies the current URL. It is 0 if there is none, or if this node is not the leader.
	URLVersion() uint64
	// Verify returns an error unless a majority of the voters still follows this node.
	Verify(context.Context) error
	// RequestURL sends one heartbeat, with a timeout.
	RequestURL(context.Context) error
}

// Status is the result of this leader's requests to one URL.
type Status struct {
	LastSuccess time.Time
	Error       string // why the last request failed, or ""

	version     uint64
	lastAttempt time.Time
}

// Sender runs on every node. Its zero value is ready for use.
type Sender struct{ status atomic.Pointer[Status] }

// Status returns the result for a version of the URL. It is zero until a request has ended.
func (s *Sender) Status(version uint64) Status {
	if status := s.status.Load(); status != nil && status.version == version {
		return *status
	}
	return Status{}
}

// Run sends heartbeats until ctx is canceled.
func (s *Sender) Run(ctx context.Context, c Cluster) {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			s.sendIfDue(ctx, c, time.Now())
		}
	}
}

func (s *Sender) sendIfDue(ctx context.Context, c Cluster, now time.Time) {
	version := c.URLVersion()
	if version == 0 {
		s.status.Store(nil)
		return
	}
	status := s.Status(version)
	if now.Sub(status.lastAttempt) < interval-checkInterval/2 { // ticks are not exact
		return
	}
	verifyCtx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	if c.Verify(verifyCtx) != nil {
		return
	}
	status.version, status.lastAttempt = version, now
	if err := c.RequestURL(ctx); err != nil {
		status.Error = err.Error()
	} else {
		status.LastSuccess, status.Error = now.UTC(), ""
	}
	s.status.Store(&status)
}
