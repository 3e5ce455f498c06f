package inspect

import (
	"context"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/tree"
)

// TreeCommand returns the command tree.
func TreeCommand() *command.Command {
	return &command.Command{
		Name: "tree", Usage: "show trees with their supervisors and workers", ArgsUsage: "[TREE]",
		Group: command.Everyday, IsReadOnly: true, IsList: true, TakesShortNames: true,
		Description: "   TREE may also be the path of a supervisor or a worker, to show only that part of its tree.",
		Examples: []command.Example{
			{Args: "tree shop", Purpose: "Show the programs of shop, their state and their nodes"},
			{Args: "tree shop --file > shop.yaml", Purpose: "Save the tree file that is currently applied"},
		},
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "file", Usage: "print the current tree file of TREE, in a form that apply accepts", DisableDefaultText: true},
			flags.JSON(), flags.Stale(),
		},
		Action: connect.WithClientOrLastKnown(showTree),
	}
}

func showTree(c *cli.Context, cl *client.Client) error {
	names := c.Args().Slice()
	if c.Bool("file") {
		return showTreeFile(c, cl, names)
	}
	path, err := findTreeArgument(c, cl)
	if err != nil {
		return err
	}
	if path != "" {
		names = []string{tree.TreeName(path)}
	} else {
		trees, err := cl.Trees(c.Context)
		if err != nil {
			return err
		}
		for _, t := range trees {
			names = append(names, t.Name)
		}
	}
	trees := []apitype.TreeStatus{}
	for _, name := range names {
		t, err := cl.Tree(c.Context, name)
		if connect.IsNotFound(err) && !c.Args().Present() {
			continue // deleted meanwhile
		}
		if err != nil {
			return err
		}
		trees = append(trees, t)
	}
	trees = narrowTrees(trees, path)
	nodes, err := cl.Nodes(c.Context)
	if err == nil && !c.Bool("stale") {
		connect.FetchChildReports(c.Context, cl, nodes, trees)
	}
	if c.Bool("json") {
		return console.PrintJSON(c, trees)
	}
	show.Doubt(nodes, trees)
	for i := range trees {
		trees[i].Children = slices.Insert(trees[i].Children, 0, fetchRootSupervisor(c.Context, cl, trees[i]))
	}
	show.Trees(c.App.Writer, trees, console.Style())
	return nil
}

// findTreeArgument is like findPathArgument. A name without a slash is a tree if there is one, and otherwise a short name.
func findTreeArgument(c *cli.Context, cl *client.Client) (string, error) {
	name := c.Args().First()
	if name == "" || tree.TreeName(name) != name {
		return findPathArgument(c, cl)
	}
	_, err := cl.Tree(c.Context, name)
	if !connect.IsNotFound(err) {
		return name, err
	}
	found, unclear := childpath.Resolve(c.Context, cl, name)
	if unclear != nil || found.Path != name {
		return found.Path, unclear
	}
	return "", err
}

// showTreeFile prints the current tree file. The cluster does not store its comments.
func showTreeFile(c *cli.Context, cl *client.Client, names []string) error {
	switch {
	case c.Bool("json"):
		return exit.Usagef("cannot use --file and --json at once: a tree file is YAML")
	case len(names) == 0:
		return exit.Usagef("TREE is missing: selfware-node tree --file TREE")
	case tree.TreeName(names[0]) != names[0]:
		return fmt.Errorf("cannot print a part of a tree file; `%s` prints all of it", cmdline.Format("tree --file", tree.TreeName(names[0])))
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
func fetchRootSupervisor(ctx context.Context, cl *client.Client, t apitype.TreeStatus) apitype.ChildStatus {
	r := apitype.ChildStatus{Path: t.Name, Supervisor: true, Status: tree.Phase(t.Status)}
	if s, err := treefile.Fetch(ctx, cl, t.Name); err == nil {
		r.Strategy = string(s.Strategy)
	}
	return r
}
