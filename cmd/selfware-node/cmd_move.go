package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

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
		Name: "move", Usage: "move a child, or all children below a supervisor, to another node, and wait until they run there; files do not move", Category: catTree, ArgsUsage: "PATH",
		Flags:  []cli.Flag{&cli.StringFlag{Name: "to", Usage: "`NODE` to move to (default: the best other node)"}, groupFlag(), deadlineFlag()},
		Action: withClient(moveChildren),
	}
}

// moveChildren moves children and waits until they run where they should.
func moveChildren(c *cli.Context, cl *client.Client) error {
	path, deadline := c.Args().First(), c.Duration("deadline")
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
	done, err := sendVerb(c.Context, c, cl, "move")
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if deadline <= 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context, deadline)
	defer cancel()
	if err := m.waitUntilMoved(ctx, look); err != nil {
		return explainInterrupt(c, fmt.Errorf("%s has not moved as asked:\n%w", path, err), "the move goes on", "`selfware-node status` shows how far it is")
	}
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
		Name: "drain", Usage: "move all children off a node, and wait until it is empty and they run elsewhere", Category: catNode, ArgsUsage: "NODE",
		Flags: []cli.Flag{deadlineFlag()}, Action: withClient(drainNode),
	}
}

func undrainCommand() *cli.Command {
	return &cli.Command{
		Name: "undrain", Usage: "let a drained node take children again", Category: catNode, ArgsUsage: "NODE",
		Action: withClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
			return cl.Undrain(ctx, c.Args().First())
		}),
	}
}

// drainNode drains a node, and waits until the node is empty and its children run elsewhere.
func drainNode(c *cli.Context, cl *client.Client) error {
	name, deadline := c.Args().First(), c.Duration("deadline")
	m, err := previewEvacuation(c, cl, name)
	if err != nil {
		return err
	}
	done, err := cl.Drain(c.Context, name)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if deadline <= 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context, deadline)
	defer cancel()
	err = waitUntilNodeEmpty(ctx, c, cl, name, len(m.before))
	if err == nil {
		if err = m.waitUntilMoved(ctx, newTreeFetcher(cl)); err == nil {
			return nil
		}
		err = fmt.Errorf("node %s is empty, but not all of its children run elsewhere:\n%w", name, err)
	}
	return explainInterrupt(c, err, "node "+name+" goes on draining", "`"+cmdline.Format("undrain", name)+"` ends that")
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
func waitUntilNodeEmpty(ctx context.Context, c *cli.Context, cl *client.Client, name string, total int) error {
	waiting := progress.Begin(ctx, "node "+name+" to be empty")
	defer waiting.End()
	var before []string
	for {
		left, gone, err := fetchChildrenOnNode(ctx, cl, name)
		switch {
		case err != nil && ctx.Err() == nil:
			return err
		case err == nil && gone:
			fmt.Fprintf(c.App.Writer, "%s has no children left\n", name)
			return nil
		case err == nil && len(left) > 0 && !slices.Equal(left, before):
			fmt.Fprintf(c.App.Writer, "  %d left: %s\n", len(left), shortList(left))
			before = left
			waiting.For(progress.Left(left, total, "children to leave "+name))
		}
		if !wait.Sleep(ctx, pollInterval) {
			return fmt.Errorf("node %s is not empty after %v, and is still draining; left there:\n%s", name, c.Duration("deadline"), strings.Join(before, "\n"))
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
