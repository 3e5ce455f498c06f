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
	"github.com/selfware/selfware/internal/wait"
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
			Flags:       []cli.Flag{fileFlag("check"), jsonFlag()}, Action: validateTreeFiles,
		},
		{
			Name: "plan", Usage: "show what applying a tree file would change", Category: catTree, ArgsUsage: "FILE...",
			Description: filesHelp,
			Flags:       []cli.Flag{fileFlag("compare"), jsonFlag()}, Action: withClient(planTrees),
		},
		{
			Name: "apply", Usage: "create the tree of a file, or change it to what the file says", Category: catTree, ArgsUsage: "FILE...",
			Description: filesHelp + "\n   Several trees are applied together: all of them, or none if one is refused.",
			Flags: []cli.Flag{
				fileFlag("apply"), waitFlag("wait until all children are up, an update is complete, and nothing has crashed for 5s; fail as soon as a child gives up"),
				timeout(), stableForFlag(), ifMatchFlag(),
			},
			Action: withClient(applyTrees),
		},
		{
			Name: "delete", Usage: "stop a tree and remove it", Category: catTree, ArgsUsage: "TREE...",
			Description: "   Several trees are deleted together: all of them, or none if one is refused.",
			Flags:       []cli.Flag{fileFlag("delete the tree of"), waitFlag("wait until all of it has stopped"), timeout(), ifMatchFlag(), yesFlag()},
			Action:      withClient(deleteTrees),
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

func ifMatchFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "if-match", Usage: "fail and change nothing unless the tree has this `TAG`, which plan prints; none means that there is no such tree",
	}
}

// validationResult is the output of validate --json for one file.
type validationResult struct {
	File   string        `json:"file"`
	Valid  bool          `json:"valid"`
	Tree   string        `json:"tree,omitempty"`
	Errors []api.Mistake `json:"errors,omitempty"`
}

func validateTreeFiles(c *cli.Context) error {
	files, err := treeFilesFromArgs(c)
	if err != nil {
		return err
	}
	var all []validationResult
	var errs []error
	for _, file := range files {
		tree, _, err := readTreeFile(c, file)
		r := validationResult{File: file, Tree: tree.Name}
		r.Valid = err == nil
		if !r.Valid {
			errs = append(errs, err)
			r.Errors = errorToMistakes(err)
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

func errorToMistakes(err error) (all []api.Mistake) {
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

// readTreeFile reads and validates a tree file, and prints its warnings. text is the file's content.
func readTreeFile(c *cli.Context, file string) (tree tree.Spec, text string, err error) {
	data, err := readFile(c, file, spec.MaxFile)
	if err != nil {
		return tree, "", err
	}
	tree, warning, err := spec.Examine(file, data)
	printWarnings(c, file, append(programWarnings(tree), warning))
	return tree, string(data), err
}

func planTrees(c *cli.Context, cl *client.Client) error {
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
			p.Tag = "" // --if-match cannot be used when several trees are applied
		}
		show.Plan(c.App.Writer, p, outputStyle())
	}
	return nil
}

func outputStyle() show.Style {
	s := show.Style{Color: shouldUseColor(), Now: time.Now(), Dates: show.DatesLast}
	if isTerminal(os.Stdout) {
		s.Dates, s.Person = show.DatesFirst, true
	}
	return s
}

func applyTrees(c *cli.Context, cl *client.Client) error {
	if c.IsSet("timeout") && !c.Bool("wait") {
		return usagef("flag --timeout has no effect without --wait")
	}
	stable, err := stableForFromFlags(c)
	if err != nil {
		return err
	}
	names, texts, err := readTrees(c)
	if err != nil {
		return err
	}
	if err := checkIfMatchHasOneTree(c, names); err != nil {
		return err
	}
	var done api.Done
	if len(names) > 1 {
		done, err = noteNoneChanged(cl.ApplyAll(c.Context, texts))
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
	return waitUntilSettled(c, cl, done.Index, stable, names...)
}

// noteNoneChanged adds to the refusal of one tree that the other trees have not changed either.
func noteNoneChanged(done api.Done, err error) (api.Done, error) {
	var p *api.Problem
	if errors.As(err, &p) && !client.Uncertain(err) {
		p.Detail += "; none of the trees was changed"
	}
	return done, err
}

// checkIfMatchHasOneTree refuses --if-match for several trees, because each tree has its own tag.
func checkIfMatchHasOneTree(c *cli.Context, names []string) error {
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
	if err := checkIfMatchHasOneTree(c, names); err != nil {
		return err
	}
	if err := confirmDelete(c, cl, names); err != nil {
		return err
	}
	var done api.Done
	var err error
	if len(names) > 1 {
		done, err = noteNoneChanged(cl.DeleteAll(c.Context, names))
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
		if err := waitUntilTreeDeleted(ctx, c, cl, name); err != nil {
			return explainInterrupt(c, err, "tree "+name+" is being deleted all the same", "`selfware-node status` shows what is left")
		}
	}
	return nil
}

// confirmDelete tells a person what will stop, and asks for confirmation.
func confirmDelete(c *cli.Context, cl *client.Client, names []string) error {
	if !shouldPrompt(c) {
		return nil
	}
	running := 0
	for _, name := range names {
		t, err := cl.Tree(c.Context, name)
		if err != nil {
			return err
		}
		running += len(selectRunningWorkers([]api.TreeStatus{t}, func(api.ChildStatus) bool { return true }).before)
	}
	return askForConfirmation(c, fmt.Sprintf("All of %s stops (children that run: %d) and is removed. Continue?", strings.Join(names, ", "), running))
}

// waitUntilTreeDeleted waits until a tree that is being deleted is gone.
func waitUntilTreeDeleted(ctx context.Context, c *cli.Context, cl *client.Client, name string) error {
	waiting := progress.Begin(ctx, "tree "+name+" to stop")
	defer waiting.End()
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
		waiting.For(fmt.Sprintf("tree %s to stop (processes left: %d)", name, left))
		if !wait.Sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("tree %s is not gone after %v: %s", name, c.Duration("timeout"), show.Unsettled(t))
		}
	}
}
