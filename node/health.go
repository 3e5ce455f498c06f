package node

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/supervisor/health"
)

// For the checks that the node makes of itself. A server normally uses most of its memory, so the
// shares are higher than the defaults of health.Memory.
const (
	lookInterval = 5 * time.Second
	lookTimeout  = 2 * time.Second
	lookTwice    = 2 // how often in a row a result must come to count
	fullish      = 0.90
	full         = 0.97
)

// ownChecks returns the checks of the machine: memory, the disk of the data dir, and the clock.
func ownChecks(dir string) []health.HealthCheck {
	return []health.HealthCheck{
		health.Memory{Degraded: fullish, Unhealthy: full},
		health.Disk{Path: dir, Degraded: fullish, Unhealthy: full},
		&health.Clock{},
	}
}

// watch makes the checks every 5 s and sends the worst result to the agent: first when two rounds
// agree, and then each time that the level changes.
type watch struct {
	log      *slog.Logger
	unwell   bool // as the log says
	monitors []*health.HealthMonitor
	out      chan link.Health // capacity 1; a newer value replaces the old one
}

func newWatch(checks []health.HealthCheck, log *slog.Logger) (*watch, error) {
	w := &watch{log: log, out: make(chan link.Health, 1)}
	for _, c := range checks {
		m, err := health.NewMonitor(health.Config{
			Check: c, Interval: lookInterval, Timeout: lookTimeout,
			FailureThreshold: lookTwice, SuccessThreshold: lookTwice,
		})
		if err != nil {
			return nil, err
		}
		w.monitors = append(w.monitors, m)
	}
	return w, nil
}

// Run watches until ctx ends.
func (w *watch) Run(ctx context.Context) error {
	var asking sync.WaitGroup
	defer asking.Wait()
	for _, m := range w.monitors {
		asking.Go(func() { _ = m.Run(ctx) }) // never an error
	}
	var last link.Health
	told, looks := link.HealthLevel(255), 0
	next := lookInterval * 3 / 2 // half-way between two checks, to see each result
	for ; ; next = lookInterval {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(next):
		}
		is := w.worst()
		if looks++; is.Level != last.Level {
			looks = 1
		}
		if last = is; looks >= lookTwice && is.Level != told {
			told = is.Level
			w.tell(is)
		}
	}
}

// worst returns the worst result of the monitors.
func (w *watch) worst() (worst link.Health) {
	for _, m := range w.monitors {
		s := m.Status()
		if level := levelOf(s); level > worst.Level {
			worst = link.Health{Level: level, Reason: s.Reason}
		}
	}
	return worst
}

func levelOf(s health.HealthStatus) link.HealthLevel {
	switch s.Kind {
	case health.KindDegraded:
		return link.HealthDegraded
	case health.KindUnhealthy:
		return link.HealthUnhealthy
	}
	return link.HealthWell
}

func (w *watch) tell(h link.Health) {
	unwell := h.Level != link.HealthWell
	if unwell {
		w.log.Warn("this node is "+h.Level.String(), "why", h.Reason)
	} else if w.unwell {
		w.log.Info("this node is well again")
	}
	w.unwell = unwell
	select {
	case <-w.out:
	default:
	}
	w.out <- h
}
