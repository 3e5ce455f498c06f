package doctor

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"syscall"
)

// compareMirrorPorts reports the nodes whose UDP port for mirrors seems to be blocked. WireGuard answers no probe, but until it
// listens, the kernel refuses each probe that arrives. Nodes that share a mirror probe each other through their tunnel instead.
func compareMirrorPorts(reports []Report) (all []Finding) {
	level := Note
	if slices.ContainsFunc(reports, func(r Report) bool { return r.MirrorPort != nil && r.MirrorPort.IsInUse }) {
		level = Watch
	}
	for _, target := range reports {
		if target.MirrorPort == nil || target.MirrorPort.IsInUse {
			continue
		}
		var from []string
		for _, r := range reports {
			if r.MirrorPort != nil && slices.Contains(r.MirrorPort.Unanswered, target.Node) {
				from = append(from, r.Node)
			}
		}
		if port := target.MirrorPort.Number; len(from) > 0 {
			all = append(all, Found(level, "mirror", "%d/udp, which mirrored volumes need, seems to be blocked from %s", port, joinFirstNames(from)).
				Mend("open the port in the firewalls between the nodes, for example: ufw allow %d/udp", port).BlameFirewall().On(target.Node))
		}
	}
	return all
}

// MirrorPort describes the UDP port of a node that can keep mirrors.
type MirrorPort struct {
	Number     int      `json:"number"`
	IsInUse    bool     `json:"in_use,omitempty" doc:"WireGuard listens on it, so it refuses no probe"`
	Unanswered []string `json:"unanswered,omitempty" doc:"The nodes whose port for mirrors has not refused this node's probe"`
}

// ProbeMirrorPorts returns the value for MirrorPort.Unanswered.
func (p Prober) ProbeMirrorPorts(ctx context.Context, peers []Peer) []string {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	p.Ping = func(int) []byte { return []byte{0} }
	names := make([]string, min(len(peers), MaxNodes))
	var probing sync.WaitGroup
	for i, peer := range peers[:len(names)] {
		probing.Go(func() {
			port := netip.AddrPortFrom(peer.Cluster.Addr(), peer.Cluster.Port()+1)
			if !errors.Is(p.pingUDP(ctx, port.String(), 0), syscall.ECONNREFUSED) {
				names[i] = peer.Name
			}
		})
	}
	probing.Wait()
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}
