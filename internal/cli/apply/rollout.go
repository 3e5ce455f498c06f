package apply

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/tree"
)

// RolloutCommand returns the command rollout.
func RolloutCommand() *command.Command {
	send := func(verb tree.RolloutVerb) cli.ActionFunc {
		return connect.WithClient(func(c *cli.Context, cl *client.Client) error { return controlRollout(c, cl, verb) })
	}
	return &command.Command{
		Name: "rollout", Usage: "pause, resume or roll back a tree's rolling update, or list and compare its revisions",
		Group: command.Everyday,
		Subcommands: []*command.Command{
			{
				Name: "pause", Usage: "pause a rolling update until you resume it", ArgsUsage: "TREE",
				Examples: []command.Example{{Args: "rollout pause shop", Purpose: "Hold a rolling update while you check the first new instance"}},
				Action:   send(tree.RolloutPause),
			},
			{
				Name: "resume", Usage: "continue a rolling update that was paused, waits after its canary, or has halted after a failure", ArgsUsage: "TREE",
				Examples: []command.Example{{Args: "rollout resume shop", Purpose: "Continue a paused update"}},
				Flags:    []cli.Flag{flags.Wait("wait until the update is complete and all children stay up"), flags.UpdateTimeout(), await.StableForFlag()},
				Action:   send(tree.RolloutResume),
			},
			{
				Name: "revert", Usage: "roll back the last update, or go back to an earlier revision with --to", ArgsUsage: "TREE",
				Description: "   Without --to, this rolls back the last update, whether it is in progress, has halted or has finished.\n" +
					"   If workers have kept newer code in an automatic rollback, it gives them the older code too.\n" +
					"   Otherwise, if the current revision is already a rollback, or the update to the previous revision never finished,\n" +
					"   look up a revision with `rollout history` and give its number to --to.\n" +
					"   If the rollback can lose data or opens something, a person is asked, and a script needs --yes.",
				Examples: []command.Example{
					{Args: "rollout revert shop", Purpose: "Roll back the last update"},
					{Args: "rollout revert shop --to 3", Purpose: "Roll back to revision 3"},
				},
				Flags: []cli.Flag{
					&cli.IntFlag{Name: "to", Usage: "go back to the revision with this `NUMBER`", DefaultText: "the revision before the last update"}, flags.Yes(),
					flags.Wait("wait until the rollback is complete and all children stay up"), flags.UpdateTimeout(), await.StableForFlag(),
				},
				Completions: []command.Completion{{Flag: "to", Placeholder: "TO"}},
				Action:      send(tree.RolloutRevert),
			},
			{
				Name: "history", Usage: "list the recent revisions of a tree file, and what changed in each", ArgsUsage: "TREE",
				IsReadOnly: true,
				Examples:   []command.Example{{Args: "rollout history shop", Purpose: "List the revisions that you can roll back to"}},
				Flags:      []cli.Flag{flags.JSON()}, Action: connect.WithClient(showTreeHistory),
			},
			{
				Name: "diff", Usage: "show the differences between two revisions of a tree file", ArgsUsage: "TREE [FROM] [TO]",
				IsReadOnly: true,
				Description: "   FROM and TO are revision numbers, as in `rollout history`. TO defaults to the current revision,\n" +
					"   and FROM to the previous revision.",
				Examples: []command.Example{
					{Args: "rollout diff shop", Purpose: "Show what the last update changed"},
					{Args: "rollout diff shop 2 5", Purpose: "Compare revision 2 with revision 5"},
				},
				Flags: []cli.Flag{flags.JSON()}, Action: connect.WithClient(showRevisionDiff),
			},
			{
				Name: "prune", Usage: "give up the old revisions of a tree, to make room", ArgsUsage: "TREE",
				Description: "   You can no longer roll back to them. The current revision stays, and so does\n" +
					"   the last earlier revision whose update has finished. Nothing restarts.",
				Examples: []command.Example{{Args: "rollout prune staging", Purpose: "Let other trees use the room of its old images"}},
				Action:   connect.WithClient(pruneRevisions),
			},
		},
	}
}

func controlRollout(c *cli.Context, cl *client.Client, verb tree.RolloutVerb) error {
	name := c.Args().First()
	version, err := RevertVersion(c)
	if err != nil {
		return err
	}
	stable, err := await.StableForIfWaiting(c)
	if err != nil {
		return err
	}
	done, err := console.SendWithConsent(c, cl, func(cl *client.Client) (apitype.Done, error) {
		if version > 0 {
			return cl.RevertTo(c.Context, name, version)
		}
		return cl.Rollout(c.Context, verb, name)
	})
	isRollback := verb == tree.RolloutRevert
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if !c.Bool("wait") {
		return nil
	}
	return await.Settled(c, cl, await.Change{
		Index: done.Index, StableFor: stable, Revisions: await.Revisions{name: done.Revision},
		IsRollback: isRollback && version == 0, Revision: done.Revision,
	}, name)
}

func showTreeHistory(c *cli.Context, cl *client.Client) error {
	all, err := cl.Versions(c.Context, c.Args().First())
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return console.PrintJSON(c, all)
	}
	show.Versions(c.App.Writer, all, console.Style())
	if len(all) > 1 {
		// This names no revision, because the previous one may be the one that was just rolled back.
		column := "version"
		if console.Style().Person {
			column = "revision"
		}
		revert := cmdline.FormatWithFlags("rollout revert", []string{c.Args().First()}, "--to="+strings.ToUpper(column))
		fmt.Fprintf(c.App.ErrWriter, "to roll back, choose a %s above: %s\n", column, revert)
	}
	return nil
}

func showRevisionDiff(c *cli.Context, cl *client.Client) error {
	var revisions [2]int
	for i, arg := range c.Args().Tail() {
		n, err := strconv.Atoi(arg)
		if err != nil || n < 1 {
			return exit.Usagef("cannot use %q as a revision: give a number from `%s`", arg, cmdline.Format("rollout history", c.Args().First()))
		}
		revisions[i] = n
	}
	diff, err := cl.Diff(c.Context, c.Args().First(), revisions[0], revisions[1])
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return console.PrintJSON(c, diff)
	}
	show.RevisionDiff(c.App.Writer, diff, console.Style())
	return nil
}

func pruneRevisions(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	dropped, err := upload.Remote{Client: cl, Tree: name}.Prune(c.Context)
	if err != nil {
		return err
	}
	if len(dropped) == 0 {
		fmt.Fprintf(c.App.Writer, "%s has no old revision whose files could be deleted.\n", name)
		return nil
	}
	const format = "Gave up %s of %s. The files are deleted when a deploy needs the room, or in an hour.\n"
	fmt.Fprintf(c.App.Writer, format, textutil.Count(len(dropped), "old revision", "old revisions"), name)
	return nil
}

// RevertVersion returns the value of --to, or 0 if the flag is not given.
func RevertVersion(c *cli.Context) (int, error) {
	if c.IsSet("to") && c.Int("to") < 1 {
		return 0, exit.Usagef("cannot use --to %d: revisions are numbered from 1; `rollout history` lists them", c.Int("to"))
	}
	return c.Int("to"), nil
}
