package table

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree"
)

// life is one run of a child: one call of its function. Its fields are protected by Table.mu.
type life struct {
	agent.Launch
	table *Table
	key   string
	grace time.Duration

	started         bool // its goroutine has been started
	cancel          context.CancelCauseFunc
	up              bool
	ready           bool // it has called Ready, or does not need to
	minUptimePassed bool
	stopping        bool
	overdue         bool                // it outlived the lease and has been reported to Fatal
	failure         string              // why it was canceled, if its exit must count as Failed
	unhealthy       health.HealthStatus // the failed health check for which it was canceled, if any
	lastHealth      health.HealthStatus // the last result of its health check
	canceledAt      time.Time           // when its context was canceled
	stuckSince      time.Time           // when its grace period ended; zero until then
	timer           *time.Timer         // the current timeout: for registration, startup or the grace period
	minUptimeTimer  *time.Timer
	heartbeat       *health.Heartbeat // the heartbeat that it must send; nil if none is required
	stopMonitor     context.CancelFunc
	cancelCleanup   context.CancelFunc // see withGraceLimit
}

// setTimeout calls do after d with Table.mu held, unless the run has ended by then. It replaces the
// previous timeout.
func (f *life) setTimeout(d time.Duration, do func()) {
	f.clearTimeout()
	f.timer = f.newGuardedTimer(d, do)
}

// newGuardedTimer calls do after d with Table.mu held. The call is skipped if the run has ended, or if
// the returned timer is no longer stored in f.timer or f.minUptimeTimer.
func (f *life) newGuardedTimer(d time.Duration, do func()) *time.Timer {
	var timer *time.Timer
	timer = time.AfterFunc(d, func() {
		f.table.mu.Lock()
		defer f.table.mu.Unlock()
		if f.table.lives[f.key] == f && (timer == f.timer || timer == f.minUptimeTimer) {
			do()
		}
	})
	return timer
}

func (f *life) clearTimeout() {
	if f.timer != nil {
		f.timer.Stop()
		f.timer = nil
	}
}

// startRun calls the function in a new goroutine. Call it with mu held.
func (t *Table) startRun(f *life, run function.Func) {
	f.clearTimeout()
	if f.Exclusive && !t.hasValidLease() {
		t.finishRun(f, agent.Event{Kind: runner.Failed, Fenced: true,
			Err: "it is exclusive, and this node has no valid lease"})
		return
	}
	signs := supervisor.Signs{Ready: func() { t.handleReady(f) }, Beat: func() { t.handleHeartbeat(f) }}
	ctx, cancel := context.WithCancelCause(t.withGraceLimit(context.Background(), f))
	f.started, f.cancel = true, cancel
	t.emitEvent(f, agent.Event{Kind: runner.Spawned})
	t.startStartupTimers(f)
	life := function.NewLife(t.buildLife(f), signs)
	isContextErr := false // the function returned a context error
	call := func(ctx context.Context) error {
		err := run(ctx, life)
		isContextErr = errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
		return err
	}
	t.calls.Go(func() {
		supervisor.Attend(supervisor.WithSigns(ctx, signs), supervisor.ComponentFunc(call),
			func(end supervisor.End) { t.handleReturn(f, end, isContextErr) })
	})
}

// buildLife returns the Life that is passed to the function.
func (t *Table) buildLife(f *life) function.Life {
	l := function.Life{Path: f.Path, Node: t.cfg.Node, Env: make(map[string]string, len(f.Env))}
	for _, entry := range f.Env {
		key, value, _ := strings.Cut(entry, "=")
		l.Env[key] = value
	}
	l.Fence, _ = fence.Parse(l.Env[fence.Env]) // cannot fail: the agent wrote it
	l.Reason = l.Env[agent.EnvStartReason]
	l.Attempt, _ = strconv.Atoi(l.Env[agent.EnvAttempt])
	return l
}

