//go:build linux

package router

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file has the router's rules. Each has a comment with the same rule as the nft command writes it. A router outlives
// upgrades, so Adopt replaces them. A node that goes back to version 0.9 keeps them, so the rules for networks
// must allow everything while their sets are empty.

var table = &nftables.Table{Name: "router", Family: nftables.TableFamilyIPv4}

// The names of the sets. Tables says what they hold.
const (
	declaredSet  = "declared"
	targetsSet   = "targets"
	membersSet   = "members"
	exclusiveSet = "exclusive"
	selfSet      = "self"
	classesSet   = "classes"
	linksSet     = "links"
	internalSet  = "internal"
)

// setNamed describes a set. Each has a fixed ID, because package nftables would take one from a counter without a lock.
func setNamed(name string) *nftables.Set {
	addr := nftables.TypeIPAddr
	set := map[string]*nftables.Set{
		declaredSet:  {ID: 1, KeyType: nftables.MustConcatSetType(addr, nftables.TypeInetProto, nftables.TypeInetService)},
		targetsSet:   {ID: 2, KeyType: addr, IsMap: true, DataType: addr},
		membersSet:   {ID: 3, KeyType: nftables.MustConcatSetType(nftables.TypeDevGroup, addr)},
		exclusiveSet: {ID: 4, KeyType: addr},
		selfSet:      {ID: 5, KeyType: nftables.MustConcatSetType(addr, addr)},
		classesSet:   {ID: 6, KeyType: addr, IsMap: true, DataType: nftables.TypeMark},
		linksSet:     {ID: 7, KeyType: nftables.MustConcatSetType(nftables.TypeMark, nftables.TypeMark)},
		internalSet:  {ID: 8, KeyType: addr},
	}[name]
	set.Table, set.Name = table, name
	return set
}

var setNames = []string{declaredSet, targetsSet, membersSet, exclusiveSet, selfSet, classesSet, linksSet, internalSet}

// The parts of a key go into consecutive registers of four bytes.
const (
	first  = unix.NFT_REG_1
	second = unix.NFT_REG32_01
	third  = unix.NFT_REG32_02
)

type rule = []expr.Any

var (
	accept = rule{&expr.Verdict{Kind: expr.VerdictAccept}}
	drop   = rule{&expr.Verdict{Kind: expr.VerdictDrop}}
	refuse = rule{&expr.Reject{Type: unix.NFT_REJECT_ICMP_UNREACH, Code: portUnreachable}}
)

// portUnreachable is a code of ICMP.
const portUnreachable = 3

// setRules replaces all rules in one transaction. The sets keep their content.
func (r *Router) setRules() error {
	r.nft.AddTable(table)
	for _, name := range setNames {
		if err := r.nft.AddSet(setNamed(name), nil); err != nil {
			return err
		}
	}
	r.addChain("prerouting", nftables.ChainTypeNAT, nftables.ChainHookPrerouting, nftables.ChainPriorityNATDest, destinationRules())
	r.addChain("forward", nftables.ChainTypeFilter, nftables.ChainHookForward, nftables.ChainPriorityFilter, slices.Concat(networkRules(), forwardRules()))
	r.addChain("postrouting", nftables.ChainTypeNAT, nftables.ChainHookPostrouting, nftables.ChainPriorityNATSource, sourceRules())
	r.addChain("input", nftables.ChainTypeFilter, nftables.ChainHookInput, nftables.ChainPriorityFilter, []rule{
		// Only the node's own containers reach the relay's sockets.
		// ct state established,related accept; iifname { "uplink", "mesh" } drop
		slices.Concat(isKnownConnection(), accept),
		slices.Concat(hasInterface(expr.MetaKeyIIFNAME, uplinkInterface), drop),
		slices.Concat(hasInterface(expr.MetaKeyIIFNAME, meshInterface), drop),
	})
	r.addChain("output", nftables.ChainTypeFilter, nftables.ChainHookOutput, nftables.ChainPriorityFilter, []rule{
		// While no relay runs, a query is not refused, so the client repeats it.
		// ip saddr 127.0.0.11 meta l4proto icmp drop
		slices.Concat(rule{loadSource(first), isEqual(netmap.NameServer.Addr().AsSlice()), loadMeta(expr.MetaKeyL4PROTO, first), isEqual([]byte{unix.IPPROTO_ICMP})}, drop),
	})
	if err := r.nft.Flush(); err != nil {
		return fmt.Errorf("cannot add the router's rules: %w; the kernel needs nftables with NAT", err)
	}
	return nil
}

