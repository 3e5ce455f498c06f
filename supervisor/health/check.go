package health

import "context"

// HealthCheck checks the health of something.
type HealthCheck interface {
	// Name says what is checked, for messages.
	Name() string
	// Check runs the check once. ctx has a deadline; Check must return soon after ctx ends.
	Check(ctx context.Context) HealthStatus
}

// Func returns a HealthCheck with the given name that calls check. If check returns an error, the result
// is Unhealthy and Critical.
func Func(name string, check func(context.Context) error) HealthCheck {
	return funcCheck{name, check}
}

type funcCheck struct {
	name  string
	check func(context.Context) error
}

func (f funcCheck) Name() string { return f.name }

func (f funcCheck) Check(ctx context.Context) HealthStatus { return statusFromError(f.check(ctx)) }

// statusFromError returns Healthy if err is nil, and otherwise Unhealthy and Critical.
func statusFromError(err error) HealthStatus {
	if err != nil {
		return Unhealthy(err.Error(), Critical)
	}
	return Healthy()
}
