package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// part is one of the things that run for as long as the node does.
type part struct {
	name string
	run  func(context.Context) error
	// leave is called just before the part ends, if the node leaves the others; nil: nothing.
	leave func()
	// early: in a handover the part ends before the agent, whatever its place in the order.
	early bool
}

// parts lists the parts in the order in which they start. They end in the opposite order, each
// when all below it have ended, because these need it until then. In a handover to another
// agent, the early ones end first (handover.go).
func (n *Node) parts() []part {
	return []part{
		// The others are told that the node goes when there is nothing left on it.
		{name: "gossip", run: n.gossip.Run, leave: func() { _ = n.gossip.Leave(0) }},
		// The agent's last report, of how the children ended, goes through the cluster.
		{name: "cluster", run: n.cluster.Run},
		{name: "peers", early: true, run: func(ctx context.Context) error { return n.others.run(ctx, n.self.ID, n.gossip.Members) }},
		// Whoever stops the node may ask it for status and logs until the last child has ended.
		{name: "api", early: true, run: func(ctx context.Context) error { return n.api.Run(ctx, n.apiListeners...) }},
		{name: "status", early: true, run: n.showStatus}, // also of children that are ending
		// The agent stops the children through it. What is left when it ends itself, it kills.
		{name: "runner", run: n.runTable, leave: n.dropPort},
		n.relayPart(),
		{name: agentPart, run: n.runAgent},
		// The agent passes on what it finds.
		{name: "health", early: true, run: n.health.Run},
		{name: "notify", early: true, run: n.notify},
		{name: "address", early: true, run: n.watchAddress},
		{name: "stop time", early: true, run: func(ctx context.Context) error { n.learnStopTime(ctx); <-ctx.Done(); return nil }},
	}
}

// Run runs the node until ctx ends, a part fails, or the keeper wants another agent.
//
// If ctx ends, the children stop first, then the agent tells the leader, and then the node leaves
// the others. Otherwise the children go on, and the leader is told that the next agent follows at
// once. In that case the process must exit when Run returns: parts that were too slow to end may
// still run.
func (n *Node) Run(ctx context.Context) error {
	n.log.Info("node runs", "id", n.self.ID, "cluster", n.settings.ClusterID, "gossip", n.self.Gossip,
		"cluster_port", n.self.Address, "api", n.self.API)
	yield := n.began()
	all := startParts(ctx, n.parts())
	stay := n.wait(ctx, all.ended, yield)
	if stay {
		n.agent.Return()
		n.runner.Detach()
	}
	n.stops.Store(!stay)
	n.log.Info("node stops", "children_stay", stay, "children", len(n.table.Live()))
	removed := n.removed()
	if stay {
		return errors.Join(removed, n.newHandover().run(all))
	}
	all.stop()
	return errors.Join(removed, all.err(), n.close())
}

// wait returns when the node must end, and tells whether its children stay for another agent.
func (n *Node) wait(ctx context.Context, ended, yield <-chan struct{}) (stay bool) {
	select {
	case <-ctx.Done():
		return false
	case <-ended:
		return ctx.Err() == nil && n.keeper != nil // it starts another agent
	case <-n.cluster.Left():
		n.log.Error("this node is not in the cluster any more; its data dir is of no more use", "why", n.cluster.Departure().Why)
		return false
	case <-yield:
		return true
	}
}

// dropPort has the keeper close the cluster port if no child is left: from now on a refused
// connection says what is true.
func (n *Node) dropPort() {
	if n.keeper != nil && len(n.runner.Live()) == 0 {
		_ = n.keeper.Drop(clusterName)
	}
}

// endChildren stops all children, and returns when they have ended, each within its grace, or when
// timeToStop is over. The runner kills the rest.
func (n *Node) endChildren() {
	began := time.Now()
	for _, l := range n.table.Live() {
		n.endChild(l.Ref)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var asking sync.WaitGroup
	asking.Go(func() { n.learnStopTime(ctx) }) // the unit may have changed since the node began
	defer asking.Wait()
	defer cancel()
	look := time.NewTicker(10 * time.Millisecond)
	defer look.Stop()
	for len(n.table.Live()) > 0 && time.Since(began) < n.timeToStop() {
		<-look.C
	}
}

// running are the parts that have been started.
type running struct {
	ended chan struct{} // capacity 1: one of them has ended
	parts []startedPart

	mu   sync.Mutex
	errs []error // in the order in which parts failed
}

// startedPart is a part with the means to end it.
type startedPart struct {
	part
	cancel context.CancelFunc
	done   chan struct{} // closed when it has ended
}

func startParts(ctx context.Context, parts []part) *running {
	all := &running{ended: make(chan struct{}, 1)}
	for _, p := range parts {
		all.parts = append(all.parts, all.start(ctx, p))
	}
	return all
}

// start starts one part. It does not end with ctx: stop ends the parts one by one.
func (all *running) start(ctx context.Context, p part) startedPart {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan struct{})
	go func() {
		defer close(done)
		all.end(p, p.run(ctx))
	}()
	return startedPart{p, cancel, done}
}

func (all *running) end(p part, err error) {
	if err != nil {
		all.mu.Lock()
		all.errs = append(all.errs, fmt.Errorf("%s: %w", p.name, err))
		all.mu.Unlock()
	}
	select {
	case all.ended <- struct{}{}:
	default:
	}
}

// stop ends the parts of a node that leaves the others, the last one first.
func (all *running) stop() {
	for _, p := range slices.Backward(all.parts) {
		if p.leave != nil {
			p.leave()
		}
		p.cancel()
		<-p.done
	}
}

// err returns why parts have failed so far.
func (all *running) err() error {
	all.mu.Lock()
	defer all.mu.Unlock()
	return errors.Join(all.errs...)
}
