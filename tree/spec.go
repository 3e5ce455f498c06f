package tree

import (
	"strconv"
	"time"

	"github.com/selfware/selfware/tree/message"
)

// Defaults of a restart policy.
const (
	DefaultMaxRestarts = 5
	DefaultMaxSeconds  = 60 * time.Second
	DefaultBackoffBase = time.Second
	DefaultBackoffMax  = 60 * time.Second
	// DefaultGrace is the time between the stop signal and SIGKILL.
	DefaultGrace = 10 * time.Second
)

// Limits of a tree. NewTree refuses larger ones, so that no file can exhaust a node.
const (
	MaxDepth    = 64
	MaxChildren = 100_000
	MaxRestarts = 10_000
)

// Strategy says which siblings restart together with a failed child ("strategy" in OTP).
type Strategy string

const (
	// OneForOne restarts only the failed child. The children are independent: they start and stop
	// without waiting for each other.
	OneForOne Strategy = "one_for_one"
	// OneForAll stops all siblings and starts all again.
	OneForAll Strategy = "one_for_all"
	// RestForOne restarts the failed child and the siblings that were started after it.
	RestForOne Strategy = "rest_for_one"
)

// Ordered reports whether the children of a supervisor start and stop one after the other.
func (s Strategy) Ordered() bool { return s == OneForAll || s == RestForOne }

// RestartType says when a child that ended is restarted ("restart" in OTP).
type RestartType string

const (
	// Permanent children are always restarted.
	Permanent RestartType = "permanent"
	// Transient children are restarted only after an abnormal exit.
	Transient RestartType = "transient"
	// Temporary children are never restarted, neither after their own end nor with their group.
	Temporary RestartType = "temporary"
)

// BackoffKind names the two back-off strategies.
type BackoffKind string

const (
	Exponential BackoffKind = "exponential"
	Fixed       BackoffKind = "fixed"
)

// Backoff is the wait before a restart. Exponential: Base, doubled for each attempt, at most Max.
// Fixed: always Base. The zero value means no wait.
type Backoff struct {
	Kind BackoffKind   `json:"kind"`
	Base time.Duration `json:"base"`
	Max  time.Duration `json:"max,omitempty"`
}

// Duration returns the wait before a restart. attempt counts from 0.
func (b Backoff) Duration(attempt int) time.Duration {
	if b.Kind != Exponential || b.Base <= 0 {
		return b.Base
	}
	d := b.Base
	for range attempt {
		if d >= b.Max || d > b.Max-d {
			return b.Max
		}
		d *= 2
	}
	return min(d, b.Max)
}

// Scope says which children share a restart budget.
type Scope string

const (
	// ScopeChild gives every child its own restart window. This is the default; empty means the
	// same.
	ScopeChild Scope = "child"
	// ScopeSupervisor lets the children of a supervisor share one window, as in OTP. None of
	// these restarts are delegated to nodes, since many nodes may have children of the
	// supervisor.
	ScopeSupervisor Scope = "supervisor"
)

// RestartPolicy is the restart budget: at most MaxRestarts in any period of MaxSeconds
// ("intensity" and "period" in OTP). The next failure escalates.
type RestartPolicy struct {
	MaxRestarts int           `json:"max_restarts"`
	MaxSeconds  time.Duration `json:"max_seconds"`
	Backoff     Backoff       `json:"backoff"`
	Scope       Scope         `json:"scope,omitempty"`
}

// Shared reports whether the children of a supervisor share one budget.
func (p RestartPolicy) Shared() bool { return p.Scope == ScopeSupervisor }

// DefaultRestartPolicy returns 5 restarts in 60 s, with an exponential back-off from 1 s to 60 s.
func DefaultRestartPolicy() RestartPolicy {
	return RestartPolicy{
		MaxRestarts: DefaultMaxRestarts,
		MaxSeconds:  DefaultMaxSeconds,
		Backoff:     Backoff{Kind: Exponential, Base: DefaultBackoffBase, Max: DefaultBackoffMax},
		Scope:       ScopeChild,
	}
}

// Spec is a whole tree: the root supervisor, its name and its children.
type Spec struct {
	Name          string        `json:"name"`
	Strategy      Strategy      `json:"strategy"`
	RestartPolicy RestartPolicy `json:"restart_policy"`
	// RetryAfter is on_exhausted. 0 leaves a failed tree stopped; otherwise the leader starts it
	// again after this much cluster time.
	RetryAfter time.Duration `json:"retry_after,omitempty"`
	// AutoShutdown ends the tree together with its significant children; it is finished then.
	AutoShutdown AutoShutdown `json:"auto_shutdown,omitempty"`
	// Exclusive makes every child of the tree exclusive.
	Exclusive bool `json:"exclusive,omitempty"`
	// Update, if set, makes an Edit update the workers below a few at a time.
	Update *UpdatePolicy `json:"update,omitempty"`
	// After lists other trees, or paths in them. This tree starts after them and restarts with
	// them, like the later siblings in rest_for_one.
	After    []string    `json:"after,omitempty"`
	Children []ChildSpec `json:"children"`
}

