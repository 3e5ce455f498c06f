package table

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/process/functions"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree"
)

// Fixed times of a table.
const (
	// registerWait is how long a run waits for its function to be registered.
	registerWait = 10 * time.Second
	// stuckInterval is how often a function that does not return is reported.
	stuckInterval = 10 * time.Second
	// shutdownTimeout limits how long Run waits for functions to return.
	shutdownTimeout = 5 * time.Second
)

// ErrClosed means that the table is shutting down and starts no more functions.
var ErrClosed = errors.New("the node stops")

// Config is the configuration of a Table.
type Config struct {
	// Node is the name of the node.
	Node string
	// Functions are the functions of the program. Required.
	Functions *functions.Registry
	// Fatal is called when an exclusive function is still running after the lease of its node has
	// expired. It must exit the process. Required.
	Fatal func(error)
	// IsLeaseFailing, if set, reports whether the last renewal of the lease has failed. The grace period of an
	// exclusive function then ends with the lease.
	IsLeaseFailing func() bool
	// Clock returns the time since the machine booted, including time spent suspended. The default is
	// CLOCK_BOOTTIME.
	Clock func() time.Duration
	// Logger receives the log. If it is nil, the log is discarded.
	Logger *slog.Logger
}

// Validate returns the first mistake in c.
func (c *Config) Validate() error {
	switch {
	case c.Functions == nil:
		return errors.New("cannot use function config: Functions is missing")
	case c.Fatal == nil:
		return errors.New("cannot use function config: Fatal is missing")
	}
	return nil
}

// Table runs the functions of one node. It implements agent.Processes.
type Table struct {
	cfg    Config
	log    *slog.Logger
	events *runner.Events
	pid    int
	calls  sync.WaitGroup // functions and their health checks

	mu            sync.Mutex
	lives         map[string]*life // the runs that have not ended, by key
	leaseDeadline time.Duration    // the deadline from the last Hold
	leaseTimer    *time.Timer      // fires shortly before leaseDeadline, and at it; nil before the first Hold
	closed        bool
	idle          chan struct{} // closed once the table is closed and lives is empty
}

// New returns an empty table.
func New(c Config) (*Table, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	if c.Clock == nil {
		c.Clock = runner.BootTime
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	t := &Table{
		cfg: c, log: c.Logger, events: runner.NewEvents(), pid: os.Getpid(),
		lives: make(map[string]*life), idle: make(chan struct{}),
	}
	c.Functions.Notify(t.startWaitingRuns)
	return t, nil
}

// Run delivers events until ctx is canceled. Then it cancels all functions and waits for them for at
// most five seconds. If some have not returned by then, the error names them.
func (t *Table) Run(ctx context.Context) error {
	stop := make(chan struct{})
	t.calls.Go(func() { t.events.Run(stop) })
	<-ctx.Done()
	t.mu.Lock()
	t.closed = true
	for _, key := range slices.Sorted(maps.Keys(t.lives)) {
		t.stopRun(t.lives[key], "the node stops")
	}
	if len(t.lives) == 0 {
		close(t.idle)
	}
	t.mu.Unlock()
	late := time.NewTimer(shutdownTimeout)
	defer late.Stop()
	select {
	case <-t.idle:
		close(stop)
		t.calls.Wait()
		return nil
	case <-late.C:
		close(stop)
		return fmt.Errorf("cannot end %v: %w", t.Running(), ErrStuck)
	}
}

// ErrStuck means that functions have not returned although their contexts were canceled.
var ErrStuck = errors.New("functions have not returned")

// Idle returns a channel that is closed once the context of Run is canceled and all functions have
// returned.
func (t *Table) Idle() <-chan struct{} { return t.idle }

// Running returns the paths whose functions have not returned yet, sorted.
func (t *Table) Running() (paths []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.lives {
		paths = append(paths, l.Path)
	}
	slices.Sort(paths)
	return paths
}

// Start implements agent.Processes.
func (t *Table) Start(l agent.Launch) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := agent.Key(l.Ref)
	switch {
	case t.closed:
		return fmt.Errorf("cannot start %s: %w", l.Path, ErrClosed)
	case t.lives[key] != nil:
		return fmt.Errorf("cannot start %s: it runs already", key)
	case l.Program == nil || l.Program.Func == "":
		return fmt.Errorf("cannot start %s: this node is embedded in a program, and runs functions only (func:, not run:)", l.Path)
	}
	l.Env = append(slices.Clip(l.Env), l.Secrets.Env...)
	f := &life{Launch: l, table: t, key: key, grace: cmp.Or(l.Program.Grace, tree.DefaultGrace)}
	t.lives[key] = f
	if run := t.cfg.Functions.Lookup(l.Program.Func); run != nil {
		t.startRun(f, run)
		return nil
	}
	t.log.Warn("waiting for a function to be registered", "path", l.Path, "func", l.Program.Func, "for", registerWait)
	f.setTimeout(registerWait, func() {
		t.finishRun(f, agent.Event{Kind: runner.Failed, Unfit: true,
			Err: fmt.Sprintf("this program has not registered %s, though it did before", l.Program.Func)})
	})
	return nil
}

