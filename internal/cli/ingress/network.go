package ingress

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"text/tabwriter"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// NetworkCommand returns the command network.
func NetworkCommand() *command.Command {
	return &command.Command{
		Name: "network", Usage: "show or change the range of addresses for containers, and their firewall setting",
		Group: command.SetUpNodes,
		Description: "   Each node gets a block of the range, a /22, with its first container. Change the range if it overlaps a\n" +
			"   network that containers must reach, or has no room for another node.\n\n" +
			"   Running containers keep their addresses. Until they restart, they reach other nodes only through declared\n" +
			"   ports, and `status` lists them. A larger range that begins at the same address affects no container.\n\n" +
			"   With --docker-user on, the new outgoing connections of containers pass through the iptables chain\n" +
			"   DOCKER-USER, on machines that have it. This is the default in new clusters.",
		Examples: []command.Example{
			{Args: "network", Purpose: "Show the range and each node's block"},
			{Args: "network --range 172.28.0.0/14", Purpose: "Give new containers addresses from another range"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "range", Usage: "change the range to `CIDR`, with a prefix from /8 to /20; needs the role admin"},
			&cli.StringFlag{Name: "docker-user", Usage: "turn the rules in DOCKER-USER on or off for containers (`STATE`); needs the role admin"},
			flags.Yes(), flags.JSON(),
		},
		Action: func(c *cli.Context) error {
			if c.IsSet("docker-user") {
				return changeDockerUser(c)
			}
			if !c.IsSet("range") {
				return connect.WithClient(showNetwork)(c)
			}
			next, err := netmap.ParseRange(c.String("range"))
			if err != nil {
				return exit.Usagef("cannot use --range: %v", err)
			}
			return connect.WithClient(func(c *cli.Context, cl *client.Client) error { return changeNetworkRange(c, cl, next) })(c)
		},
	}
}

func showNetwork(c *cli.Context, cl *client.Client) error {
	network, err := cl.Network(c.Context)
	switch {
	case err != nil:
		return err
	case c.Bool("json"):
		return console.PrintJSON(c, network)
	case network.Range == "":
		fmt.Fprintln(c.App.Writer, "The cluster has no range yet. When a container starts, it chooses a range that no node has a route to.")
	default:
		fmt.Fprintf(c.App.Writer, "Containers get their addresses from %s, which has room for %d nodes.\n", network.Range, network.MaxNodes)
	}
	fmt.Fprintf(c.App.Writer, "The rules in DOCKER-USER are turned %s for containers.\n", netmap.DockerUserOf(network.DockerUser))
	if network.Range == "" {
		return nil
	}
	fmt.Fprintln(c.App.Writer)
	w := tabwriter.NewWriter(c.App.Writer, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "NODE\tBLOCK")
	for _, n := range network.Nodes {
		fmt.Fprintf(w, "%s\t%s\n", n.Node, cmp.Or(n.Block, "-"))
	}
	return w.Flush()
}

func changeNetworkRange(c *cli.Context, cl *client.Client, next netip.Prefix) error {
	network, err := cl.Network(c.Context)
	if err != nil {
		return err
	}
	current, _ := netip.ParsePrefix(network.Range)
	hasBlocks := slices.ContainsFunc(network.Nodes, func(n apitype.NodeBlock) bool { return n.Block != "" })
	if hasBlocks && !next.Overlaps(current) { // the cluster refuses an overlap, unless all nodes keep their blocks
		fmt.Fprintf(c.App.ErrWriter, "Running containers keep their addresses in %s. Until they restart, they reach other nodes only through declared ports.\n", current)
		if err := console.Confirm(c, fmt.Sprintf("Change the range to %s?", next)); err != nil {
			return err
		}
	}
	done, err := cl.SetNetworkRange(c.Context, next.String())
	if err != nil {
		return err
	}
	return printNetworkChange(c, done)
}

func changeDockerUser(c *cli.Context) error {
	state := netmap.DockerUser(c.String("docker-user"))
	switch {
	case c.IsSet("range"):
		return exit.Usagef("cannot use --docker-user together with --range: run the command once for each")
	case state != netmap.DockerUserOn && state != netmap.DockerUserOff:
		return exit.Usagef("cannot use --docker-user %.40q: write on or off", state)
	}
	return connect.WithClient(func(c *cli.Context, cl *client.Client) error {
		done, err := cl.SetNetworkFirewall(c.Context, apitype.NetworkFirewall{DockerUser: state == netmap.DockerUserOn})
		if err != nil {
			return err
		}
		return printNetworkChange(c, done)
	})(c)
}

func printNetworkChange(c *cli.Context, done apitype.Done) error {
	if c.Bool("json") {
		return console.PrintJSON(c, done)
	}
	_, err := fmt.Fprintln(c.App.Writer, done.Message)
	return err
}
