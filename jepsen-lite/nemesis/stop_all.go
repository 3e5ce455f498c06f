package nemesis

import (
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/tree"
)

// stopAllNodes shuts down the nodes in a random order. Each stop begins a gap after the previous one, even if that has not
// ended.
func stopAllNodes(ctx context.Context, s *injection) error {
	gap := []time.Duration{0, time.Second, 5 * time.Second}[s.rng.IntN(3)]
	order := slices.Clone(s.nodes)
	s.rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	s.setDescription("%s ended in good order, %v apart", formatNodeNames(order), gap)
	s.updateTraits(func(t *Traits) { t.Down = true })
	s.restartNodesOnHeal()
	before := readNodesOfChildren(ctx, s.lab)
	err := forEachConcurrently(order, func(n lab.Node) error {
		sleepOrQuit(ctx.Done(), time.Duration(slices.Index(order, n))*gap)
		return n.Stop(ctx)
	})
	if err != nil {
		return err
	}
	s.addEvidence("nodes ended", uint64(len(order)))
	s.onHeal(func(ctx context.Context) error { return s.startTogether(ctx, before) })
	return nil
}

// startTogether starts the nodes, and records where the children of before run then. It records nothing if the machine was
// too busy to start the nodes together, because the children do not wait for long.
func (s *injection) startTogether(ctx context.Context, before map[string]string) error {
	settings, err := node.Load(s.nodes[0].DataDir())
	if err != nil {
		return err
	}
	started := make([]time.Time, len(s.nodes))
	err = forEachConcurrently(s.nodes, func(n lab.Node) error {
		err := n.Start(ctx)
		started[slices.Index(s.nodes, n)] = time.Now()
		return err
	})
	spread := slices.MaxFunc(started, time.Time.Compare).Sub(slices.MinFunc(started, time.Time.Compare))
	if err != nil || spread > decide.TimesOf(settings.Profile).Silence/2 {
		return err
	}
	if err := lab.Settle(ctx, s.lab, membershipTimeout); err != nil {
		return err
	}
	s.recordReturns(ctx, before)
	return nil
}

// returnTimeout is how long the children may take to run again. Whether they do is the business of the checker liveness.
const returnTimeout = 8 * time.Second

func (s *injection) recordReturns(ctx context.Context, before map[string]string) {
	returns := make(map[string][2]string)
	pollUntil(returnTimeout, func() bool {
		for path, now := range readNodesOfChildren(ctx, s.lab) {
			if was, ran := before[path]; ran {
				returns[path] = [2]string{was, now}
			}
		}
		return len(returns) == len(before)
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.record.Returns = returns
}

// readNodesOfChildren returns the node of each running worker other than a job, by path. The result is empty if no node answers.
func readNodesOfChildren(ctx context.Context, l lab.Lab) map[string]string {
	nodes := make(map[string]string)
	status, _ := lab.Status(ctx, l)
	for _, t := range status.Trees {
		for _, c := range t.Children {
			if !c.Supervisor && c.Job == nil && c.Status == tree.PhaseRunning {
				nodes[c.Path] = c.Node
			}
		}
	}
	return nodes
}