// startWaitingRuns starts the runs that were waiting for the named function to be registered.
func (t *Table) startWaitingRuns(name string) {
	run := t.cfg.Functions.Lookup(name)
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(t.lives)) {
		if f := t.lives[key]; !f.started && f.Program.Func == name {
			t.startRun(f, run)
		}
	}
}

// Stop implements agent.Processes.
func (t *Table) Stop(ref tree.Ref, reason string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if f := t.lives[agent.Key(ref)]; f != nil {
		t.stopRun(f, reason)
	}
}

// SetStop implements agent.Processes.
func (t *Table) SetStop(ref tree.Ref, p *tree.Program) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if f := t.lives[agent.Key(ref)]; f != nil {
		f.grace = cmp.Or(p.Grace, tree.DefaultGrace)
	}
}

// SetPaused implements agent.Processes.
func (t *Table) SetPaused(ref tree.Ref, paused bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := t.lives[agent.Key(ref)]
	if f == nil || f.Paused == paused {
		return
	}
	f.Paused = paused
	switch {
	case !f.started || f.isCanceled():
	case !f.ready:
		t.resetStartTimeout(f)
	case f.stopMonitor != nil && !paused:
		f.stopMonitor()
		f.lastHealth = health.HealthStatus{}
		t.startHeartbeatMonitor(f)
	}
}

// Settle implements agent.Processes. It does nothing, because the table never outlives the agent, so no
// exit is reported twice.
func (t *Table) Settle(tree.Ref) {}

// Live implements agent.Processes.
func (t *Table) Live() []link.Life {
	t.mu.Lock()
	defer t.mu.Unlock()
	lives := make([]link.Life, 0, len(t.lives))
	for _, key := range slices.Sorted(maps.Keys(t.lives)) {
		f := t.lives[key]
		lives = append(lives, link.Life{Ref: f.Ref, PID: t.pid, Up: f.up, NotReady: f.whyUnready()})
	}
	return lives
}

// Processes describes all runs that have started, sorted by key. Each has the pid of this program.
func (t *Table) Processes() []runner.Process {
	t.mu.Lock()
	defer t.mu.Unlock()
	list := make([]runner.Process, 0, len(t.lives))
	for _, key := range slices.Sorted(maps.Keys(t.lives)) {
		f := t.lives[key]
		if !f.started {
			continue
		}
		one := runner.Process{Key: key, Name: f.Path, PID: t.pid, Up: f.up, Stopping: f.isCanceled(), NotReady: f.whyUnready()}
		if state := f.healthStatus(); f.heartbeat != nil || !state.IsHealthy() {
			one.Health, one.Severity, one.Reason = state.Kind.String(), string(state.Severity), state.Reason
		}
		list = append(list, one)
	}
	return list
}

// Notices lists the functions that have not returned within their grace period, for the list of problems.
func (t *Table) Notices() (all []notice.Notice) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(t.lives)) {
		f := t.lives[key]
		if f.stuckSince.IsZero() {
			continue
		}
		detail := fmt.Sprintf("the function %s was asked to stop, and has not returned within its grace of %s", f.Program.Func, f.grace)
		if why := cmp.Or(f.failure, f.unhealthy.Reason); why != "" {
			detail = why + "; " + detail
		}
		all = append(all, notice.Notice{Kind: notice.FunctionStuck, Subject: f.Path, Since: f.stuckSince, Detail: detail})
	}
	return all
}

// Events implements agent.Processes.
func (t *Table) Events() <-chan agent.Event { return t.events.C() }

// Hold implements agent.Processes. If an exclusive function has not returned by the time until, Fatal is
// called.
func (t *Table) Hold(until time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.leaseDeadline = until
	if left := until - leaseMargin - t.cfg.Clock(); t.leaseTimer == nil {
		t.leaseTimer = time.AfterFunc(left, t.enforceLease)
	} else {
		t.leaseTimer.Reset(left)
	}
}

// enforceLease calls Fatal if an exclusive function is still running after the lease has expired.
func (t *Table) enforceLease() {
	t.mu.Lock()
	if left := t.leaseDeadline - t.cfg.Clock(); left > 0 {
		if left > leaseMargin { // Hold has extended the lease meanwhile
			left -= leaseMargin
		} else {
			t.cancelExclusiveCleanups()
		}
		t.leaseTimer.Reset(left)
		t.mu.Unlock()
		return
	}
	var late []string
	for _, f := range t.lives {
		if f.Exclusive && f.started && !f.overdue {
			f.overdue = true
			f.cancel(errLeaseExpired)
			late = append(late, f.Path)
		}
	}
	t.mu.Unlock()
	if len(late) > 0 {
		slices.Sort(late)
		t.cfg.Fatal(fmt.Errorf("the lease of this node has expired, and exclusive functions have not returned: %v", late))
	}
}

var errLeaseExpired = errors.New("the lease of this node has expired")

// hasValidLease reports whether exclusive functions may start. Call it with mu held.
func (t *Table) hasValidLease() bool { return t.leaseTimer != nil && t.cfg.Clock() < t.leaseDeadline }
