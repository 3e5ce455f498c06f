package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

var partitionFaults = []faultKind{
	{name: "partition-halves", line: "the cluster cut into two halves", needs: lab.CanCut, target: All, uses: usesLinks, inject: partitionHalves},
	{name: "partition-one", line: "one node cut off from all others", needs: lab.CanCut, target: One, uses: usesLinks, inject: isolateNodes},
	{name: "partition-leader", line: "the node that leads cut off from all others", needs: lab.CanCut, target: Leader, uses: usesLinks, inject: isolateNodes},
	{name: "partition-majority", line: "the leader in the minority, a majority on the other side", needs: lab.CanCut, target: Leader, uses: usesLinks, inject: partitionLeaderIntoMinority},
	{name: "partition-ring", line: "every node sees a majority, and no two the same one (4 nodes or more)", needs: lab.CanCut, target: All, uses: usesLinks, inject: partitionRing},
	{name: "partition-bridge", line: "two halves that only one node sees both of", needs: lab.CanCut, target: All, uses: usesLinks, inject: partitionBridge},
	{name: "partition-one-way", line: "one node heard by nobody, or hearing nobody", needs: lab.CanCut, target: One, uses: usesLinks, inject: cutOneDirection},
	{name: "partition-leader-mute", line: "the node that leads hears all and is heard by nobody", needs: lab.CanCut, target: Leader, uses: usesLinks, inject: cutOutgoingLinks},
	{name: "partition-gossip", line: "one node cut off on the gossip port only", needs: lab.CanCut, target: One, uses: usesLinks, inject: cutGossipPort},
	{name: "partition-raft", line: "one node cut off on the cluster port only: raft and sessions", needs: lab.CanCut, target: One, uses: usesLinks, inject: cutClusterPort},
	{name: "partition-flapping", line: "random halves, cut for 0.2 to 5 s and healed as long", needs: lab.CanCut, target: All, uses: usesLinks, inject: flapPartitions},
	{name: "partition-shatter", line: "every node cut off from every other", needs: lab.CanCut, target: All, uses: usesLinks, inject: cutAllLinks, severe: true},
}

// link is a directed link between two nodes.
type link struct{ from, to string }

// linksBetween returns the links between two groups in both directions, each once.
func linksBetween(a, b []lab.Node) (links []link) {
	seen := make(map[link]bool)
	add := func(from, to string) {
		if w := (link{from, to}); from != to && !seen[w] {
			seen[w] = true
			links = append(links, w)
		}
	}
	for _, x := range a {
		for _, y := range b {
			add(x.Name(), y.Name())
			add(y.Name(), x.Name())
		}
	}
	return links
}

// nodesExcept returns all nodes of the cluster except those given.
func (s *injection) nodesExcept(nodes []lab.Node) []lab.Node {
	return slices.DeleteFunc(slices.Clone(s.all), func(n lab.Node) bool {
		return slices.ContainsFunc(nodes, func(m lab.Node) bool { return m.Name() == n.Name() })
	})
}

// applyRule sets a rule on links, and makes healing remove it from exactly those links.
func (s *injection) applyRule(links []link, ports lab.Ports, rule lab.Rule) error {
	net := s.lab.Network()
	s.onHeal(func(context.Context) error { return setRuleOnLinks(net, links, ports, lab.Rule{}) })
	return setRuleOnLinks(net, links, ports, rule)
}

func setRuleOnLinks(net lab.Network, links []link, ports lab.Ports, rule lab.Rule) error {
	var errs []error
	for _, w := range links {
		errs = append(errs, net.Set(w.from, w.to, ports, rule))
	}
	return errors.Join(errs...)
}

// trackTraffic makes the packets that the network disturbs on links from now on count as evidence.
func (s *injection) trackTraffic(links []link) error {
	before, err := sumTraffic(s.lab.Network(), links)
	if err != nil {
		return err
	}
	s.addEvidenceCollector(func(e Evidence) {
		now, err := sumTraffic(s.lab.Network(), links)
		if err != nil {
			return // the lab is closed; keep the last count
		}
		for what, n := range map[string]uint64{
			"packets cut": now.Cut - before.Cut, "packets lost": now.Lost - before.Lost, "packets delayed": now.Delayed - before.Delayed,
			"packets duplicated": now.Duplicated - before.Duplicated, "packets reordered": now.Reordered - before.Reordered,
		} {
			if n > 0 {
				e[what] = n
			}
		}
	})
	return nil
}

