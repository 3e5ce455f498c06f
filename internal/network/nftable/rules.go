//go:build linux

package nftable

import (
	"strings"

	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// A Rule, or a part of one, is a list of expressions.
type Rule = []expr.Any

// The verdicts with which a rule ends.
var (
	Accept = Rule{&expr.Verdict{Kind: expr.VerdictAccept}}
	Drop   = Rule{&expr.Verdict{Kind: expr.VerdictDrop}}
)

// MatchMeta matches a packet with this value for a key.
func MatchMeta(key expr.MetaKey, value ...byte) Rule {
	return Rule{&expr.Meta{Key: key, Register: 1}, &expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: value}}
}

// MatchName matches an interface by its name. A "*" at the end stands for any text.
func MatchName(key expr.MetaKey, name string) Rule {
	if prefix, isPattern := strings.CutSuffix(name, "*"); isPattern {
		return MatchMeta(key, []byte(prefix)...)
	}
	padded := make([]byte, unix.IFNAMSIZ)
	copy(padded, name)
	return MatchMeta(key, padded...)
}

// The flags of a TCP segment.
const (
	FlagSYN = 0x02
	FlagACK = 0x10
)

// MatchTCPFlag matches a TCP segment that has a flag.
func MatchTCPFlag(flag byte) Rule {
	const flagsOffset = 13
	return append(MatchMeta(expr.MetaKeyL4PROTO, unix.IPPROTO_TCP),
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: flagsOffset, Len: 1},
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 1, Mask: []byte{flag}, Xor: []byte{0}},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte{0}},
	)
}
