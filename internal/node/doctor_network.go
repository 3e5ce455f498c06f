package node

import (
	"net/netip"
	"slices"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/network/mesh"
	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// networkCheck is the name of doctor's check of the containers' network.
const networkCheck = "network"

// examineContainerNetwork returns doctor's findings about the network of containers.
func (n *Node) examineContainerNetwork() []doctor.Finding {
	status := n.runner.ContainerNetwork().Status()
	dockerUser := n.runner.ContainerNetwork().DockerUser()
	n.cluster.Machine().View(func(v fsm.View) { // a worker node has no state, and a node without containers no status
		if stored, err := netip.ParsePrefix(v.ContainerNetwork().Range); err == nil {
			status.Range = stored
		}
		if len(v.Nodes()) > 0 {
			dockerUser = netmap.DockerUserOf(v.ContainerNetwork().DockerUser)
		}
	})
	all := containerNetworkFindings(status, mesh.HasWireGuard(), nodenet.MachineRoutes())
	if dockerUser == netmap.DockerUserOff && uplink.HasDockerUserChain() {
		all = append(all, doctor.Found(doctor.Note, "firewall", "the rules in the iptables chain DOCKER-USER are turned off for the containers of this cluster").
			Mend("check that the rules allow what the containers need, and then run: selfware-node network --docker-user on"))
	}
	return all
}

func containerNetworkFindings(status nodenet.Status, hasWireGuard bool, routes []netip.Prefix) (all []doctor.Finding) {
	if status.MachineFault != "" {
		all = append(all, doctor.Found(doctor.Watch, networkCheck, "containers may not reach the machine or the outside: %s", status.MachineFault))
	}
	if !hasWireGuard {
		all = append(all, doctor.Found(doctor.Note, networkCheck, "its kernel has no WireGuard, so its containers reach other nodes only through declared ports").
			Mend("install the package wireguard-go"))
	}
	if unreachable := status.Faults().Unreachable; len(unreachable) > 0 {
		nodes := textutil.Count(len(unreachable), "node", "nodes")
		all = append(all, doctor.Found(doctor.Note, networkCheck, "no WireGuard packets arrive from %s, whose containers it reaches only through declared ports", nodes).
			Mend("open the port in the firewalls between the nodes, for example: ufw allow %d/udp", unreachable[0].Port).BlameFirewall())
	}
	if i := slices.IndexFunc(routes, status.Range.Overlaps); i >= 0 {
		const format = "the containers' range %s overlaps the machine's route to %s, so containers cannot reach the addresses that are in both"
		all = append(all, doctor.Found(doctor.Watch, networkCheck, format, status.Range, routes[i]).
			Mend("choose a range that no machine uses: selfware-node network --range CIDR"))
	}
	return all
}
