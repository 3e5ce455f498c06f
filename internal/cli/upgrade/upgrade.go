package upgrade

import (
	"context"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
)

// Command returns the command upgrade.
func Command() *command.Command {
	return &command.Command{
		Name: "upgrade", Usage: "switch a running node to a new selfware version without restarting its programs",
		Group: command.MaintainNodes,
		Description: "   The node switches to the new binary in place. Its children are not restarted or signalled, and the node\n" +
			"   is unavailable for a few hundred milliseconds. If the new binary does not start, or soon exits or hangs,\n" +
			"   the node goes back to the previous binary.\n\n" +
			"   One hour after the last node was upgraded, the cluster turns on the features of the new version. From\n" +
			"   then on, no node can go back to the previous version. Use --finish to do this immediately. If you\n" +
			"   upgraded with --hold, the cluster waits for --finish.\n\n" +
			"   A running node can only switch to the next or the previous release. To skip a release, stop all nodes,\n" +
			"   and start them with the new binary.",
		Completions: []command.Completion{{Flag: "binary", Placeholder: "FILE"}},
		Examples: []command.Example{
			{Args: "upgrade", Purpose: "Switch the node on this machine to the newly installed binary"},
			{Args: "upgrade --hold", Purpose: "Upgrade the node, and stay able to go back to the previous version"},
			{Args: "upgrade --finish", Purpose: "After all nodes are upgraded, turn on the features of the new version"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "binary", Usage: "`PATH` of the new binary (default: the binary that runs this command)"},
			&cli.BoolFlag{Name: "hold", Usage: "stay able to go back to the previous version until you run upgrade --finish", DisableDefaultText: true},
			&cli.BoolFlag{Name: "finish", Usage: "after all nodes are upgraded, turn on the new version's features; this cannot be undone", DisableDefaultText: true},
			flags.Yes(),
		},
		Action: func(c *cli.Context) error {
			if c.Bool("finish") {
				return finishUpgrade(c)
			}
			return upgradeNode(c)
		},
	}
}

func finishUpgrade(c *cli.Context) error {
	if c.Bool("hold") || c.String("binary") != "" {
		return exit.Usagef("cannot use --finish with --hold or --binary: run it separately, after all nodes are upgraded")
	}
	return connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
		st, err := cl.Status(ctx)
		if err != nil {
			return apitype.Done{}, err
		}
		if up := st.Cluster.Upgrade; up != nil && len(up.Blocked) == 0 {
			if err := console.Confirm(c, "No node can go back to an older version after this. Finish the upgrade?"); err != nil {
				return apitype.Done{}, err
			}
		}
		done, err := cl.FinishUpgrade(ctx)
		if err == nil && leaderIsOlder(ctx, cl, st, c.App.Version) {
			return done, fmt.Errorf("cannot finish the upgrade yet: the leader, %s, still runs an older version; upgrade it first", st.Cluster.Leader)
		}
		return done, err
	})(c)
}

// leaderIsOlder reports whether the leader supports no higher level than the cluster's, although another
// node does. Such a leader considers the upgrade finished. version is the version of this binary.
func leaderIsOlder(ctx context.Context, cl *client.Client, st apitype.Status, version string) bool {
	if st.Cluster.Upgrade != nil || st.Cluster.Level >= release.Level {
		return false
	}
	if slices.ContainsFunc(st.Nodes, func(n apitype.NodeStatus) bool { return n.Version == version }) { // it runs this binary
		return true
	}
	asked, err := cl.Version(ctx)
	return err == nil && asked.Level > st.Cluster.Level
}
