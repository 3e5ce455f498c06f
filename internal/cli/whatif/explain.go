package whatif

import (
	"cmp"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/server/downtime"
	"github.com/selfware/selfware/tree"
)

// ExplainCommand returns the command explain.
func ExplainCommand() *command.Command {
	return &command.Command{
		Name: "explain", Usage: "show the worst-case downtime of each child for each kind of failure, such as a lost node", ArgsUsage: "[PATH]",
		Group: command.PlanForFailures, IsReadOnly: true, TakesShortNames: true,
		Description: "   PATH is a child, a supervisor or a tree. Without a PATH, all trees are shown.\n" +
			"   With --file, the tree is read from a file and no cluster is needed.",
		Examples: []command.Example{
			{Args: "explain shop/db", Purpose: "See how long shop/db is down after a crash or the loss of its node"},
			{Args: "explain --file shop.yaml", Purpose: "Check a tree file before you apply it"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "file", Usage: "read the tree from this `FILE` instead of the cluster"},
			&cli.StringFlag{Name: "profile", Value: string(gossip.DefaultProfile), Usage: "with --file: the timeout `PROFILE` to assume: patient, lan, cloud, fast or wan"},
			flags.JSON(), flags.Stale(),
		},
		Action: showExplanation,
	}
}

func showExplanation(c *cli.Context) error {
	if c.String("file") != "" {
		e, err := explainTreeFile(c)
		if err != nil {
			return err
		}
		return printExplanation(c, e)
	}
	if c.IsSet("profile") {
		return exit.Usagef("cannot use --profile without --file: a cluster uses its own profile")
	}
	return connect.WithClient(func(c *cli.Context, cl *client.Client) error {
		e, err := childpath.ReadByName(c, cl, func(path string) (apitype.Explanation, error) { return cl.Explain(c.Context, path) })
		if err != nil {
			return err
		}
		return printExplanation(c, e)
	})(c)
}

// explainTreeFile explains the tree in a file.
func explainTreeFile(c *cli.Context) (e apitype.Explanation, err error) {
	spec, _, err := treefile.Read(c, c.String("file"))
	if err != nil {
		return e, err
	}
	under, err := childpath.ExpandShortNameInTree(cmp.Or(c.Args().First(), spec.Name), spec)
	if err != nil {
		return e, err
	}
	spec = tree.Shape{Names: simulate.NamesToExplain(&spec, under)}.Expand(spec)
	if e, err = downtime.Explain(c.String("profile"), spec, under); err == nil && len(e.Children) == 0 {
		err = fmt.Errorf("cannot explain %s: the tree in %s has no worker at that path", under, c.String("file"))
	}
	return e, err
}

func printExplanation(c *cli.Context, e apitype.Explanation) error {
	if c.Bool("json") {
		return console.PrintJSON(c, e)
	}
	show.Explanation(c.App.Writer, e, console.Style())
	return nil
}
