package cli

import (
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/apply"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// addDryRuns gives --dry-run to the commands that are an operation of view.Action.
func addDryRuns(commands []*command.Command, prefix string) {
	for _, cmd := range commands {
		operation, realAction := prefix+cmd.Name, cmd.Action
		addDryRuns(cmd.Subcommands, operation+"-")
		if !slices.Contains(view.Operations, operation) {
			continue
		}
		cmd.Flags = append(cmd.Flags, &cli.BoolFlag{Name: "dry-run", Usage: "change nothing, and show which children would stop and start", DisableDefaultText: true})
		cmd.Action = func(c *cli.Context) error {
			if !c.Bool("dry-run") {
				return realAction(c)
			}
			return connect.WithClient(func(c *cli.Context, cl *client.Client) error { return dryRun(c, cl, operation) })(c)
		}
	}
}

func dryRun(c *cli.Context, cl *client.Client, operation string) (err error) {
	a := view.Action{Operation: operation, Group: c.Bool("group"), Rolling: c.Bool("rolling"), AtOnce: c.Bool("all-at-once"), Force: c.Bool("force")}
	switch argument := action.Find(operation).Argument; {
	case c.Bool("outdated"):
		return exit.Usagef("cannot use --dry-run and --outdated at once")
	case argument == action.To:
		a.To = c.String("to")
	case argument == action.For:
		a.For = c.Duration("for").String()
	case argument == action.Size:
		a.Size, err = flags.PoolSize(c)
	case argument == action.Instances:
		a.Instances, err = strings.Join(c.Args().Tail(), " "), tree.CheckNames(c.Args().Tail(), nil)
	case argument == action.Version:
		a.Version, err = apply.RevertVersion(c)
	}
	if err != nil {
		return err
	}
	targets := []string{c.Args().First()}
	if strings.HasSuffix(c.Command.ArgsUsage, "...") && a.Instances == "" {
		targets = flags.UniqueArgs(c)
	}
	for _, target := range targets {
		a.Target = target
		p, err := cl.DryRun(c.Context, a)
		if err != nil {
			return err
		}
		show.Preview(c.App.Writer, p, console.Style())
	}
	return nil
}
