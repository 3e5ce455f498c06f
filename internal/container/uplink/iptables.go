//go:build linux

package uplink

import (
	"os"
	"slices"
	"strings"

	"github.com/google/nftables"
)

// iptablesRules has the rules for each chain of the table "filter", as `iptables -S` prints them.
var iptablesRules = map[string][]string{
	"INPUT": {"-i " + allUplinks + " -j ACCEPT"},
	"FORWARD": {
		"-i " + allUplinks + " -j ACCEPT",
		"-o " + allUplinks + " -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
	},
}

// isIptablesChain reports whether c is a chain of iptables-nft that needs rules.
func isIptablesChain(c *nftables.Chain) bool {
	return c.Table.Family == nftables.TableFamilyIPv4 && c.Table.Name == "filter" && iptablesRules[c.Name] != nil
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

// addIptablesRules inserts the missing rules. It leaves a chain alone that has no rules and accepts everything.
func addIptablesRules(rec *record, kind firewall) error {
	path := findIptables(kind)
	if path == "" {
		return nil
	}
	for chain, rules := range iptablesRules {
		present, err := runIptables(path, "-S "+chain)
		if err != nil {
			return err
		}
		present = slices.DeleteFunc(present, func(line string) bool { return line == "-P "+chain+" ACCEPT" || strings.HasPrefix(line, "#") })
		for _, r := range rules {
			if len(present) == 0 || slices.Contains(present, "-A "+chain+" "+r) {
				continue
			}
			if err := rec.addFirewall(kind); err != nil {
				return err
			}
			if _, err := runIptables(path, "-I "+chain+" "+r); err != nil {
				return err
			}
		}
	}
	return nil
}

// removeIptablesRules deletes every copy of the rules.
func removeIptablesRules(kind firewall) error {
	path := findIptables(kind)
	if path == "" {
		return nil
	}
	for chain, rules := range iptablesRules {
		present, err := runIptables(path, "-S "+chain)
		if err != nil {
			return err
		}
		for _, line := range present {
			r := strings.TrimPrefix(line, "-A "+chain+" ")
			if !slices.Contains(rules, r) {
				continue
			}
			if _, err := runIptables(path, "-D "+chain+" "+r); err != nil {
				return err
			}
		}
	}
	return nil
}
