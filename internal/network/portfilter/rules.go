//go:build linux

package portfilter

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/nftable"
)

// The sets of the table, and the types of their keys.
const (
	tcpSet      = "tcp_ports"
	udpSet      = "udp_ports"
	members4Set = "members4"
	members6Set = "members6"
)

var keyTypes = map[string]nftables.SetDatatype{
	tcpSet: nftables.TypeInetService, udpSet: nftables.TypeInetService, members4Set: nftables.TypeIPAddr, members6Set: nftables.TypeIP6Addr,
}

// content has the keys of each set, in the kernel's form.
type content map[string]map[string]bool

func (c content) addKey(set, key string) {
	if c[set] == nil {
		c[set] = make(map[string]bool)
	}
	c[set][key] = true
}

func (c content) addContent(other content) {
	for set, keys := range other {
		for key := range keys {
			c.addKey(set, key)
		}
	}
}

func (c content) addPorts(ports []Port) {
	for _, p := range ports {
		set := tcpSet
		if p.IsUDP {
			set = udpSet
		}
		c.addKey(set, string(binary.BigEndian.AppendUint16(nil, p.Number)))
	}
}

func (c content) addMembers(members []netip.Addr) {
	for _, addr := range members {
		set := members6Set
		if addr.Is4() {
			set = members4Set
		}
		c.addKey(set, string(addr.AsSlice()))
	}
}

func (c content) hasPorts() bool { return len(c[tcpSet])+len(c[udpSet]) > 0 }

// buildChain returns the table's only chain. It comes before any DNAT, so it also closes the port of `docker run -p $PORT:80`,
// and leaves a redirection from another port alone. Each rule has a comment with the same rule as the nft command writes it.
func buildChain(hasUDP bool) nftable.Chain {
	rules := []nftable.Rule{
		// iifname { "lo", "selfware*", "docker0" } accept
		slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, "lo"), nftable.Accept),
		slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, nftable.NamePrefix+"*"), nftable.Accept),
		slices.Concat(nftable.MatchName(expr.MetaKeyIIFNAME, "docker0"), nftable.Accept),
		// No connection begins with this flag, and every reply has it.
		// tcp flags & ack != 0 accept
		slices.Concat(nftable.MatchTCPFlag(nftable.FlagACK), nftable.Accept),
		// ip saddr @members4 accept; ip6 saddr @members6 accept
		slices.Concat(matchSource(unix.NFPROTO_IPV4, 12, members4Set), nftable.Accept),
		slices.Concat(matchSource(unix.NFPROTO_IPV6, 8, members6Set), nftable.Accept),
		// tcp dport @tcp_ports fib daddr type != unicast drop
		slices.Concat(matchOwnPort(unix.IPPROTO_TCP, tcpSet), nftable.Drop),
	}
	if hasUDP { // only then, because a rule with ct makes the kernel track all connections of the machine
		const replyDirection = 1
		isReply := nftable.Rule{&expr.Ct{Key: expr.CtKeyDIRECTION, Register: 1}, &expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{replyDirection}}}
		// ct direction reply accept; udp dport @udp_ports fib daddr type != unicast drop
		rules = append(rules, slices.Concat(isReply, nftable.Accept), slices.Concat(matchOwnPort(unix.IPPROTO_UDP, udpSet), nftable.Drop))
	}
	return nftable.Chain{Name: "closed", Kind: nftables.ChainTypeFilter, Hook: unix.NF_INET_PRE_ROUTING, Priority: *nftables.ChainPriorityMangle, Rules: rules}
}

// matchSource matches a packet of a family whose source address, at an offset of its header, is in a set.
func matchSource(family byte, offset uint32, set string) nftable.Rule {
	return append(nftable.MatchMeta(expr.MetaKeyNFPROTO, family),
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: offset, Len: keyTypes[set].Bytes},
		&expr.Lookup{SourceRegister: 1, SetName: set},
	)
}

// matchOwnPort matches a packet for a port in a set, unless it is on its way to another machine.
func matchOwnPort(protocol byte, set string) nftable.Rule {
	return append(nftable.MatchMeta(expr.MetaKeyL4PROTO, protocol),
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2},
		&expr.Lookup{SourceRegister: 1, SetName: set},
		&expr.Fib{Register: 1, FlagDADDR: true, ResultADDRTYPE: true},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: binary.NativeEndian.AppendUint32(nil, unix.RTN_UNICAST)},
	)
}
