package netmap

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
)

// The fixed addresses are in 198.18.0.0/15, which is reserved for benchmarks, so no real network should use them.
var (
	fixedRange = netip.MustParsePrefix("198.18.0.0/15")
	// ServiceRange has one address for each child that containers can reach by name.
	ServiceRange = netip.MustParsePrefix("198.18.0.0/16")
	// LocalBlock has the addresses of containers on a node that has no block. Other nodes cannot reach them.
	LocalBlock = netip.MustParsePrefix("198.19.248.0/22")
	// Gateway is the router's address. A container sees it for clients that have no address which it could reach.
	Gateway = netip.MustParseAddr("198.19.255.254")
	// Machine leads to the machine on which the container runs.
	Machine = netip.MustParseAddr("198.19.255.253")
	// IPv6Client is the address that a container sees for a client with an IPv6 address.
	IPv6Client = netip.MustParseAddr("198.19.255.1")
	// OutsideClient is the address that a program on the machine sees for a client from another machine. It is neither a
	// loopback address nor a private address, so no program trusts it by default.
	OutsideClient = netip.MustParseAddr("198.19.255.2")
	// NameServer is where containers send their queries, as under Docker.
	NameServer = netip.MustParseAddrPort("127.0.0.11:53")
	// Self leads to the container that uses it.
	Self = netip.MustParseAddr("169.254.1.3")
)

// MetadataServices has the addresses at which clouds hand out a machine's credentials. Most use a link-local address. The others
// belong to Alibaba, Azure, Oracle, AWS and Google.
var MetadataServices = []netip.Prefix{
	netip.MustParsePrefix("169.254.0.0/16"),
	netip.MustParsePrefix("100.100.100.200/32"),
	netip.MustParsePrefix("168.63.129.16/32"),
	netip.MustParsePrefix("192.0.0.192/32"),
	netip.MustParsePrefix("fd00:ec2::254/128"),
	netip.MustParsePrefix("fd00:ec2::23/128"),
	netip.MustParsePrefix("fd20:ce::254/128"),
}

const (
	// blockBits is the length of the prefix that each node gets.
	blockBits = 22
	blockSize = 1 << (32 - blockBits)
	// MaxContainers is how many addresses a block has for containers. It leaves out the first, the router's and the last.
	MaxContainers = blockSize - 3
	// MeshMTU is the size of the largest packet between nodes. With WireGuard's headers it fits most cloud networks.
	MeshMTU = 1360
)

// ParseRange reads a range of addresses that an operator has chosen.
func ParseRange(text string) (netip.Prefix, error) {
	const shortest, longest = 8, 20
	reserved := []netip.Prefix{
		fixedRange, netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("169.254.0.0/16"),
		netip.MustParsePrefix("224.0.0.0/3"),
	}
	p, err := netip.ParsePrefix(text)
	switch taken := slices.IndexFunc(reserved, p.Overlaps); {
	case err != nil || !p.Addr().Is4():
		return p, fmt.Errorf("%.40q is not a range of IPv4 addresses; write it like 10.208.0.0/12", text)
	case p.Bits() < shortest || p.Bits() > longest:
		return p, fmt.Errorf("the prefix of %s must be from /%d to /%d, because each node needs a /%d", p, shortest, longest, blockBits)
	case p != p.Masked():
		return p, fmt.Errorf("%s does not begin at the start of its range; write %s", p, p.Masked())
	case taken >= 0:
		return p, fmt.Errorf("%s overlaps %s, which is reserved; choose a private range such as 10.208.0.0/12", p, reserved[taken])
	}
	return p, nil
}

// ChooseRange returns a private range that overlaps none of the routes. If there is no such range, it returns the default.
func ChooseRange(routes []netip.Prefix) netip.Prefix {
	var candidates []netip.Prefix
	for i := range byte(16) {
		candidates = append(candidates, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 208 - 16*i}), 12))
	}
	for _, text := range []string{"172.28.0.0/14", "172.24.0.0/14", "100.80.0.0/12", "192.168.128.0/17"} {
		candidates = append(candidates, netip.MustParsePrefix(text))
	}
	for _, p := range candidates {
		if !slices.ContainsFunc(routes, p.Overlaps) {
			return p
		}
	}
	return candidates[0]
}

// CountBlocks returns for how many nodes a range has a block.
func CountBlocks(whole netip.Prefix) int { return 1 << (blockBits - whole.Bits()) }

// BlockAt returns a block of a range. Blocks are numbered from 0.
func BlockAt(whole netip.Prefix, number int) netip.Prefix {
	return netip.PrefixFrom(addToAddress(whole.Addr(), number*blockSize), blockBits)
}

// RouterOf returns the address that a node's router has in its block.
func RouterOf(block netip.Prefix) netip.Addr { return block.Addr().Next() }

// ProxyAddress returns the address from which containers receive the requests to a URL, on every node. It is in the cluster's
// range, because frameworks trust only private addresses as proxies. It belongs to a router, so no container gets it. whole is
// the zero Prefix in a cluster without a range.
func ProxyAddress(whole netip.Prefix) netip.Addr {
	if !whole.IsValid() {
		return Gateway
	}
	return RouterOf(BlockAt(whole, 0))
}

// ContainerAt returns an address of a block for a container. The number wraps around at MaxContainers.
func ContainerAt(block netip.Prefix, number int) netip.Addr {
	return addToAddress(block.Addr(), 2+number%MaxContainers)
}

func addToAddress(ip netip.Addr, n int) netip.Addr {
	bytes := ip.As4()
	binary.BigEndian.PutUint32(bytes[:], binary.BigEndian.Uint32(bytes[:])+uint32(n))
	return netip.AddrFrom4(bytes)
}

// SourceFor returns the address that the container at own sees for a client of the relay.
func SourceFor(client, own netip.Addr) netip.Addr {
	switch {
	case !client.IsValid(), client.IsLoopback(), client == own, client == Self, ServiceRange.Contains(client), NamedRange.Contains(client):
		return Gateway
	case !client.Is4():
		return IPv6Client
	case client.IsUnspecified() || client.IsMulticast():
		return Gateway
	}
	return client
}
