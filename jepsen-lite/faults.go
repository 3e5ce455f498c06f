package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/faults"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/nemesis"
	"github.com/selfware/selfware/jepsen-lite/workload"
)

// faultTiming holds the minimum duration of a fault, and the minimum pause after it. Up to half of each
// is added at random. A fault must outlast a lease.
type faultTiming struct{ hold, rest time.Duration }

// minRunLength returns the time in which the given number of kinds of faults are all certainly injected.
func (r faultTiming) minRunLength(kinds int) time.Duration {
	return (time.Duration(kinds)*(r.hold+r.rest)*3/2 - r.rest).Truncate(time.Second)
}

func faultTimingForProfile(profile string) faultTiming {
	switch profile {
	case "fast":
		return faultTiming{3500 * time.Millisecond, 2500 * time.Millisecond}
	case "cloud", "patient":
		return faultTiming{28 * time.Second, 5 * time.Second}
	case "wan":
		return faultTiming{45 * time.Second, 30 * time.Second}
	}
	return faultTiming{8 * time.Second, 5 * time.Second}
}

// faultTiming returns the timing of the profile, with the duration of --hold if that is set.
func (o options) faultTiming() faultTiming {
	r := faultTimingForProfile(o.profile)
	r.hold = cmp.Or(o.hold, r.hold)
	return r
}

// healTimeout limits the healing of a fault.
const healTimeout = 30 * time.Second

// injectFaults injects one fault after another until the time is over. Every nemesis is used once before
// any is repeated, even if that takes longer. With --repeat, the number of faults counts, not the time.
func (t *tester) injectFaults(ctx context.Context) error {
	if err := sleepOrCancel(ctx, warmUpTime); err != nil {
		return err
	}
	if err := t.recordTermBeforeLoads(ctx); err != nil {
		return err
	}
	rng := rand.New(rand.NewPCG(t.seed, 0xfa0175))
	end := time.Now().Add(t.length)
	t.run.Faults = history.Now()
	r := t.faultTiming()
	turns := max(1, t.repeat) * len(t.nemeses)
	var bag []nemesisChoice
	for turn := 0; turn < turns || t.repeat == 0 && time.Now().Before(end); turn++ {
		if len(bag) == 0 {
			bag = slices.Clone(t.nemeses)
			rng.Shuffle(len(bag), func(i, j int) { bag[i], bag[j] = bag[j], bag[i] })
		}
		hold := t.hold
		if hold == 0 {
			hold = r.hold + time.Duration(rng.Int64N(int64(r.hold/2)))
		}
		if len(bag) > 0 {
			if err := t.injectAndHeal(ctx, bag[0], rng, hold); err != nil {
				return err
			}
			bag = bag[1:]
		}
		if err := t.addOrRemoveNode(ctx, rng); err != nil {
			return err
		}
		rest := r.rest + time.Duration(rng.Int64N(int64(r.rest/2)))
		if t.repeat == 0 {
			rest = min(rest, time.Until(end))
		}
		if err := sleepOrCancel(ctx, rest); err != nil {
			return err
		}
	}
	return nil
}

// injectAndHeal injects one fault, waits for hold, heals the fault and records it. It skips a fault that
// is impossible right now, for example because there is no leader. A fault that is never possible in
// this lab is an error. For a load that fails, see recordFailedLoad.
func (t *tester) injectAndHeal(ctx context.Context, s nemesisChoice, rng *rand.Rand, hold time.Duration) error {
	load := nemesis.LoadOptions{Program: witnessName, Percent: t.loadPercent, Hold: hold}
	n := nemesis.WithLoadOptions(s.choices[rng.IntN(len(s.choices))], load)
	fault, err := n.Inject(ctx, t.lab, rng, s.target)
	var unable *lab.Unable
	switch {
	case errors.As(err, &unable):
		return fmt.Errorf("cannot do %s: %w", n.Name(), err)
	case err != nil && isLoad(s):
		return t.recordFailedLoad(ctx, n.Name(), err)
	case err != nil:
		t.logf("cannot do %s now: %v", n.Name(), err)
		return nil
	}
	t.logf("%s: %s", n.Name(), fault.Record().What)
	held := sleepOrCancel(ctx, hold)
	heal, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
	defer cancel()
	err = fault.Heal(heal)
	for _, p := range nemesis.Parts(fault, len(t.memberNodes())) {
		t.recordFault(toHistoryFault(p, fault.Record().Nemesis))
	}
	if err != nil && isLoad(s) {
		return t.recordFailedLoad(ctx, n.Name(), err)
	}
	if err != nil {
		return fmt.Errorf("cannot heal %s: %w", n.Name(), err)
	}
	return held
}

