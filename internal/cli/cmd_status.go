package cli

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/view"
)

func statusCommand() *cli.Command {
	return &cli.Command{
		Name: "status", Usage: "show the problems, nodes and trees of the cluster", ArgsUsage: "[PATH]",
		Description: "   With PATH, it leaves out the other children and their problems, also for --check. It then exits with code 2\n" +
			"   if it cannot look PATH up.",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "check", Usage: "print only the problems, and exit with code 1 if any is critical or a warning", DisableDefaultText: true},
			jsonFlag(), staleFlag(),
		},
		Action: func(c *cli.Context) error {
			connect, run := withClientOrLastKnown, showStatus
			if c.Bool("check") {
				connect, run = withClient, checkStatus
			}
			var path string
			err := connect(func(c *cli.Context, cl *client.Client) (err error) {
				if path, err = findPathArgument(c, cl); err != nil {
					return err
				}
				return run(c, cl, path)
			})(c)
			if err != nil && c.Args().Present() && path == "" { // every release has had this exit code for an argument
				return usagef("cannot show the status of %q: %v", c.Args().First(), err)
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
		fetchChildReports(c.Context, cl, st.Nodes, st.Trees)
	}
	if c.Bool("json") {
		return printJSON(c, st)
	}
	o, err := fetchProblems(c.Context, cl)
	if err != nil {
		o.Sentence = "The list of problems is not available: " + err.Error()
	}
	show.Doubt(st.Nodes, st.Trees)
	show.StatusWith(c.App.Writer, st, narrowProblems(o, st.Trees, path), outputStyle())
	return nil
}

// fetchProblems asks the leader for the list of problems. If no leader answers soon, it asks the node itself.
func fetchProblems(ctx context.Context, cl *client.Client) (view.Overview, error) {
	soon, cancel := context.WithTimeout(ctx, leaderPatience)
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
		err = printJSON(c, o)
	} else {
		show.Problems(c.App.Writer, o, view.MaxProblems, outputStyle())
	}
	if err == nil && o.Act+o.Watch > 0 {
		return exitCode(exitFailed)
	}
	return err
}

func nodesCommand() *cli.Command {
	return &cli.Command{
		Name: "nodes", Usage: "list the nodes with their status and role",
		Flags: []cli.Flag{jsonFlag(), staleFlag()}, Action: withClientOrLastKnown(showNodes),
	}
}

func showNodes(c *cli.Context, cl *client.Client) error {
	nodes, err := cl.Nodes(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c, nodes)
	}
	show.Nodes(c.App.Writer, nodes, outputStyle())
	return nil
}
