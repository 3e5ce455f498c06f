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
	"github.com/selfware/selfware/tree"
)

// move moves children and waits until they run where they should.
func move(c *cli.Context, cl *client.Client) error {
	path, deadline := c.Args().First(), c.Duration("deadline")
	look := func(ctx context.Context) ([]api.TreeStatus, error) {
		t, err := cl.Tree(ctx, tree.TreeName(path))
		return []api.TreeStatus{t}, err
	}
	trees, err := look(c.Context)
	if err != nil {
		return err
	}
	m := moversOf(trees, func(ch api.ChildStatus) bool { return ch.Path == path || strings.HasPrefix(ch.Path, path+"/") })
	if c.String("to") != "" {
		nodes, err := cl.Nodes(c.Context)
		if err != nil {
			return err
		}
		m.to = nameOf(nodes, c.String("to"))
	}
	done, err := carryOut(c.Context, c, cl, "move")
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if deadline <= 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context, deadline)
	defer cancel()
	if err := m.arrive(ctx, look); err != nil {
		return goesOn(c, fmt.Errorf("%s has not moved as asked:\n%w", path, err), "the move goes on", "`selfware-node status` shows how far it is")
	}
	return nil
}

// nameOf returns the name of a node that is given by name or id.
func nameOf(nodes []api.NodeStatus, key string) string {
	for _, n := range nodes {
		if n.Name == key || n.ID == key {
			return n.Name
		}
	}
	return key
}

// interrupted is the error of a command that waited until the user ended it.
type interrupted struct{ error }

// goesOn returns the error of a command that waits. If the user has ended it, the error says what
// goes on without it, and how to see or end that.
func goesOn(c *cli.Context, err error, what, advice string) error {
	if c.Context.Err() == nil {
		return err
	}
	return interrupted{fmt.Errorf("%w: %s; %s", context.Cause(c.Context), what, advice)}
}

// drain empties a node and waits until it is empty, and its children run elsewhere.
func drain(c *cli.Context, cl *client.Client) error {
	name, deadline := c.Args().First(), c.Duration("deadline")
	m, err := departureOf(c, cl, name)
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
	err = empty(ctx, c, cl, name, len(m.was))
	if err == nil {
		if err = m.arrive(ctx, treesOf(cl)); err == nil {
			return nil
		}
		err = fmt.Errorf("node %s is empty, but not all of its children run elsewhere:\n%w", name, err)
	}
	return goesOn(c, err, "node "+name+" goes on draining", "`"+cmdline.Format("undrain", name)+"` ends that")
}

func treesOf(cl *client.Client) func(context.Context) ([]api.TreeStatus, error) {
	return func(ctx context.Context) ([]api.TreeStatus, error) {
		st, err := cl.Status(ctx)
		return st.Trees, err
	}
}

// departure is what happens to the children of a node that is emptied or leaves.
type departure struct {
	movers
	node     string   // its name; empty: there is no such node
	stranded []string // paths that fit on no other node
}

// departureOf looks what will happen, and names the children that fit on no other node.
func departureOf(c *cli.Context, cl *client.Client, key string) (d departure, err error) {
	st, err := cl.Status(c.Context)
	if err != nil {
		return d, err
	}
	for _, n := range st.Nodes {
		if n.Name == key || n.ID == key {
			d.node = n.Name
		}
	}
	d.movers = moversOf(st.Trees, func(ch api.ChildStatus) bool { return ch.Node == d.node })
	all, err := cl.Leaving(c.Context, key)
	var p *api.Problem
	if errors.As(err, &p) && p.Code == api.CodeNotFound {
		return d, nil // an older leader cannot tell; and if there is no such node, the change is refused
	}
	for _, ch := range all {
		if ch.Nowhere != "" {
			d.stranded = append(d.stranded, show.Clean(ch.Path))
			fmt.Fprintf(c.App.Writer, "%s fits on no other node: %s\n", show.Clean(ch.Path), show.Clean(ch.Nowhere))
		}
	}
	return d, err
}

// empty waits until a node has no children left.
func empty(ctx context.Context, c *cli.Context, cl *client.Client, name string, all int) error {
	wait := progress.Begin(ctx, "node "+name+" to be empty")
	defer wait.End()
	var before []string
	for {
		left, gone, err := childrenOn(ctx, cl, name)
		switch {
		case err != nil && ctx.Err() == nil:
			return err
		case err == nil && gone:
			fmt.Fprintf(c.App.Writer, "%s has no children left\n", name)
			return nil
		case err == nil && len(left) > 0 && !slices.Equal(left, before):
			fmt.Fprintf(c.App.Writer, "  %d left: %s\n", len(left), brief(left))
			before = left
			wait.For(progress.Left(left, all, "children to leave "+name))
		}
		if !pause(ctx, lookEvery) {
			return fmt.Errorf("node %s is not empty after %v, and is still draining; left there:\n%s", name, c.Duration("deadline"), strings.Join(before, "\n"))
		}
	}
}

// childrenOn returns the children that a node, given by name or id, still has.
func childrenOn(ctx context.Context, cl *client.Client, key string) (left []string, none bool, err error) {
	st, err := cl.Status(ctx)
	if err != nil {
		return nil, false, err
	}
	none = true
	for _, n := range st.Nodes {
		if n.Name == key || n.ID == key {
			key, none = n.Name, n.Children == 0
			break
		}
	}
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			if !ch.Supervisor && ch.Node == key && ch.PID != 0 {
				left = append(left, fmt.Sprintf("%s (%s)", ch.Path, ch.Status))
			}
		}
	}
	return left, none && len(left) == 0, nil
}
