package whatif

import (
	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/internal/cli/treefile"
)

// PolicyCommand returns the command policy.
func PolicyCommand() *command.Command {
	return &command.Command{
		Name: "policy", Usage: "check the restart policies of a tree file, without a cluster",
		Group: command.PlanForFailures,
		Subcommands: []*command.Command{{
			Name: "explain", Usage: "show the restart schedule of a child in a crash loop, up to when its supervisor gives up", ArgsUsage: "FILE [PATH]",
			Description: "   FILE is a tree file, or - for standard input. PATH selects a child, or all children of a supervisor.\n" +
				"   The schedule comes from running the real supervisor code on a simulated clock.",
			Examples: []command.Example{{Args: "policy explain shop.yaml shop/worker", Purpose: "See when shop/worker is restarted if it keeps crashing"}},
			Flags:    []cli.Flag{flags.JSON()}, Action: explainPolicy,
		}},
	}
}

func explainPolicy(c *cli.Context) error {
	tree, _, err := treefile.Read(c, c.Args().First())
	if err != nil {
		return err
	}
	path, err := childpath.ExpandShortNameInTree(c.Args().Get(1), tree)
	if err != nil {
		return err
	}
	schedules, err := simulate.Explain(tree, path)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return console.PrintJSON(c, schedules)
	}
	show.Schedules(c.App.Writer, schedules, console.Style())
	return nil
}
