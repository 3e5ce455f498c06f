//go:build linux && !clientonly

package daemon

import (
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// InitCommand returns the command init.
func InitCommand(sig *signals.Handler) *command.Command {
	l := launcher{signals: sig}
	return &command.Command{
		Name: "init", Usage: "create a new cluster and run its first node",
		Group: command.SetUpCluster,
		Description: "   Prepares the data dir, prints the command with which other machines join, and runs the node in the\n" +
			"   foreground.\n\n" +
			"   If the data dir is already prepared, the same command starts the node again. Until the node has run for\n" +
			"   the first time, you can correct any setting by repeating the command with other flags. After that, only\n" +
			"   --bind, --advertise, --port and --store can be changed this way.",
		Examples: []command.Example{
			{Args: "init --data /var/lib/selfware --bind 10.0.0.1", Purpose: "Create a cluster, and run its first node in the foreground"},
			{Args: "init --data /var/lib/selfware --bind 10.0.0.1 --no-run", Purpose: "Only prepare the node, so that systemd can run it"},
		},
		Flags: append(settingsFlags(), flags.TokenFile("also write the join token to `FILE` (mode 0600)"),
			&cli.StringFlag{Name: "container-range", Usage: "range of addresses for containers, as `CIDR` (default: 10.208.0.0/12, or another range if a node has a route to it)"}),
		Action: l.initNode,
	}
}

func (l launcher) initNode(c *cli.Context) error {
	dir, o, err := parseNodeFlags(c)
	if err != nil {
		return err
	}
	o.ContainerRange = c.String("container-range")
	if c.IsSet("container-range") {
		if _, err := netmap.ParseRange(o.ContainerRange); err != nil {
			return exit.Usagef("cannot use --container-range: %v", err)
		}
	}
	was, _ := node.Load(dir)
	s, err := node.Init(dir, o)
	if err != nil {
		return err
	}
	token, err := node.Token(dir)
	if err != nil {
		return err
	}
	if file := c.String("token-file"); file != "" {
		if err := fileio.WriteAtomically(file, []byte(token+"\n")); err != nil {
			return err
		}
	}
	switch {
	case s.ID != was.ID:
		fmt.Fprintf(c.App.Writer, "Cluster %s is prepared; %s holds its first node, %s.\n", s.ClusterID, dir, s.Name)
	case !reportAlreadyPrepared(c, dir, was, s):
		return l.runNodeUnlessNoRun(c, dir)
	}
	printJoinInstructions(c, dir, token, s)
	return l.runNodeUnlessNoRun(c, dir)
}

// maxSuggestedAddresses limits how many addresses printJoinInstructions suggests.
const maxSuggestedAddresses = 3

// printJoinInstructions prints how other nodes join the first node. Scripts may parse this, so if other
// machines can reach the node, the output to a pipe has a fixed format. The token is a
// secret, however, and is kept out of persistent logs such as those of a service or a container.
func printJoinInstructions(c *cli.Context, dir, token string, s node.Settings) {
	w, person := c.App.Writer, console.IsTerminal(os.Stdout)
	if stays := c.String("token-file") != "" || journal.Connected() || os.Getpid() == 1; stays {
		defer fmt.Fprintf(w, "To get TOKEN, run `selfware-node token --data %s` on this machine.\n", cmdline.Quote(dir))
		token = "TOKEN"
	}
	join := fmt.Sprintf("  selfware-node join %s --token %s --data %s", joinAddress(c.Context, s), token, cmdline.Quote(dir))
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
		fmt.Fprintf(&lines, format, cmdline.Quote(dir), ip)
	}
	return lines.String()
}
