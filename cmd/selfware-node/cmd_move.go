package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/tree"
)

func moveCommand() *cli.Command {
	return &cli.Command{
		Name: "move", Usage: "move a child, or all children of a supervisor, to another node", ArgsUsage: "PATH",
		Description: "   The child is stopped and then started on the other node. The command waits until it runs there.\n   Files that the program has written stay on the old node.",
		Flags:       []cli.Flag{&cli.StringFlag{Name: "to", Usage: "`NODE` to move to (default: the best other node)"}, groupFlag(), moveTimeoutFlag(), hiddenDeadlineFlag()},
		Action:      withClient(moveChildren),
	}
}

func moveTimeoutFlag() cli.Flag {
	return &cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "wait at most this `DURATION` for the children to move; 0 returns at once"}
}

// hiddenDeadlineFlag is the name that --timeout has in versions 0.1 and 0.2.
func hiddenDeadlineFlag() cli.Flag {
	return &cli.DurationFlag{Name: "deadline", Value: time.Minute, Usage: "another name for --timeout `DURATION`", Hidden: true}
}

// moveTimeout returns how long move or drain waits.
func moveTimeout(c *cli.Context) (time.Duration, error) {
	switch {
	case c.IsSet("deadline") && c.IsSet("timeout"):
		return 0, usagef("cannot use both --timeout and --deadline: they mean the same")
	case c.IsSet("deadline"):
		return c.Duration("deadline"), nil
	}
	return c.Duration("timeout"), nil
}

// moveChildren moves children and waits until they run where they should.
func moveChildren(c *cli.Context, cl *client.Client) error {
	path := c.Args().First()
	timeout, err := moveTimeout(c)
	if err != nil {
		return err
	}
	look := func(ctx context.Context) ([]api.TreeStatus, error) {
		t, err := cl.Tree(ctx, tree.TreeName(path))
		return []api.TreeStatus{t}, err
	}
	trees, err := look(c.Context)
	if err != nil {
		return err
	}
	m := selectRunningWorkers(trees, func(ch api.ChildStatus) bool { return ch.Path == path || strings.HasPrefix(ch.Path, path+"/") })
	if c.String("to") != "" {
		nodes, err := cl.Nodes(c.Context)
		if err != nil {
			return err
		}
		m.to = resolveNodeName(nodes, c.String("to"))
	}
	done, err := sendVerb(c.Context, c, cl, "move", path)
	if isRefused(err) && m.allRunOnDestination() {
		return fmt.Errorf("%s already runs on %s, so there is nothing to move", path, m.to)
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if timeout <= 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context, timeout)
	defer cancel()
	arrived, err := m.waitUntilMoved(ctx, look)
	if err != nil {
		return explainInterrupt(c, fmt.Errorf("the move of %s did not succeed:\n%w", path, err), "the move continues", "`selfware-node status` shows its progress")
	}
	printArrivals(c.App.Writer, arrived)
	return nil
}

// resolveNodeName returns the name of the node with this name or id, or nameOrID itself if there is no
// such node.
func resolveNodeName(nodes []api.NodeStatus, nameOrID string) string {
	for _, n := range nodes {
		if n.Name == nameOrID || n.ID == nameOrID {
			return n.Name
		}
	}
	return nameOrID
}

func drainCommand() *cli.Command {
	return &cli.Command{
		Name: "drain", Usage: "move all children off a node for maintenance, and wait until they run elsewhere", ArgsUsage: "NODE",
		Flags: []cli.Flag{moveTimeoutFlag(), hiddenDeadlineFlag()}, Action: withClient(drainNode),
	}
}

func undrainCommand() *cli.Command {
	return &cli.Command{
		Name: "undrain", Usage: "allow children to run on a drained node again", ArgsUsage: "NODE",
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			return cl.Undrain(ctx, c.Args().First())
		}),
	}
}

