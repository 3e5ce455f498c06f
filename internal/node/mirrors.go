package node

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/leader/mirror/exchange"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/mirror/local"
	"github.com/selfware/selfware/internal/storage/volume"
)

// mirrorParts are the two sides of mirrored volumes: the node's own devices, and its answers while it leads.
type mirrorParts struct {
	local    *local.Node
	exchange *exchange.Exchange
	port     net.Listener
	flushes  *drbd.FlushCheck
}

func (n *Node) openMirrors() {
	log := n.log.With("part", "mirrors")
	n.mirrors.exchange, n.mirrors.port = exchange.New(n.self.ID, n.cluster, n.shipping, n.keys.hasClusterKeys), n.cluster.MirrorListener()
	n.mirrors.flushes = new(drbd.FlushCheck)
	pingSeconds := 1
	if n.settings.Profile == gossip.WAN {
		pingSeconds = 5
	}
	n.mirrors.local = local.New(local.Config{
		Place:   volume.Place{Store: n.settings.storeDir(n.dir), Cluster: mux.FirstID(n.settings.ClusterID), Node: n.self.ID},
		DataDir: n.dir, IsEmbedded: n.runner == nil, PingSeconds: pingSeconds,
		Endpoint: n.self.API, // WireGuard uses the UDP port with the number of the API's TCP port
		Send:     n.mirrors.exchange.Send, InUse: storeNode{n}.FoldersInUse, LeaseEnd: n.leaseEnd, Log: log,

		VolumesOfCommands: n.commands.listVolumes,
	})
}

// leaseEnd returns the linux.BootTime at which the children that need the lease are dead, unless it is renewed.
func (n *Node) leaseEnd() time.Duration {
	times, now := decide.TimesOf(n.settings.Profile), linux.BootTime()
	age, _ := n.agent.LeaseAge()
	return now - age + times.Fence + times.Kill
}

func (m mirrorParts) run(ctx context.Context) error {
	var both sync.WaitGroup
	both.Go(func() { m.exchange.Serve(ctx, m.port) })
	m.local.Run(ctx)
	both.Wait()
	return nil
}
