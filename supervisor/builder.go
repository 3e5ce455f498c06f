package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// One goroutine, the event loop, owns the tree, and each life has its own goroutine. What a component
// does becomes a ChildEvent, Step decides, and the resulting orders say which life starts or stops. All
// children are on one node (core.LocalNode), so there is no placement. The log index counts inputs, and
// cluster time is the time since Start.

// Errors of an in-process supervisor.
var (
	// ErrStopped means that the supervisor has ended, or is about to end.
	ErrStopped = errors.New("supervisor has stopped")
	// ErrExhausted means that the outermost supervisor gave up.
	ErrExhausted = errors.New("supervisor gave up")
	// ErrIDTaken means that Handle.Add found another child with the same id, which may be a removed child that has
	// not returned yet. It wraps ErrRefused.
	ErrIDTaken = fmt.Errorf("%w: the id is taken", ErrRefused)
)

// Component is the work of a child. Run returns when the work has ended: nil is a normal exit, an error
// is an abnormal exit, and a panic is a crash. Finish, DoNotRestart and Escalate make errors that also
// say what should follow. Run must return soon after ctx is done, since a goroutine cannot be killed.
// context.Cause(ctx) says why it must stop, and WithGrace(ctx) gives a context to clean up with. Pass
// ctx to Beat, Ready and Self.
//
// Run is called again for each restart, but never before the last call for the same child has
// returned. A Supervisor is a Component too: as a child, it becomes part of its parent's tree,
// and failures that it cannot handle escalate to the parent.
type Component interface {
	Run(ctx context.Context) error
}

// ComponentFunc makes a Component of a function.
type ComponentFunc func(ctx context.Context) error

// Run calls f.
func (f ComponentFunc) Run(ctx context.Context) error { return f(ctx) }

// Child is one child of an in-process supervisor, with all its settings.
type Child struct {
	// ID is the child's name among its siblings: at most 64 letters, digits, '-', '_' and '.'.
	ID string
	// RestartType is Permanent if empty.
	RestartType RestartType
	// MaxRestarts overrides max_restarts of the supervisor's policy for this child.
	MaxRestarts *int
	// OnExhausted says what follows when the child cannot be kept running: it has reached its restart
	// limit or, if it is a *Supervisor, it gives up. With nil the failure escalates: the supervisor
	// above gives up, or restarts the nested supervisor.
	OnExhausted *Exhausted
	// Significant: when the child ends by itself and for good, its supervisor may end too; see
	// Builder.WithAutoShutdown. It must be Transient or Temporary.
	Significant bool
	// Grace is how long the component may take to return after its context is cancelled. After that it
	// is reported (EventStuck) and counts as ended. Only the restart of this child still waits until the
	// component has returned, together with the siblings that start after it. 0 means DefaultGrace.
	Grace time.Duration
	// Heartbeat is the longest allowed time between two heartbeats: calls of Beat, or Heartbeat events.
	// A child that is late is stopped, and counts as having exited with ExitTimeout. With 0 no
	// heartbeats are needed. Other values below 1 ms are refused.
	Heartbeat time.Duration
	// Ready: the child is up only when it calls Ready, and not when it starts to run. If the
	// supervisor orders its children, later siblings wait for that.
	Ready bool
	// Replicas is the number of copies of the component that run concurrently. Each copy has its own
	// goroutine, and is a child of this child named "1", "2" and so on; Instance returns that name. 0
	// means a single component.
	Replicas int
	// Component is the work of the child, or a *Supervisor.
	Component Component
	// Check runs beside each run of the component, from when the child is up until its context ends. It is usually a
	// *health.Config. If it returns an error or panics before that, the component is stopped, and counts as having
	// crashed. If that error has a method Fatal() bool that returns true, the supervisor gives up at once. Finish,
	// DoNotRestart and Escalate work as they do for a component. If Check returns nil, the component keeps running.
	//
	// A pause cancels the context of Check, and Check runs again after the resume.
	//
	// A run has ended only when Check has returned too. If Check has a method Validate() error, Build and
	// Handle.Add call it.
	Check Component
	// AutoRemove makes the child leave the tree when its run ends, for whatever reason, or when it is stopped before
	// its run has begun. Otherwise it runs exactly once: it does not run again when its supervisor restarts, and it
	// keeps waiting for its start when a sibling fails. The child must be Temporary, and must not be a *Supervisor
	// or have Replicas.
	AutoRemove bool
}

// Builder builds a Supervisor. Use New to make one.
type Builder struct {
	spec     Spec
	children []addedChild
	// These apply only to the outermost supervisor, except that the listeners of a nested supervisor get
	// the entries about its own children.
	log         chan<- Entry
	logger      *slog.Logger
	stopTimeout time.Duration
	listeners   []listener
}

