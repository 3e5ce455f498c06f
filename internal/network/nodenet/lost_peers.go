//go:build linux

package nodenet

import (
	"net/netip"
	"slices"

	"github.com/selfware/selfware/internal/network/router"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// noteLostPeers remembers the blocks of the peers that the next configuration of the mesh lacks. The caller holds Network.work.
func (p *parts) noteLostPeers(next []netmap.Peer) {
	for _, peer := range p.meshConfig.Peers {
		if !slices.ContainsFunc(next, func(other netmap.Peer) bool { return other.Block == peer.Block }) {
			p.lostBlocks = append(p.lostBlocks, peer.Block)
		}
	}
}

// noteEndedContainers is like noteLostPeers, for single containers. The caller holds Network.work.
func (p *parts) noteEndedContainers(ended []netip.Addr) {
	for _, addr := range ended {
		if !slices.Contains(p.ended, addr) {
			p.lostBlocks = append(p.lostBlocks, netip.PrefixFrom(addr, addr.BitLen()))
		}
	}
	p.ended = ended
}

// resetLostConnections resets the connections of containers with nodes that are no peers any more. The router's sets have
// changed by now, so a client that connects again gets another instance. The caller does not hold work.
func (n *Network) resetLostConnections() {
	const effect = "connections of containers to a lost node stay open until they time out"
	byContainer, err := n.takeLostConnections()
	if err != nil {
		n.cfg.Logger.Warn(effect, "err", err)
	}
	for addr, connections := range byContainer {
		if err := n.cfg.EnterContainer(addr, func() error { return router.ResetConnections(connections) }); err != nil {
			n.cfg.Logger.Warn(effect, "container", addr, "err", err)
		}
	}
}

func (n *Network) takeLostConnections() (map[netip.Addr]map[router.Connection]bool, error) {
	n.work.Lock()
	defer n.work.Unlock()
	if n.parts == nil || len(n.parts.lostBlocks) == 0 {
		return nil, nil
	}
	blocks := n.parts.lostBlocks
	n.parts.lostBlocks = nil
	return n.parts.router.ConnectionsWith(blocks)
}
