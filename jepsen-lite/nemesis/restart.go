package nemesis

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/test/faults"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

var restartFaults = []faultKind{
	{name: "restart-node", line: "a node is ended in good order, and started again when healed", needs: lab.CanKill, target: One, uses: usesProcessLifetime | usesProcessState, inject: stopNodesGracefully},
	{name: "restart-leader", line: "the node that leads is ended in good order, and started again when healed", needs: lab.CanKill, target: Leader, uses: usesProcessLifetime | usesProcessState, inject: stopNodesGracefully},
	{name: "restart-rolling", line: "one node after another is ended in good order and started again", needs: lab.CanKill, target: All, uses: usesProcessLifetime | usesProcessState, inject: restartRolling},
	{name: faults.StopAll, line: "all nodes are ended in good order, up to 5 s apart, and started together when healed", needs: lab.CanKill, target: All, uses: usesProcessLifetime | usesProcessState, inject: stopAllNodes, severe: true},
	{name: "upgrade-rolling", line: "one node after another gets its binary replaced; no child may notice", needs: lab.CanUpgrade, target: All, uses: usesProcessLifetime | usesProcessState, inject: upgradeRolling},
}

func stopNodesGracefully(ctx context.Context, s *injection) error {
	s.setDescription("%s ended in good order", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	for _, n := range s.nodes {
		if err := n.Stop(ctx); err != nil {
			return err
		}
		s.addEvidence("nodes ended", 1)
	}
	return nil
}

// startRolling calls step once for each node, in the background, with a random pause between low and
// high after each call.
func (s *injection) startRolling(low, high time.Duration, step func(lab.Node) error) {
	pauses := make([]time.Duration, len(s.nodes))
	for i := range pauses {
		pauses[i] = s.randomDuration(low, high)
	}
	i := 0
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		if err := step(s.nodes[i]); err != nil {
			return false, err
		}
		over := sleepOrQuit(quit, pauses[i])
		i++
		return !over && i < len(s.nodes), nil
	})
}

func restartRolling(ctx context.Context, s *injection) error {
	s.setDescription("%s ended in good order and started again, one after another", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Down, t.Quorum = true, false })
	s.restartNodesOnHeal()
	ctx = context.WithoutCancel(ctx)
	s.startRolling(500*time.Millisecond, 2*time.Second, func(n lab.Node) error {
		if err := n.Stop(ctx); err != nil {
			return err
		}
		s.addEvidence("nodes ended", 1)
		return n.Start(ctx)
	})
	return nil
}

func upgradeRolling(ctx context.Context, s *injection) error {
	s.setDescription("binary of %s replaced, one after another", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Benign, t.Quorum = true, false })
	s.restartNodesOnHeal()
	ctx = context.WithoutCancel(ctx)
	s.startRolling(500*time.Millisecond, 2*time.Second, func(n lab.Node) error {
		before, err := n.Agent()
		if err != nil {
			return nil // another fault has killed it
		}
		children, err := n.Children()
		if err != nil {
			return nil
		}
		if err := s.lab.Upgrade(ctx, n); err != nil {
			return err
		}
		after, err := n.Agent()
		if err == nil && after != before {
			s.addEvidence("agents replaced", 1)
		}
		for _, c := range children {
			if _, gone := lab.State(c); gone == nil {
				s.addEvidence("children that went on", 1)
			} // a child may have exited for its own reasons; the checkers decide that
		}
		return err
	})
	return nil
}