func (r *Router) addChain(name string, kind nftables.ChainType, hook *nftables.ChainHook, priority *nftables.ChainPriority, rules []rule) {
	chain := r.nft.AddChain(&nftables.Chain{Name: name, Table: table, Type: kind, Hooknum: hook, Priority: priority})
	r.nft.FlushChain(chain)
	for _, one := range rules {
		r.nft.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: one})
	}
}

// destinationRules send a declared port of a service address to the relay, and any other port to an instance.
func destinationRules() []rule {
	port := &expr.Payload{DestRegister: third, Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2}
	return []rule{
		// ip daddr . meta l4proto . th dport @declared accept
		slices.Concat(rule{loadDestination(first), loadMeta(expr.MetaKeyL4PROTO, second), port, isIn(declaredSet)}, accept),
		// dnat to ip daddr map @targets
		{loadDestination(first), translate(targetsSet, first), &expr.NAT{Type: expr.NATTypeDestNAT, Family: unix.NFPROTO_IPV4, RegAddrMin: first}},
	}
}

// networkRules keep the networks of a tree apart. They come before the rule for known connections, so a change of networks also ends
// the connections that it no longer allows.
func networkRules() (rules []rule) {
	// ip saddr . ip daddr != @self (ip saddr map @classes) . (ip daddr map @classes) != @links
	// The nft command cannot write this rule. It does not match unless both addresses have a class.
	isApart := rule{
		loadSource(first), translate(classesSet, first), loadDestination(second), translate(classesSet, second), isNotIn(linksSet),
		loadSource(first), loadDestination(second), isNotIn(selfSet),
	}
	// ip saddr @internal oifname "uplink"
	leavesInternal := slices.Concat(rule{loadSource(first), isIn(internalSet)}, hasInterface(expr.MetaKeyOIFNAME, uplinkInterface))
	// An open TCP connection ignores ICMP.
	// meta l4proto tcp reject with tcp reset
	reset := rule{loadMeta(expr.MetaKeyL4PROTO, first), isEqual([]byte{unix.IPPROTO_TCP}), &expr.Reject{Type: unix.NFT_REJECT_TCP_RST}}
	for _, isForbidden := range []rule{isApart, leavesInternal} {
		rules = append(rules, slices.Concat(isForbidden, reset), slices.Concat(isForbidden, refuse))
	}
	return rules
}

// forwardRules decide which connections containers may open. The sending node checks the tree, because the receiving node
// may not have heard of a new container yet.
func forwardRules() []rule {
	fromMesh := hasInterface(expr.MetaKeyIIFNAME, meshInterface)
	return []rule{
		// ct state established,related accept; ct state invalid drop
		slices.Concat(isKnownConnection(), accept),
		slices.Concat(hasState(expr.CtStateBitINVALID), drop),
		// iifname "uplink" drop
		slices.Concat(hasInterface(expr.MetaKeyIIFNAME, uplinkInterface), drop),
		// iifname "mesh" oifname { "uplink", "mesh" } drop
		slices.Concat(fromMesh, hasInterface(expr.MetaKeyOIFNAME, uplinkInterface), drop),
		slices.Concat(fromMesh, hasInterface(expr.MetaKeyOIFNAME, meshInterface), drop),
		// oifname "uplink" accept
		slices.Concat(hasInterface(expr.MetaKeyOIFNAME, uplinkInterface), accept),
		// ip daddr @exclusive reject
		slices.Concat(rule{loadDestination(first), isIn(exclusiveSet)}, refuse),
		// iifname "mesh" accept
		slices.Concat(fromMesh, accept),
		// iifgroup . ip daddr @members accept
		slices.Concat(rule{loadMeta(expr.MetaKeyIIFGROUP, first), loadDestination(second), isIn(membersSet)}, accept),
		drop,
	}
}

