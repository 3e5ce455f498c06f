package move

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
)

// RebalanceCommand returns the command rebalance.
func RebalanceCommand() *command.Command {
	return &command.Command{
		Name: "rebalance", Usage: "spread instances that share a node over other nodes", ArgsUsage: "[PATH]",
		Group: command.ManagePrograms,
		Description: "   An instance moves if a healthy node with room has at least two fewer instances of the same child. The\n" +
			"   instances of each child take turns, and the command waits until all are ready on their new nodes. Pinned\n" +
			"   children and children with volumes never move. A child is left alone while it is being updated or an\n" +
			"   instance is not ready. Without PATH, all trees are rebalanced.\n\n" +
			"   Single workers, exclusive children and named instances are down while they move, so they need --all. The\n" +
			"   command then also names the children that stay on a crowded node, and says why.",
		Examples: []command.Example{
			{Args: "rebalance", Purpose: "Spread instances again after a node has returned"},
			{Args: "rebalance shop/web --dry-run", Purpose: "Preview which instances of shop/web would move"},
		},
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "all", Usage: "also spread single workers, exclusive children and named instances; each stops first", DisableDefaultText: true},
			&cli.DurationFlag{Name: "timeout", Value: await.TurnsTimeout, Usage: "wait at most this `DURATION` for the instances to move; 0 returns at once"},
			&cli.BoolFlag{Name: "dry-run", Usage: "change nothing, and show which instances would move", DisableDefaultText: true},
		},
		Action: connect.WithClient(rebalance),
	}
}

func rebalance(c *cli.Context, cl *client.Client) error {
	st, err := cl.Status(c.Context)
	if err != nil {
		return err
	}
	result, err := cl.Rebalance(c.Context, apitype.Rebalance{Path: c.Args().First(), DryRun: c.Bool("dry-run"), All: c.Bool("all")})
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, show.Clean(result.Message))
	moving := make(map[string]bool)
	for _, m := range result.Moves {
		moving[m.Path] = true
		fmt.Fprintln(c.App.Writer, "  "+show.Clean(fmt.Sprintf("%s from %s to %s", m.Path, m.From, m.To)))
	}
	for _, stay := range result.Stays {
		fmt.Fprintln(c.App.Writer, "  "+show.Clean(stay.Path+" stays: "+stay.Why))
	}
	if c.Bool("dry-run") || c.Duration("timeout") <= 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context, c.Duration("timeout"))
	defer cancel()
	m := selectRunningWorkers(st.Trees, func(ch apitype.ChildStatus) bool { return moving[ch.Path] })
	arrived, err := m.waitUntilMoved(ctx, await.NewTreeFetcher(cl))
	if err != nil {
		return signals.ExplainInterrupt(c, fmt.Errorf("the rebalance did not succeed:\n%w", err), "the moves continue", "`selfware-node status` shows their progress")
	}
	printArrivals(c.App.Writer, arrived)
	return nil
}
