package control

import (
	"context"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
)

// InstancesCommand returns the command instances.
func InstancesCommand() *command.Command {
	return &command.Command{
		Name: "instances", Usage: "add, remove and list the instances of a named pool",
		Group: command.ManagePrograms,
		Description: "   A pool with named: true runs one instance for each name. The names are not in the tree file, so\n" +
			"   deploys and rollbacks keep them. A command changes all its names or none, and can safely be repeated.\n" +
			"   If a new name would take over the data of an earlier instance, a person is asked, and a script needs --yes.",
		Subcommands: []*command.Command{
			addInstancesCommand(),
			removeInstancesCommand(),
			{
				Name: "list", Usage: "print the names, one per line", ArgsUsage: "PATH",
				Examples: []command.Example{{Args: "instances list saas/tenants", Purpose: "List the names in a pool"}},
				Action:   connect.WithClient(listInstances),
			},
		},
	}
}

func addInstancesCommand() *command.Command {
	add := changeInstancesCommand("add", "start an instance for each name that the pool lacks", "wait until these instances serve and stay up", (*client.Client).AddInstances, flags.Yes())
	add.Examples = []command.Example{
		{Args: "instances add saas/tenants acme bolt --wait", Purpose: "Start an instance for each of two customers, and wait until they are ready"},
	}
	return add
}

// instancesChange is AddInstances or RemoveInstances of a client.
type instancesChange func(cl *client.Client, ctx context.Context, path string, names ...string) (apitype.Done, error)

func changeInstancesCommand(name, usage, waitUsage string, change instancesChange, more ...cli.Flag) *command.Command {
	return &command.Command{
		Name: name, Usage: usage, ArgsUsage: "PATH NAME...",
		Flags: append([]cli.Flag{flags.Wait(waitUsage), flags.ChildrenTimeout(), await.StableForFlag()}, more...),
		Action: func(c *cli.Context) error {
			pool, names := c.Args().First(), c.Args().Tail()
			var paths []string
			for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
				paths = append(paths, pool+"/"+name)
			}
			return await.SendAndWait(c, paths, connect.WithClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
				return console.SendWithConsent(c, cl, func(cl *client.Client) (apitype.Done, error) { return change(cl, ctx, pool, names...) })
			}))
		},
	}
}

func listInstances(c *cli.Context, cl *client.Client) error {
	names, err := cl.Instances(c.Context, c.Args().First())
	for _, name := range names {
		fmt.Fprintln(c.App.Writer, show.Clean(name))
	}
	return err
}
