package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
)

// eventPageSize is the number of events in one request.
const eventPageSize = 500

func eventsCommand() *cli.Command {
	return &cli.Command{
		Name: "events", Usage: "list the latest events of the cluster, or follow them as they happen", Category: catLook, ArgsUsage: "[PATH]",
		Description: "   With a PATH only events of that child, supervisor or tree are listed, and of what is below it.\n" +
			"   With --json each event is one line of JSON.",
		Flags: []cli.Flag{
			followFlag("print new events as they happen"),
			&cli.StringFlag{Name: "since", Usage: "begin after this log `INDEX` (or INDEX.N); 0 is the beginning (default: the latest 100 events)"},
			jsonFlag(), staleFlag(),
		},
		Action: withClientOrLastKnown(showEvents),
	}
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
