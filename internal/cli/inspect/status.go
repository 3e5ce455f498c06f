package inspect

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/view"
)

// StatusCommand returns the command status.
func StatusCommand() *command.Command {
	return &command.Command{
		Name: "status", Usage: "show the problems, nodes and trees of the cluster", ArgsUsage: "[PATH]",
		Group: command.Everyday, IsReadOnly: true, TakesShortNames: true,
		Description: "   With PATH, it leaves out the other children and their problems, also for --check. It then exits with code 2\n" +
			"   if it cannot look PATH up.",
		Examples: []command.Example{
			{Args: "status", Purpose: "Show the problems, nodes and trees of the cluster"},
			{Args: "status shop", Purpose: "Show only the programs of shop, and their problems"},
			{Args: "status --check", Purpose: "In a script: exit with code 1 if there is a critical problem or a warning"},
		},
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "check", Usage: "print only the problems, and exit with code 1 if any is critical or a warning", DisableDefaultText: true},
			flags.JSON(), flags.Stale(),
		},
		Action: func(c *cli.Context) error {
			withClient, run := connect.WithClientOrLastKnown, showStatus
			if c.Bool("check") {
				withClient, run = connect.WithClient, checkStatus
			}
			var path string
			err := withClient(func(c *cli.Context, cl *client.Client) (err error) {
				if path, err = findPathArgument(c, cl); err != nil {
					return err
				}
				return run(c, cl, path)
			})(c)
			if err != nil && c.Args().Present() && path == "" { // every release has had this exit code for an argument
				return exit.Usagef("cannot show the status of %q: %v", c.Args().First(), err)
			}
			return err
		},
	}
}

// showStatus prints the status of a path, or of the whole cluster if path is empty.
func showStatus(c *cli.Context, cl *client.Client, path string) error {
	st, err := cl.Status(c.Context)
	if err != nil {
		return err
	}
	st.Trees = narrowTrees(st.Trees, path)
	if !c.Bool("stale") {
		connect.FetchChildReports(c.Context, cl, st.Nodes, st.Trees)
	}
	if c.Bool("json") {
		return console.PrintJSON(c, st)
	}
	o, err := fetchProblems(c.Context, cl)
	if err != nil {
		o.Sentence = "The list of problems is not available: " + err.Error()
	}
	show.Doubt(st.Nodes, st.Trees)
	show.StatusWith(c.App.Writer, st, narrowProblems(o, st.Trees, path), console.Style())
	return nil
}

// FetchProblems asks the leader for the list of problems. If no leader answers soon, it asks the node itself.
func fetchProblems(ctx context.Context, cl *client.Client) (view.Overview, error) {
	soon, cancel := context.WithTimeout(ctx, connect.LeaderPatience)
	defer cancel()
	o, err := cl.Problems(soon)
	if err != nil {
		o, err = cl.Stale().Problems(ctx)
	}
	return o, err
}

func checkStatus(c *cli.Context, cl *client.Client, path string) error {
	o, err := fetchProblems(c.Context, cl)
	if err != nil {
		return err
	}
	if path != "" {
		trees, err := cl.Trees(c.Context)
		if err != nil {
			return err
		}
		o = narrowProblems(o, narrowTrees(trees, path), path)
	}
	if c.Bool("json") {
		err = console.PrintJSON(c, o)
	} else {
		show.Problems(c.App.Writer, o, view.MaxProblems, console.Style())
	}
	if err == nil && o.Act+o.Watch > 0 {
		return exit.Code(exit.Failed)
	}
	return err
}

// NodesCommand returns the command nodes.
func NodesCommand() *command.Command {
	return &command.Command{
		Name: "nodes", Usage: "list the nodes with their status and role",
		Group: command.SetUpCluster, IsReadOnly: true, IsList: true,
		Examples: []command.Example{{Args: "nodes", Purpose: "List the nodes and their state"}},
		Flags:    []cli.Flag{flags.JSON(), flags.Stale()}, Action: connect.WithClientOrLastKnown(showNodes),
	}
}

func showNodes(c *cli.Context, cl *client.Client) error {
	nodes, err := cl.Nodes(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return console.PrintJSON(c, nodes)
	}
	show.Nodes(c.App.Writer, nodes, console.Style())
	return nil
}
