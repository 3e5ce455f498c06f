package main

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/tree"
)

func rolloutCommand() *cli.Command {
	subcommand := func(verb tree.RolloutVerb, usage string, flags ...cli.Flag) *cli.Command {
		return &cli.Command{
			Name: string(verb), Usage: usage, ArgsUsage: "TREE", Flags: flags,
			Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
				version, err := revertVersion(c)
				if err != nil {
					return api.Done{}, err
				}
				if version > 0 {
					return cl.RevertTo(ctx, c.Args().First(), version)
				}
				return cl.Rollout(ctx, verb, c.Args().First())
			}),
		}
	}
	return &cli.Command{
		Name: "rollout", Usage: "pause, resume or revert the rolling update of a tree, or go back to an older file", Category: catTree,
		Subcommands: []*cli.Command{
			subcommand(tree.RolloutPause, "update no further child until resume"),
			subcommand(tree.RolloutResume, "continue an update that was paused or has halted"),
			subcommand(tree.RolloutRevert, "go back to the former file of the tree",
				&cli.IntFlag{Name: "to", Usage: "`VERSION` to go back to, of those that history lists, also after an update is done", DefaultText: "the one before the update"}),
			{
				Name: "history", Usage: "list the last files of a tree, who replaced them, and what that changed", ArgsUsage: "TREE",
				Flags: []cli.Flag{jsonFlag()}, Action: withClient(showTreeHistory),
			},
		},
	}
}

func showTreeHistory(c *cli.Context, cl *client.Client) error {
	all, err := cl.Versions(c.Context, c.Args().First())
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c, all)
	}
	show.Versions(c.App.Writer, all, outputStyle())
	return nil
}

// revertVersion returns the value of --to, or 0 if the flag is not given.
func revertVersion(c *cli.Context) (int, error) {
	if c.IsSet("to") && c.Int("to") < 1 {
		return 0, usagef("--to %d is no version: rollout history lists them", c.Int("to"))
	}
	return c.Int("to"), nil
}
