package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func (a *app) treeCommands() []*cli.Command {
	timeout := func() cli.Flag {
		return &cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "`DURATION` after which --wait gives up"}
	}
	return []*cli.Command{
		{
			Name: "validate", Usage: "check tree files, without a node", Category: catTree, ArgsUsage: "FILE...",
			Description: filesHelp,
			Flags:       []cli.Flag{fileFlag("check"), jsonFlag()}, Action: validate,
		},
		{
			Name: "plan", Usage: "show what applying a tree file would change", Category: catTree, ArgsUsage: "FILE...",
			Description: filesHelp,
			Flags:       []cli.Flag{fileFlag("compare"), jsonFlag()}, Action: speak(plan),
		},
		{
			Name: "apply", Usage: "create the tree of a file, or change it to what the file says", Category: catTree, ArgsUsage: "FILE...",
			Description: filesHelp + "\n   Several trees are applied together: all of them, or none if one is refused.",
			Flags: []cli.Flag{
				fileFlag("apply"), waitFlag("wait until all children are up, an update is complete, and nothing has crashed for 5s; fail as soon as a child gives up"),
				timeout(), stableFlag(), tagFlag(),
			},
			Action: speak(apply),
		},
		{
			Name: "delete", Usage: "stop a tree and remove it", Category: catTree, ArgsUsage: "TREE...",
			Description: "   Several trees are deleted together: all of them, or none if one is refused.",
			Flags:       []cli.Flag{fileFlag("delete the tree of"), waitFlag("wait until all of it has stopped"), timeout(), tagFlag(), yesFlag()},
			Action:      speak(deleteTrees),
		},
		a.rolloutCommands(),
		importCommand(),
		{
			Name: "schema", Usage: "print the JSON Schema of tree files, for editors", Category: catTree,
			Action: func(c *cli.Context) error {
				_, err := fmt.Fprintf(c.App.Writer, "%s\n", spec.Schema())
				return err
			},
		},
	}
}

func tagFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "if-match", Usage: "fail and change nothing unless the tree has this `TAG`, which plan prints; none means that there is no such tree",
	}
}

// checked is the result of validate --json for one file.
type checked struct {
	File   string        `json:"file"`
	Valid  bool          `json:"valid"`
	Tree   string        `json:"tree,omitempty"`
	Errors []api.Mistake `json:"errors,omitempty"`
}

func validate(c *cli.Context) error {
	files, err := treeFiles(c)
	if err != nil {
		return err
	}
	var all []checked
	var errs []error
	for _, file := range files {
		tree, _, err := treeOf(c, file)
		r := checked{File: file, Tree: tree.Name}
		if r.Valid = err == nil; !r.Valid {
			errs = append(errs, err)
			r.Errors = mistakes(err)
		} else if !c.Bool("json") {
			fmt.Fprintf(c.App.Writer, "%s: tree %s is valid\n", file, r.Tree)
			warnOfRoot(c, file, tree)
		}
		all = append(all, r)
	}
	if c.Bool("json") {
		if err := printJSON(c, all); err != nil {
			return err
		}
	}
	return errors.Join(errs...)
}

func mistakes(err error) (all []api.Mistake) {
	var errs spec.Errors
	if !errors.As(err, &errs) {
		return []api.Mistake{{Message: err.Error()}}
	}
	for _, e := range errs {
		all = append(all, api.Mistake{
			Message: e.Msg, Line: e.Line, Column: e.Column, Text: e.Text, Hint: e.Hint, Path: e.Path,
		})
	}
	return all
}

// treeOf reads and checks a tree file. text is its content.
func treeOf(c *cli.Context, file string) (tree tree.Spec, text string, err error) {
	data, err := readFile(c, file, spec.MaxFile)
	if err != nil {
		return tree, "", err
	}
	tree, warning, err := spec.Examine(file, data)
	printWarnings(c, file, append(programWarnings(tree), warning))
	return tree, string(data), err
}

func plan(c *cli.Context, cl *client.Client) error {
	_, texts, err := readTrees(c)
	if err != nil {
		return err
	}
	var plans []api.Plan
	if len(texts) > 1 {
		plans, err = cl.PlanAll(c.Context, texts)
	} else {
		plans = make([]api.Plan, 1)
		plans[0], err = cl.Plan(c.Context, texts[0])
	}
	switch {
	case err != nil:
		return err
	case c.Bool("json") && len(plans) > 1:
		return printJSON(c, plans)
	case c.Bool("json"):
		return printJSON(c, plans[0])
	}
	for _, p := range plans {
		if len(plans) > 1 {
			p.Tag = "" // an apply of several trees takes none
		}
		show.Plan(c.App.Writer, p, style())
	}
	return nil
}

