package nemesis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// faultKind is a Nemesis that is defined by one function.
type faultKind struct {
	name, line string
	needs      lab.Caps
	target     Target // the default target
	uses       resourceSet
	inject     func(ctx context.Context, s *injection) error
	// severe faults break the quorum or stop the whole cluster, so mixed leaves them out.
	severe bool
	load   LoadOptions
}

// Name implements Nemesis.
func (k faultKind) Name() string { return k.name }

// Line implements Nemesis.
func (k faultKind) Line() string { return k.line }

// Needs implements Nemesis.
func (k faultKind) Needs() lab.Caps { return k.needs }

// Inject implements Nemesis.
func (k faultKind) Inject(ctx context.Context, l lab.Lab, rng *rand.Rand, target Target) (Fault, error) {
	if !l.Can().Has(k.needs) {
		return nil, &lab.Unable{Why: fmt.Sprintf("%s needs %v; the lab can %v", k.name, k.needs, l.Can())}
	}
	if target == Any {
		target = k.target
	}
	s := &injection{lab: l, rng: rng, target: target, load: k.load, evidence: Evidence{}, record: Record{Nemesis: k.name}}
	if err := s.chooseNodes(ctx); err != nil {
		return nil, err
	}
	s.record.Start = time.Now()
	if err := k.inject(ctx, s); err != nil {
		s.failed = true
		return nil, errors.Join(fmt.Errorf("cannot do %s: %w", k.name, err), s.Heal(context.WithoutCancel(ctx)))
	}
	return s, nil
}

// injection is one fault while it is being injected. Afterwards it serves as the Fault.
type injection struct {
	lab    lab.Lab
	rng    *rand.Rand
	target Target
	load   LoadOptions
	all    []lab.Node // all nodes that have not left
	nodes  []lab.Node // the nodes that the fault affects
	leader lab.Node   // nil if nobody leads

	loop backgroundLoop

	mu         sync.Mutex
	record     Record
	evidence   Evidence
	collectors []func(Evidence) // update the evidence when it is read
	healSteps  []func(context.Context) error
	healed     bool
	failed     bool // the injection failed, and healing undoes the part that was done
}

// chooseNodes sets s.nodes according to the target.
func (s *injection) chooseNodes(ctx context.Context) error {
	for _, n := range s.lab.Nodes() {
		if !n.Left() {
			s.all = append(s.all, n)
		}
	}
	leader, err := lab.Leader(ctx, s.lab)
	if err == nil {
		s.leader = leader
	}
	n := len(s.all)
	shuffled := slices.Clone(s.all)
	s.rng.Shuffle(n, func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	switch s.target {
	case Leader:
		if s.leader == nil {
			return fmt.Errorf("cannot strike the leader: %w", err)
		}
		s.nodes = []lab.Node{s.leader}
	case Server:
		_, node, err := lab.Server(ctx, s.lab)
		if err != nil {
			return fmt.Errorf("cannot strike the server: %w", err)
		}
		s.nodes = []lab.Node{node}
	case Follower:
		shuffled = slices.DeleteFunc(shuffled, func(n lab.Node) bool { return s.leader != nil && n.Name() == s.leader.Name() })
		s.nodes = shuffled[:min(1, len(shuffled))]
	case Minority:
		s.nodes = shuffled[:1+s.rng.IntN(max(1, (n-1)/2))]
	case Majority:
		s.nodes = shuffled[:n/2+1]
	case All:
		s.nodes = slices.Clone(s.all)
	case One:
		s.nodes = shuffled[:1]
	default:
		return fmt.Errorf("cannot strike %q: there is no such target", s.target)
	}
	if len(s.nodes) == 0 {
		return errors.New("cannot strike: there is no node for it")
	}
	slices.SortFunc(s.nodes, func(a, b lab.Node) int { return strings.Compare(a.Name(), b.Name()) })
	return nil
}

// setDescription records the description of the fault and the affected nodes. It sets Traits.Quorum if
// the other nodes are no majority.
func (s *injection) setDescription(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.record.What = fmt.Sprintf(format, args...)
	s.record.Nodes = namesOf(s.nodes)
	s.record.Traits.Quorum = s.record.Traits.Quorum || len(s.nodes) > (len(s.all)-1)/2
}

func (s *injection) updateTraits(f func(*Traits)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.record.Traits)
}

