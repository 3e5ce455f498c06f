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

	"github.com/selfware/selfware/tree"
)

// The files named local*.go supervise goroutines in one process. Only they use goroutines,
// channels and clocks; a lint keeps the core free of them. The package comment says what they
// promise ("Promises to components").
//
// One goroutine owns the tree, and each life has its own goroutine. What a component does becomes
// a ChildEvent, Step decides, and the orders say which life starts or ends. All children are on
// one node (LocalNode), so nothing is placed. The log index counts inputs, and cluster time is
// the time since Start.

// Errors of a supervisor in a process.
var (
	// ErrStopped: the supervisor has ended, or is about to.
	ErrStopped = errors.New("supervisor has stopped")
	// ErrExhausted: the outermost supervisor is over its budget and gave up.
	ErrExhausted = errors.New("supervisor gave up")
)

// LocalNode is the name that decisions use for the process.
const LocalNode = "local"

// Component is the work of a child. Run returns when the work has ended: nil is a normal exit, an
// error an abnormal one, a panic a crash. Finish, DoNotRestart and Escalate make errors that also
// say what should follow. Run must return soon after ctx is done, since a goroutine cannot be
// ended from outside. context.Cause(ctx) says why it must stop, and WithGrace(ctx) gives a context to
// clean up with. Beat and Ready need this ctx.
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

// Child is one child of a supervisor in a process, with all its settings.
type Child struct {
	// ID is its name among its siblings: at most 64 letters, digits, '-', '_' and '.'.
	ID string
	// RestartType is Permanent if empty.
	RestartType tree.RestartType
	// MaxRestarts overrides max_restarts of the supervisor's policy for this child.
	MaxRestarts *int
	// OnExhausted says what follows when the child cannot be kept running: its restarts are used up
	// or, if it is a *Supervisor, that gives up. nil: the supervisor above gives up too, or restarts
	// this one.
	OnExhausted *tree.Exhausted
	// Significant: when the child ends by itself and for good, its supervisor may end too; see
	// Builder.WithAutoShutdown. It must be Transient or Temporary.
	Significant bool
	// Grace is how long the child may take to return after it is told to stop. After that it is
	// reported (EventStuck) and counts as ended. Only its own next life still waits until it has
	// returned, and so do siblings that start after that life. 0 means DefaultGrace.
	Grace time.Duration
	// Heartbeat is the longest time between two heartbeats: calls of Beat, or Heartbeat events. A
	// child that is late is told to stop, and has exited with ExitTimeout. 0 needs no heartbeats,
	// and less than 1 ms is refused.
	Heartbeat time.Duration
	// Ready: the child is up only when it calls Ready, and not when it starts to run. If the
	// supervisor orders its children, later siblings wait for that.
	Ready bool
	// Replicas is how many copies of the component run side by side. Each has its own goroutine,
	// and is a child "1", "2" and so on of this one; Instance returns which. 0 means a single
	// component.
	Replicas int
	// Component is the work of the child, or a *Supervisor.
	Component Component
}

// Builder builds a Supervisor. Use New to make one.
type Builder struct {
	spec     tree.Spec
	children []added
	// Of the outermost supervisor only; but listeners of others hear of their own children.
	log         chan<- Entry
	logger      *slog.Logger
	stopTimeout time.Duration
	listeners   []listener
}

// New returns a builder with the defaults: one_for_one, 5 restarts in 60 s, and a back-off from 1
// s to 60 s. The name is the first part of every path.
func New(name string) *Builder {
	return &Builder{spec: tree.Spec{Name: name, Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy()}}
}

// WithStrategy sets which siblings restart together with a failed child.
func (b *Builder) WithStrategy(s tree.Strategy) *Builder {
	b.spec.Strategy = s
	return b
}

// WithRestartPolicy sets the restart budget and the back-off. MaxSeconds is a time.Duration, such
// as 60 * time.Second; Build refuses less than 1 ms.
func (b *Builder) WithRestartPolicy(p tree.RestartPolicy) *Builder {
	b.spec.RestartPolicy = p
	return b
}

// WithRetryAfter starts all children again when this time has passed since the supervisor gave up.
// Without it, the outermost supervisor ends then. For others, Child.OnExhausted says the same.
func (b *Builder) WithRetryAfter(d time.Duration) *Builder {
	b.spec.RetryAfter = d
	return b
}

// AddChild adds a permanent child. Children start in the order in which they are added.
func (b *Builder) AddChild(id string, c Component) *Builder {
	b.children = push(b.children, added{id: id, Component: c})
	return b
}

// Add adds a child with its own settings.
func (b *Builder) Add(c Child) *Builder {
	b.children = push(b.children, added{c.ID, c.Component, &c})
	return b
}

// Build checks everything, including nested supervisors. An error names the path of the first
// invalid child. Check of package spec says what else the same tree could not have in a tree file.
func (b *Builder) Build() (*Supervisor, error) {
	s := &Supervisor{spec: b.spec, log: b.log, logger: b.logger, stopTimeout: b.stopTimeout, workers: make([]work, 0, len(b.children))}
	for _, n := range b.listeners {
		if n.hear == nil {
			return nil, fmt.Errorf("cannot use %s: a function of WithEvents is nil", b.spec.Name)
		}
		s.listeners = append(s.listeners, n)
	}
	if err := s.addAll(b.children); err != nil {
		return nil, err
	}
	if err := s.validate(); err != nil {
		return nil, err
	}
	if w := b.spec.RestartPolicy.MaxSeconds; w < shortest && b.countsRestarts() {
		return nil, tooShort(b.spec.Name, "MaxSeconds", w)
	}
	if d := b.stopTimeout; d != 0 && d < shortest {
		return nil, tooShort(b.spec.Name, "StopTimeout", d)
	}
	return s, nil
}

