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
	// So much of a program's output is quoted, in lines and in characters of each, if it comes in time.
	quotedLines = 10
	quotedWidth = 500
	quoteTime   = 2 * time.Second
)

func stableFlag() cli.Flag {
	return &cli.DurationFlag{Name: "stable-for", Value: 5 * time.Second, Usage: "`DURATION` for which --wait wants all to be up without a crash"}
}

// stableFor reads that flag, or its variable.
func stableFor(c *cli.Context) (time.Duration, error) {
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

// settle waits until trees have settled, for the time of --timeout. Unless that is given, the time
// of a rolling update does not count, since its policy limits the time of each child.
func settle(c *cli.Context, cl *client.Client, index uint64, stable time.Duration, names ...string) error {
	limit := c.Duration("timeout")
	if !c.IsSet("timeout") {
		limit = max(limit, 2*stable)
	}
	ctx, cancel := context.WithCancelCause(c.Context)
	defer cancel(nil)
	over := time.AfterFunc(limit, func() { cancel(context.DeadlineExceeded) })
	defer over.Stop()
	w := show.Wait{
		W: c.App.Writer, Style: style(), Index: index, Stable: stable, Events: newEvents(cl),
		Tree: func(ctx context.Context, name string) (api.TreeStatus, error) {
			t, err := cl.Tree(ctx, name)
			if err == nil && t.Rollout != nil && len(t.Rollout.Trying) > 0 && !c.IsSet("timeout") {
				over.Reset(limit)
			}
			return t, err
		},
		LastLines: func(path, node string) []string { return lastLines(c.Context, cl, path, node) },
	}
	if err := w.Settle(ctx, names...); err != nil {
		return goesOn(c, err, "tree "+strings.Join(names, ", ")+" goes on changing", "`selfware-node status` shows how far it is")
	}
	return nil
}

// newEvents returns a function that gives the events since its last call. At first, and when it has
// fallen too far behind, it gives the latest ones.
func newEvents(cl *client.Client) func(context.Context) ([]api.Event, error) {
	since := ""
	return func(ctx context.Context) ([]api.Event, error) {
		events, err := cl.Events(ctx, since, eventPage)
		var p *api.Problem
		if errors.As(err, &p) && p.Code == api.CodeGone {
			events, err = cl.Events(ctx, "", eventPage)
		}
		if n := len(events); n > 0 {
			since = fmt.Sprintf("%d.%d", events[n-1].Index, events[n-1].N)
		}
		return events, err
	}
}

// lastLines returns the end of what a child wrote, from the start of its last run that has ended. They
// explain a failure, so an error in reading them is of no interest.
func lastLines(ctx context.Context, cl *client.Client, path, node string) (lines []string) {
	ctx, cancel := context.WithTimeout(ctx, quoteTime)
	defer cancel()
	start := 0 // of the present run in lines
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
