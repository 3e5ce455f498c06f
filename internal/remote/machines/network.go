package machines

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// overlayRange is where Tailscale and similar networks take their addresses from.
var overlayRange = netip.MustParsePrefix("100.64.0.0/10")

// routedRanges may connect machines that share no subnet, as in the zones of AWS, at Google Cloud, or with Tailscale.
var routedRanges = []netip.Prefix{
	netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("172.16.0.0/12"), netip.MustParsePrefix("192.168.0.0/16"), overlayRange,
}

const networkAdvice = "choose the nodes' network with --network CIDR"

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
		// A private address beside a public one belongs to the provider, like DigitalOcean's anchor address, or the
		// unrouted address of a Hetzner machine that has only IPv6.
		isUnrouted := overlayRange.Contains(a.Addr()) && m.findNetwork(a).IsSingleIP()
		isAnchor := slices.ContainsFunc(all, func(b interfaceAddress) bool {
			return b.device == a.device && (b.Addr().Is4() || isUnrouted) && isPublic(b.Addr())
		})
		if isPrivate(a.Addr()) && a.device != "lo" && !isLocal && !isAnchor {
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
	return network
}

// candidate is a network that the nodes might use.
type candidate struct {
	network  netip.Prefix // zero for the addresses that SSH reaches
	isShared bool         // each machine has an interface or a route with this prefix
	// For each machine, local is where its node listens, and reached is where the other nodes connect.
	local, reached []netip.Addr
}

// String names the network for a person.
func (c candidate) String() string {
	kind := "private"
	if slices.ContainsFunc(c.reached, isPublic) {
		kind = "public"
	}
	if !c.network.IsValid() {
		return "the " + kind + " network through which SSH reaches the machines"
	}
	return "the " + kind + " network " + c.network.String()
}

// rank is lowest for the kind of network that is most likely meant for traffic between the machines.
func (c candidate) rank() int {
	switch {
	case c.network.Addr().Is6():
		return 2
	case overlayRange.Overlaps(c.network):
		return 1
	}
	return 0
}

func (c candidate) assignTo(added []*machine) {
	for i, m := range added {
		m.node.Bind = c.local[i].String()
		m.node.Port = cmp.Or(m.node.Port, defaultPort)
		m.node.Advertise = ""
		if c.reached[i] != c.local[i] {
			m.node.Advertise = c.reached[i].String()
		}
	}
}

// listPrivateCandidates returns the private networks that contain all existing nodes, and in which each new machine has
// an address. The best network comes first: a shared subnet, then a private range with several subnets, then an overlay,
// and then IPv6.
func listPrivateCandidates(added []*machine, existing []netip.Addr) (all []candidate) {
	for _, network := range slices.SortedFunc(maps.Keys(added[0].listPrivateNetworks()), netip.Prefix.Compare) {
		isMissing := slices.ContainsFunc(added, func(m *machine) bool { return !m.listPrivateNetworks()[network].IsValid() })
		if !isMissing && !network.IsSingleIP() {
			all = append(all, candidate{network: network, isShared: true})
		}
	}
	for _, network := range routedRanges {
		if !slices.ContainsFunc(added, func(m *machine) bool { return !m.findPrivateAddressIn(network).IsValid() }) {
			all = append(all, candidate{network: network})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return a.rank() - b.rank() })
	return slices.DeleteFunc(all, func(c candidate) bool {
		return slices.ContainsFunc(existing, func(a netip.Addr) bool { return !c.network.Contains(a) })
	})
}

// listCandidates returns at least one network for the new machines, beginning with the best. existing has the addresses
// of the cluster's nodes, and given is the value of --network, or zero.
func listCandidates(added []*machine, existing []netip.Addr, given netip.Prefix) (usable []candidate, err error) {
	if slices.ContainsFunc(existing, netip.Addr.IsLoopback) {
		return nil, fmt.Errorf("cannot add %s: the cluster listens only on a loopback address; %s", added[0].host, networkAdvice)
	}
	all := []candidate{{network: given}}
	if !given.IsValid() {
		all = append(listPrivateCandidates(added, existing), all...)
	}
	for _, c := range all {
		err = c.findAddresses(added, existing)
		if err == nil && !slices.ContainsFunc(usable, func(other candidate) bool { return slices.Equal(other.reached, c.reached) }) {
			usable = append(usable, c)
		}
	}
	if len(usable) == 0 {
		return nil, err
	}
	return usable, nil
}

// findAddresses sets c.local and c.reached.
func (c *candidate) findAddresses(added []*machine, existing []netip.Addr) error {
	for _, m := range added {
		local, reached := m.findAddressIn(c.network)
		switch others := slices.Concat(existing, c.reached); {
		case !local.IsGlobalUnicast() && c.network.IsValid():
			return fmt.Errorf("cannot add %s: it has no address in %v; %s", m.host, c.network, networkAdvice)
		case !local.IsGlobalUnicast(), slices.Contains(c.reached, reached):
			return fmt.Errorf("cannot add %s: other machines cannot use the address at which SSH reaches it; %s", m.host, networkAdvice)
		case len(others) > 0 && others[0].Is4() != reached.Is4():
			return fmt.Errorf("cannot add %s: nodes cannot mix IPv4 and IPv6, as %v and %v would; %s", m.host, others[0], reached, networkAdvice)
		case !c.network.IsValid() && slices.ContainsFunc(existing, isPrivate) && isPublic(reached):
			return fmt.Errorf("cannot add %s: it is not in the private network of the node at %v; attach it to that network, or %s", m.host, existing[0], networkAdvice)
		}
		c.local = append(c.local, local)
		c.reached = append(c.reached, reached)
	}
	return nil
}

// findPrivateAddressIn returns the first address in network that may lead to other machines, or zero.
func (m *machine) findPrivateAddressIn(network netip.Prefix) netip.Addr {
	networks := m.listPrivateNetworks()
	for _, a := range m.listAddresses() {
		if network.Contains(a.Addr()) && networks[m.findNetwork(a)] == a.Addr() {
			return cmp.Or(networks[network], a.Addr())
		}
	}
	return netip.Addr{}
}

// findAddressIn returns the address on which a node would listen, and the address in network at which others reach it.
// Without a network, it returns those of the SSH connection.
func (m *machine) findAddressIn(network netip.Prefix) (local, reached netip.Addr) {
	if !network.IsValid() || network.Contains(m.sshPublic) {
		return m.sshLocal, cmp.Or(m.sshPublic, m.sshLocal)
	}
	if address := m.findPrivateAddressIn(network); address.IsValid() {
		return address, address
	}
	for _, a := range m.listAddresses() {
		if network.Contains(a.Addr()) {
			return a.Addr(), a.Addr()
		}
	}
	return local, reached
}

func (m *machine) usesTailscale() bool {
	return slices.ContainsFunc(m.listAddresses(), func(a interfaceAddress) bool {
		return a.Addr() == m.bindAddress() && strings.HasPrefix(a.device, "tailscale")
	})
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
