package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/spec"
)

// eventPage is the number of events in one request.
const eventPage = 500

func (a *app) lookCommands() []*cli.Command {
	follow := func(usage string) cli.Flag {
		return &cli.BoolFlag{Name: "follow", Aliases: []string{"f"}, Usage: usage, DisableDefaultText: true}
	}
	return []*cli.Command{
		statusCommand(),
		{
			Name: "tree", Usage: "show trees with their supervisors and workers", Category: catLook, ArgsUsage: "[TREE]",
			Flags: []cli.Flag{
				&cli.BoolFlag{Name: "file", Usage: "print the tree file of TREE as it is in force now; apply accepts it", DisableDefaultText: true},
				jsonFlag(), staleFlag(),
			},
			Action: lookUp(showTree),
		},
		{
			Name: "nodes", Usage: "list the nodes", Category: catLook,
			Flags: []cli.Flag{jsonFlag(), staleFlag()}, Action: lookUp(showNodes),
		},
		{
			Name: "events", Usage: "list the latest events of the cluster, or follow them as they happen", Category: catLook, ArgsUsage: "[PATH]",
			Description: "   With a PATH only events of that child, supervisor or tree are listed, and of what is below it.\n" +
				"   With --json each event is one line of JSON.",
			Flags: []cli.Flag{
				follow("print new events as they happen"),
				&cli.StringFlag{Name: "since", Usage: "begin after this log `INDEX` (or INDEX.N); 0 is the beginning (default: the latest 100 events)"},
				jsonFlag(), staleFlag(),
			},
			Action: lookUp(showEvents),
		},
		{
			Name: "why", Usage: "show why a child is in its present state: the decisions that led to it", Category: catLook, ArgsUsage: "PATH",
			Flags: []cli.Flag{jsonFlag(), staleFlag()}, Action: lookUp(showWhy),
		},
		{
			Name: "explain", Usage: "show how long each kind of fault can keep children from running, and why", Category: catLook, ArgsUsage: "[PATH]",
			Description: "   PATH is a child, a supervisor or a tree; all trees if it is left out. With --file no\n" +
				"   node is asked: the tree is read from the file.",
			Flags: []cli.Flag{
				&cli.StringFlag{Name: "file", Usage: "explain the tree in this `FILE`, without a node"},
				&cli.StringFlag{Name: "profile", Value: "lan", Usage: "`PROFILE` of timeouts, for --file: lan, fast or wan"},
				jsonFlag(), staleFlag(),
			},
			Action: showExplanation,
		},
		logsCommand(follow("print new lines as they are written")),
	}
}

func showTree(c *cli.Context, cl *client.Client) error {
	names := c.Args().Slice()
	if c.Bool("file") {
		return showFile(c, cl, names)
	}
	if len(names) == 0 {
		trees, err := cl.Trees(c.Context)
		if err != nil {
			return err
		}
		for _, t := range trees {
			names = append(names, t.Name)
		}
	}
	trees := []api.TreeStatus{}
	for _, name := range names {
		t, err := cl.Tree(c.Context, name)
		var p *api.Problem
		if errors.As(err, &p) && p.Code == api.CodeNotFound && !c.Args().Present() {
			continue // deleted meanwhile
		}
		if err != nil {
			return err
		}
		trees = append(trees, t)
	}
	nodes, err := cl.Nodes(c.Context)
	if err == nil && !c.Bool("stale") {
		hear(c.Context, cl, nodes, trees)
	}
	if c.Bool("json") {
		return printJSON(c, trees)
	}
	show.Doubt(nodes, trees)
	for i := range trees {
		trees[i].Children = slices.Insert(trees[i].Children, 0, root(c.Context, cl, trees[i]))
	}
	show.Trees(c.App.Writer, trees, style())
	return nil
}

// showFile prints the tree file that is in force. Comments are not stored.
func showFile(c *cli.Context, cl *client.Client, names []string) error {
	switch {
	case c.Bool("json"):
		return usagef("cannot use --file and --json at once: a tree file is YAML")
	case len(names) == 0:
		return usagef("TREE is missing: selfware-node tree --file TREE")
	}
	text, err := cl.Spec(c.Context, names[0])
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(c.App.Writer, text)
	return err
}

// root returns the tree's own supervisor. Its strategy is only in the tree file.
func root(ctx context.Context, cl *client.Client, t api.TreeStatus) api.ChildStatus {
	r := api.ChildStatus{Path: t.Name, Supervisor: true, Status: t.Status}
	if text, err := cl.Spec(ctx, t.Name); err == nil {
		if s, err := spec.Parse(t.Name, []byte(text)); err == nil {
			r.Strategy = string(s.Strategy)
		}
	}
	return r
}

