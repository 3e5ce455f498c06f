//go:build linux

package uplink

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/google/nftables"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/nftable"
)

// A firewall is one of the firewalls that the nodes open for their uplinks. The record stores these names.
type firewall string

const (
	iptablesNft    firewall = "iptables-nft"
	iptablesLegacy firewall = "iptables-legacy"
	firewalld      firewall = "firewalld"
)

const (
	// allUplinks matches the machine's end of every uplink, for iptables and firewalld.
	allUplinks = namePrefix + "+"

	programTimeout = 20 * time.Second
	// retryPause is the time after which a node tries again to open a firewall that has failed and has not changed.
	retryPause = 30 * time.Second
)

// firewallCache saves running programs while the machine's nftables ruleset stays the same.
type firewallCache struct {
	generation []byte
	checked    time.Time
	err        error
}

// openIfChanged calls open if the ruleset has changed, or a retry is due. It returns the result of the last call.
func (c *firewallCache) openIfChanged(open func() error) error {
	generation, err := readRulesetGeneration()
	if err != nil {
		return err
	}
	if !bytes.Equal(generation, c.generation) || c.err != nil && time.Since(c.checked) > retryPause {
		c.err = open()
		c.generation, c.checked = generation, time.Now()
	}
	return c.err
}

// openFirewalls lets the uplinks through the firewalls that exist in this network namespace. It creates no firewall.
func (u *Uplink) openFirewalls(rec *record) error {
	err := u.firewalls.openIfChanged(func() error { return u.openNftablesFirewalls(rec) })
	if hasLegacyFilterTable() {
		err = errors.Join(err, u.addIptablesRules(rec, iptablesLegacy))
	}
	if err != nil {
		return fmt.Errorf("cannot let containers through the machine's firewall: %w", err)
	}
	return nil
}

func (u *Uplink) openNftablesFirewalls(rec *record) error {
	chains, err := new(nftables.Conn).ListChains()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(chains, isIptablesChain) || slices.ContainsFunc(chains, isDockerUserChain) {
		err = u.addIptablesRules(rec, iptablesNft)
	}
	if slices.ContainsFunc(chains, isFirewalldChain) {
		err = errors.Join(err, addFirewalldEntry(rec))
	}
	return err
}

// closeFirewalls removes what the nodes have added to firewalls.
func closeFirewalls(rec *record) (err error) {
	for _, f := range rec.Firewalls {
		switch f {
		case iptablesNft, iptablesLegacy:
			err = errors.Join(err, removeIptablesRules(f))
		case firewalld:
			err = errors.Join(err, removeFirewalldEntry())
		}
	}
	return err
}

// readRulesetGeneration returns a value that changes with every change to nftables.
func readRulesetGeneration() ([]byte, error) {
	answers, err := nftable.NewRequest(unix.NFT_MSG_GETGEN, 0, nftables.TableFamilyUnspecified).Execute(unix.NETLINK_NETFILTER, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot read the generation of nftables: %w", err)
	}
	return bytes.Join(answers, nil), nil
}

// rulesMentionUplinks reports whether a rule in a chain names the uplinks. An empty chain stands for the whole table.
func rulesMentionUplinks(table *nftables.Table, chain string) (bool, error) {
	filter := []*nl.RtAttr{nftable.NewStringAttr(unix.NFTA_RULE_TABLE, table.Name)}
	if chain != "" {
		filter = append(filter, nftable.NewStringAttr(unix.NFTA_RULE_CHAIN, chain))
	}
	rules, err := nftable.NewRequest(unix.NFT_MSG_GETRULE, unix.NLM_F_DUMP, table.Family, filter...).Execute(unix.NETLINK_NETFILTER, 0)
	if err != nil && !errors.Is(err, nl.ErrDumpInterrupted) { // the change that interrupted it causes another check
		return false, fmt.Errorf("cannot read the nftables table %s: %w", table.Name, err)
	}
	// A comparison with "selfware*" has exactly these bytes, unlike a comment or a name that contains the word.
	pattern := nl.NewRtAttr(unix.NFTA_DATA_VALUE, []byte(namePrefix)).Serialize()
	return slices.ContainsFunc(rules, func(r []byte) bool { return bytes.Contains(r, pattern) }), nil
}

// findProgram returns the path of a program, or "". It also searches the usual folders, because the watcher has no PATH.
func findProgram(name string) string {
	for _, dir := range []string{"", "/usr/sbin/", "/usr/bin/", "/sbin/", "/bin/"} {
		if path, err := exec.LookPath(dir + name); err == nil {
			return path
		}
	}
	return ""
}

// runProgram returns the standard output of a program.
func runProgram(path string, args ...string) (string, error) {
	return runProgramWithInput(path, nil, args...)
}

// runProgramWithInput is runProgram with a standard input, which may be nil.
func runProgramWithInput(path string, input io.Reader, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), programTimeout)
	defer cancel()
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Stdin, cmd.Stderr, cmd.WaitDelay = input, &stderr, time.Second
	output, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("`%s` failed (%w): %s", cmd, err, strings.Join(strings.Fields(stderr.String()), " "))
	}
	return string(output), nil
}
