package unplug

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
)

// dropRules takes the name of a table and an address. It drops packets when they arrive, so that the sender gets no error.
const dropRules = `table ip %s {
	chain input {
		type filter hook input priority filter
		ip saddr %[2]s drop
		ip daddr %[2]s drop
	}
}`

// Address drops all packets from and to an IPv4 address, until plugIn is called.
func Address(ip string) (plugIn func() error, err error) {
	table := "unplugged-" + ip
	if err := runNft(fmt.Sprintf(dropRules, table, ip)); err != nil {
		return nil, err
	}
	return func() error { return runNft("delete table ip " + table) }, nil
}

func runNft(script string) error {
	cmd := exec.Command("nft", "--file", "-")
	cmd.Stdin = strings.NewReader(script + "\n")
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot change the firewall: %w: %s", err, bytes.TrimSpace(output))
	}
	return nil
}
