package simulate

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// Limits of Run.
const (
	MaxNodes = 100
	MaxFor   = 24 * time.Hour
	// MaxEvents limits the decisions and faults in a report. A tree that fails and starts again
	// for hours would have more.
	MaxEvents = 100_000
)

// Config describes a simulation.
type Config struct {
	// Trees are applied at the start, in this order.
	Trees  []tree.Spec
	Nodes  int
	Faults []spec.Fault // in the order of their times
	// Files are the trees that faults apply, by the name in spec.Fault.Apply.
	Files   map[string]tree.Spec
	Profile string // which timeouts apply: patient, lan, cloud, fast or wan; empty is patient
	// Typical uses the delays of a quiet network instead of the worst ones.
	Typical bool
	For     time.Duration
	// Labels of the nodes, by name. All nodes have enough CPU and memory.
	Labels map[string]map[string]string
	// Start is the date and time at which the simulation begins. JobTime is how long the program of a
	// job takes. Zero means DefaultStart and DefaultJobTime.
	Start   time.Time
	JobTime time.Duration
}

// Validate reports the first wrong setting.
func (c Config) Validate() error {
	_, err := gossip.ParseProfile(c.Profile)
	switch {
	case err != nil:
		return err
	case c.Nodes < 1 || c.Nodes > MaxNodes:
		return fmt.Errorf("cannot simulate %d nodes: 1 to %d", c.Nodes, MaxNodes)
	case c.For <= 0 || c.For > MaxFor:
		return fmt.Errorf("cannot simulate %v: more than 0 and at most %v", c.For, MaxFor)
	case c.JobTime < 0 || c.JobTime > MaxFor:
		return fmt.Errorf("cannot simulate jobs that take %v: more than 0 and at most %v", c.JobTime, MaxFor)
	case len(c.Workers()) == 0:
		return errors.New("cannot simulate a tree without a worker")
	}
	for i, t := range c.Trees {
		if slices.ContainsFunc(c.Trees[:i], func(o tree.Spec) bool { return o.Name == t.Name }) {
			return fmt.Errorf("cannot simulate two trees with the name %s; to simulate a new version of one, apply it in the plan: {at: 1m, apply: FILE}", t.Name)
		}
	}
	for _, f := range c.Faults {
		if f.At >= c.For {
			return fmt.Errorf("cannot simulate the fault %s: it comes after the end, %v; simulate for longer", f, c.For)
		}
		if _, ok := c.Files[f.Apply]; f.Apply != "" && !ok {
			return fmt.Errorf("cannot simulate %s: the file was not given", f)
		}
	}
	return nil
}

// NodeNames returns the names of the simulated nodes: n1, n2, …
func NodeNames(nodes int) []string {
	names := make([]string, nodes)
	for i := range names {
		names[i] = fmt.Sprintf("n%d", i+1)
	}
	return names
}

// Workers returns the paths of all workers at the start, in start order.
func (c Config) Workers() (paths []string) {
	for _, t := range c.Trees {
		paths = append(paths, c.WorkersOf(t)...)
	}
	return paths
}

// WorkersOf returns the paths of the workers that a tree has on the nodes of c.
func (c Config) WorkersOf(spec tree.Spec) (paths []string) {
	var on []tree.Member
	for _, name := range NodeNames(c.Nodes) {
		on = append(on, tree.Member{ID: name, Name: name, Labels: c.Labels[name], Here: true})
	}
	for _, m := range listWorkers(&spec, tree.Shape{Members: on, Names: exampleNames(&spec, c.Nodes)}) {
		paths = append(paths, m.path)
	}
	return paths
}

// Assumed holds the times from the profile that a simulation uses.
type Assumed struct {
	Profile  string        `json:"profile"`
	Delays   string        `json:"delays"` // worst or typical
	Voters   int           `json:"voters"`
	Entry    time.Duration `json:"entry"`
	Suspect  time.Duration `json:"suspect,omitempty"` // 0 if the profile has no suspicion
	Silence  time.Duration `json:"silence"`
	Detect   time.Duration `json:"detect"`
	Election time.Duration `json:"election"`
	Soft     time.Duration `json:"soft"`
	Lease    time.Duration `json:"lease"`
}

func (c Config) assumedTimes() Assumed {
	p, _ := gossip.ParseProfile(c.Profile) // Validate has checked the profile
	t, d := decide.TimesOf(p), decide.DelaysOf(p, c.Typical)
	a := Assumed{
		Profile: string(p), Delays: "worst", Voters: decide.VotersOf(c.Nodes), Entry: d.Trip, Suspect: t.Suspect, Silence: t.Silence,
		Detect: d.Detect, Election: d.Election.Round(time.Millisecond), Soft: t.Soft, Lease: t.W(),
	}
	if c.Typical {
		a.Delays = "typical"
	}
	return a
}
