package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/journal"
	"github.com/selfware/selfware/node"
)

// maxSuggestedAddresses limits how many addresses printJoinInstructions suggests.
const maxSuggestedAddresses = 3

// printJoinInstructions prints how other nodes join the first node. Scripts may parse this, so if other
// machines can reach the node, the output to a pipe is the same as in release 042555e. The token is a
// secret, however, and is kept out of persistent logs such as those of a service or a container.
func printJoinInstructions(c *cli.Context, dir, token string, s node.Settings) {
	w, person := c.App.Writer, isTerminal(os.Stdout)
	if stays := c.String("token-file") != "" || journal.Connected() || os.Getpid() == 1; stays {
		defer fmt.Fprintf(w, "`selfware-node token --data %s` prints TOKEN here.\n", shellQuote(dir))
		token = "TOKEN"
	}
	join := fmt.Sprintf("  selfware-node join %s --token %s --data %s", joinAddress(c.Context, s), token, shellQuote(dir))
	if !person { // a person need not give the address: join finds it
		join += " --bind ITS-ADDRESS"
	}
	own, _ := node.OwnAddresses()
	switch ip := net.ParseIP(s.Bind); {
	case ip.IsLoopback() && s.Advertise == "" && c.String("bind") == "":
		if person {
			fmt.Fprintf(w, "Only this machine can reach it, at %s.\n", s.Bind)
		} else {
			fmt.Fprintf(w, "Only this machine can reach it. Another node here, with a --data and a --name of its own:\n%s\n", join)
		}
		if len(own) > 0 {
			fmt.Fprint(w, "To let other machines join, stop it and start it with an address that they can reach:\n", suggestAddressCommands(c, "  selfware-node init --data %s --bind %v\n", dir, own))
		}
	default:
		fmt.Fprintf(w, "On each other machine:\n%s\n", join)
		if ip.IsUnspecified() && s.Advertise == "" && len(own) > 1 {
			fmt.Fprintf(c.App.ErrWriter, "Others will connect to %v. If they cannot reach that, stop the node and start it with another address:\n%s",
				own[0], suggestAddressCommands(c, "  selfware-node init --data %s --advertise %v\n", dir, own[1:]))
		}
	}
}

// suggestAddressCommands returns one command line for each IP that changes the node's address to that
// IP. format takes the data dir and the IP.
func suggestAddressCommands(c *cli.Context, format, dir string, ips []net.IP) string {
	var lines strings.Builder
	if c.Bool("no-run") { // something else runs the node
		format = strings.Replace(format, "\n", " --no-run\n", 1)
	}
	for _, ip := range ips[:min(len(ips), maxSuggestedAddresses)] {
		fmt.Fprintf(&lines, format, shellQuote(dir), ip)
	}
	return lines.String()
}

// joinAddress is the address through which others join the cluster: this node's cluster port.
func joinAddress(ctx context.Context, s node.Settings) string {
	host := s.Advertise
	if host == "" {
		host = s.Bind
	}
	if ip := net.ParseIP(host); ip == nil || !ip.IsUnspecified() {
		return net.JoinHostPort(host, strconv.Itoa(s.Port+1))
	}
	// Prefer the host name, which stays the same when the address changes, as in containers. But on many
	// machines the host name resolves to 127.0.1.1.
	name, _ := os.Hostname()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupIP(ctx, "ip", name)
	found, err := s.Address()
	if err != nil || len(ips) > 0 && !slices.ContainsFunc(ips, net.IP.IsLoopback) {
		return net.JoinHostPort(name, strconv.Itoa(s.Port+1))
	}
	return found
}

// shellQuote returns text as one word for a shell. Unlike cmdline.Quote, it also leaves :@%+=, unquoted,
// which are common in addresses and labels.
func shellQuote(text string) string {
	plain := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_./:@%+=,", r)
	}
	if text != "" && !strings.ContainsFunc(text, func(r rune) bool { return !plain(r) }) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
