package node

import (
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/agent"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/container/netmap"
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/tree"
)

// This file prepares a handover to a version before 0.4, which has no router. The agent keeps renewing the lease meanwhile.
// Whatever is not done in time, the keeper does by force.

const (
	// containerKillTime is the last part of the containers' time, in which those that still run are killed.
	containerKillTime = time.Second
	// routerRemovalTime limits the wait for the machine's firewall.
	routerRemovalTime     = 3 * time.Second
	downgradePollInterval = 10 * time.Millisecond
)

// prepareDowngrade stops the router's containers within stopTime, and removes the router. If the older version could not
// run in this cluster anyway, it refuses the downgrade instead, and returns false.
func (n *Node) prepareDowngrade(ctx context.Context, stopTime time.Duration) (isAccepted bool) {
	network := n.runner.ContainerNetwork()
	isTooLate := network.Status().Range.IsValid() // a worker node has no copy of the state
	n.cluster.Machine().View(func(v fsm.View) { isTooLate = isTooLate || v.Level() >= fsm.TypeNetwork.NeedsLevel().Level })
	if isTooLate {
		n.keeper.RefuseDowngrade("the cluster has finished its upgrade, so no node can go back to version 0.3 or older; nothing was changed")
		return false
	}
	n.agent.PrepareDowngrade()
	n.stopRouterContainers(ctx, stopTime)
	network.Retire()
	ctx, cancel := context.WithTimeout(ctx, routerRemovalTime)
	defer cancel()
	for network.Status().RouterID != "" && wait.Sleep(ctx, downgradePollInterval) {
	}
	return true
}

// stopRouterContainers returns when no child has or is getting a network in the router, or when stopTime has passed.
func (n *Node) stopRouterContainers(ctx context.Context, stopTime time.Duration) {
	killAt := time.Now().Add(stopTime - containerKillTime)
	ctx, cancel := context.WithTimeout(ctx, stopTime)
	defer cancel()
	isStopped := make(map[tree.Ref]bool)
	for {
		running := n.listRouterContainers()
		for _, ref := range running {
			switch {
			case time.Now().After(killAt):
				n.runner.Kill(agent.Key(ref))
			case !isStopped[ref]:
				isStopped[ref] = true
				n.log.Warn("stopping a container, because the next binary cannot use its network", "path", ref.Path)
				n.ports.Shut(ref, func() {
					n.table.Stop(ref, "the node is downgraded")
					n.runner.Hurry(agent.Key(ref), time.Until(killAt))
				})
			}
		}
		if len(running) == 0 || !wait.Sleep(ctx, downgradePollInterval) {
			return
		}
	}
}

func (n *Node) listRouterContainers() (refs []tree.Ref) {
	containers := n.runner.Containers()
	for _, l := range n.table.Live() {
		if slices.ContainsFunc(containers, func(c netmap.Container) bool { return c.Path == l.Path && !c.OnMachine }) {
			refs = append(refs, l.Ref)
		}
	}
	return refs
}