// Size counts all children: workers, supervisors and instances. A pool counts with the most
// instances that it can have.
func (s *Spec) Size() int { return sizeOf(s.Children, 0) }

// SizeOn is like Size, for a cluster with this number of nodes, if every node fits every child
// with each_node.
func (s *Spec) SizeOn(nodes int) int { return sizeOf(s.Children, nodes) }

func sizeOf(children []ChildSpec, nodes int) (n int) {
	for i := range children {
		n += 1 + children[i].most(nodes) + sizeOf(children[i].Children, nodes)
	}
	return n
}

// ChildSpec is one child: a worker (Program set) or a supervisor (Supervisor set).
type ChildSpec struct {
	ID          string      `json:"id"`
	RestartType RestartType `json:"restart_type"`
	// MaxRestarts overrides the max_restarts of the supervisor's policy for this child.
	MaxRestarts *int `json:"max_restarts,omitempty"`
	// OnExhausted says what follows when the child cannot be kept running; nil escalates.
	OnExhausted *Exhausted `json:"on_exhausted,omitempty" level:"1"`
	// MoveAfter moves the child to another node after this number of crashes in a row on one
	// node; 0 never moves it because of crashes.
	MoveAfter int `json:"move_after,omitempty"`
	// Stays: the child waits for the node where it has run, unless an operator names another.
	Stays bool `json:"stays,omitempty" level:"1" key:"move_after: never"`
	// Exclusive: at any time at most one life of the child may run in the whole cluster (P13).
	// For a supervisor this applies to all children below it.
	Exclusive bool `json:"exclusive,omitempty"`
	// Significant: if the child ends by itself and for good, its supervisor may end too;
	// AutoShutdown of the supervisor decides.
	Significant bool `json:"significant,omitempty"`
	// Replicas is how many copies of a worker run side by side. They are children "1", "2" and so
	// on, and this child is their supervisor. 0 means a single worker.
	Replicas int `json:"replicas,omitempty"`
	// Update is SupervisorSpec.Update for the instances of this child.
	Update *UpdatePolicy `json:"update,omitempty"`
	// EachNode runs one instance of a worker on each node that fits. It has the name of the node
	// and never moves; when the node leaves, it leaves too.
	EachNode bool `json:"each_node,omitempty"`
	// Pool is like Replicas, but the number of instances can be changed while they run.
	Pool *Pool `json:"pool,omitempty"`
	// Job makes a worker run by a schedule.
	Job *Job `json:"schedule,omitempty" level:"1"`

	// Exits are exit rules: what follows from certain exits of a worker. If nil, the restart type
	// decides on all of them.
	Exits *ExitRules `json:"exits,omitempty"`

	Placement  Placement       `json:"placement"`
	Program    *Program        `json:"program,omitempty"`
	Supervisor *SupervisorSpec `json:"supervisor,omitempty"`
	Children   []ChildSpec     `json:"children,omitempty"`
}

// SupervisorSpec is what makes a child a supervisor.
type SupervisorSpec struct {
	Strategy      Strategy      `json:"strategy"`
	RestartPolicy RestartPolicy `json:"restart_policy"`
	// Update is like Spec.Update. It applies to the workers below for which no nearer supervisor
	// has one.
	Update *UpdatePolicy `json:"update,omitempty"`
	// AutoShutdown ends the supervisor together with its significant children.
	AutoShutdown AutoShutdown `json:"auto_shutdown,omitempty"`
}

// Spread says which of the nodes that fit placement prefers.
type Spread string

const (
	// SpreadOut prefers the node with the fewest children (the default).
	SpreadOut Spread = "spread"
	// Pack prefers the fullest node that still fits.
	Pack Spread = "pack"
)

// Placement is what a child needs of its node. Package placement reads it; package supervisor
// only passes it on.
type Placement struct {
	// Needs are labels that the node must have, with exactly these values.
	Needs map[string]string `json:"needs,omitempty"`
	// CPU in thousandths of a core, Memory in bytes; 0 means no requirement.
	CPU    int64 `json:"cpu,omitempty"`
	Memory int64 `json:"memory,omitempty"`
	// ApartFrom are the absolute paths ("shop/web/api") of children that must run on other nodes.
	ApartFrom []string `json:"apart_from,omitempty"`
	// Nodes are the names of preferred nodes, best first. If none of them fits, others do.
	Nodes []string `json:"nodes,omitempty"`
	Mode  Spread   `json:"mode,omitempty"`
	// Instances says whether instances of this child may share a node.
	Instances Apartness `json:"instances,omitempty"`
}

