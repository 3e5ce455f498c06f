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
	"github.com/selfware/selfware/cmd/selfware-node/show"
)

const (
	// The limits for quoting a program's output: lines, characters per line, and the time to fetch them.
	quotedLines  = 10
	quotedWidth  = 500
	quoteTimeout = 2 * time.Second
)

func planCommand() *cli.Command {
	return &cli.Command{
		Name: "plan", Usage: "show what applying a tree file would change", Category: catTree, ArgsUsage: "FILE...",
		Description: filesHelp,
		Flags:       []cli.Flag{fileFlag("compare"), jsonFlag()}, Action: withClient(planTrees),
	}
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

func applyCommand() *cli.Command {
	return &cli.Command{
		Name: "apply", Usage: "create the tree of a file, or change it to what the file says", Category: catTree, ArgsUsage: "FILE...",
		Description: filesHelp + "\n   Several trees are applied together: all of them, or none if one is refused.",
		Flags: []cli.Flag{
			fileFlag("apply"), waitFlag("wait until all children are up, an update is complete, and nothing has crashed for 5s; fail as soon as a child gives up"),
			timeoutFlag(), stableForFlag(), ifMatchFlag(),
		},
		Action: withClient(applyTrees),
	}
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

func stableForFlag() cli.Flag {
	return &cli.DurationFlag{Name: "stable-for", Value: 5 * time.Second, Usage: "`DURATION` for which --wait wants all to be up without a crash"}
}

// stableForFromFlags returns the value of --stable-for, or of its environment variable.
func stableForFromFlags(c *cli.Context) (time.Duration, error) {
	from, text := "--stable-for", c.Duration("stable-for").String()
	switch given := c.IsSet("stable-for"); {
	case given && !c.Bool("wait"):
		return 0, usagef("flag --stable-for has no effect without --wait")
	case !given && os.Getenv(envStable) != "":
		from, text = envStable, os.Getenv(envStable)
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, usagef("cannot use %s %q: write a duration, such as 30s", from, text)
	}
	return d, nil
}

// waitUntilSettled waits until the trees have settled, for at most --timeout. Unless that flag is given,
// time spent in a rolling update does not count, since the update's policy already limits the time for
// each child.
func waitUntilSettled(c *cli.Context, cl *client.Client, index uint64, stableFor time.Duration, trees ...string) error {
	limit := c.Duration("timeout")
	if !c.IsSet("timeout") {
		limit = max(limit, 2*stableFor)
	}
	ctx, cancel := context.WithCancelCause(c.Context)
	defer cancel(nil)
	over := time.AfterFunc(limit, func() { cancel(context.DeadlineExceeded) })
	defer over.Stop()
	w := show.Wait{
		W: c.App.Writer, Style: outputStyle(), Index: index, Stable: stableFor, Events: newEventPoller(cl),
		Tree: func(ctx context.Context, name string) (api.TreeStatus, error) {
			t, err := cl.Tree(ctx, name)
			if err == nil && t.Rollout != nil && len(t.Rollout.Trying) > 0 && !c.IsSet("timeout") {
				over.Reset(limit)
			}
			return t, err
		},
		LastLines: func(path, node string) []string { return fetchLastLogLines(c.Context, cl, path, node) },
	}
	if err := w.Settle(ctx, trees...); err != nil {
		return explainInterrupt(c, err, "tree "+strings.Join(trees, ", ")+" goes on changing", "`selfware-node status` shows how far it is")
	}
	return nil
}

// newEventPoller returns a function that fetches the events since its last call. On the first call, and
// when it has fallen too far behind, the function fetches the latest events.
func newEventPoller(cl *client.Client) func(context.Context) ([]api.Event, error) {
	since := ""
	return func(ctx context.Context) ([]api.Event, error) {
		events, err := cl.Events(ctx, since, eventPageSize)
		var p *api.Problem
		if errors.As(err, &p) && p.Code == api.CodeGone {
			events, err = cl.Events(ctx, "", eventPageSize)
		}
		if n := len(events); n > 0 {
			since = fmt.Sprintf("%d.%d", events[n-1].Index, events[n-1].N)
		}
		return events, err
	}
}

// fetchLastLogLines returns the end of a child's log, going back no further than the start of its last
// finished run. The lines only help to explain a failure, so errors in reading them are ignored.
func fetchLastLogLines(ctx context.Context, cl *client.Client, path, node string) (lines []string) {
	ctx, cancel := context.WithTimeout(ctx, quoteTimeout)
	defer cancel()
	start := 0 // index in lines at which the current run begins
	_ = cl.Logs(ctx, path, client.LogOptions{Last: quotedLines, Node: node, Details: true}, func(l api.LogLine) error {
		switch l.Event {
		case api.LogStart:
			start = len(lines)
		case api.LogEnd:
			lines, start = lines[start:], 0
		default:
			lines = append(lines, fmt.Sprintf("%.*s", quotedWidth, l.Text))
		}
		return nil
	})
	return lines
}
