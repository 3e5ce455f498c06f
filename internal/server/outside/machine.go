package outside

import (
	"net/netip"
	"slices"

	"github.com/selfware/selfware/doctor"
)

// The names of the checks.
const (
	publishCheck = "publish"
	ipv4Check    = "IPv4"
)

// Machine describes the network of a node.
type Machine struct {
	Bind      netip.Addr
	Addresses []netip.Addr
	// HasOnlyIPv6 is set if the machine has a route to the internet for IPv6, and none for IPv4.
	HasOnlyIPv6       bool
	HasPublishedPorts bool
	CanRunImages      bool
}

// internalRanges are not private, but are not routed on the internet either.
var internalRanges = []netip.Prefix{
	netip.MustParsePrefix("100.64.0.0/10"), // carrier-grade NAT and Tailscale
	netip.MustParsePrefix("192.0.0.0/24"),  // translation to IPv6
	netip.MustParsePrefix("198.18.0.0/15"), // containers
	netip.MustParsePrefix("240.0.0.0/4"),
}

func isPublic(a netip.Addr) bool {
	return a.IsGlobalUnicast() && !a.IsPrivate() && !slices.ContainsFunc(internalRanges, func(p netip.Prefix) bool { return p.Contains(a) })
}

// hidesPublishedPorts reports whether the node listens on a private address, although its machine has a public address. A
// loopback address is meant to be local. Machines on a LAN often have public IPv6 addresses that no client uses, so those
// count only on a machine without IPv4.
func (m Machine) hidesPublishedPorts() bool {
	isForClients := func(a netip.Addr) bool { return isPublic(a) && (a.Is4() || m.HasOnlyIPv6) }
	return m.Bind.IsGlobalUnicast() && !isPublic(m.Bind) && slices.ContainsFunc(m.Addresses, isForClients)
}

// Examine returns a finding for each obstacle. The texts name no address, so that equal findings of several nodes are shown once.
func (m Machine) Examine() (all []doctor.Finding) {
	if m.hidesPublishedPorts() {
		level, everywhere := doctor.Note, "0.0.0.0"
		if m.HasPublishedPorts {
			level = doctor.Watch
		}
		if m.HasOnlyIPv6 || m.Bind.Is6() {
			everywhere = "::"
		}
		all = append(all, doctor.Found(level, publishCheck, "published ports cannot be reached from the internet, because they listen only on the private --bind address").
			Mend("if a port should be public, give it a `url`; or stop the node and repeat its init or join with `--bind %s --advertise PRIVATE-IP --no-run`, "+
				"which opens all published ports and the node's own ports, so set up a firewall first", everywhere))
	}
	if m.HasOnlyIPv6 && m.CanRunImages {
		all = append(all, doctor.Found(doctor.Watch, ipv4Check, "containers cannot reach the internet, because they use IPv4 and the machine has only IPv6").
			Mend("give the machine an IPv4 address or a NAT gateway, or set `network: host` on the children that need the internet"))
	}
	return all
}
