package api

import (
	"context"
	"sync/atomic"
	"time"
)

// This file makes the leader request a URL every minute, so that an outside service notices when the cluster is gone.
//
// A majority of the voters confirms the leader before each request, so a cluster without a quorum sends nothing. A failed
// request is not repeated before the next minute. Results are kept only in the leader's memory.

const (
	heartbeatInterval = time.Minute
	// heartbeatCheckInterval is how soon a new leader or a new URL causes a request.
	heartbeatCheckInterval = 2 * time.Second
	heartbeatVerifyTimeout = 10 * time.Second
)

// heartbeatCluster is one node's view of the cluster.
type heartbeatCluster interface {
	// URLVersion identifies the current URL. It is 0 if there is none, or if this node is not the leader.
	URLVersion() uint64
	// Verify returns an error unless a majority of the voters still follows this node.
	Verify(context.Context) error
	// RequestURL sends one heartbeat, with a timeout.
	RequestURL(context.Context) error
}

// heartbeatResult is the result of this leader's requests to one URL.
type heartbeatResult struct {
	LastSuccess time.Time
	Error       string // why the last request failed, or ""

	version     uint64
	lastAttempt time.Time
}

// heartbeatSender runs on every node. Its zero value is ready for use.
type heartbeatSender struct {
	status atomic.Pointer[heartbeatResult]
}

// Status returns the result for a version of the URL. It is zero until a request has ended.
func (s *heartbeatSender) Status(version uint64) heartbeatResult {
	if status := s.status.Load(); status != nil && status.version == version {
		return *status
	}
	return heartbeatResult{}
}

// Run sends heartbeats until ctx is canceled.
func (s *heartbeatSender) Run(ctx context.Context, c heartbeatCluster) {
	tick := time.NewTicker(heartbeatCheckInterval)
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

func (s *heartbeatSender) sendIfDue(ctx context.Context, c heartbeatCluster, now time.Time) {
	version := c.URLVersion()
	if version == 0 {
		s.status.Store(nil)
		return
	}
	status := s.Status(version)
	if now.Sub(status.lastAttempt) < heartbeatInterval-heartbeatCheckInterval/2 { // ticks are not exact
		return
	}
	verifyCtx, cancel := context.WithTimeout(ctx, heartbeatVerifyTimeout)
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
