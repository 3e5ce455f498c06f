package control

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
)

// StartCommand returns the command start.
func StartCommand() *command.Command {
	start := verbCommand("start", "start children that are stopped, have failed or have finished",
		flags.Wait("wait until the children are ready and stay up; exit with code 1 if one of them fails or reaches its restart limit"), flags.ChildrenTimeout(), await.StableForFlag())
	start.Group = command.ManagePrograms
	start.Examples = []command.Example{
		{Args: "start shop/worker", Purpose: "Start a program that was stopped or has failed"},
		{Args: "start shop/db --wait", Purpose: "Start a program, and wait until it is ready"},
	}
	return start
}

// StopCommand returns the command stop.
func StopCommand() *command.Command {
	stop := verbCommand("stop", "stop children until you start them again",
		flags.Wait("wait until their processes have exited; the time for which a worker waits for its clients is added to --timeout"), flags.ChildrenTimeout())
	stop.Group = command.ManagePrograms
	stop.Examples = []command.Example{
		{Args: "stop shop/worker", Purpose: "Stop one program"},
		{Args: "stop shop --wait", Purpose: "Stop all programs of a tree, and wait until they have exited"},
	}
	return stop
}

// verbCommand returns a command that sends the operation with its name for each path.
func verbCommand(name, usage string, own ...cli.Flag) *command.Command {
	return &command.Command{
		Name: name, Usage: usage, ArgsUsage: "PATH...", Flags: own,
		Description: "   PATH is a child, a supervisor or a tree. If you give several paths, all of them are checked first.\n" +
			"   The command does not wait for one path before it goes on to the next.",
		Action: func(c *cli.Context) error {
			return await.SendAndWait(c, flags.UniqueArgs(c), func(c *cli.Context) error { return sendVerbToAll(c, name) })
		},
	}
}

func sendVerbToAll(c *cli.Context, verb string) error {
	paths := flags.UniqueArgs(c)
	if len(paths) > 1 {
		check := connect.WithClient(func(c *cli.Context, cl *client.Client) error { return checkPaths(c, cl, verb, paths) })
		if err := check(c); err != nil {
			return fmt.Errorf("%w\nnothing was changed", err)
		}
	}
	var untried []string
	send := connect.WithClient(func(c *cli.Context, cl *client.Client) error {
		for i, path := range paths {
			done, err := SendVerb(c.Context, c, cl, verb, path)
			if err != nil {
				untried = paths[i+1:]
				return err
			}
			connect.PrintResult(c, done)
		}
		return nil
	})
	err := send(c)
	if len(untried) > 0 {
		return fmt.Errorf("%w\nnot tried: %s", err, console.ShortList(untried))
	}
	return err
}

// SendVerb sends an operation such as "restart" for a path. With --group the
// operation also covers the path's siblings.
func SendVerb(ctx context.Context, c *cli.Context, cl *client.Client, verb, path string) (apitype.Done, error) {
	if c.Bool("rolling") || c.Bool("all-at-once") {
		return cl.Restart(ctx, apitype.Ask{Path: path, Group: c.Bool("group"), Rolling: c.Bool("rolling"), AtOnce: c.Bool("all-at-once")})
	}
	if c.Bool("group") {
		return cl.VerbGroup(ctx, verb, path, c.String("to"))
	}
	return cl.Verb(ctx, verb, path, c.String("to"))
}

// ScaleCommand returns the command scale.
func ScaleCommand() *command.Command {
	return &command.Command{
		Name: "scale", Usage: "change the number of instances of a worker or a pool", ArgsUsage: "PATH SIZE",
		Group: command.ManagePrograms,
		Description: "   New instances start, or the instances with the highest numbers stop. The others keep running.\n" +
			"   A worker without replicas keeps serving until one of its new instances is ready.\n" +
			"   The new size lasts until you change the key replicas or size in the tree file. Other changes to the file keep it.",
		Examples: []command.Example{{Args: "scale shop/workers 5", Purpose: "Run five instances of shop/workers"}},
		Flags: []cli.Flag{
			flags.Wait("wait until the removed instances have exited, or until all instances are ready and stay up"), flags.ChildrenTimeout(), await.StableForFlag(),
			flags.Yes(),
		},
		Action: func(c *cli.Context) error {
			return await.SendAndWait(c, []string{c.Args().First()}, connect.WithClientPrintingResult(scalePool))
		},
	}
}

func scalePool(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	size, err := flags.PoolSize(c)
	if err != nil {
		return apitype.Done{}, err
	}
	return console.SendWithConsent(c, cl, func(cl *client.Client) (apitype.Done, error) { return cl.Scale(ctx, c.Args().First(), size) })
}
