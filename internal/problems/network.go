package problems

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file reports the faults of the containers' network. Those between nodes are only info, because declared ports still
// work. A tree that ran under version 0.3 needs nothing else, so its upgrade must not make `status --check` fail.

const onlyDeclaredPorts = "only through declared ports"

func (s *survey) checkContainerNetwork(n *fsm.Node) {
	r := s.r.Nodes[n.ID].Network
	if r.Machine != "" {
		s.addFinding(view.ContainersOffline, n.ID, view.Watch, 0, func(f *finding) {
			f.Node, f.Cause = n.ID, r.Machine
			f.Headline = "containers on " + n.Name + " reach each other, but may not reach their machine or the outside"
			f.addRemedies(checkMachineRemedy(n.Name))
		})
	}
	if r.Mesh != "" {
		s.reportMeshFault(n, r)
		return
	}
	s.checkPeers(n, r.Unreachable)
	for _, path := range r.Stranded {
		if naming.IsVisible(s.r.Tree, path) && s.v.Where()[path] == n.ID {
			s.reportOutdatedAddress(n, path)
		}
	}
}

func (s *survey) reportMeshFault(n *fsm.Node, r netmap.Faults) {
	s.addFinding(view.NoWireGuard, n.ID, view.Note, 0, func(f *finding) {
		f.Node, f.Headline = n.ID, "containers on "+n.Name+" and on other nodes reach each other "+onlyDeclaredPorts
		if r.NoWireGuard {
			f.Cause = "other ports need WireGuard, which the kernel of " + n.Name + " lacks"
			f.addRemedies(view.Remedy{Text: "Install wireguard-go on " + n.Name + ", which needs no restart; for example", Command: "apt install wireguard-go"})
			return
		}
		f.Cause = "other ports need WireGuard, which does not work on " + n.Name + ": " + r.Mesh
		f.addRemedies(view.Remedy{Text: "Read the node's log: run this on " + n.Name, Command: "journalctl -u selfware-node"})
	})
}

// checkPeers reports the nodes from which n receives no packets through WireGuard, unless another problem explains that. All
// pairs of nodes share one finding, because one firewall rule is usually the cause.
func (s *survey) checkPeers(n *fsm.Node, unreachable []netmap.UnreachablePeer) {
	const maxPeers = 16 // the report may come from a worker node
	for _, p := range unreachable[:min(len(unreachable), maxPeers)] {
		peer, err := s.v.Node(p.ID)
		if err != nil || !s.r.isReachable(peer) || s.r.Nodes[peer.ID].Network.Mesh != "" {
			continue
		}
		pair, port := min(n.Name, peer.Name)+" to "+max(n.Name, peer.Name), strconv.Itoa(int(p.Port))
		f := s.addFinding(view.PeerUnreachable, "", view.Note, 0, func(f *finding) {
			f.ID, f.Headline = string(view.PeerUnreachable), "containers on some nodes reach each other "+onlyDeclaredPorts
		})
		if !slices.Contains(s.cutPairs, pair) && len(s.cutPairs) < view.MaxProblems {
			s.cutPairs = append(s.cutPairs, pair)
		}
		f.Cause = "other ports need WireGuard, whose UDP packets do not pass on these links: " + textutil.ShortList(s.cutPairs)
		remedy := view.Remedy{Text: "Open UDP port " + port + " in the firewalls between the nodes, for example", Command: "ufw allow " + port + "/udp"}
		if len(f.Remedies) < 2 && !slices.Contains(f.Remedies, remedy) {
			f.addRemedies(remedy)
		}
	}
}

// reportOutdatedAddress reports a container that has started before its node had its current block of addresses.
func (s *survey) reportOutdatedAddress(n *fsm.Node, path string) {
	pool := cmp.Or(s.v.Tree(tree.TreeName(path)).Kin(path), path)
	f := s.addFinding(view.AddressOutdated, pool, view.Note, 0, func(f *finding) {
		f.Path, f.Node = pool, n.ID
		f.Cause = path + " was started before " + n.Name + " got its current addresses for containers"
		f.singular, f.plural = "reaches other nodes "+onlyDeclaredPorts, "reach other nodes "+onlyDeclaredPorts
		f.addRemedies(actionRemedy("If it needs other ports, restart "+pool, "restart", pool))
	})
	f.addSubject(path).Affects = append(f.Affects, path)
}
