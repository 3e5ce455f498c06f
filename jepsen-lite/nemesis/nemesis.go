package nemesis

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// Target selects the nodes that a fault affects.
type Target string

// Targets. With the zero value, the nemesis uses its default target.
const (
	Any      Target = ""
	One      Target = "one"    // any single node
	Leader   Target = "leader" // the node that leads now
	Follower Target = "follower"
	Minority Target = "minority" // less than half
	Majority Target = "majority" // just more than half
	All      Target = "all"
	Server   Target = "server" // the node of the child behind the port
)

// Nemesis is a kind of fault.
type Nemesis interface {
	// Name is as on the command line: "partition-halves".
	Name() string
	// Line says in one line what it does.
	Line() string
	// Needs returns the capabilities that the lab must have.
	Needs() lab.Caps
	// Inject injects the fault once. After an error, no part of the fault is active. The error is a
	// *lab.Unable if the fault is never possible in this lab.
	Inject(ctx context.Context, l lab.Lab, rng *rand.Rand, target Target) (Fault, error)
}

// Fault is one injected fault. It is active from Inject until Heal.
type Fault interface {
	// Record is what to write to the history. Its End is zero until Heal.
	Record() Record
	// Heal ends the fault. A second call does nothing. After a kill it starts the killed nodes, but does
	// not wait for them to rejoin the cluster.
	Heal(ctx context.Context) error
	// Evidence returns the evidence of the fault so far. It is complete only after Heal.
	Evidence() Evidence
}

// Record says what was done to which nodes, and when. Times are from the tester's clock.
type Record struct {
	Nemesis string    `json:"nemesis"`
	What    string    `json:"what"` // "n1 and n2 cut off from n3, n4 and n5"
	Nodes   []string  `json:"nodes"`
	Start   time.Time `json:"start"`           // before the first effect
	End     time.Time `json:"end,omitzero"`    // after the last one
	Traits  Traits    `json:"traits,omitzero"` // what checkers must know of it
	// Effects are the conditions that were observed. Each has its own times, which may differ from the
	// fault's. To is zero while an effect lasts.
	Effects []Effect `json:"effects,omitempty"`
	// Exits record how nodes exited that must not run.
	Exits []history.Exit `json:"exits,omitempty"`
	// Returns is explained at history.Fault.
	Returns map[string][2]string `json:"returns,omitempty"`
	// NotStarted is the number of children of a load that never began their work.
	NotStarted int `json:"not_started,omitempty"`
}

// Effect is a condition that certainly held for some nodes between From and To.
type Effect struct {
	Kind     history.EffectKind `json:"kind"`
	Nodes    []string           `json:"nodes"`
	From, To time.Time
	Index    uint64 // for a recovery, the last entry of the log
}

// Traits are the properties of a fault that checkers depend on.
type Traits struct {
	// Benign means that no child may move because of the fault (P16).
	Benign bool `json:"benign,omitempty"`
	// Clock means that a clock's rate or monotonic time was outside what leases assume.
	Clock bool `json:"clock,omitempty"`
	// Quorum means that a majority was down or disconnected, so commands may correctly find no leader.
	Quorum bool `json:"quorum,omitempty"`
	// Down means that processes of nodes were terminated, and so were the children on them.
	Down bool `json:"down,omitempty"`
	// Planned means that an operator asked for it, so no new connection may fail (P18).
	Planned bool `json:"planned,omitempty"`
	// Load means that children of the cluster made the machine busy, which excuses nothing (P26).
	Load bool `json:"load,omitempty"`
}

// Evidence counts the observed effects of a fault by kind, such as "packets cut" or "nodes killed".
type Evidence map[string]uint64

// Real reports whether there is any evidence that the fault took effect.
func (e Evidence) Real() bool {
	for _, n := range e {
		if n > 0 {
			return true
		}
	}
	return false
}
