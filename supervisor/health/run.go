package health

import (
	"context"
	"time"

	"github.com/selfware/selfware/supervisor/internal/childcheck"
)

var (
	_ childcheck.Validator  = (*Config)(nil)
	_ childcheck.FatalError = unhealthyError{}
)

// Run monitors c.Check until the status is Unhealthy with the severity Critical or Fatal, and then returns an error
// with that status. The error has a method Fatal() bool, which tells the two apart. If ctx ends first, Run returns nil.
//
// Each call has a new monitor, which starts as Healthy, and calls may overlap. So a *Config can be the Check of a
// supervisor.Child: Critical then restarts the child, and Fatal makes its supervisor give up.
//
// Before it returns, Run waits for a check that is under way, but for at most Timeout. A check that ignores its
// context is then left behind, since it may wait for the very program that must be restarted.
func (c *Config) Run(ctx context.Context) error {
	m, err := NewMonitor(*c)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	notify := m.cfg.OnChange
	m.cfg.OnChange = func(s HealthStatus) {
		notify(s)
		if s.rank() >= rankCritical {
			err = unhealthyError{s}
			cancel()
		}
	}
	m.checkUntilDone(ctx)
	if m.overdueCheck != nil {
		select {
		case <-m.overdueCheck:
		case <-time.After(m.cfg.Timeout):
			return err
		}
	}
	m.checks.Wait()
	return err
}

// unhealthyError is the error of Config.Run.
type unhealthyError struct{ status HealthStatus }

func (e unhealthyError) Error() string { return e.status.String() }

// Fatal reports whether a restart would not help.
func (e unhealthyError) Fatal() bool { return e.status.rank() == rankFatal }
