package api

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/leader/notify"
	"github.com/selfware/selfware/internal/server/usagehistory"
)

// monitoring collects what the log does not record: the usage (usage.go, usage_history.go), sleepers (sleep.go) and traffic
// (traffic.go) of all nodes. It also writes this node's metrics (metrics.go), and sends notifications (notify.go) and
// heartbeats (heartbeat.go).
type monitoring struct {
	localState
	otherNodes *otherNodes
	version    string // of the program
	log        *slog.Logger
	stopping   context.Context

	usages       usageCache
	sleepers     sleepCache
	usageHistory usagehistory.Recorder
	requestTimes [write + 1]metrics.Histogram // by kind
	notifier     notify.Notifier
	heartbeats   heartbeatSender
	fetches      sync.WaitGroup // requests to nodes, which may outlast the caller that began them
}

// newMonitoring returns a monitoring whose background work ends when stopping is canceled.
func newMonitoring(stopping context.Context, state localState, others *otherNodes, cfg Config) *monitoring {
	return &monitoring{localState: state, otherNodes: others, version: cfg.Version, log: cfg.Logger, stopping: stopping}
}

// waitForFetches returns when no request to a node is under way. Call it after stopping is canceled.
func (m *monitoring) waitForFetches() { m.fetches.Wait() }

// recordRequestTime records the duration of a request that has just ended. Streams are skipped, and the
// kinds once and restore count as writes.
func (m *monitoring) recordRequestTime(k requestKind, began time.Time) {
	if !k.isLongLived() {
		m.requestTimes[min(k, write)].Observe(time.Since(began))
	}
}