func style() show.Style {
	s := show.Style{Color: colour(), Now: time.Now(), Dates: show.DatesLast}
	if isTerminal(os.Stdout) {
		s.Dates, s.Person = show.DatesFirst, true
	}
	return s
}

func apply(c *cli.Context, cl *client.Client) error {
	if c.IsSet("timeout") && !c.Bool("wait") {
		return usagef("flag --timeout has no effect without --wait")
	}
	stable, err := stableFor(c)
	if err != nil {
		return err
	}
	names, texts, err := readTrees(c)
	if err != nil {
		return err
	}
	if err := oneTag(c, names); err != nil {
		return err
	}
	var done api.Done
	if len(names) > 1 {
		done, err = together(cl.ApplyAll(c.Context, texts))
	} else {
		done, err = cl.If(c.String("if-match")).Apply(c.Context, names[0], texts[0], "")
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if !c.Bool("wait") {
		return nil
	}
	return settle(c, cl, done.Index, stable, names...)
}

// together adds to the refusal of one tree that the others have not changed either.
func together(done api.Done, err error) (api.Done, error) {
	var p *api.Problem
	if errors.As(err, &p) && !client.Uncertain(err) {
		p.Detail += "; none of the trees was changed"
	}
	return done, err
}

// oneTag refuses a tag for several trees: each has its own.
func oneTag(c *cli.Context, names []string) error {
	if c.IsSet("if-match") && len(names) > 1 {
		return usagef("cannot use --if-match with %d trees: a tag is that of one tree", len(names))
	}
	return nil
}

func deleteTrees(c *cli.Context, cl *client.Client) error {
	if c.IsSet("timeout") && !c.Bool("wait") {
		return usagef("flag --timeout has no effect without --wait")
	}
	names := c.Args().Slice()
	if c.IsSet("file") {
		inFiles, _, err := readTrees(c)
		if err != nil {
			return err
		}
		names = append(names, inFiles...)
	}
	if err := oneTag(c, names); err != nil {
		return err
	}
	if err := confirmDelete(c, cl, names); err != nil {
		return err
	}
	var done api.Done
	var err error
	if len(names) > 1 {
		done, err = together(cl.DeleteAll(c.Context, names))
	} else {
		done, err = cl.If(c.String("if-match")).Delete(c.Context, names[0])
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if !c.Bool("wait") {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context, c.Duration("timeout"))
	defer cancel()
	for _, name := range names {
		if err := vanish(ctx, c, cl, name); err != nil {
			return goesOn(c, err, "tree "+name+" is being deleted all the same", "`selfware-node status` shows what is left")
		}
	}
	return nil
}

// confirmDelete tells a person what will stop, and asks.
func confirmDelete(c *cli.Context, cl *client.Client, names []string) error {
	if !asks(c) {
		return nil
	}
	running := 0
	for _, name := range names {
		t, err := cl.Tree(c.Context, name)
		if err != nil {
			return err
		}
		running += len(moversOf([]api.TreeStatus{t}, func(api.ChildStatus) bool { return true }).was)
	}
	return confirm(c, fmt.Sprintf("All of %s stops (children that run: %d) and is removed. Continue?", strings.Join(names, ", "), running))
}

// vanish waits until a tree that is being deleted is gone.
func vanish(ctx context.Context, c *cli.Context, cl *client.Client, name string) error {
	wait := progress.Begin(ctx, "tree "+name+" to stop")
	defer wait.End()
	for {
		t, err := cl.Tree(ctx, name)
		var p *api.Problem
		if errors.As(err, &p) && p.Code == api.CodeNotFound {
			fmt.Fprintf(c.App.Writer, "tree %s is gone\n", name)
			return nil
		}
		if err != nil && ctx.Err() == nil {
			return err
		}
		left := 0
		for _, ch := range t.Children {
			left += min(ch.PID, 1)
		}
		wait.For(fmt.Sprintf("tree %s to stop (processes left: %d)", name, left))
		if !pause(ctx, 200*time.Millisecond) {
			return fmt.Errorf("tree %s is not gone after %v: %s", name, c.Duration("timeout"), show.Unsettled(t))
		}
	}
}
