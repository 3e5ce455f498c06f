package api

import (
	"context"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/notify"
	"github.com/selfware/selfware/usage"
)

// Monitoring is the part of Config for usage, metrics and notifications. All of it is optional.
type Monitoring struct {
	// Usage measures this node and its children.
	Usage func() *usage.Sample
	// Metrics writes those of this node that the API does not know itself.
	Metrics func(*metrics.Writer)
	// NotifyKeys is needed for notifications.
	NotifyKeys NotifyKeys
}

// NotifyKeys encrypts and decrypts the URL of the receiver; *cluster.Node implements it.
type NotifyKeys interface {
	SetNotify(ctx context.Context, cmd fsm.Command, setting fsm.Notify, url string) (fsm.Result, error)
	NotifyURL(m *fsm.Machine, url fsm.Sealed) (string, error)
}

// monitoring is the part of Server for the same.
type monitoring struct {
	usages       usageCache
	requestTimes [write + 1]metrics.Histogram // by kind
	notifier     notify.Notifier
}

func (s *Server) monitoringRoutes() {
	s.usageRoutes()
	s.metricsRoutes()
	s.notifyRoutes()
}

// timeRequest counts a request that has just ended. The short kinds after write are writes too.
func (m *monitoring) timeRequest(k kind, began time.Time) {
	if !k.long() {
		m.requestTimes[min(k, write)].Observe(time.Since(began))
	}
}