// startStartupTimers starts the timers for min_uptime and for the startup timeout. A run that needs
// neither is reported as up at once. Call it with mu held.
func (t *Table) startStartupTimers(f *life) {
	p := f.Program
	f.minUptimePassed = p.MinUptime <= 0
	if !f.minUptimePassed {
		f.minUptimeTimer = f.newGuardedTimer(p.MinUptime, func() { f.minUptimePassed = true; t.reportUpIfReady(f) })
	}
	f.ready = p.Probe == nil
	if !f.ready {
		t.resetStartTimeout(f)
	}
	t.reportUpIfReady(f)
}

// resetStartTimeout gives a run its whole time to call Ready. A paused run has no limit. Call it with mu held.
func (t *Table) resetStartTimeout(f *life) {
	if f.Paused {
		f.clearTimeout()
		return
	}
	limit := cmp.Or(f.Program.Probe.StartTimeout, runner.DefaultStartTimeout)
	f.setTimeout(limit, func() {
		f.failure = fmt.Sprintf("not ready within %s: it has not called Ready", limit)
		t.cancelRun(f, errors.New(f.failure))
	})
}

// reportUpIfReady emits Up once the run is ready and min_uptime has passed. Call it with mu held.
func (t *Table) reportUpIfReady(f *life) {
	if !f.minUptimePassed || !f.ready || f.up || f.isCanceled() {
		return
	}
	f.clearTimeout()
	f.up = true
	t.emitEvent(f, agent.Event{Kind: runner.Up})
	t.startHeartbeatMonitor(f)
}

// isCanceled reports whether the run has been asked to stop, for any reason.
func (f *life) isCanceled() bool { return f.stopping || f.failure != "" || !f.unhealthy.IsHealthy() }

func (t *Table) handleReady(f *life) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f.ready = true
	if t.lives[f.key] == f {
		t.reportUpIfReady(f)
	}
}

func (t *Table) handleHeartbeat(f *life) {
	t.mu.Lock()
	beat := f.heartbeat
	t.mu.Unlock()
	if beat != nil {
		beat.Beat()
	}
}

// startHeartbeatMonitor starts checking the heartbeat of a run, if it must send one. The first interval
// begins now. Call it with mu held.
func (t *Table) startHeartbeatMonitor(f *life) {
	live := f.Program.Liveness
	if live == nil || live.Heartbeat <= 0 {
		return
	}
	severity := health.Critical
	if s, err := health.ParseSeverity(string(live.Severity)); err == nil {
		severity = s
	}
	beat := health.NewHeartbeat(live.Heartbeat)
	beat.Beat()
	f.heartbeat = beat
	m, err := health.NewMonitor(health.Config{
		Check: beat, Interval: max(time.Millisecond, live.Heartbeat/8), FailureThreshold: 1,
		Severity: severity,
		OnChange: func(found health.HealthStatus) { t.onHealthChange(f, beat, found) },
	})
	if err != nil {
		t.log.Error("cannot watch a function", "path", f.Path, "err", err)
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	f.stopMonitor = cancel
	t.calls.Go(func() { _ = m.Run(ctx) })
}

// onHealthChange records the status of beat, if that is still the heartbeat of the run. It cancels an unhealthy run,
// unless the run is paused or the severity is only a warning.
func (t *Table) onHealthChange(f *life, beat *health.Heartbeat, status health.HealthStatus) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lives[f.key] != f || f.isCanceled() || f.heartbeat != beat {
		return
	}
	if f.Paused && status.Kind == health.KindUnhealthy {
		status.Severity = health.Warning
	}
	f.lastHealth = status
	switch {
	case status.Kind != health.KindUnhealthy:
		t.log.Info("the health of a child has changed", "path", f.Path, "health", status)
	case status.Severity == health.Warning:
		t.log.Warn("child is unhealthy", "path", f.Path, "health", status)
	default:
		t.log.Warn("child is unhealthy: stopping it", "path", f.Path, "health", status)
		f.unhealthy = status
		t.emitEvent(f, agent.Event{Kind: runner.ReadinessChanged, Err: f.whyUnready(), Unwell: status})
		t.cancelRun(f, errors.New(status.Reason))
	}
}

// whyUnready returns why the run was canceled as unhealthy, or "".
func (f *life) whyUnready() string {
	if f.unhealthy.IsHealthy() {
		return ""
	}
	return notice.DescribeFailedLiveness(f.unhealthy.Reason)
}

