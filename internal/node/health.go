package node

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor/health"
)

// Settings for the health checks that the node runs on its own machine. A server normally uses most of
// its memory, so the thresholds are higher than the defaults of health.Memory.
const (
	checkInterval  = 5 * time.Second
	checkTimeout   = 2 * time.Second
	checkThreshold = 2 // how often in a row a result must occur before it counts
	degradedUsage  = notice.DegradedUsage
	unhealthyUsage = 0.97
)

// machineChecks returns the health checks of the machine: memory, the disk of the data dir, and the
// clock.
func machineChecks(dir string) []health.HealthCheck {
	return []health.HealthCheck{
		health.Memory{Degraded: degradedUsage, Unhealthy: unhealthyUsage},
		dataDiskCheck{health.Disk{Path: dir, Degraded: degradedUsage, Unhealthy: unhealthyUsage}},
		&health.Clock{},
	}
}

// healthWatcher runs the machine's health checks every 5 s and sends the worst result to the agent. It
// sends the first result once two rounds agree, and after that each change of the level.
type healthWatcher struct {
	log             *slog.Logger
	loggedUnhealthy bool // the last result that was logged was not healthy
	monitors        []*health.HealthMonitor
	out             chan link.Health // capacity 1; a newer value replaces the old one
}

func newHealthWatcher(checks []health.HealthCheck, log *slog.Logger) (*healthWatcher, error) {
	w := &healthWatcher{log: log, out: make(chan link.Health, 1)}
	for _, c := range checks {
		m, err := health.NewMonitor(health.Config{
			Check: c, Interval: checkInterval, Timeout: checkTimeout,
			FailureThreshold: checkThreshold, SuccessThreshold: checkThreshold,
		})
		if err != nil {
			return nil, err
		}
		w.monitors = append(w.monitors, m)
	}
	return w, nil
}

// Run runs the checks until ctx ends.
func (w *healthWatcher) Run(ctx context.Context) error {
	var asking sync.WaitGroup
	defer asking.Wait()
	for _, m := range w.monitors {
		asking.Go(func() { _ = m.Run(ctx) }) // never an error
	}
	var last link.Health
	told, looks := link.HealthLevel(255), 0
	next := checkInterval * 3 / 2 // half-way between two checks, to see each result
	for ; ; next = checkInterval {
		if !wait.Sleep(ctx, next) {
			return nil
		}
		is := w.worstHealth()
		looks++
		if is.Level != last.Level {
			looks = 1
		}
		last = is
		if looks >= checkThreshold && is.Level != told {
			told = is.Level
			w.publishHealth(is)
		}
	}
}

func (w *healthWatcher) worstHealth() (worst link.Health) {
	for _, m := range w.monitors {
		s := m.Status()
		if level := toHealthLevel(s); level > worst.Level {
			worst = link.Health{Level: level, Reason: s.Reason}
		}
	}
	return worst
}

func toHealthLevel(s health.HealthStatus) link.HealthLevel {
	switch s.Kind {
	case health.KindDegraded:
		return link.HealthDegraded
	case health.KindUnhealthy:
		return link.HealthUnhealthy
	}
	return link.HealthWell
}

// publishHealth logs a change of the health level and sends it to the agent.
func (w *healthWatcher) publishHealth(h link.Health) {
	unwell := h.Level != link.HealthWell
	if unwell {
		w.log.Warn("this node is "+h.Level.String(), "why", h.Reason)
	} else if w.loggedUnhealthy {
		w.log.Info("this node is well again")
	}
	w.loggedUnhealthy = unwell
	select {
	case <-w.out:
	default:
	}
	w.out <- h
}
