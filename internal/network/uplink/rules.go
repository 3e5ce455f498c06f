//go:build linux

package uplink

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/nftable"
	"github.com/selfware/selfware/internal/network/portfilter"
	"github.com/selfware/selfware/internal/wire/netmap"
)

type rule = nftable.Rule

// statusDNAT is the kernel's IPS_DST_NAT.
const statusDNAT = 1 << 5

// destinationOffset is the position of the destination address in an IPv4 header.
const destinationOffset = 16

// buildChains returns the content of an uplink's table. opened has the interfaces that forward only for the nodes.
// machine is the address to which netmap.Machine leads.
func buildChains(uplink string, machine netip.Addr, opened []netlink.Link) []nftable.Chain {
	accept, drop := nftable.Accept, nftable.Drop
	guard := []rule{
		slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, uplink), clampSegmentSize()),
		slices.Concat(nftable.MatchName(expr.MetaKeyOIFNAME, uplink), clampSegmentSize()),
		slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, uplink), portfilter.MarkAsContainer()),
		slices.Concat(matchConnection(expr.CtKeySTATE, expr.CtStateBitESTABLISHED|expr.CtStateBitRELATED), accept),
		slices.Concat(nftable.MatchName(expr.MetaKeyOIFNAME, uplink), drop),
		slices.Concat(matchConnection(expr.CtKeySTATUS, statusDNAT), accept),
	}
	for _, service := range netmap.MetadataServices {
		if service.Addr().Is4() { // containers have no IPv6
			guard = append(guard, slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, uplink), refuseMetadataService(service)))
		}
	}
	for _, link := range opened {
		from := matchIndex(expr.MetaKeyIIF, link)
		if link.Type() == "bridge" {
			// With br_netfilter, the frames that a bridge passes between its ports come through this chain too.
			guard = append(guard, slices.Concat(from, matchIndex(expr.MetaKeyOIF, link), matchFrameForOthers(link), accept))
		}
		guard = append(guard, slices.Concat(from, drop))
	}
	masquerade := slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, uplink), rule{&expr.Masq{}})
	toMachine := slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, uplink), replaceDestination(netmap.Machine, machine))
	return []nftable.Chain{
		{Name: "machine", Kind: nftables.ChainTypeNAT, Hook: unix.NF_INET_PRE_ROUTING, Priority: *nftables.ChainPriorityNATDest, Rules: []rule{toMachine}},
		{Name: "guard", Kind: nftables.ChainTypeFilter, Hook: unix.NF_INET_FORWARD, Priority: *nftables.ChainPriorityFilter, Rules: guard},
		{Name: "outgoing", Kind: nftables.ChainTypeNAT, Hook: unix.NF_INET_POST_ROUTING, Priority: *nftables.ChainPriorityNATSource, Rules: []rule{masquerade}},
	}
}

// clampSegmentSize makes a TCP connection use packets that fit the machine's route. Containers assume an MTU of 1500, and
// many networks with a smaller MTU drop larger packets without an error. The nft command writes it like this:
//
//	tcp flags syn tcp option maxseg size set rt mtu
func clampSegmentSize() rule {
	const optionMSS = 2
	return append(nftable.MatchTCPFlag(nftable.FlagSYN),
		&expr.Rt{Register: 1, Key: expr.RtTCPMSS},
		&expr.Byteorder{SourceRegister: 1, DestRegister: 1, Op: expr.ByteorderHton, Len: 2, Size: 2},
		&expr.Exthdr{SourceRegister: 1, Op: expr.ExthdrOpTcpopt, Type: optionMSS, Offset: 2, Len: 2},
	)
}

// refuseMetadataService keeps containers from a cloud's metadata service, which hands out the machine's credentials. Some clouds have
// their name server there too. The connection is refused and not dropped, because the libraries of clouds try that service
// at their start. The prefix must have whole bytes. The nft command writes it like this:
//
//	ip daddr 169.254.0.0/16 th dport != 53 reject
func refuseMetadataService(service netip.Prefix) rule {
	const portOffset, portUnreachable = 2, 3
	prefix := service.Addr().AsSlice()[:service.Bits()/8]
	return rule{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: destinationOffset, Len: uint32(len(prefix))},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: prefix},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: portOffset, Len: 2},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte{0, 53}},
		&expr.Reject{Type: unix.NFT_REJECT_ICMP_UNREACH, Code: portUnreachable},
	}
}

// replaceDestination sends the connections for one IPv4 address to another.
func replaceDestination(from, to netip.Addr) rule {
	return rule{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: destinationOffset, Len: 4},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: from.AsSlice()},
		&expr.Immediate{Register: 1, Data: to.AsSlice()},
		&expr.NAT{Type: expr.NATTypeDestNAT, Family: unix.NFPROTO_IPV4, RegAddrMin: 1},
	}
}

func encodeHostOrder(n uint32) []byte { return binary.NativeEndian.AppendUint32(nil, n) }

// matchConnection matches a connection that has any of these bits in its state or status.
func matchConnection(key expr.CtKey, bits uint32) rule {
	return rule{
		&expr.Ct{Key: key, Register: 1},
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 4, Mask: encodeHostOrder(bits), Xor: encodeHostOrder(0)},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: encodeHostOrder(0)},
	}
}

// matchIndex matches an interface by its index, which a rename does not change. It compares the index with a high bit
// set, so that `nft list ruleset` prints a number. Otherwise nft would print the interface's name, and a saved copy of
// the machine's whole firewall would fail to load at boot, when that interface may not exist yet.
func matchIndex(key expr.MetaKey, link netlink.Link) rule {
	const highBit = uint32(1 << 30)
	return rule{
		&expr.Meta{Key: key, Register: 1},
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 4, Mask: encodeHostOrder(^highBit), Xor: encodeHostOrder(highBit)},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: encodeHostOrder(uint32(link.Attrs().Index) | highBit)},
	}
}

// matchFrameForOthers matches an Ethernet frame that is not addressed to the bridge itself.
func matchFrameForOthers(bridge netlink.Link) rule {
	address := make([]byte, 6)
	copy(address, bridge.Attrs().HardwareAddr)
	return rule{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseLLHeader, Len: 6},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: address},
	}
}
