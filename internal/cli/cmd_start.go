package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/view"
)

func startCommand() *cli.Command {
	return verbCommand("start", "start children that are stopped, have failed or have finished",
		waitFlag("wait until the children are ready and stay up; exit with code 1 if one of them fails or reaches its restart limit"), childrenTimeoutFlag(), stableForFlag())
}

func stopCommand() *cli.Command {
	return verbCommand("stop", "stop children until you start them again",
		waitFlag("wait until their processes have exited; the time for which a worker waits for its clients is added to --timeout"), childrenTimeoutFlag())
}

// verbCommand returns a command that sends the operation with its name for each path.
func verbCommand(name, usage string, flags ...cli.Flag) *cli.Command {
	return &cli.Command{
		Name: name, Usage: usage, ArgsUsage: "PATH...", Flags: flags,
		Description: "   PATH is a child, a supervisor or a tree. If you give several paths, all of them are checked first.\n" +
			"   The command does not wait for one path before it goes on to the next.",
		Action: func(c *cli.Context) error {
			return sendAndWait(c, uniqueArgs(c), func(c *cli.Context) error { return sendVerbToAll(c, name) })
		},
	}
}

func sendVerbToAll(c *cli.Context, verb string) error {
	paths := uniqueArgs(c)
	if len(paths) > 1 {
		check := withClient(func(c *cli.Context, cl *client.Client) error { return checkPaths(c, cl, verb, paths) })
		if err := check(c); err != nil {
			return fmt.Errorf("%w\nnothing was changed", err)
		}
	}
	for i, path := range paths {
		send := withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
			return sendVerb(ctx, c, cl, verb, path)
		})
		if err := send(c); err != nil {
			if rest := paths[i+1:]; len(rest) > 0 {
				return fmt.Errorf("%w\nnot tried: %s", err, shortList(rest))
			}
			return err
		}
	}
	return nil
}

// uniqueArgs returns the arguments in their order, without repetitions.
func uniqueArgs(c *cli.Context) (args []string) {
	for _, arg := range c.Args().Slice() {
		if !slices.Contains(args, arg) {
			args = append(args, arg)
		}
	}
	return args
}

// checkPaths returns an error if a path does not exist, or if a dry run of the operation is refused. A path
// below an earlier path gets no dry run, because the earlier operation changes what is allowed for it.
func checkPaths(c *cli.Context, cl *client.Client, verb string, paths []string) error {
	for i, path := range paths {
		if _, err := cl.Why(c.Context, path); err != nil {
			return err
		}
		if slices.ContainsFunc(paths[:i], func(earlier string) bool { return strings.HasPrefix(path, earlier+"/") }) {
			continue
		}
		_, err := cl.DryRun(c.Context, view.Action{Operation: verb, Target: path, Group: c.Bool("group")})
		if isRefused(err) { // other errors only mean that there is no dry run
			return err
		}
	}
	return nil
}

// sendVerb sends an operation such as "restart" for a path. With --group the
// operation also covers the path's siblings.
func sendVerb(ctx context.Context, c *cli.Context, cl *client.Client, verb, path string) (apitype.Done, error) {
	if c.Bool("rolling") || c.Bool("all-at-once") {
		return cl.Restart(ctx, apitype.Ask{Path: path, Group: c.Bool("group"), Rolling: c.Bool("rolling"), AtOnce: c.Bool("all-at-once")})
	}
	if c.Bool("group") {
		return cl.VerbGroup(ctx, verb, path, c.String("to"))
	}
	return cl.Verb(ctx, verb, path, c.String("to"))
}

func scaleCommand() *cli.Command {
	return &cli.Command{
		Name: "scale", Usage: "change the number of instances of a worker or a pool", ArgsUsage: "PATH SIZE",
		Description: "   New instances start, or the instances with the highest numbers stop. The others keep running.\n" +
			"   A worker without replicas keeps serving until one of its new instances is ready.\n" +
			"   The new size lasts until you change the key replicas or size in the tree file. Other changes to the file keep it.",
		Flags: []cli.Flag{
			waitFlag("wait until the removed instances have exited, or until all instances are ready and stay up"), childrenTimeoutFlag(), stableForFlag(),
		},
		Action: func(c *cli.Context) error {
			return sendAndWait(c, []string{c.Args().First()}, withClientPrintingResult(scalePool))
		},
	}
}

func scalePool(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	size, err := poolSize(c)
	if err != nil {
		return apitype.Done{}, err
	}
	return cl.Scale(ctx, c.Args().First(), size)
}

func isRefused(err error) bool {
	var p *apitype.Problem
	return errors.As(err, &p) && p.Code == apitype.CodeRefused
}

func poolSize(c *cli.Context) (int, error) {
	size, err := strconv.Atoi(c.Args().Get(1))
	if err != nil || size < 0 {
		return 0, usagef("%q is not a number of instances", c.Args().Get(1))
	}
	return size, nil
}