func sumTraffic(net lab.Network, links []link) (t lab.Traffic, err error) {
	for _, w := range links {
		more, err := net.Traffic(w.from, w.to)
		if err != nil {
			return t, err
		}
		t.Cut += more.Cut
		t.Lost += more.Lost
		t.Delayed += more.Delayed
		t.Duplicated += more.Duplicated
		t.Reordered += more.Reordered
	}
	return t, nil
}

// cutLinks cuts links until the fault is healed.
func (s *injection) cutLinks(links []link, ports lab.Ports) error {
	if len(links) == 0 {
		return errors.New("there are too few nodes to cut anything")
	}
	if err := errors.Join(s.trackTraffic(links), s.applyRule(links, ports, lab.Rule{Cut: true})); err != nil {
		return err
	}
	over := s.beginCutOffEffect(links, ports)
	s.onHeal(func(context.Context) error { over(); return nil }) // runs before the rules are removed
	return nil
}

// beginCutOffEffect records which nodes cannot reach a majority while links are cut. The returned
// function ends the effect.
func (s *injection) beginCutOffEffect(links []link, ports lab.Ports) (over func()) {
	if nodes := nodesWithoutMajority(s.all, links); len(nodes) > 0 && ports&lab.Cluster != 0 {
		return s.beginEffect(history.CutOff, nodes)
	}
	return func() {}
}

// nodesWithoutMajority returns the nodes that reach less than a majority of voters, even through other
// nodes. A link that works in one direction counts as connected, so that no node is wrongly reported as
// cut off.
func nodesWithoutMajority(all []lab.Node, links []link) (found []lab.Node) {
	cut := make(map[link]bool)
	for _, w := range links {
		cut[w] = true
	}
	linked := func(a, b string) bool { return a != b && !(cut[link{a, b}] && cut[link{b, a}]) }
	for _, n := range all {
		reached := map[string]bool{n.Name(): true}
		for grown := true; grown; {
			grown = false
			for _, m := range namesOf(all) {
				for from := range reached { // order-free: it ends with the same set
					if !reached[m] && linked(from, m) {
						reached[m], grown = true, true
					}
				}
			}
		}
		if len(reached) < lab.Voters(len(all))/2+1 {
			found = append(found, n)
		}
	}
	return found
}

// splitRandomly returns a random group of size nodes, and the remaining nodes.
func (s *injection) splitRandomly(size int) (a, b []lab.Node) {
	shuffled := slices.Clone(s.all)
	s.rng.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	return shuffled[:size], shuffled[size:]
}

func partitionHalves(_ context.Context, s *injection) error {
	a, b := s.splitRandomly(len(s.all) / 2)
	s.nodes = a
	s.setDescription("%s cut off from %s", formatNodeNames(a), formatNodeNames(b))
	return s.cutLinks(linksBetween(a, b), lab.AllPorts)
}

func isolateNodes(_ context.Context, s *injection) error {
	s.setDescription("%s cut off from all others", formatNodeNames(s.nodes))
	return s.cutLinks(linksBetween(s.nodes, s.nodesExcept(s.nodes)), lab.AllPorts)
}

func partitionLeaderIntoMinority(_ context.Context, s *injection) error {
	b := s.nodesExcept(s.nodes)
	s.rng.Shuffle(len(b), func(i, j int) { b[i], b[j] = b[j], b[i] })
	with := (len(s.all)-1)/2 - 1 // companions of the leader
	if with > 0 {
		s.nodes = append(s.nodes, b[:with]...)
		b = b[with:]
	}
	s.setDescription("%s with the leader cut off from the majority %s", formatNodeNames(s.nodes), formatNodeNames(b))
	return s.cutLinks(linksBetween(s.nodes, b), lab.AllPorts)
}

