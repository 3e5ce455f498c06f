package move

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/control"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/tree"
)

// Command returns the command move.
func Command() *command.Command {
	return &command.Command{
		Name: "move", Usage: "move a child, or all children of a supervisor, to another node", ArgsUsage: "PATH",
		Group: command.ManagePrograms,
		Description: "   The child is stopped and then started on the other node. The command waits until it is ready there.\n" +
			"   The instances of a child take turns.\n\n" +
			"   Volumes are copied while the child still runs, and it stops only for the last pass. To cancel such a\n" +
			"   move, run the command again with --to and the node where the volumes are. Other files that the program\n" +
			"   has written stay on the old node. Children that share volumes move together.",
		Examples: []command.Example{{Args: "move shop/worker --to n3", Purpose: "Move a program to the node n3"}},
		Flags:    []cli.Flag{&cli.StringFlag{Name: "to", Usage: "`NODE` to move to (default: the best other node)"}, flags.Group(), moveTimeoutFlag(), flags.Yes()},
		Action:   connect.WithClient(moveChildren),
	}
}

func moveTimeoutFlag() cli.Flag {
	return &cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "wait at most this `DURATION` for the children to move; 0 returns at once. The default does not count the time for copying volumes"}
}

// moveChildren moves children and waits until they are ready where they should.
func moveChildren(c *cli.Context, cl *client.Client) error {
	path := c.Args().First()
	timeout := c.Duration("timeout")
	look := func(ctx context.Context) ([]apitype.TreeStatus, error) {
		t, err := cl.Tree(ctx, tree.TreeName(path))
		return []apitype.TreeStatus{t}, err
	}
	trees, err := look(c.Context)
	if err != nil {
		return err
	}
	m := selectRunningWorkers(trees, func(ch apitype.ChildStatus) bool { return paths.IsWithin(ch.Path, path) })
	if c.String("to") != "" {
		nodes, err := cl.Nodes(c.Context)
		if err != nil {
			return err
		}
		m.to = resolveNodeName(nodes, c.String("to"))
	}
	volumes, err := newVolumeFollower(c, cl, func(v apitype.Volume) bool { return movesWithPath(v, path) })
	if err != nil {
		return err
	}
	volumes.addLinkedChildren(m, trees)
	done, err := console.SendWithConsent(c, cl, func(cl *client.Client) (apitype.Done, error) { return control.SendVerb(c.Context, c, cl, "move", path) })
	if connect.IsRefused(err) && m.allRunOnDestination() && len(volumes.before) == volumes.countSettledOn(m.to) {
		return fmt.Errorf("%s already runs on %s, so there is nothing to move", path, m.to)
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if timeout <= 0 {
		return nil
	}
	ctx, cancel := volumes.withTimeout(c, timeout)
	defer cancel()
	volumes.addWaitingUsers(m, trees)
	var arrived []string
	err = volumes.waitUntilMoved(ctx, m.to)
	if err == nil {
		arrived, err = m.waitUntilMoved(ctx, look)
	}
	if err != nil {
		return signals.ExplainInterrupt(c, fmt.Errorf("the move of %s did not succeed:\n%w", path, err), "the move continues", "`selfware-node status` shows its progress")
	}
	printArrivals(c.App.Writer, arrived)
	return nil
}

// movesWithPath reports whether a move of the children at and below path takes a volume along.
func movesWithPath(v apitype.Volume, path string) bool {
	isLinked := slices.ContainsFunc(v.MovesWith(), func(child string) bool { return paths.IsWithin(child, path) || paths.IsWithin(path, child) })
	return isLinked || paths.IsWithin(v.User, path) && !v.EachNode
}

// resolveNodeName returns the name of the node with this name or id, or nameOrID itself if there is no
// such node.
func resolveNodeName(nodes []apitype.NodeStatus, nameOrID string) string {
	for _, n := range nodes {
		if n.Name == nameOrID || n.ID == nameOrID {
			return n.Name
		}
	}
	return nameOrID
}
