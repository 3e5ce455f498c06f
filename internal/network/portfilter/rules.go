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
	"github.com/selfware/selfware/internal/wire/netmap"
)

// The sets of the table, and the types of their keys.
const (
	tcpSet        = "tcp_ports"
	udpSet        = "udp_ports"
	tcpPrivateSet = "tcp_private"
	udpPrivateSet = "udp_private"
	members4Set   = "members4"
	members6Set   = "members6"
)

var keyTypes = map[string]nftables.SetDatatype{
	tcpSet: nftables.TypeInetService, udpSet: nftables.TypeInetService, tcpPrivateSet: nftables.TypeInetService, udpPrivateSet: nftables.TypeInetService,
	members4Set: nftables.TypeIPAddr, members6Set: nftables.TypeIP6Addr,
}

// protocol is TCP or UDP. closedSet has all its closed ports, and privateSet those that are closed to containers too.
type protocol struct {
	number                byte
	closedSet, privateSet string
}

var (
	tcp = protocol{unix.IPPROTO_TCP, tcpSet, tcpPrivateSet}
	udp = protocol{unix.IPPROTO_UDP, udpSet, udpPrivateSet}
)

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
		sets, key := tcp, string(binary.BigEndian.AppendUint16(nil, p.Number))
		if p.IsUDP {
			sets = udp
		}
		c.addKey(sets.closedSet, key)
		if !p.AdmitsContainers {
			c.addKey(sets.privateSet, key)
		}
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

// buildClosingChain returns the chain that drops packets for closed ports. It comes before any DNAT, so it also closes the port of
// `docker run -p $PORT:80`, and leaves a redirection from another port alone. Each rule has a comment with the same rule as the nft
// command writes it.
func buildClosingChain(hasUDP bool) nftable.Chain {
	accept := func(matches ...nftable.Rule) nftable.Rule { return slices.Concat(append(matches, nftable.Accept)...) }
	drop := func(matches ...nftable.Rule) nftable.Rule { return slices.Concat(append(matches, nftable.Drop)...) }
	rules := []nftable.Rule{
		// iifname "lo" accept
		accept(nftable.MatchName(expr.MetaKeyIIFNAME, "lo")),
		// No connection begins with this flag, and every reply has it.
		// tcp flags & ack != 0 accept
		accept(nftable.MatchTCPFlag(nftable.FlagACK)),
		// These are the programs of other nodes.
		// ip saddr @members4 ip ttl > 40 accept; ip6 saddr @members6 ip6 hoplimit > 40 accept
		accept(ipv4.matchMember(), ipv4.matchUnmarked()),
		accept(ipv6.matchMember(), ipv6.matchUnmarked()),
	}
	protocols := []protocol{tcp}
	if hasUDP { // only then, because a rule with ct makes the kernel track all connections of the machine
		const replyDirection = 1
		isReply := nftable.Rule{&expr.Ct{Key: expr.CtKeyDIRECTION, Register: 1}, &expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{replyDirection}}}
		// ct direction reply accept
		rules, protocols = append(rules, accept(isReply)), append(protocols, udp)
	}
	for _, p := range protocols {
		// tcp dport @tcp_private fib daddr type != unicast drop; tcp dport @tcp_private ip daddr 198.19.255.253 drop
		rules = append(rules, drop(p.matchPort(p.privateSet), matchOwnAddress()), drop(p.matchPort(p.privateSet), matchMachineAlias()))
	}
	rules = append(rules,
		// Containers reach the other closed ports.
		// iifname { "selfware*", "docker0" } accept; ip saddr @members4 accept; ip6 saddr @members6 accept
		accept(nftable.MatchName(expr.MetaKeyIIFNAME, nftable.NamePrefix+"*")),
		accept(nftable.MatchName(expr.MetaKeyIIFNAME, "docker0")),
		accept(ipv4.matchMember()),
		accept(ipv6.matchMember()),
	)
	for _, p := range protocols {
		// tcp dport @tcp_ports fib daddr type != unicast drop
		rules = append(rules, drop(p.matchPort(p.closedSet), matchOwnAddress()))
	}
	return nftable.Chain{Name: "closed", Kind: nftables.ChainTypeFilter, Hook: unix.NF_INET_PRE_ROUTING, Priority: *nftables.ChainPriorityMangle, Rules: rules}
}

func (h ipHeader) matchFamily() nftable.Rule { return nftable.MatchMeta(expr.MetaKeyNFPROTO, h.family) }

// matchMember matches a packet from the address of a node.
func (h ipHeader) matchMember() nftable.Rule {
	return append(h.matchFamily(),
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: h.sourceOffset, Len: keyTypes[h.membersSet].Bytes},
		&expr.Lookup{SourceRegister: 1, SetName: h.membersSet},
	)
}

// matchPort matches a packet for a port in a set.
func (p protocol) matchPort(set string) nftable.Rule {
	return append(nftable.MatchMeta(expr.MetaKeyL4PROTO, p.number),
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2},
		&expr.Lookup{SourceRegister: 1, SetName: set},
	)
}

// matchOwnAddress matches a packet unless it is on its way to another machine.
func matchOwnAddress() nftable.Rule {
	return nftable.Rule{&expr.Fib{Register: 1, FlagDADDR: true, ResultADDRTYPE: true}, compareAddressType(expr.CmpOpNeq, unix.RTN_UNICAST)}
}

// matchMachineAlias matches a packet for host.docker.internal, which becomes an address of the machine only after this chain.
func matchMachineAlias() nftable.Rule {
	const destinationOffset = 16
	return append(ipv4.matchFamily(),
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: destinationOffset, Len: 4},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: netmap.Machine.AsSlice()},
	)
}

func compareAddressType(op expr.CmpOp, kind uint32) expr.Any {
	return &expr.Cmp{Op: op, Register: 1, Data: binary.NativeEndian.AppendUint32(nil, kind)}
}
