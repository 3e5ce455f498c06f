//go:build linux

package uplink

import (
	"fmt"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// A ClosedChain is a chain of a hand-written nftables firewall that drops the containers' traffic. A node does not
// change such a chain.
type ClosedChain struct {
	Name  string   // family, table and chain, as in "inet filter forward"
	Lines []string // the rules to add at the top of the chain
}

var familyNames = map[nftables.TableFamily]string{nftables.TableFamilyIPv4: "ip", nftables.TableFamilyINet: "inet"}

var linesForHook = map[nftables.ChainHook][]string{
	unix.NF_INET_LOCAL_IN: {`iifname "` + namePrefix + `*" accept`},
	unix.NF_INET_FORWARD: {
		`iifname "` + namePrefix + `*" accept`,
		`oifname "` + namePrefix + `*" ct state established,related accept`,
	},
}

// FindClosedChains returns the input and forward chains that drop by default and have no rule for the uplinks.
func FindClosedChains() ([]ClosedChain, error) {
	chains, err := new(nftables.Conn).ListChains()
	if err != nil {
		return nil, fmt.Errorf("cannot list the chains of nftables: %w", err)
	}
	var closed []ClosedChain
	for _, c := range chains {
		family := familyNames[c.Table.Family]
		if family == "" || c.Hooknum == nil || linesForHook[*c.Hooknum] == nil || isOpenedByNode(c) || !dropsByDefault(c) {
			continue
		}
		open, err := rulesMentionUplinks(c.Table, c.Name)
		if err != nil {
			return nil, err
		}
		if !open {
			closed = append(closed, ClosedChain{family + " " + c.Table.Name + " " + c.Name, linesForHook[*c.Hooknum]})
		}
	}
	return closed, nil
}

// isOpenedByNode reports whether a node adds what its uplink needs to this chain.
func isOpenedByNode(c *nftables.Chain) bool {
	if isIptablesChain(c) {
		// iptables refuses a table that has its names but was written for nft.
		_, err := runIptables(findIptables(iptablesNft), "-S "+c.Name)
		return err == nil
	}
	return isFirewalldChain(c) || tableName(c.Table.Name).belongsToUplink()
}

// dropsByDefault reports whether a chain has the policy drop, or ends with a rule that drops or rejects everything.
func dropsByDefault(c *nftables.Chain) bool {
	if c.Policy != nil && *c.Policy == nftables.ChainPolicyDrop {
		return true
	}
	rules, err := new(nftables.Conn).GetRules(c.Table, c)
	if err != nil || len(rules) == 0 {
		return false
	}
	for _, e := range rules[len(rules)-1].Exprs {
		switch e := e.(type) {
		case *expr.Counter, *expr.Log:
		case *expr.Reject:
			return true
		case *expr.Verdict:
			return e.Kind == expr.VerdictDrop
		default:
			return false
		}
	}
	return false
}
