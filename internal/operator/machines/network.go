package machines

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// overlayRange is where Tailscale and similar networks take their addresses from.
var overlayRange = netip.MustParsePrefix("100.64.0.0/10")

// localInterfaces begin the names of interfaces that lead only to containers or guests. They often have the same
// network on every machine.
var localInterfaces = []string{"docker", "br-", "veth", "virbr", "lxcbr", "lxdbr", "incusbr", "podman", "cni", "flannel", "selfware", "swmirror"}

func isPrivate(a netip.Addr) bool { return a.IsPrivate() || overlayRange.Contains(a) }
func isPublic(a netip.Addr) bool  { return a.IsGlobalUnicast() && !isPrivate(a) }

// interfaceAddress is an address of a machine, with the length of its prefix.
type interfaceAddress struct {
	device string
	netip.Prefix
}

func (m *machine) listAddresses() (all []interfaceAddress) {
	for _, line := range m.facts["address"] { // 2: eth0 inet 10.0.0.2/24 brd 10.0.0.255 scope global eth0
		fields := strings.Fields(line)
		if len(fields) < 4 || slices.Contains(fields, "temporary") {
			continue
		}
		if prefix, err := netip.ParsePrefix(fields[3]); err == nil {
			all = append(all, interfaceAddress{fields[1], prefix})
		} else if address, err := netip.ParseAddr(fields[3]); err == nil { // a point-to-point link
			all = append(all, interfaceAddress{fields[1], netip.PrefixFrom(address, address.BitLen())})
		}
	}
	return all
}

// listPrivateNetworks returns the private networks that may lead to other machines, with this machine's address in each.
func (m *machine) listPrivateNetworks() map[netip.Prefix]netip.Addr {
	networks, all := make(map[netip.Prefix]netip.Addr), m.listAddresses()
	for _, a := range slices.Backward(all) { // the first address in a network wins
		isLocal := slices.ContainsFunc(localInterfaces, func(name string) bool { return strings.HasPrefix(a.device, name) })
		// A private address beside a public one belongs to the provider, like DigitalOcean's anchor address.
		isAnchor := slices.ContainsFunc(all, func(b interfaceAddress) bool {
			return b.device == a.device && b.Addr().Is4() && isPublic(b.Addr())
		})
		if isPrivate(a.Addr()) && !isLocal && !isAnchor {
			networks[m.findNetwork(a)] = a.Addr()
		}
	}
	return networks
}

// findNetwork returns the widest private network around an address. Hetzner Cloud, for example, gives each machine a
// single address, and a route to the rest of the network.
func (m *machine) findNetwork(a interfaceAddress) netip.Prefix {
	network := a.Masked()
	for _, line := range m.facts["route"] { // 10.0.0.0/16 via 10.0.0.1 dev enp7s0
		target, rest, _ := strings.Cut(line, " ")
		route, err := netip.ParsePrefix(target)
		isWider := err == nil && route.Contains(a.Addr()) && route.Bits() < network.Bits()
		if isWider && isPrivate(route.Addr()) && slices.Contains(strings.Fields(rest), a.device) {
			network = route
		}
	}
	if network.IsSingleIP() && overlayRange.Contains(a.Addr()) {
		return overlayRange
	}
	return network
}

// rankNetwork is lowest for the kind of network that is most likely meant for traffic between the machines.
func rankNetwork(network netip.Prefix) int {
	switch {
	case network.Addr().Is6():
		return 2
	case overlayRange.Overlaps(network):
		return 1
	}
	return 0
}

// findSharedNetworks returns the private networks of the best rank that contain all existing nodes, and in which each new
// machine has an address of its own.
func findSharedNetworks(added []*machine, existing []netip.Addr) (shared []netip.Prefix) {
	for network := range added[0].listPrivateNetworks() {
		addresses := make(map[netip.Addr]bool)
		for _, m := range added {
			if address, ok := m.listPrivateNetworks()[network]; ok {
				addresses[address] = true
			}
		}
		lacksNode := slices.ContainsFunc(existing, func(a netip.Addr) bool { return !network.Contains(a) })
		if len(addresses) == len(added) && !lacksNode && !network.IsSingleIP() {
			shared = append(shared, network)
		}
	}
	slices.SortFunc(shared, func(a, b netip.Prefix) int { return cmp.Or(rankNetwork(a)-rankNetwork(b), a.Addr().Compare(b.Addr())) })
	return slices.DeleteFunc(slices.Clone(shared), func(n netip.Prefix) bool { return rankNetwork(n) > rankNetwork(shared[0]) })
}