// drainNode drains a node, and waits until the node is empty and its children run elsewhere.
func drainNode(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	timeout, err := moveTimeout(c)
	if err != nil {
		return err
	}
	m, err := previewEvacuation(c, cl, name)
	if err != nil {
		return err
	}
	done, err := cl.Drain(c.Context, name)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if timeout <= 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context, timeout)
	defer cancel()
	err = waitUntilNodeEmpty(ctx, c, cl, name, len(m.before), timeout)
	if err == nil {
		var arrived []string
		arrived, err = m.waitUntilMoved(ctx, newTreeFetcher(cl))
		if err == nil {
			printArrivals(c.App.Writer, arrived)
			fmt.Fprintf(c.App.Writer, "%s is drained and has no children left\n", name)
			return nil
		}
		err = fmt.Errorf("node %s is empty, but not all of its children run elsewhere:\n%w", name, err)
	}
	return explainInterrupt(c, err, "node "+name+" is still draining", "`"+cmdline.Format("undrain", name)+"` cancels the drain")
}

func newTreeFetcher(cl *client.Client) func(context.Context) ([]api.TreeStatus, error) {
	return func(ctx context.Context) ([]api.TreeStatus, error) {
		st, err := cl.Status(ctx)
		return st.Trees, err
	}
}

// evacuation describes what happens to the children of a node that is drained or leaves.
type evacuation struct {
	movingChildren
	node     string   // the node's name; empty if there is no such node
	stranded []string // paths that fit on no other node
}

// previewEvacuation finds the children that must leave a node, and prints those that fit on no other
// node.
func previewEvacuation(c *cli.Context, cl *client.Client, nameOrID string) (d evacuation, err error) {
	st, err := cl.Status(c.Context)
	if err != nil {
		return d, err
	}
	for _, n := range st.Nodes {
		if n.Name == nameOrID || n.ID == nameOrID {
			d.node = n.Name
		}
	}
	d.movingChildren = selectRunningWorkers(st.Trees, func(ch api.ChildStatus) bool { return ch.Node == d.node })
	all, err := cl.Leaving(c.Context, nameOrID)
	var p *api.Problem
	if errors.As(err, &p) && p.Code == api.CodeNotFound {
		return d, nil // either the leader is too old for this request, or the node does not exist and the change will be refused
	}
	for _, ch := range all {
		if ch.Nowhere != "" {
			d.stranded = append(d.stranded, show.Clean(ch.Path))
			fmt.Fprintf(c.App.Writer, "%s fits on no other node: %s\n", show.Clean(ch.Path), show.Clean(ch.Nowhere))
		}
	}
	return d, err
}

// waitUntilNodeEmpty waits until a node has no children left. total is how many it had at the start.
func waitUntilNodeEmpty(ctx context.Context, c *cli.Context, cl *client.Client, name string, total int, timeout time.Duration) error {
	waiting := progress.Begin(ctx, "node "+name+" to be empty")
	defer waiting.End()
	var before []string
	for {
		left, gone, err := fetchChildrenOnNode(ctx, cl, name)
		switch {
		case err != nil && ctx.Err() == nil:
			return err
		case err == nil && gone:
			return nil
		case err == nil && len(left) > 0 && !slices.Equal(left, before):
			fmt.Fprintf(c.App.Writer, "  %d left: %s\n", len(left), shortList(left))
			before = left
			waiting.For(progress.Left(left, total, "children to leave "+name))
		}
		if !wait.Sleep(ctx, pollInterval) {
			return fmt.Errorf("node %s is not empty after %v, and is still draining. These children are still on it:\n%s", name, timeout, strings.Join(before, "\n"))
		}
	}
}

// fetchChildrenOnNode returns the children that still run on a node.
func fetchChildrenOnNode(ctx context.Context, cl *client.Client, nameOrID string) (remaining []string, isEmpty bool, err error) {
	st, err := cl.Status(ctx)
	if err != nil {
		return nil, false, err
	}
	isEmpty = true
	for _, n := range st.Nodes {
		if n.Name == nameOrID || n.ID == nameOrID {
			nameOrID, isEmpty = n.Name, n.Children == 0
			break
		}
	}
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			if !ch.Supervisor && ch.Node == nameOrID && ch.PID != 0 {
				remaining = append(remaining, fmt.Sprintf("%s (%s)", ch.Path, ch.Status))
			}
		}
	}
	return remaining, isEmpty && len(remaining) == 0, nil
}
