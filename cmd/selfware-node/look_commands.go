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

// eventPageSize is the number of events in one request.
const eventPageSize = 500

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
			Action: withClientOrLastKnown(showTree),
		},
		{
			Name: "nodes", Usage: "list the nodes", Category: catLook,
			Flags: []cli.Flag{jsonFlag(), staleFlag()}, Action: withClientOrLastKnown(showNodes),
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
			Action: withClientOrLastKnown(showEvents),
		},
		{
			Name: "why", Usage: "show why a child is in its present state: the decisions that led to it", Category: catLook, ArgsUsage: "PATH",
			Flags: []cli.Flag{jsonFlag(), staleFlag()}, Action: withClientOrLastKnown(showWhy),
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
		return showTreeFile(c, cl, names)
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
		fetchChildReports(c.Context, cl, nodes, trees)
	}
	if c.Bool("json") {
		return printJSON(c, trees)
	}
	show.Doubt(nodes, trees)
	for i := range trees {
		trees[i].Children = slices.Insert(trees[i].Children, 0, fetchRootSupervisor(c.Context, cl, trees[i]))
	}
	show.Trees(c.App.Writer, trees, outputStyle())
	return nil
}

// showTreeFile prints the current tree file. The cluster does not store its comments.
func showTreeFile(c *cli.Context, cl *client.Client, names []string) error {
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

// fetchRootSupervisor returns the status of the tree's top supervisor. Its strategy has to be read from
// the tree file.
func fetchRootSupervisor(ctx context.Context, cl *client.Client, t api.TreeStatus) api.ChildStatus {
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
	show.Nodes(c.App.Writer, nodes, outputStyle())
	return nil
}

func showWhy(c *cli.Context, cl *client.Client) error {
	y, err := readByPathOrShortName(c, cl, func(path string) (api.Why, error) { return cl.Why(c.Context, path) })
	if err != nil {
		return showRemovedChild(c, cl, err)
	}
	if !c.Bool("stale") {
		fetchChildReport(c.Context, cl, &y.Child)
	}
	if c.Bool("json") {
		return printJSON(c, y)
	}
	if nodes, err := cl.Nodes(c.Context); err == nil && c.Bool("stale") {
		one := []api.TreeStatus{{Children: []api.ChildStatus{y.Child}}}
		show.Doubt(nodes, one)
		y.Child = one[0].Children[0]
	}
	show.Why(c.App.Writer, y, outputStyle())
	return nil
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
		return usagef("cannot use --profile without --file: the cluster has its own")
	}
	return withClient(func(c *cli.Context, cl *client.Client) error {
		e, err := readByPathOrShortName(c, cl, func(path string) (api.Explanation, error) { return cl.Explain(c.Context, path) })
		if err != nil {
			return err
		}
		return printExplanation(c, e)
	})(c)
}

// explainTreeFile explains the tree in a file.
func explainTreeFile(c *cli.Context) (e api.Explanation, err error) {
	tree, _, err := readTreeFile(c, c.String("file"))
	if err != nil {
		return e, err
	}
	under, err := expandShortNameInTree(cmp.Or(c.Args().First(), tree.Name), tree)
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
	show.Explanation(c.App.Writer, e, outputStyle())
	return nil
}

func showEvents(c *cli.Context, cl *client.Client) error {
	since := c.String("since")
	if since != "" && !isLogPosition(since) {
		return usagef("cannot use --since %q: write a log index, such as 1042, or INDEX.N", since)
	}
	path, err := resolveEventsPath(c, cl)
	if err != nil {
		return err
	}
	s := outputStyle()
	emit := func(e api.Event) error {
		if !e.About(path) {
			return nil
		}
		if c.Bool("json") {
			return printJSONLine(c, e)
		}
		show.Event(c.App.Writer, e, s)
		return nil
	}
	if since != "" && c.Bool("follow") {
		return ignoreIfInterrupted(c, cl.Follow(c.Context, since, emit))
	}
	last, err := emitPastEvents(c.Context, cl, path, since, emit)
	if err != nil || !c.Bool("follow") {
		return err
	}
	return ignoreIfInterrupted(c, cl.Follow(c.Context, last, emit))
}

// resolveEventsPath returns the path whose events to show, or "" for all events. The path need not exist
// any more.
func resolveEventsPath(c *cli.Context, cl *client.Client) (string, error) {
	if !c.Args().Present() {
		return "", nil
	}
	f, err := resolveName(c.Context, cl, c.Args().First())
	return f.path, err
}

// emitPastEvents calls emit for each event of a path after the position since, or for the latest hundred
// if since is empty. It returns the position of the last event.
func emitPastEvents(ctx context.Context, cl *client.Client, path, since string, emit func(api.Event) error) (last string, err error) {
	limit := eventPageSize
	last = since
	if since == "" {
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

func isLogPosition(s string) bool {
	index, n, dotted := strings.Cut(s, ".")
	if _, err := strconv.ParseUint(index, 10, 64); err != nil {
		return false
	}
	_, err := strconv.ParseUint(n, 10, 31)
	return !dotted || err == nil
}

// ignoreIfInterrupted returns nil if the user has interrupted the command, which is the normal way to
// stop following. Otherwise it returns err.
func ignoreIfInterrupted(c *cli.Context, err error) error {
	if c.Context.Err() != nil {
		return nil
	}
	return err
}