// New returns a builder with the defaults: one_for_one, 5 restarts in 60 s, and a back-off that grows
// from 1 s to 60 s. The name is the first part of every path.
func New(name string) *Builder {
	return &Builder{spec: Spec{Name: name, Strategy: OneForOne, RestartPolicy: DefaultRestartPolicy()}}
}

// WithStrategy sets which siblings restart together with a failed child.
func (b *Builder) WithStrategy(s Strategy) *Builder {
	b.spec.Strategy = s
	return b
}

// WithRestartPolicy sets the restart limit and the back-off. MaxSeconds is a time.Duration, such as 60 *
// time.Second; Build refuses less than 1 ms. An exponential back-off without Max grows to 60 s, or stays at a longer Base.
func (b *Builder) WithRestartPolicy(p RestartPolicy) *Builder {
	if p.Backoff.Kind == Exponential && p.Backoff.Max == 0 {
		p.Backoff.Max = max(p.Backoff.Base, tree.DefaultBackoffMax)
	}
	b.spec.RestartPolicy = p
	return b
}

// WithRetryAfter starts all children again when d has passed since the supervisor gave up. Without it,
// the outermost supervisor ends when it gives up. For a nested supervisor, Child.OnExhausted can set the
// same.
func (b *Builder) WithRetryAfter(d time.Duration) *Builder {
	b.spec.RetryAfter = d
	return b
}

// WithAutoShutdown ends the supervisor when significant children (Child.Significant) have ended
// by themselves and for good: AutoAny with the first of them, AutoAll with the last. The other
// children are stopped. Handle.Wait of the outermost supervisor returns nil then. A nested
// supervisor has ended normally: it is finished if it is transient or temporary, and restarts if
// it is permanent, which is the default.
func (b *Builder) WithAutoShutdown(a AutoShutdown) *Builder {
	b.spec.AutoShutdown = a
	return b
}

// AddChild adds a permanent child. Children start in the order in which they are added.
func (b *Builder) AddChild(id string, c Component) *Builder {
	b.children = appendDoubling(b.children, addedChild{id: id, Component: c})
	return b
}

// Add adds a child with its own settings.
func (b *Builder) Add(c Child) *Builder {
	b.children = appendDoubling(b.children, addedChild{c.ID, c.Component, &c})
	return b
}

// Build validates the supervisor, including nested supervisors. An error names the path of the first
// invalid child. To find out whether the same tree would also be valid in a tree file, use Check of
// package spec.
func (b *Builder) Build() (*Supervisor, error) {
	s := &Supervisor{spec: b.spec, log: b.log, logger: b.logger, stopTimeout: b.stopTimeout, workers: make([]workerSettings, 0, len(b.children))}
	for _, n := range b.listeners {
		if n.handle == nil {
			return nil, fmt.Errorf("cannot use %s: a function of WithEvents is nil", b.spec.Name)
		}
		s.listeners = append(s.listeners, n)
	}
	if err := s.addChildren(b.children); err != nil {
		return nil, err
	}
	if err := s.validate(); err != nil {
		return nil, err
	}
	if w := b.spec.RestartPolicy.MaxSeconds; w < minDuration && b.allowsRestarts() {
		return nil, durationTooShortError(b.spec.Name, "MaxSeconds", w)
	}
	if d := b.stopTimeout; d != 0 && d < minDuration {
		return nil, durationTooShortError(b.spec.Name, "StopTimeout", d)
	}
	return s, nil
}

// minDuration is the lower bound for settings that cannot work with a tiny duration. It catches a
// missing unit: 60 means 60 nanoseconds, not 60 seconds.
const minDuration = time.Millisecond

func durationTooShortError(path, field string, d time.Duration) error {
	return fmt.Errorf("cannot use %s: %s is %v, and must be at least %v; write it with a unit, such as 60 * time.Second", path, field, d, minDuration)
}

// allowsRestarts reports whether any child may restart. If none may, the length of the restart window
// does not matter.
func (b *Builder) allowsRestarts() bool {
	return b.spec.RestartPolicy.MaxRestarts > 0 ||
		slices.ContainsFunc(b.children, func(a addedChild) bool { most := a.toChild().MaxRestarts; return most != nil && *most > 0 })
}

// Supervisor is a tree of components, checked and ready to start.
type Supervisor struct {
	// spec leaves out the children that share the spec of the previous child (shared_specs.go). fullSpec
	// returns the spec with all children, and is nil if spec is complete.
	spec     Spec
	fullSpec func() Spec
	children []addedChild
	// workers are all workers of the tree in start order, including those of nested supervisors
	// and each replica.
	workers []workerSettings
	running atomic.Bool
	warned  atomic.Bool // the warnings about the settings have been logged

	log         chan<- Entry
	logger      *slog.Logger
	stopTimeout time.Duration
	listeners   []listener
}

