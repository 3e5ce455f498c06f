package main

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
)

func (a *app) changeCommands() []*cli.Command {
	verb := func(name, usage string, flags ...cli.Flag) *cli.Command {
		return &cli.Command{
			Name: name, Usage: usage, Category: catTree, ArgsUsage: "PATH", Flags: flags,
			Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
				return sendVerb(ctx, c, cl, name)
			}),
		}
	}
	group := &cli.BoolFlag{Name: "group", Usage: "also restart the siblings that a crash would restart, by the strategy of the supervisor", DisableDefaultText: true}
	restart := verb("restart", "stop a child, a supervisor or a tree and start it again", group, &cli.BoolFlag{
		Name: "outdated", DisableDefaultText: true,
		Usage: "on this machine's node, restart what still runs a program or library that an update has replaced, one child after the other; PATH may be left out",
	})
	one := restart.Action
	restart.Action = func(c *cli.Context) error {
		if c.Bool("outdated") {
			return restartOutdated(c)
		}
		return one(c)
	}
	return []*cli.Command{
		verb("start", "start a child, a supervisor or a tree that was stopped, or has failed or finished"),
		verb("stop", "stop a child, a supervisor or a tree until it is started again"),
		restart,
		reloadCommand(),
		{
			Name: "move", Usage: "move a child, or all children below a supervisor, to another node, and wait until they run there; files do not move", Category: catTree, ArgsUsage: "PATH",
			Flags:  []cli.Flag{&cli.StringFlag{Name: "to", Usage: "`NODE` to move to (default: the best other node)"}, group, deadlineFlag()},
			Action: withClient(moveChildren),
		},
		pauseCommand(),
		resumeCommand(),
		resetCommand(),
		runJobCommand(),
		{
			Name: "scale", Usage: "change the number of instances of a pool", Category: catTree, ArgsUsage: "PATH SIZE",
			Description: "   The last instances stop, or new ones start; the others keep running. The number holds until\n" +
				"   size changes in the tree file. To apply the file for other reasons does not undo it.",
			Action: withClientPrintingResult(scalePool),
		},
		{
			Name: "drain", Usage: "move all children off a node, and wait until it is empty and they run elsewhere", Category: catNode, ArgsUsage: "NODE",
			Flags: []cli.Flag{deadlineFlag()}, Action: withClient(drainNode),
		},
		{
			Name: "undrain", Usage: "let a drained node take children again", Category: catNode, ArgsUsage: "NODE",
			Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
				return cl.Undrain(ctx, c.Args().First())
			}),
		},
		forgetCommand(),
		pauseNodeCommand(),
		resumeNodeCommand(),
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

func deadlineFlag() cli.Flag {
	return &cli.DurationFlag{Name: "deadline", Value: time.Minute, Usage: "`DURATION` to wait at most; with 0 it does not wait"}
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

// shortList joins the first five names with commas, and adds an ellipsis if there are more.
func shortList(names []string) string {
	if len(names) > 5 {
		return strings.Join(names[:5], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}