// partitionRing puts the nodes on a ring, and lets each reach just enough neighbours to form a majority.
func partitionRing(_ context.Context, s *injection) error {
	n := len(s.all)
	if n < 4 {
		return &lab.Unable{Why: "a ring of majorities needs 4 nodes"}
	}
	around, _ := s.splitRandomly(n)
	reach := (n/2 + 1) / 2 // neighbours on each side
	var links []link
	for i := range n {
		for d := reach + 1; d < n-reach; d++ {
			links = append(links, link{around[i].Name(), around[(i+d)%n].Name()})
		}
	}
	s.setDescription("ring %s: each sees %d on either side", formatNodeNames(around), reach)
	s.updateTraits(func(t *Traits) { t.Quorum = false })
	return s.cutLinks(links, lab.AllPorts)
}

func partitionBridge(_ context.Context, s *injection) error {
	if len(s.all) < 3 {
		return &lab.Unable{Why: "a bridge needs 3 nodes"}
	}
	around, _ := s.splitRandomly(len(s.all))
	middle, others := around[0], around[1:]
	a, b := others[:len(others)/2], others[len(others)/2:]
	s.nodes = a
	s.setDescription("%s cut off from %s; only %s sees both", formatNodeNames(a), formatNodeNames(b), middle.Name())
	return s.cutLinks(linksBetween(a, b), lab.AllPorts)
}

func cutOneDirection(ctx context.Context, s *injection) error {
	if s.rng.IntN(2) == 0 {
		return cutOutgoingLinks(ctx, s)
	}
	var links []link
	for _, n := range s.nodes {
		for _, m := range s.nodesExcept(s.nodes) {
			links = append(links, link{m.Name(), n.Name()})
		}
	}
	s.setDescription("%s hears nobody", formatNodeNames(s.nodes))
	return s.cutLinks(links, lab.AllPorts)
}

func cutOutgoingLinks(_ context.Context, s *injection) error {
	var links []link
	for _, n := range s.nodes {
		for _, m := range s.nodesExcept(s.nodes) {
			links = append(links, link{n.Name(), m.Name()})
		}
	}
	s.setDescription("%s is heard by nobody", formatNodeNames(s.nodes))
	return s.cutLinks(links, lab.AllPorts)
}

func cutGossipPort(_ context.Context, s *injection) error {
	s.setDescription("%s cut off on the gossip port", formatNodeNames(s.nodes))
	return s.cutLinks(linksBetween(s.nodes, s.nodesExcept(s.nodes)), lab.Gossip)
}

func cutClusterPort(_ context.Context, s *injection) error {
	s.setDescription("%s cut off on the cluster port", formatNodeNames(s.nodes))
	return s.cutLinks(linksBetween(s.nodes, s.nodesExcept(s.nodes)), lab.Cluster)
}

func cutAllLinks(_ context.Context, s *injection) error {
	s.setDescription("every node alone")
	return s.cutLinks(linksBetween(s.all, s.all), lab.AllPorts)
}

func flapPartitions(_ context.Context, s *injection) error {
	type flap struct {
		links      []link
		cut, whole time.Duration
	}
	plan := make([]flap, 64)
	for i := range plan {
		a, b := s.splitRandomly(len(s.all) / 2)
		plan[i] = flap{linksBetween(a, b), s.randomDuration(200*time.Millisecond, 5*time.Second), s.randomDuration(200*time.Millisecond, 5*time.Second)}
	}
	every := linksBetween(s.all, s.all)
	if err := s.trackTraffic(every); err != nil {
		return err
	}
	s.setDescription("random halves of %s, cut and healed", formatNodeNames(s.all))
	s.updateTraits(func(t *Traits) { t.Quorum = false })
	net, i := s.lab.Network(), 0
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		f := plan[i%len(plan)]
		i++
		if err := setRuleOnLinks(net, f.links, lab.AllPorts, lab.Rule{Cut: true}); err != nil {
			return false, fmt.Errorf("cannot cut: %w", err)
		}
		whole := s.beginCutOffEffect(f.links, lab.AllPorts)
		over := sleepOrQuit(quit, f.cut)
		whole()
		if err := setRuleOnLinks(net, f.links, lab.AllPorts, lab.Rule{}); err != nil {
			return false, fmt.Errorf("cannot heal: %w", err)
		}
		return !over && !sleepOrQuit(quit, f.whole), nil
	})
	return nil
}
