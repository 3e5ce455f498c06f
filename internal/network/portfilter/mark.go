//go:build linux

package portfilter

import (
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/nftable"
)

// This file lets a node tell the containers of another node from its programs, although both have that node's address. The
// container's node lowers the TTL of the container's packets, which is their mark. No router on the way raises a TTL again, whereas
// many networks clear the other fields that could carry a mark.

// containerTTL is the highest TTL of a marked packet. It is enough for paths through the Internet. Programs send with a TTL of 64, so
// their packets can pass 23 routers before they look marked.
const containerTTL = 40

// ipHeader describes the header of one version of IP.
type ipHeader struct {
	family byte
	// ttlOffset is the position of the TTL, which IPv6 calls hop limit.
	ttlOffset, sourceOffset uint32
	checksum                expr.PayloadCsumType
	checksumOffset          uint32
	// membersSet is the set with the members' addresses of this version.
	membersSet string
}

var (
	ipv4 = ipHeader{family: unix.NFPROTO_IPV4, ttlOffset: 8, sourceOffset: 12, checksum: expr.CsumTypeInet, checksumOffset: 10, membersSet: members4Set}
	ipv6 = ipHeader{family: unix.NFPROTO_IPV6, ttlOffset: 7, sourceOffset: 8, membersSet: members6Set}
)

// MarkAsContainer returns the end of a rule that marks an IPv4 packet as a container's. The nft command writes it like this:
//
//	ip ttl > 40 ip ttl set 40
func MarkAsContainer() nftable.Rule { return ipv4.markAsContainer() }

func (h ipHeader) markAsContainer() nftable.Rule {
	return append(h.matchUnmarked(),
		&expr.Immediate{Register: 1, Data: []byte{containerTTL}},
		&expr.Payload{
			OperationType: expr.PayloadWrite, SourceRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: h.ttlOffset, Len: 1,
			CsumType: h.checksum, CsumOffset: h.checksumOffset,
		},
	)
}

func (h ipHeader) matchUnmarked() nftable.Rule {
	return nftable.Rule{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: h.ttlOffset, Len: 1},
		&expr.Cmp{Op: expr.CmpOpGt, Register: 1, Data: []byte{containerTTL}},
	}
}

// buildMarkingChain returns the chain that marks the containers of Docker and other engines, whatever their interfaces are called. It
// comes after SNAT, and marks each packet that has entered the machine and leaves with the machine's address.
func buildMarkingChain() nftable.Chain {
	isMasqueraded := nftable.Rule{
		&expr.Meta{Key: expr.MetaKeyIIF, Register: 1},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: make([]byte, 4)},
		&expr.Fib{Register: 1, FlagSADDR: true, ResultADDRTYPE: true},
		compareAddressType(expr.CmpOpEq, unix.RTN_LOCAL),
	}
	// A marked packet with this flag is accepted anyway, so open connections need no further work.
	// tcp flags & ack != 0 accept
	rules := []nftable.Rule{slices.Concat(nftable.MatchTCPFlag(nftable.FlagACK), nftable.Accept)}
	// Other protocols must stay as they are. The kernel gives its own neighbour discovery an iif too, and that needs a TTL of 255.
	for _, p := range []protocol{tcp, udp} {
		for _, h := range []ipHeader{ipv4, ipv6} {
			// iif != 0 fib saddr type local meta l4proto tcp ip ttl > 40 ip ttl set 40
			rules = append(rules, slices.Concat(isMasqueraded, h.matchFamily(), nftable.MatchMeta(expr.MetaKeyL4PROTO, p.number), h.markAsContainer()))
		}
	}
	return nftable.Chain{Name: "containers", Kind: nftables.ChainTypeFilter, Hook: unix.NF_INET_POST_ROUTING, Priority: *nftables.ChainPriorityNATSource + 1, Rules: rules}
}
