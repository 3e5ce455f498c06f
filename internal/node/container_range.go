package node

import (
	"context"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// storeInitialRange writes the range of `init --container-range` into the log, as soon as this node leads its new cluster. It
// returns when the cluster has any range.
func (n *Node) storeInitialRange(ctx context.Context) {
	const pollInterval = 20 * time.Millisecond
	whole, err := netmap.ParseRange(n.settings.ContainerRange)
	if err != nil {
		return // there is none; Load has refused a wrong range
	}
	change := &fsm.NetworkChange{Range: whole.String(), Blocks: netmap.CountBlocks(whole)}
	for pause := pollInterval; wait.Sleep(ctx, pause); pause = min(pause+pollInterval, time.Second) {
		isLeader := n.cluster.Leads() // first, because only a leader's state is current
		var hasRange bool
		n.cluster.Machine().View(func(v fsm.View) { hasRange = v.ContainerNetwork().Range != "" })
		if hasRange {
			return
		}
		if isLeader {
			_, _ = n.cluster.Submit(ctx, fsm.Command{Type: fsm.TypeNetwork, Network: change, By: "init"}) // the next round checks the result
		}
	}
}