// chooseAddresses sets Bind and Advertise for the new machines. existing has the addresses of the cluster's nodes, and
// network is the value of --network, or zero.
func chooseAddresses(added []*machine, existing []netip.Addr, network netip.Prefix) error {
	const advice = "choose the nodes' network with --network CIDR"
	if slices.ContainsFunc(existing, netip.Addr.IsLoopback) {
		return fmt.Errorf("cannot add %s: the cluster listens only on a loopback address; stop its node, and repeat its init command with --bind", added[0].host)
	}
	if !network.IsValid() {
		switch shared := findSharedNetworks(added, existing); {
		case len(shared) > 1:
			return fmt.Errorf("the machines share several private networks, such as %v and %v; %s", shared[0], shared[1], advice)
		case len(shared) == 1:
			network = shared[0]
		}
	}
	others, clusterIsPrivate := slices.Clone(existing), slices.ContainsFunc(existing, isPrivate)
	for i, m := range added {
		local, reached := m.findAddressIn(network)
		switch {
		case !local.IsGlobalUnicast() && network.IsValid():
			return fmt.Errorf("cannot add %s: it has no address in %v; %s", m.host, network, advice)
		case !local.IsGlobalUnicast(), slices.Contains(others[len(others)-i:], reached):
			return fmt.Errorf("cannot add %s: other machines cannot use the address at which SSH reaches it; %s", m.host, advice)
		case len(others) > 0 && others[0].Is4() != reached.Is4():
			return fmt.Errorf("cannot add %s: nodes cannot mix IPv4 and IPv6, as %v and %v would; %s", m.host, others[0], reached, advice)
		case !network.IsValid() && clusterIsPrivate && isPublic(reached):
			return fmt.Errorf("cannot add %s: it is not in the private network of the node at %v; attach it to that network, or %s", m.host, existing[0], advice)
		}
		others = append(others, reached)
		m.node.Bind, m.node.Port = local.String(), defaultPort
		if reached != local {
			m.node.Advertise = reached.String()
		}
	}
	return nil
}

// findAddressIn returns the address on which a node would listen, and the address in network at which others reach it.
// Without a network, it returns those of the SSH connection.
func (m *machine) findAddressIn(network netip.Prefix) (local, reached netip.Addr) {
	if address, ok := m.listPrivateNetworks()[network]; ok {
		return address, address
	}
	if !network.IsValid() || network.Contains(m.sshPublic) {
		return m.sshLocal, cmp.Or(m.sshPublic, m.sshLocal)
	}
	for _, a := range m.listAddresses() {
		if network.Contains(a.Addr()) {
			return a.Addr(), a.Addr()
		}
	}
	return local, reached
}

// nodeAddress returns the address or DNS name at which other nodes reach the machine's node.
func (m *machine) nodeAddress() string { return cmp.Or(m.node.Advertise, m.node.Bind) }

func (m *machine) bindAddress() netip.Addr {
	address, _ := netip.ParseAddr(m.node.Bind) // an invalid address is neither public nor private
	return address
}

func (m *machine) listensEverywhere() bool { return m.bindAddress().IsUnspecified() }

// listensPublicly reports whether only a firewall can keep the internet from the node's ports.
func (m *machine) listensPublicly() bool {
	if m.listensEverywhere() {
		return m.sshPublic.IsValid() || slices.ContainsFunc(m.listAddresses(), func(a interfaceAddress) bool { return isPublic(a.Addr()) })
	}
	return isPublic(m.bindAddress()) || m.sshPublic.IsValid() && m.bindAddress() == m.sshLocal
}

func (m *machine) listenEverywhere() {
	everywhere := netip.IPv6Unspecified()
	if m.bindAddress().Is4() {
		everywhere = netip.IPv4Unspecified()
	}
	m.node.Bind, m.node.Advertise = everywhere.String(), m.nodeAddress()
}
