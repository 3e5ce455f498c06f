package local

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/storage/mirror/tunnel"
)

// This file lets the tunnel through the machine's firewall, and probes it for doctor.

// firewallInterval is how soon the firewall is open again after it was reloaded.
const firewallInterval = time.Second

func newFirewallOpening() *uplink.Opening {
	return &uplink.Opening{Interface: tunnel.InterfaceName, Range: tunnel.Range}
}

func (n *Node) keepFirewallOpen(ctx context.Context) {
	var last retry
	for opening := newFirewallOpening(); wait.Sleep(ctx, firewallInterval); {
		if len(n.listLoops()) > 0 && last.noteResult("open", opening.Restore()) {
			n.cfg.Log.Warn("cannot let mirrored volumes through the machine's firewall", "why", last.err)
		}
	}
}

// FindUnreachablePeers returns the nodes with which this node shares a mirror, and which do not answer through the tunnel
// before ctx ends.
func (n *Node) FindUnreachablePeers(ctx context.Context) []record.Host {
	plan := n.plan.Load()
	if plan == nil || !tunnel.Exists() {
		return nil
	}
	peers := listPeers(plan)
	var probes sync.WaitGroup
	for i, peer := range peers {
		probes.Go(func() {
			closedPort := netip.AddrPortFrom(tunnel.AddressOf(peer), firstPort-1)
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", closedPort.String())
			if err == nil {
				conn.Close()
			}
			if err == nil || errors.Is(err, syscall.ECONNREFUSED) && !uplink.IsOutgoingTCPBlocked(closedPort) {
				peers[i] = record.Host{}
			}
		})
	}
	probes.Wait()
	return slices.DeleteFunc(peers, func(peer record.Host) bool { return peer.Key == "" })
}
