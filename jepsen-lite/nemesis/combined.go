package nemesis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

// resourceSet is what a nemesis controls while its fault is active. Two faults that share a resource
// would undo each other's work when they heal.
type resourceSet uint8

const (
	usesLinks           resourceSet = 1 << iota // the switch's rules
	usesProcessLifetime                         // whether processes of nodes exist
	usesProcessState                            // whether processes of nodes are stopped
	usesDisk
	usesClock
)

var resourceDescriptions = []string{"set the rules of links", "end and start processes of nodes", "stop processes of nodes or need them running", "work on disks", "set clocks"}

// String names what two faults have in common.
func (u resourceSet) String() string {
	var names []string
	for i, name := range resourceDescriptions {
		if u&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// Together returns a nemesis that injects all faults at once, each with its target. It returns an error
// if some of them cannot be combined.
func Together(all []Nemesis, targets []Target) (Nemesis, error) {
	var t combinedNemesis
	for i, n := range all {
		k, ok := n.(faultKind)
		if !ok || k.uses == 0 {
			return nil, fmt.Errorf("cannot do %s with another at once", n.Name())
		}
		for _, other := range t.kinds {
			if both := k.uses & other.uses; both != 0 {
				return nil, fmt.Errorf("cannot do %s and %s at once: both %v", other.name, k.name, both)
			}
			if why := whyIncompatible(other.name, k.name); why != "" {
				return nil, fmt.Errorf("cannot do %s and %s at once: %s", other.name, k.name, why)
			}
		}
		t.kinds, t.targets = append(t.kinds, k), append(t.targets, targets[i])
	}
	return t, nil
}

// whyIncompatible returns why two faults that share no resource must still not overlap, or "" if they
// may. The guarantees do not cover such a combination.
func whyIncompatible(nameA, nameB string) string {
	if nameA != "pause-keeper" {
		nameA, nameB = nameB, nameA
	}
	killsOnlyAgent := []string{"kill-agent", "kill-leader-agent", "disk-full"}
	if nameA == "pause-keeper" && slices.Contains(killsOnlyAgent, nameB) {
		return "with the agent dead and the keeper stopped nobody is left who could end a child (the limit of P13)"
	}
	return ""
}

// combinedNemesis injects each of its kinds once, in quick succession, so that they overlap.
type combinedNemesis struct {
	kinds   []faultKind
	targets []Target
}

// Name implements Nemesis.
func (t combinedNemesis) Name() string {
	names := make([]string, len(t.kinds))
	for i, k := range t.kinds {
		names[i] = k.name
	}
	return strings.Join(names, "+")
}

// Line implements Nemesis.
func (t combinedNemesis) Line() string { return "faults that overlap" }

// Needs implements Nemesis.
func (t combinedNemesis) Needs() (needs lab.Caps) {
	for _, k := range t.kinds {
		needs |= k.needs
	}
	return needs
}

const (
	// maxStagger is the longest time between two overlapping faults. It is shorter than any lease, or
	// the cluster would already have dealt with the first fault.
	maxStagger = time.Second
	// maxInjectAttempts is how often a part is tried, since it may choose a node that the previous part
	// brought down.
	maxInjectAttempts = 4
)

// Inject implements Nemesis. It injects all faults or none.
func (t combinedNemesis) Inject(ctx context.Context, l lab.Lab, rng *rand.Rand, _ Target) (Fault, error) {
	s := combinedFault{name: t.Name()}
	for i, k := range t.kinds {
		f, err := k.Inject(ctx, l, rng, t.targets[i])
		for n := 1; err != nil && n < maxInjectAttempts && ctx.Err() == nil; n++ {
			f, err = k.Inject(ctx, l, rng, t.targets[i])
		}
		if err != nil {
			return nil, errors.Join(err, s.Heal(context.WithoutCancel(ctx)))
		}
		s.parts = append(s.parts, f)
		if i < len(t.kinds)-1 {
			sleepOrQuit(ctx.Done(), time.Duration(rng.Int64N(int64(maxStagger))))
		}
	}
	s.shuffleHealOrder(rng)
	return s, nil
}

// combinedFault is a Fault that consists of several faults.
type combinedFault struct {
	name  string
	parts []Fault
	order []int // the order in which the parts heal
}

// shuffleHealOrder randomizes which part heals first, because each order may expose different bugs.
func (s *combinedFault) shuffleHealOrder(rng *rand.Rand) { s.order = rng.Perm(len(s.parts)) }

// Record implements Fault. It summarizes the parts; Parts returns their details.
func (s combinedFault) Record() Record {
	sum := Record{Nemesis: s.name}
	var what []string
	for i, f := range s.parts {
		r := f.Record()
		what = append(what, r.Nemesis+" ("+r.What+")")
		sum.Nodes = append(sum.Nodes, r.Nodes...)
		if i == 0 || r.Start.Before(sum.Start) {
			sum.Start = r.Start
		}
		if r.End.After(sum.End) {
			sum.End = r.End
		}
	}
	sum.What = strings.Join(what, "; ")
	return sum
}

// Heal implements Fault.
func (s combinedFault) Heal(ctx context.Context) error {
	var errs []error
	for i := range s.parts {
		if s.order != nil {
			i = s.order[i]
		}
		errs = append(errs, s.parts[i].Heal(ctx))
	}
	return errors.Join(errs...)
}

// Evidence implements Fault. If a part has no evidence, the result only names that part, and is not
// Real.
func (s combinedFault) Evidence() Evidence {
	sum := Evidence{}
	for _, f := range s.parts {
		e := f.Evidence()
		if !e.Real() {
			return Evidence{"no trace of " + f.Record().Nemesis: 0}
		}
		maps.Copy(sum, e)
	}
	return sum
}

// Part is one of the faults that were done at once.
type Part struct {
	Record
	Evidence Evidence
}

// Parts splits a fault into its parts. A single fault is one part. No part of a combination is benign,
// and a combination may break the quorum even if none of its parts does.
func Parts(f Fault, nodes int) []Part {
	s, ok := f.(combinedFault)
	if !ok || len(s.parts) == 1 {
		if ok {
			f = s.parts[0]
		}
		return []Part{{f.Record(), f.Evidence()}}
	}
	var all []Part
	struck, quorum := make(map[string]bool), false
	for _, f := range s.parts {
		p := Part{f.Record(), f.Evidence()}
		for _, n := range p.Nodes {
			struck[n] = true
		}
		quorum = quorum || p.Traits.Quorum
		all = append(all, p)
	}
	for i := range all {
		all[i].Traits.Benign = false
		all[i].Traits.Quorum = quorum || len(struck) > (nodes-1)/2
	}
	return all
}