// sourceRules choose the address that the receiver of a connection sees.
func sourceRules() []rule {
	fromRegister := &expr.NAT{Type: expr.NATTypeSourceNAT, Family: unix.NFPROTO_IPV4, RegAddrMin: first}
	return []rule{
		// The relay puts the address of its client into the mark. The nft command cannot write this rule.
		// meta mark != 0 snat to meta mark
		{loadMeta(expr.MetaKeyMARK, first), &expr.Cmp{Op: expr.CmpOpNeq, Register: first, Data: make([]byte, 4)}, fromRegister},
		// oifname "uplink" masquerade
		append(hasInterface(expr.MetaKeyOIFNAME, uplinkInterface), &expr.Masq{}),
		// A name may lead back to its client, which would drop a packet from its own address.
		// ip saddr . ip daddr @self snat to 198.19.255.254
		{loadSource(first), loadDestination(second), isIn(selfSet), &expr.Immediate{Register: first, Data: netmap.Gateway.AsSlice()}, fromRegister},
	}
}

// MarkFor returns the SO_MARK with which a socket in the router connects to a container in the name of an IPv4 client.
func MarkFor(client netip.Addr) int32 { return int32(binary.NativeEndian.Uint32(client.AsSlice())) }

// LocalAddressFor returns the address in 127.128.0.0/10 to which a socket with the mark of a client must be bound. The kernel
// remembers the translation of a UDP flow or a reset connection for a while, and would apply it to the next socket with the same
// address and port. Clients in one /10 never share an address, and two others do with a chance of one in four million.
func LocalAddressFor(client netip.Addr) netip.Addr {
	const hostBits, oddFactor = 22, 2654435761
	number := binary.BigEndian.Uint32(client.AsSlice())
	host := (number + (number>>hostBits)*oddFactor) % (1 << hostBits)
	return netip.AddrFrom4([4]byte{127, 128 | byte(host>>16), byte(host >> 8), byte(host)})
}

func loadSource(register uint32) expr.Any {
	return &expr.Payload{DestRegister: register, Base: expr.PayloadBaseNetworkHeader, Offset: 12, Len: 4}
}

func loadDestination(register uint32) expr.Any {
	return &expr.Payload{DestRegister: register, Base: expr.PayloadBaseNetworkHeader, Offset: 16, Len: 4}
}

func loadMeta(key expr.MetaKey, register uint32) expr.Any {
	return &expr.Meta{Key: key, Register: register}
}

func isEqual(value []byte) expr.Any { return &expr.Cmp{Op: expr.CmpOpEq, Register: first, Data: value} }

func isIn(set string) *expr.Lookup {
	return &expr.Lookup{SourceRegister: first, SetName: set, SetID: setNamed(set).ID}
}

func isNotIn(set string) *expr.Lookup {
	lookup := isIn(set)
	lookup.Invert = true
	return lookup
}

// translate replaces the key in a register by its value in a map. The rule ends if the map lacks the key.
func translate(set string, register uint32) *expr.Lookup {
	lookup := isIn(set)
	lookup.SourceRegister, lookup.DestRegister, lookup.IsDestRegSet = register, register, true
	return lookup
}

func hasInterface(key expr.MetaKey, name string) rule {
	return rule{loadMeta(key, first), isEqual(append([]byte(name), 0))}
}

func isKnownConnection() rule { return hasState(expr.CtStateBitESTABLISHED | expr.CtStateBitRELATED) }

func hasState(bits uint32) rule {
	zero := make([]byte, 4)
	return rule{
		&expr.Ct{Key: expr.CtKeySTATE, Register: first},
		&expr.Bitwise{SourceRegister: first, DestRegister: first, Len: 4, Mask: binary.NativeEndian.AppendUint32(nil, bits), Xor: zero},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: first, Data: zero},
	}
}
