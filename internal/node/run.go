package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/wait"
)

// part is a component that runs for as long as the node runs.
type part struct {
	name string
	run  func(context.Context) error
	// leave, if not nil, is called just before the part ends. It is not called in a handover.
	leave func()
	// early makes the part end before the agent in a handover, whatever its place in the order.
	early bool
}

// partsInStartOrder lists the parts of the node. They end one by one in reverse order, since each part
// needs the parts that are listed before it. In a handover to another agent, the early parts end first
// (handover.go).
func (n *Node) partsInStartOrder() []part {
	return []part{
		// Gossip announces that the node is leaving only when nothing is left on the node.
		{name: "gossip", run: n.gossip.Run, leave: func() { _ = n.gossip.Leave(0) }},
		// The agent sends its last report, on how the children exited, through the cluster.
		{name: "cluster", run: n.cluster.Run},
		{name: "peers", early: true, run: func(ctx context.Context) error { return n.peers.followGossip(ctx, n.self.ID, n.gossip.Members) }},
		// The user who stops the node can ask it for status and logs until the last child has exited.
		{name: "api", early: true, run: func(ctx context.Context) error { return n.api.Run(ctx, n.apiListeners...) }},
		{name: "status", early: true, run: n.publishStatusLine}, // also shows the children that are stopping
		// The agent stops the children through the runner. When the runner ends, it kills those that are
		// left.
		{name: "runner", run: n.runChildTable, leave: n.dropStoredClusterPort},
		n.relayPart(),
		n.storePart(),
		{name: "mirrors", run: n.mirrors.run, leave: n.mirrors.local.Stop},
		{name: agentPart, run: n.runAgent},
		// The agent passes the results of the health checks on to the leader.
		{name: "health", early: true, run: n.health.Run},
		{name: "disks", early: true, run: n.disks.Run},
		{name: "notify", early: true, run: n.runNotifier},
		{name: "certificates", early: true, run: n.runIssuer},
		{name: "judge", early: true, run: func(ctx context.Context) error { n.api.JudgeUpdates(ctx); return nil }},
		{name: "range", early: true, run: func(ctx context.Context) error { n.storeInitialRange(ctx); <-ctx.Done(); return nil }},
		{name: "versions", early: true, run: n.watchVersions},
		{name: "address", early: true, run: n.watchAddress},
		{name: "stop time", early: true, run: func(ctx context.Context) error { n.refreshStopTime(ctx); <-ctx.Done(); return nil }},
	}
}

// Run runs the node until ctx ends, a part fails, or the keeper wants to replace the agent.
//
// If ctx ends or a peer is too old, the children stop first, then the agent tells the leader, and then the
// node leaves gossip. Otherwise the children keep running, and the agent tells the leader that the next agent
// follows at once. In that case the process must exit when Run returns, because parts that were too slow
// to end may still be running.
func (n *Node) Run(ctx context.Context) error {
	n.log.Info("node runs", "id", n.self.ID, "cluster", n.settings.ClusterID, "gossip", n.self.Gossip,
		"cluster_port", n.self.Address, "api", n.self.API)
	yield := n.reportRunningToKeeper()
	all := startParts(ctx, n.partsInStartOrder())
	stay := n.waitForShutdown(ctx, all, yield)
	if stay {
		n.agent.Return()
		n.runner.Detach()
	}
	n.stopping.Store(!stay)
	n.log.Info("node stops", "children_stay", stay, "children", len(n.table.Live()))
	removed := n.recordRemoval()
	if stay {
		return errors.Join(removed, n.newHandover().run(all))
	}
	all.stopAll()
	return errors.Join(removed, all.joinedErrors(), n.close())
}

// waitForShutdown returns when the node must stop. It reports whether the children keep running for
// another agent.
func (n *Node) waitForShutdown(ctx context.Context, all *partGroup, yield <-chan struct{}) (stay bool) {
	select {
	case <-ctx.Done():
		return false
	case <-all.ended:
		_, hasOldPeer := errors.AsType[*release.TooOldError](all.joinedErrors())
		return ctx.Err() == nil && n.keeper != nil && !hasOldPeer // the keeper starts another agent
	case <-n.cluster.Left():
		n.logDeparture()
		return false
	case <-yield:
		return true
	}
}

// dropStoredClusterPort makes the keeper close its copy of the cluster port if no child is left. From
// then on, a refused connection correctly tells other nodes that nothing runs here.
func (n *Node) dropStoredClusterPort() {
	if n.keeper != nil && len(n.runner.Live()) == 0 {
		_ = n.keeper.Drop(clusterPortName)
	}
}

// partGroup holds the parts that have been started.
type partGroup struct {
	ended chan struct{} // capacity 1; signals that a part has ended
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

func startParts(ctx context.Context, parts []part) *partGroup {
	all := &partGroup{ended: make(chan struct{}, 1)}
	for _, p := range parts {
		all.parts = append(all.parts, all.startPart(ctx, p))
	}
	return all
}

// startPart starts one part. The part does not end with ctx, because stopAll must end the parts one by
// one.
func (all *partGroup) startPart(ctx context.Context, p part) startedPart {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan struct{})
	go func() {
		defer close(done)
		all.recordPartExit(p, p.run(ctx))
	}()
	return startedPart{p, cancel, done}
}

func (all *partGroup) recordPartExit(p part, err error) {
	if err != nil {
		all.mu.Lock()
		all.errs = append(all.errs, fmt.Errorf("%s: %w", p.name, err))
		all.mu.Unlock()
	}
	wait.Wake(all.ended)
}

// stopAll ends the parts in reverse order, when the node stops without a handover.
func (all *partGroup) stopAll() {
	for _, p := range slices.Backward(all.parts) {
		if p.leave != nil {
			p.leave()
		}
		p.cancel()
		<-p.done
	}
}

// joinedErrors returns the errors of the parts that have failed so far.
func (all *partGroup) joinedErrors() error {
	all.mu.Lock()
	defer all.mu.Unlock()
	return errors.Join(all.errs...)
}
