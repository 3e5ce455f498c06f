//go:build linux

package uplink

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/nftables"
)

// The rules that all uplinks share, as `iptables -S` prints them.
const (
	acceptOutgoing = "-i " + allUplinks + " -j ACCEPT"
	acceptReplies  = "-o " + allUplinks + " -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT"
)

// iptablesRules has the shared rules for each chain of the table "filter".
var iptablesRules = map[string][]string{"INPUT": {acceptOutgoing}, "FORWARD": {acceptOutgoing, acceptReplies}}

// isIptablesChain reports whether c is a chain of iptables-nft that needs rules.
func isIptablesChain(c *nftables.Chain) bool {
	return isFilterTable(c.Table) && iptablesRules[c.Name] != nil
}

func isFilterTable(t *nftables.Table) bool {
	return t.Family == nftables.TableFamilyIPv4 && t.Name == "filter"
}

// hasLegacyFilterTable does not ask iptables-legacy, which would create the table.
func hasLegacyFilterTable() bool {
	names, _ := os.ReadFile("/proc/thread-self/net/ip_tables_names")
	return slices.Contains(strings.Fields(string(names)), "filter")
}

// findIptables returns the path of the program for one kind of iptables, or "".
func findIptables(kind firewall) string {
	if path := findProgram(string(kind)); path != "" {
		return path
	}
	path := findProgram("iptables")
	if path == "" {
		return ""
	}
	if version, err := runProgram(path, "--version"); err != nil || strings.Contains(version, "nf_tables") != (kind == iptablesNft) {
		return ""
	}
	return path
}

// runIptables returns the lines that iptables prints. The arguments are separated by spaces.
func runIptables(path, args string) ([]string, error) {
	output, err := runProgram(path, strings.Fields("--wait 5 "+args)...)
	return strings.Split(strings.TrimSpace(output), "\n"), err
}

// listIptablesRules returns the rules of a chain without their "-A CHAIN", and whether the chain is empty and accepts everything.
func listIptablesRules(path, chain string) (rules []string, isOpen bool, err error) {
	lines, err := runIptables(path, "-S "+chain)
	for _, line := range lines {
		if r, isRule := strings.CutPrefix(line, "-A "+chain+" "); isRule {
			rules = append(rules, r)
		}
	}
	return rules, len(rules) == 0 && slices.Contains(lines, "-P "+chain+" ACCEPT"), err
}

// addIptablesRules inserts the missing rules, and corrects their order. A chain that has no rules and accepts everything needs
// none of the shared rules.
func (u *Uplink) addIptablesRules(rec *record, kind firewall) error {
	path := findIptables(kind)
	if path == "" {
		return nil
	}
	for chain, shared := range iptablesRules {
		present, isOpen, err := listIptablesRules(path, chain)
		if err != nil {
			return err
		}
		edit := &chainEdit{chain: chain, rules: present}
		for _, r := range shared {
			if !isOpen && !slices.Contains(present, r) {
				edit.moveToTop(r)
			}
		}
		if chain == "FORWARD" {
			u.arrangeDockerUser(edit, path)
		}
		if len(edit.commands) == 0 {
			continue
		}
		if err := rec.addFirewall(kind); err != nil {
			return err
		}
		if err := edit.commit(path); err != nil {
			return err
		}
	}
	return nil
}

// A chainEdit collects changes to a chain of the table "filter".
type chainEdit struct {
	chain    string
	rules    []string // what the chain will have after the commands
	commands []string
}

// deleteRule deletes every copy of a rule.
func (e *chainEdit) deleteRule(r string) {
	var others []string
	for _, present := range e.rules {
		if present == r {
			e.commands = append(e.commands, "-D "+e.chain+" "+r)
		} else {
			others = append(others, present)
		}
	}
	e.rules = others
}

// moveToTop makes r the first rule, whether the chain has it already or not.
func (e *chainEdit) moveToTop(r string) {
	e.deleteRule(r)
	e.commands = append(e.commands, "-I "+e.chain+" "+r)
	e.rules = slices.Insert(e.rules, 0, r)
}

// commit runs the commands in one transaction, so that no packet passes while a rule is missing. path is from findIptables.
func (e *chainEdit) commit(path string) error {
	name := filepath.Base(path) + "-restore"
	script := "*filter\n" + strings.Join(e.commands, "\n") + "\nCOMMIT\n"
	_, err := runProgramWithInput(cmp.Or(findProgram(name), name), strings.NewReader(script), "--wait", "5", "--noflush")
	return err
}

// removeIptablesRules deletes every copy of the rules.
func removeIptablesRules(kind firewall) error {
	path := findIptables(kind)
	if path == "" {
		return nil
	}
	for chain, rules := range iptablesRules {
		present, _, err := listIptablesRules(path, chain)
		if err != nil {
			return err
		}
		for _, r := range present {
			if !slices.Contains(rules, r) && !isJumpOfUplink(r) {
				continue
			}
			if _, err := runIptables(path, "-D "+chain+" "+r); err != nil {
				return err
			}
		}
	}
	return nil
}