// stopRun stops a run on request. Call it with mu held.
func (t *Table) stopRun(f *life, reason string) {
	if f.stopping {
		return
	}
	f.stopping = true
	if !f.started {
		t.failUnstartedRun(f, "stopped before it was started")
		return
	}
	t.cancelRun(f, errors.New(reason))
}

// cancelRun cancels the context of a run and starts its grace period. Call it with mu held.
func (t *Table) cancelRun(f *life, cause error) {
	if f.cancel == nil {
		return
	}
	f.cancel(cause)
	f.cancel = func(error) {}
	f.canceledAt = time.Now()
	f.setTimeout(f.grace, func() { t.logStuck(f) })
}

// logStuck logs that a function has not returned, and repeats that every stuckInterval. The run must not
// count as ended, since the next run could then start elsewhere. Call it with mu held.
func (t *Table) logStuck(f *life) {
	if f.stuckSince.IsZero() {
		f.stuckSince = time.Now()
	}
	t.log.Error("a function is stuck: it was told to end and does not return; waiting for it",
		"path", f.Path, "func", f.Program.Func, "epoch", f.Epoch, "for", time.Since(f.canceledAt).Round(time.Millisecond))
	f.setTimeout(stuckInterval, func() { t.logStuck(f) })
}

// healthStatus returns the health of a run, for display. Call it with Table.mu held.
func (f *life) healthStatus() health.HealthStatus {
	if !f.stuckSince.IsZero() {
		return health.Unhealthy(fmt.Sprintf("it is stuck: it was told to end %s ago, has a grace of %s, and does not return; "+
			"nothing can end a function from outside, so its child waits for it", time.Since(f.canceledAt).Round(time.Second), f.grace), health.Critical)
	}
	return f.lastHealth
}

// failUnstartedRun reports a run that was never started as Failed. Call it with mu held.
func (t *Table) failUnstartedRun(f *life, why string) {
	t.finishRun(f, agent.Event{Kind: runner.Failed, Err: why})
}

// handleReturn reports the end of a run whose function has returned. It must not call methods of the
// function's error with mu held, since those are the program's code.
func (t *Table) handleReturn(f *life, how supervisor.End, isContextErr bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f.cancel(nil)
	end := how.Event()
	e := agent.Event{Kind: runner.Exited, Code: end.Code, Err: end.Detail, Word: string(end.Word)}
	switch {
	case f.failure != "":
		e = agent.Event{Kind: runner.Failed, Err: f.failure}
	case f.stopping && isContextErr:
		e.Code, e.Err = 0, "returned when told to"
	case end.Type == tree.EventCrashed:
		e.Kind = runner.Failed
	}
	if panicked, ok := how.Err.(*supervisor.PanicError); ok {
		t.log.Error("a function panicked", "path", f.Path, "func", f.Program.Func, "err", end.Detail, "stack", string(panicked.Stack))
		if place := panicked.Place(); place != "" && f.failure == "" {
			e.Err += " at " + place
		}
	}
	t.finishRun(f, e)
}

// finishRun reports the end of a run and removes it from the table. Call it with mu held.
func (t *Table) finishRun(f *life, e agent.Event) {
	f.clearTimeout()
	if f.minUptimeTimer != nil {
		f.minUptimeTimer.Stop()
	}
	if f.stopMonitor != nil {
		f.stopMonitor()
	}
	delete(t.lives, f.key)
	e.Requested, e.BeforeUp = f.stopping, !f.up
	if !f.unhealthy.IsHealthy() {
		e.Kind, e.Requested, e.Unwell = runner.Exited, false, f.unhealthy
	}
	t.emitEvent(f, e)
	if t.closed && len(t.lives) == 0 {
		close(t.idle)
	}
}

// emitEvent fills in the fields that all events of a run have, and sends the event. Call it with mu
// held, so that the events stay in order.
func (t *Table) emitEvent(f *life, e agent.Event) {
	e.Key, e.At = f.key, time.Now()
	if f.started {
		e.PID = t.pid
	}
	t.events.Put(e)
}