// workerSettings has the settings of a worker that are not in its ChildSpec; see Child.
type workerSettings struct {
	Component
	check                        Component
	grace, heartbeat             time.Duration
	ready, isReplica, autoRemove bool
}

func (s *Supervisor) addChild(c Child) error {
	path := func() string { return s.spec.Name + "/" + c.ID } // a function, since only errors need the path
	spec := tree.ChildSpec{ID: c.ID, RestartType: c.RestartType, MaxRestarts: c.MaxRestarts, OnExhausted: c.OnExhausted, Replicas: c.Replicas, Significant: c.Significant}
	if spec.RestartType == "" {
		spec.RestartType = Permanent
	}
	nested, isSupervisor := c.Component.(*Supervisor)
	switch {
	case c.Component == nil, isSupervisor && nested == nil:
		return fmt.Errorf("cannot use %s: it has no component", path())
	case c.Grace < 0 || c.Heartbeat < 0:
		return fmt.Errorf("cannot use %s: grace and heartbeat must not be negative", path())
	case c.Heartbeat > 0 && c.Heartbeat < minDuration:
		return durationTooShortError(path(), "Heartbeat", c.Heartbeat)
	case isSupervisor && (c.Grace > 0 || c.Heartbeat > 0 || c.Ready):
		return fmt.Errorf("cannot use %s: grace, heartbeat and ready are for its children to have", path())
	case isSupervisor && c.Replicas != 0:
		return fmt.Errorf("cannot use %s: replicas are for its children to have", path())
	case isSupervisor && c.Check != nil:
		return fmt.Errorf("cannot use %s: a supervisor cannot have a Check; give it to one of its children", path())
	case c.AutoRemove && (isSupervisor || c.Replicas != 0):
		return fmt.Errorf("cannot use %s: AutoRemove is only for a single component, not for a supervisor or replicas", path())
	case c.AutoRemove && c.RestartType != Temporary:
		return fmt.Errorf("cannot use %s: a child with AutoRemove is never restarted; set its RestartType to Temporary", path())
	case c.Replicas < 0 || c.Replicas > tree.MaxChildren:
		return fmt.Errorf("cannot use %s: replicas must be 0 to %d", path(), tree.MaxChildren)
	case isSupervisor:
		if nested.spec.RetryAfter > 0 && spec.OnExhausted == nil {
			spec.OnExhausted = &Exhausted{RetryAfter: nested.spec.RetryAfter}
		}
		spec.Supervisor = &tree.SupervisorSpec{
			Strategy: nested.spec.Strategy, RestartPolicy: nested.spec.RestartPolicy, AutoShutdown: nested.spec.AutoShutdown,
		}
		spec.Children = nested.Spec().Children
		s.workers = append(s.workers, nested.workers...)
		for _, n := range nested.listeners {
			s.listeners = append(s.listeners, n.nestedUnder(c.ID))
		}
	default:
		if why := describeNilComponent(c.Component); why != "" {
			return fmt.Errorf("cannot use %s: %s", path(), why)
		}
		spec.Program = core.LocalProgram
		for range max(1, c.Replicas) {
			s.workers = append(s.workers, workerSettings{
				Component: c.Component, check: c.Check, grace: cmp.Or(c.Grace, DefaultGrace), heartbeat: c.Heartbeat,
				ready: c.Ready, isReplica: c.Replicas > 0, autoRemove: c.AutoRemove,
			})
		}
	}
	s.spec.Children = appendDoubling(s.spec.Children, spec)
	return nil
}

// Name returns the first part of every path.
func (s *Supervisor) Name() string { return s.spec.Name }

// Spec returns the spec of the tree as it was built. Do not change it.
func (s *Supervisor) Spec() Spec {
	if s.fullSpec == nil {
		return s.spec
	}
	return s.fullSpec()
}

// Start starts the children in order and returns at once. When ctx ends, they are all stopped,
// the last one first; if it has ended already, none starts. If the Supervisor is already running,
// Start returns ErrRefused.
func (s *Supervisor) Start(ctx context.Context) (*Handle, error) {
	if !s.running.CompareAndSwap(false, true) {
		return nil, fmt.Errorf("%w: cannot start %s: it runs already", ErrRefused, s.Name())
	}
	h := newEventLoop(ctx, s).handle
	h.loopDone.Go(h.loop.run)
	return h, nil
}

// Run starts the supervisor and waits until it has ended; see Handle.Wait.
func (s *Supervisor) Run(ctx context.Context) error {
	h, err := s.Start(ctx)
	if err != nil {
		return err
	}
	return h.Wait()
}