// Validate returns the first error in the spec, with the path where it is. Package spec checks
// files too, and names line and column; this check protects against all other callers.
func (s Spec) Validate() error {
	if err := validID(s.Name); err != nil {
		return unfit("spec.name", message.Of(err))
	}
	if err := validSupervisor(s.Name, s.Strategy, s.RestartPolicy, s.Update); err != nil {
		return err
	}
	if err := validAfter(s.Name, s.After); err != nil {
		return err
	}
	total := 0
	if err := validChildren(s.Name, s.RestartPolicy, s.Children, 1, &total); err != nil {
		return err
	}
	return validSignificance(s.Name, s.AutoShutdown, s.Children)
}

func validChildren(parent string, p RestartPolicy, children []ChildSpec, depth int, total *int) error {
	if len(children) > 0 && depth > MaxDepth {
		return unfit("spec.depth", text(parent), num(MaxDepth))
	}
	seen := make(map[string]bool, len(children))
	for i := range children {
		c := &children[i]
		if err := validID(c.ID); err != nil {
			return unfit("spec.child", text(parent), message.Of(err))
		}
		path := parent + "/" + c.ID
		if seen[c.ID] = true; len(seen) <= i {
			return unfit("spec.id.twice", text(path), outside(c.ID))
		}
		if err := validChild(path, c); err != nil {
			return err
		}
		if *total += 1 + c.most(0); *total > MaxChildren {
			return unfit("spec.children", text(path), num(MaxChildren))
		}
		if c.Many() && depth+1 > MaxDepth {
			return unfit("spec.depth.instances", text(path), num(MaxDepth))
		}
		budget := p
		if c.Pool != nil {
			budget = c.Pool.RestartPolicy
		}
		if budget.Shared() && c.MaxRestarts != nil {
			return unfit("spec.max_restarts.shared", text(path), text(parent))
		}
		if c.Supervisor == nil {
			continue
		}
		if err := validChildren(path, c.Supervisor.RestartPolicy, c.Children, depth+1, total); err != nil {
			return err
		}
	}
	return nil
}

// ValidID reports whether a child may have this id.
func ValidID(id string) bool { return validID(id) == nil }

func validChild(path string, c *ChildSpec) error {
	switch {
	case c.RestartType != Permanent && c.RestartType != Transient && c.RestartType != Temporary:
		return unfit("spec.restart_type", text(path), outside(c.RestartType))
	case c.MaxRestarts != nil && (*c.MaxRestarts < 0 || *c.MaxRestarts > MaxRestarts):
		return unfit("spec.max_restarts", text(path), num(MaxRestarts))
	case c.MoveAfter < 0:
		return unfit("spec.move_after", text(path))
	case c.Supervisor != nil && c.Program != nil:
		return unfit("spec.kind.both", text(path))
	case c.Supervisor == nil && c.Program == nil:
		return unfit("spec.kind.none", text(path))
	case c.Supervisor == nil && len(c.Children) > 0:
		return unfit("spec.kind.children", text(path))
	case c.Supervisor != nil && c.Exits != nil:
		return unfit("spec.exits.worker", text(path))
	}
	if err := c.Exits.valid(); err != nil {
		return unfit("spec.exits", text(path), message.Of(err))
	}
	if err := validJob(path, c); err != nil {
		return err
	}
	if err := validPorts(path, c); err != nil {
		return err
	}
	if err := validExhausted(path, c); err != nil {
		return err
	}
	if c.Supervisor != nil {
		if err := validSupervisor(path, c.Supervisor.Strategy, c.Supervisor.RestartPolicy, c.Supervisor.Update); err != nil {
			return err
		}
	} else if err := validProgram(path, c.Program); err != nil {
		return err
	}
	return validMany(path, c)
}

func validSupervisor(path string, s Strategy, p RestartPolicy, u *UpdatePolicy) error {
	switch {
	case s != OneForOne && s != OneForAll && s != RestForOne:
		return unfit("spec.strategy", text(path), outside(s))
	case p.MaxRestarts < 0 || p.MaxRestarts > MaxRestarts:
		return unfit("spec.max_restarts", text(path), num(MaxRestarts))
	case p.MaxSeconds <= 0:
		return unfit("spec.max_seconds", text(path))
	case p.Backoff.Kind != "" && p.Backoff.Kind != Fixed && p.Backoff.Kind != Exponential:
		return unfit("spec.backoff", text(path), outside(p.Backoff.Kind))
	case p.Scope != "" && p.Scope != ScopeChild && p.Scope != ScopeSupervisor:
		return unfit("spec.scope", text(path), outside(p.Scope))
	case p.Backoff.Base < 0 || p.Backoff.Max < 0:
		return unfit("spec.backoff.negative", text(path))
	}
	return validUpdate(path, u)
}

// validID accepts ids that are safe in a path, in the name of a folder and in a URL.
func validID(id string) error {
	if id == "" || len(id) > 64 || id == "." || id == ".." {
		return unfit("spec.id", outside(id))
	}
	for _, r := range id {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '-', r == '_', r == '.':
		default:
			return unfit("spec.id.letter", outside(id), text(strconv.QuoteRune(r)))
		}
	}
	return nil
}
