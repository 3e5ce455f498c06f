package netns

import "net/netip"

// Every container has these addresses. They are link-local, so they hide no network that the machine can reach.
var (
	// Address is the container's own address.
	Address = netip.AddrFrom4([4]byte{169, 254, 1, 3})
	gateway = netip.AddrFrom4([4]byte{169, 254, 1, 2})
	// resolver stands for a name server on a loopback address of the machine.
	resolver = netip.AddrFrom4([4]byte{169, 254, 1, 1})
)
