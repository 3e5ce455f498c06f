package main

import (
	"context"
	"strconv"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
)

func startCommand() *cli.Command {
	return verbCommand("start", "start a child, a supervisor or a tree that was stopped, or has failed or finished")
}

func stopCommand() *cli.Command {
	return verbCommand("stop", "stop a child, a supervisor or a tree until it is started again")
}

func restartCommand() *cli.Command {
	restart := verbCommand("restart", "stop a child, a supervisor or a tree and start it again", groupFlag(), &cli.BoolFlag{
		Name: "outdated", DisableDefaultText: true,
		Usage: "on this machine's node, restart what still runs a program or library that an update has replaced, one child after the other; PATH may be left out",
	})
	restartPath := restart.Action
	restart.Action = func(c *cli.Context) error {
		if c.Bool("outdated") {
			return restartOutdated(c)
		}
		return restartPath(c)
	}
	return restart
}

// verbCommand returns a command that sends the operation with its name for one path.
func verbCommand(name, usage string, flags ...cli.Flag) *cli.Command {
	return &cli.Command{
		Name: name, Usage: usage, Category: catTree, ArgsUsage: "PATH", Flags: flags,
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			return sendVerb(ctx, c, cl, name)
		}),
	}
}

// sendVerb sends an operation such as "restart" for the path on the command line. With --group the
// operation also covers the path's siblings.
func sendVerb(ctx context.Context, c *cli.Context, cl *client.Client, verb string) (api.Done, error) {
	if c.Bool("group") {
		return cl.VerbGroup(ctx, verb, c.Args().First(), c.String("to"))
	}
	return cl.Verb(ctx, verb, c.Args().First(), c.String("to"))
}

func scaleCommand() *cli.Command {
	return &cli.Command{
		Name: "scale", Usage: "change the number of instances of a pool", Category: catTree, ArgsUsage: "PATH SIZE",
		Description: "   The last instances stop, or new ones start; the others keep running. The number holds until\n" +
			"   size changes in the tree file. To apply the file for other reasons does not undo it.",
		Action: withClientPrintingResult(scalePool),
	}
}

func scalePool(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
	size, err := poolSize(c)
	if err != nil {
		return api.Done{}, err
	}
	return cl.Scale(ctx, c.Args().First(), size)
}

func poolSize(c *cli.Context) (int, error) {
	size, err := strconv.Atoi(c.Args().Get(1))
	if err != nil || size < 0 {
		return 0, usagef("%q is not a number of instances", c.Args().Get(1))
	}
	return size, nil
}