// shortest is the least that a duration may be if a shorter one cannot work. Who writes 60 for 60
// seconds gets 60 nanoseconds.
const shortest = time.Millisecond

func tooShort(path, field string, d time.Duration) error {
	return fmt.Errorf("cannot use %s: %s is %v, and must be at least %v; write it with a unit, such as 60 * time.Second", path, field, d, shortest)
}

// countsRestarts reports whether the length of the window matters. Where no restart is allowed, it
// does not.
func (b *Builder) countsRestarts() bool {
	return b.spec.RestartPolicy.MaxRestarts > 0 ||
		slices.ContainsFunc(b.children, func(a added) bool { most := a.child().MaxRestarts; return most != nil && *most > 0 })
}

// inProcess stands for the program that a worker of the cluster has.
var inProcess = &tree.Program{Argv: []string{"(in this process)"}}

// Supervisor is a tree of components, checked and ready to start.
type Supervisor struct {
	// spec leaves out the children that borrow a spec (local_spec.go); whole returns it with them.
	spec     tree.Spec
	whole    func() tree.Spec
	children []added
	// workers are all workers of the tree in start order, including those of nested supervisors
	// and each replica.
	workers []work
	running atomic.Bool
	advised atomic.Bool // the log has been told what is odd about the spec

	log         chan<- Entry
	logger      *slog.Logger
	stopTimeout time.Duration
	listeners   []listener
}

// work has the settings of a worker that are not in its ChildSpec; see Child.
type work struct {
	Component
	grace, heartbeat time.Duration
	ready            bool
}

func (s *Supervisor) add(c Child) error {
	path := func() string { return s.spec.Name + "/" + c.ID } // most children need none here
	spec := tree.ChildSpec{ID: c.ID, RestartType: c.RestartType, MaxRestarts: c.MaxRestarts, OnExhausted: c.OnExhausted, Replicas: c.Replicas, Significant: c.Significant}
	if spec.RestartType == "" {
		spec.RestartType = tree.Permanent
	}
	nested, isSupervisor := c.Component.(*Supervisor)
	switch {
	case c.Component == nil, isSupervisor && nested == nil:
		return fmt.Errorf("cannot use %s: it has no component", path())
	case c.Grace < 0 || c.Heartbeat < 0:
		return fmt.Errorf("cannot use %s: grace and heartbeat must not be negative", path())
	case c.Heartbeat > 0 && c.Heartbeat < shortest:
		return tooShort(path(), "Heartbeat", c.Heartbeat)
	case isSupervisor && (c.Grace > 0 || c.Heartbeat > 0 || c.Ready):
		return fmt.Errorf("cannot use %s: grace, heartbeat and ready are for its children to have", path())
	case isSupervisor && c.Replicas != 0:
		return fmt.Errorf("cannot use %s: replicas are for its children to have", path())
	case c.Replicas < 0 || c.Replicas > tree.MaxChildren:
		return fmt.Errorf("cannot use %s: replicas must be 0 to %d", path(), tree.MaxChildren)
	case isSupervisor:
		if nested.spec.RetryAfter > 0 && spec.OnExhausted == nil {
			spec.OnExhausted = &tree.Exhausted{RetryAfter: nested.spec.RetryAfter}
		}
		spec.Supervisor = &tree.SupervisorSpec{
			Strategy: nested.spec.Strategy, RestartPolicy: nested.spec.RestartPolicy, AutoShutdown: nested.spec.AutoShutdown,
		}
		spec.Children = nested.Spec().Children
		s.workers = append(s.workers, nested.workers...)
		for _, n := range nested.listeners {
			s.listeners = append(s.listeners, n.within(c.ID))
		}
	default:
		if why := lacks(c.Component); why != "" {
			return fmt.Errorf("cannot use %s: %s", path(), why)
		}
		spec.Program = inProcess
		for range max(1, c.Replicas) {
			s.workers = append(s.workers, work{c.Component, cmp.Or(c.Grace, tree.DefaultGrace), c.Heartbeat, c.Ready})
		}
	}
	s.spec.Children = push(s.spec.Children, spec)
	return nil
}

// Name returns the first part of every path.
func (s *Supervisor) Name() string { return s.spec.Name }

// Spec returns the spec of the tree. Do not change it.
func (s *Supervisor) Spec() tree.Spec {
	if s.whole == nil {
		return s.spec
	}
	return s.whole()
}

// Start starts the children in order and returns at once. When ctx ends, they are all stopped,
// the last one first; if it has ended already, none starts. If the Supervisor is already running,
// Start returns ErrRefused.
func (s *Supervisor) Start(ctx context.Context) (*Handle, error) {
	if !s.running.CompareAndSwap(false, true) {
		return nil, fmt.Errorf("%w: cannot start %s: it runs already", tree.ErrRefused, s.Name())
	}
	h := &Handle{local: newLocal(ctx, s)}
	h.owner.Go(h.local.run)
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