// minCutToCheck is how long nodes must be cut off for some client to have certainly sent them a request.
const minCutToCheck = 2 * time.Second

// recordFault records a fault, and enables the checkers that its effects need.
func (t *tester) recordFault(f history.Fault) {
	t.faults.Put(f)
	if len(f.Exits) > 0 {
		t.run.Checkers = removeDuplicates(append(t.run.Checkers, "outsiders"))
	}
	// In these workloads, clients and operators stop and move children at any time.
	isDisturbed := slices.Contains(t.run.Checkers, "stopped") || slices.Contains(t.run.Checkers, "volumes")
	if f.Nemesis == faults.StopAll && !isDisturbed {
		t.run.Checkers = removeDuplicates(append(t.run.Checkers, "returns"))
	}
	for _, e := range f.Effects {
		if e.Kind == history.CutOff && e.To.Sub(e.From) > minCutToCheck {
			t.run.Checkers = removeDuplicates(append(t.run.Checkers, "minority"))
		}
	}
}

// toHistoryFault converts one part of the fault named whole.
func toHistoryFault(p nemesis.Part, whole string) history.Fault {
	f := history.Fault{
		Nemesis: p.Nemesis, What: p.What, Nodes: p.Nodes, Start: history.At(p.Start), End: endTimeOrNow(p.End), Evidence: p.Evidence,
		Exits: p.Exits, Benign: p.Traits.Benign, Clock: p.Traits.Clock, Quorum: p.Traits.Quorum, Down: p.Traits.Down, Planned: p.Traits.Planned,
		Load: p.Traits.Load, NotStarted: p.NotStarted, Returns: p.Returns,
	}
	if whole != p.Nemesis {
		f.With = whole
	}
	for _, e := range p.Effects {
		f.Effects = append(f.Effects, history.Effect{Kind: e.Kind, Nodes: e.Nodes, From: history.At(e.From), To: endTimeOrNow(e.To), Index: e.Index})
	}
	return f
}

// endTimeOrNow converts t, or returns the current time if t is zero.
func endTimeOrNow(t time.Time) history.Time {
	if t.IsZero() {
		return history.Now()
	}
	return history.At(t)
}

// memberNodes returns the nodes that have not left.
func (t *tester) memberNodes() []lab.Node {
	return lab.Here(t.lab)
}

// addOrRemoveNode waits until all nodes are alive. Then it removes a random node if the cluster has
// grown, and otherwise adds one. It does nothing unless the workload has Churn.
func (t *tester) addOrRemoveNode(ctx context.Context, rng *rand.Rand) error {
	if !t.work.Churn {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	here := t.memberNodes()
	if err := t.waitForAliveNodes(ctx, len(here)); err != nil {
		return err
	}
	f := history.Fault{Nemesis: workload.Churn, Start: history.Now()}
	if len(here) > t.initialNodes {
		n := here[rng.IntN(len(here))]
		if err := t.lab.Leave(ctx, n); err != nil {
			return err
		}
		f.Nodes, f.What, f.Evidence = []string{n.Name()}, n.Name()+" has left", map[string]uint64{"nodes left": 1}
	} else {
		n, err := t.lab.Join(ctx)
		if err != nil {
			return err
		}
		f.Nodes, f.What, f.Evidence = []string{n.Name()}, n.Name()+" has joined", map[string]uint64{"nodes joined": 1}
	}
	t.logf("%s", f.What)
	f.End = history.Now()
	t.faults.Put(f)
	return nil
}

// waitForAliveNodes waits until exactly n nodes are alive.
func (t *tester) waitForAliveNodes(ctx context.Context, n int) error {
	for {
		alive := 0
		s, err := lab.Status(ctx, t.lab)
		for _, node := range s.Nodes {
			if node.Status == apitype.NodeAlive {
				alive++
			}
		}
		if alive == n {
			return nil
		}
		if sleepOrCancel(ctx, 200*time.Millisecond) != nil {
			return fmt.Errorf("%d of %d nodes are alive (%v)", alive, n, err)
		}
	}
}