func showNodes(c *cli.Context, cl *client.Client) error {
	nodes, err := cl.Nodes(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c, nodes)
	}
	show.Nodes(c.App.Writer, nodes, style())
	return nil
}

func showWhy(c *cli.Context, cl *client.Client) error {
	y, err := named(c, cl, func(path string) (api.Why, error) { return cl.Why(c.Context, path) })
	if err != nil {
		return whyGone(c, cl, err)
	}
	if !c.Bool("stale") {
		hearOne(c.Context, cl, &y.Child)
	}
	if c.Bool("json") {
		return printJSON(c, y)
	}
	if nodes, err := cl.Nodes(c.Context); err == nil && c.Bool("stale") {
		one := []api.TreeStatus{{Children: []api.ChildStatus{y.Child}}}
		show.Doubt(nodes, one)
		y.Child = one[0].Children[0]
	}
	show.Why(c.App.Writer, y, style())
	return nil
}

func showExplanation(c *cli.Context) error {
	if c.String("file") != "" {
		e, err := explainFile(c)
		if err != nil {
			return err
		}
		return printExplanation(c, e)
	}
	if c.IsSet("profile") {
		return usagef("cannot use --profile without --file: the cluster has its own")
	}
	return speak(func(c *cli.Context, cl *client.Client) error {
		e, err := named(c, cl, func(path string) (api.Explanation, error) { return cl.Explain(c.Context, path) })
		if err != nil {
			return err
		}
		return printExplanation(c, e)
	})(c)
}

// explainFile explains the tree in a file.
func explainFile(c *cli.Context) (e api.Explanation, err error) {
	tree, _, err := treeOf(c, c.String("file"))
	if err != nil {
		return e, err
	}
	under, err := inTree(cmp.Or(c.Args().First(), tree.Name), tree)
	if err != nil {
		return e, err
	}
	if e, err = api.Explain(c.String("profile"), tree, under); err == nil && len(e.Children) == 0 {
		err = fmt.Errorf("cannot explain %s: the tree in %s has no worker there", under, c.String("file"))
	}
	return e, err
}

func printExplanation(c *cli.Context, e api.Explanation) error {
	if c.Bool("json") {
		return printJSON(c, e)
	}
	show.Explanation(c.App.Writer, e, style())
	return nil
}

func showEvents(c *cli.Context, cl *client.Client) error {
	since := c.String("since")
	if since != "" && !isPosition(since) {
		return usagef("cannot use --since %q: write a log index, such as 1042, or INDEX.N", since)
	}
	path, err := eventsPath(c, cl)
	if err != nil {
		return err
	}
	s := style()
	emit := func(e api.Event) error {
		if !e.About(path) {
			return nil
		}
		if c.Bool("json") {
			return printLine(c, e)
		}
		show.Event(c.App.Writer, e, s)
		return nil
	}
	if since != "" && c.Bool("follow") {
		return ended(c, cl.Follow(c.Context, since, emit))
	}
	last, err := pastEvents(c.Context, cl, path, since, emit)
	if err != nil || !c.Bool("follow") {
		return err
	}
	return ended(c, cl.Follow(c.Context, last, emit))
}

// eventsPath returns the path whose events are meant; empty for all. It need not exist any more.
func eventsPath(c *cli.Context, cl *client.Client) (string, error) {
	if !c.Args().Present() {
		return "", nil
	}
	f, err := find(c.Context, cl, c.Args().First())
	return f.path, err
}

// pastEvents passes on the events of a path after a position (empty: the latest hundred) and
// returns the position of the last one.
func pastEvents(ctx context.Context, cl *client.Client, path, since string, emit func(api.Event) error) (last string, err error) {
	limit := eventPage
	if last = since; since == "" {
		limit = 0
	}
	for {
		events, err := cl.EventsOf(ctx, path, last, limit)
		if err != nil {
			return last, err
		}
		for _, e := range events {
			if err := emit(e); err != nil {
				return last, err
			}
			last = fmt.Sprintf("%d.%d", e.Index, e.N)
		}
		if since == "" || len(events) < limit {
			return last, nil
		}
	}
}

func isPosition(s string) bool {
	index, n, dotted := strings.Cut(s, ".")
	if _, err := strconv.ParseUint(index, 10, 64); err != nil {
		return false
	}
	_, err := strconv.ParseUint(n, 10, 31)
	return !dotted || err == nil
}

// ended returns nil if the user has ended the command, which is the normal end of following.
func ended(c *cli.Context, err error) error {
	if c.Context.Err() != nil {
		return nil
	}
	return err
}