// beginEffect records an effect on nodes that lasts until the returned function is called.
func (s *injection) beginEffect(kind history.EffectKind, nodes []lab.Node) (over func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := len(s.record.Effects)
	s.record.Effects = append(s.record.Effects, Effect{Kind: kind, Nodes: namesOf(nodes), From: time.Now()})
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.record.Effects[i].To = time.Now()
	}
}

// addEvidence adds n to the evidence counter what.
func (s *injection) addEvidence(what string, n uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.evidence[what] += n
}

// addEvidenceCollector registers f to update the evidence whenever it is read, and for the last time in
// Heal.
func (s *injection) addEvidenceCollector(f func(Evidence)) { s.collectors = append(s.collectors, f) }

// onHeal adds a step to Heal. The steps run in reverse order.
func (s *injection) onHeal(f func(context.Context) error) { s.healSteps = append(s.healSteps, f) }

// restartNodesOnHeal makes Heal start the affected nodes that are down by then. If the injection fails,
// Heal skips the nodes that were already down, because they belong to another fault that may still be
// active.
func (s *injection) restartNodesOnHeal() {
	down := make(map[string]bool)
	for _, n := range s.nodes {
		_, err := n.Keeper()
		down[n.Name()] = err != nil
	}
	s.onHeal(func(ctx context.Context) error {
		var errs []error
		for _, n := range s.nodes {
			if s.failed && down[n.Name()] {
				continue
			}
			if _, err := n.Keeper(); err != nil && !n.Left() {
				errs = append(errs, n.Start(ctx))
			}
		}
		return errors.Join(errs...)
	})
}

// Record implements Fault.
func (s *injection) Record() Record {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.record
	r.Effects, r.Exits = slices.Clone(r.Effects), slices.Clone(r.Exits)
	return r
}

// Heal implements Fault. A later call retries the steps that failed.
func (s *injection) Heal(ctx context.Context) error {
	if s.healed {
		return nil
	}
	errs := []error{s.loop.stop()}
	s.collectEvidence()
	for i := len(s.healSteps) - 1; i >= 0; i-- {
		if err := s.healSteps[i](ctx); err != nil {
			errs = append(errs, err)
		} else {
			s.healSteps = slices.Delete(s.healSteps, i, i+1)
		}
	}
	err := errors.Join(errs...)
	s.healed = err == nil
	s.mu.Lock()
	s.record.End = time.Now()
	s.mu.Unlock()
	return err
}

func (s *injection) collectEvidence() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.collectors {
		f(s.evidence)
	}
}

// Evidence implements Fault.
func (s *injection) Evidence() Evidence {
	if !s.healed {
		s.collectEvidence()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.evidence)
}

// backgroundLoop repeats a step in a goroutine until it is stopped.
type backgroundLoop struct {
	quit chan struct{}
	done chan error
}

// start calls step repeatedly until it returns false or an error. The channel quit is closed by stop.
func (l *backgroundLoop) start(step func(quit <-chan struct{}) (more bool, err error)) {
	quit, done := make(chan struct{}), make(chan error, 1)
	l.quit, l.done = quit, done
	go func() {
		for {
			more, err := step(quit)
			if err != nil || !more {
				done <- err
				return
			}
		}
	}()
}

func (l *backgroundLoop) stop() error {
	if l.quit == nil {
		return nil
	}
	close(l.quit)
	l.quit = nil
	return <-l.done
}

// sleepOrQuit sleeps for d, and reports whether quit was closed first.
func sleepOrQuit(quit <-chan struct{}, d time.Duration) (over bool) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return false
	case <-quit:
		return true
	}
}

func namesOf(nodes []lab.Node) []string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Name()
	}
	return names
}

// formatNodeNames returns "n1", "n1 and n2" or "n1, n2 and n3".
func formatNodeNames(nodes []lab.Node) string { return textutil.AndList(namesOf(nodes)) }

func (s *injection) randomDuration(low, high time.Duration) time.Duration {
	return low + time.Duration(s.rng.Int64N(int64(high-low)+1))
}
