package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Defaults for zero values in Config. They are the same as for a Kubernetes liveness probe.
const (
	DefaultInterval         = 10 * time.Second
	DefaultTimeout          = time.Second
	DefaultFailureThreshold = 3
	DefaultSuccessThreshold = 1
)

// Config says what a HealthMonitor checks, and how. Check is required.
type Config struct {
	Check    HealthCheck
	Interval time.Duration // from the end of a check to the next; 0 means DefaultInterval
	Timeout  time.Duration // of one check; 0 means DefaultTimeout

	FailureThreshold int // failures in a row until it is Unhealthy; 0 means DefaultFailureThreshold
	SuccessThreshold int // successes in a row until it is healthy again; 0 means DefaultSuccessThreshold

	// Severity is given to all failures of this check. If it is empty, the severity of the check's
	// result is used, or Critical if the result has no severity.
	Severity Severity
	// Slots limits how many checks run at once in all monitors that share the channel. Each check sends
	// a value when it starts, and receives a value when it ends or times out. Nil means no limit.
	Slots chan struct{}
	// OnChange receives each status whose kind or severity differs from the previous status. Run calls
	// it and waits for it to return. It may be nil.
	OnChange func(HealthStatus)
}

// Validate returns the first error in c.
func (c *Config) Validate() error {
	switch {
	case c.Check == nil:
		return errors.New("cannot use health config: Check is missing")
	case c.Interval < 0 || c.Timeout < 0 || c.FailureThreshold < 0 || c.SuccessThreshold < 0:
		return errors.New("cannot use health config: times and thresholds must not be negative")
	case c.Slots != nil && cap(c.Slots) == 0:
		return errors.New("cannot use health config: Slots has no room")
	}
	if c.Severity != "" {
		if _, err := ParseSeverity(string(c.Severity)); err != nil {
			return fmt.Errorf("cannot use health config: %w", err)
		}
	}
	return nil
}

func (c *Config) setDefaults() {
	c.Interval = cmp.Or(c.Interval, DefaultInterval)
	c.Timeout = cmp.Or(c.Timeout, DefaultTimeout)
	c.FailureThreshold = cmp.Or(c.FailureThreshold, DefaultFailureThreshold)
	c.SuccessThreshold = cmp.Or(c.SuccessThreshold, DefaultSuccessThreshold)
	if c.OnChange == nil {
		c.OnChange = func(HealthStatus) {}
	}
}

// HealthMonitor repeats one check. See the package comment.
type HealthMonitor struct {
	cfg          Config
	overdueCheck chan HealthStatus // result channel of a check that timed out and is still running; otherwise nil
	checks       sync.WaitGroup

	mu      sync.Mutex
	tracker statusTracker
}

// NewMonitor returns a monitor that is not running yet. Its status is Healthy until checks have failed.
func NewMonitor(c Config) (*HealthMonitor, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	c.setDefaults()
	return &HealthMonitor{cfg: c, tracker: statusTracker{failureThreshold: c.FailureThreshold, successThreshold: c.SuccessThreshold}}, nil
}

// Status returns the current status, with the reason from the latest result that agrees with that
// status.
func (m *HealthMonitor) Status() HealthStatus {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.tracker.status
}

// Run checks until ctx ends, and returns nil. Call it once. It only reports the status; Config.Run also acts on it.
func (m *HealthMonitor) Run(ctx context.Context) error {
	defer m.checks.Wait()
	m.checkUntilDone(ctx)
	return nil
}

// checkUntilDone repeats the check until ctx ends. The check in m.overdueCheck may still run afterwards.
func (m *HealthMonitor) checkUntilDone(ctx context.Context) {
	for looked := time.Now(); ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(m.cfg.Interval):
		}
		if h, ok := m.cfg.Check.(*Heartbeat); ok {
			h.discountDelay(time.Since(looked) - m.cfg.Interval)
		}
		looked = time.Now()
		answer := m.runCheckWithTimeout(ctx)
		if ctx.Err() != nil {
			return // the result may be due to the end of ctx
		}
		m.recordResult(answer)
	}
}

// recordResult counts a result, and calls OnChange if the status has changed.
func (m *HealthMonitor) recordResult(answer HealthStatus) {
	if answer.Kind == KindUnhealthy {
		answer.Severity = cmp.Or(m.cfg.Severity, answer.Severity, Critical)
	}
	m.mu.Lock()
	changed := m.tracker.addResult(answer)
	m.mu.Unlock()
	if changed {
		m.cfg.OnChange(answer)
	}
}

// runCheckWithTimeout runs one check. If the previous check is still running, it starts no new check and
// returns a failure.
func (m *HealthMonitor) runCheckWithTimeout(ctx context.Context) HealthStatus {
	if m.overdueCheck != nil {
		select {
		case <-m.overdueCheck: // its answer is too late to count
			m.overdueCheck = nil
		default:
			return m.timeoutStatus()
		}
	}
	if !m.acquireSlot(ctx) {
		return HealthStatus{}
	}
	asking, cancel := context.WithTimeout(ctx, m.cfg.Timeout)
	answers := make(chan HealthStatus, 1)
	m.checks.Go(func() { answers <- checkAndRecover(asking, m.cfg.Check) })
	defer m.releaseSlot() // even without an answer: a hanging check must not keep other checks from running
	defer cancel()
	select {
	case answer := <-answers:
		if asking.Err() == nil {
			return answer
		}
	case <-asking.Done():
		m.overdueCheck = answers
	}
	return m.timeoutStatus()
}

func (m *HealthMonitor) timeoutStatus() HealthStatus {
	return Unhealthy(fmt.Sprintf("%s: no answer within %s", m.cfg.Check.Name(), m.cfg.Timeout), "")
}

// acquireSlot waits for a slot. It returns false if ctx ends first.
func (m *HealthMonitor) acquireSlot(ctx context.Context) bool {
	if m.cfg.Slots == nil {
		return true
	}
	select {
	case m.cfg.Slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (m *HealthMonitor) releaseSlot() {
	if m.cfg.Slots != nil {
		<-m.cfg.Slots
	}
}

// checkAndRecover runs a check, and turns a panic into an Unhealthy result.
func checkAndRecover(ctx context.Context, c HealthCheck) (answer HealthStatus) {
	defer func() {
		if why := recover(); why != nil {
			answer = Unhealthy(fmt.Sprintf("%s: the check panicked: %s", c.Name(), truncateToOneLine(fmt.Sprint(why))), "")
		}
	}()
	return c.Check(ctx)
}

// statusTracker turns results into a status by applying the thresholds.
type statusTracker struct {
	failureThreshold, successThreshold int
	failed, passed                     int // in a row
	status                             HealthStatus
}

// addResult counts a result, and reports whether the status has changed.
func (j *statusTracker) addResult(answer HealthStatus) bool {
	if answer.Kind == KindUnhealthy {
		j.failed, j.passed = j.failed+1, 0
		if j.failed < j.failureThreshold {
			return false
		}
	} else {
		j.failed, j.passed = 0, j.passed+1
		if j.status.Kind == KindUnhealthy && j.passed < j.successThreshold {
			return false
		}
	}
	before := j.status
	j.status = answer
	return before.Kind != answer.Kind || before.Severity != answer.Severity
}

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
