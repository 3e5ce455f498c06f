package inspect

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
)

// EventsCommand returns the command events.
func EventsCommand() *command.Command {
	return &command.Command{
		Name: "events", Usage: "list recent events of the cluster, such as starts, crashes and moves", ArgsUsage: "[PATH]",
		Group: command.Troubleshoot, IsReadOnly: true, TakesShortNames: true,
		Description: "   With a PATH, only the events of that child, supervisor or tree and of its children are listed.\n" +
			"   With --json, each event is one line of JSON.",
		Examples: []command.Example{
			{Args: "events --follow", Purpose: "Watch starts, crashes and moves as they happen"},
			{Args: "events shop --since 1h", Purpose: "See what happened to shop in the last hour"},
		},
		Flags: []cli.Flag{
			flags.Follow("print new events as they happen"),
			&cli.StringFlag{Name: "since", Usage: "list the events since this `TIME`, such as 10m, 2d, 15:04 or 2026-11-04T03:00:00Z (default: the latest 100 events)"},
			&cli.StringFlag{Name: "after-index", Usage: "list the events after this raft log `INDEX` (or INDEX.N); 0 lists all that are kept"},
			flags.JSON(), flags.Stale(),
		},
		Action: connect.WithClientOrLastKnown(showEvents),
	}
}

func showEvents(c *cli.Context, cl *client.Client) error {
	since, notBefore, err := eventsStartFromFlags(c, cl)
	if err != nil {
		return err
	}
	path, err := resolveEventsPath(c, cl)
	if err != nil {
		return err
	}
	s := console.Style()
	emit := func(e apitype.Event) error {
		if !e.About(path) || e.At.Before(notBefore) {
			return nil
		}
		if c.Bool("json") {
			return console.PrintJSONLine(c, e)
		}
		show.Event(c.App.Writer, e, s)
		return nil
	}
	if since != "" && c.Bool("follow") {
		return signals.IgnoreIfInterrupted(c, cl.Follow(c.Context, since, emit))
	}
	last, err := emitPastEvents(c.Context, cl, path, since, emit)
	if err != nil || !c.Bool("follow") {
		return err
	}
	return signals.IgnoreIfInterrupted(c, cl.Follow(c.Context, last, emit))
}

// eventsStartFromFlags returns the log position after which events are read, and the time before which
// they are skipped.
func eventsStartFromFlags(c *cli.Context, cl *client.Client) (position string, notBefore time.Time, err error) {
	since, index := c.String("since"), c.String("after-index")
	switch {
	case since != "" && index != "":
		return "", notBefore, exit.Usagef("cannot use both --since and --after-index: each says where to start")
	case index != "" && !isLogPosition(index):
		return "", notBefore, exit.Usagef("cannot use --after-index %q: write a log index, such as 1042, or INDEX.N", index)
	case since == "":
		return index, notBefore, nil
	case isLogPosition(since):
		return "", notBefore, exit.Usagef("cannot use --since %s: write a time, such as 10m; for a log index, use --after-index", since)
	}
	if notBefore, err = flags.ParseSince(since, time.Now()); err != nil {
		return "", notBefore, err
	}
	first, err := findLogIndexBefore(c.Context, cl, notBefore)
	return strconv.FormatUint(first, 10), notBefore, err
}

// findLogIndexBefore returns the log index after which the events since a time begin. If the oldest of
// them are no longer kept, it returns the index after which the kept events begin. The API selects events
// only by index, so this is a binary search.
func findLogIndexBefore(ctx context.Context, cl *client.Client, at time.Time) (uint64, error) {
	latest, err := cl.Events(ctx, "", 1)
	if err != nil || len(latest) == 0 {
		return 0, err
	}
	low, high := uint64(0), latest[len(latest)-1].Index
	for low < high {
		middle := low + (high-low)/2
		next, err := cl.Events(ctx, strconv.FormatUint(middle, 10), 1)
		var p *apitype.Problem
		switch {
		case errors.As(err, &p) && p.Code == apitype.CodeGone, len(next) > 0 && next[0].At.Before(at):
			low = middle + 1
		case err != nil:
			return 0, err
		default:
			high = middle
		}
	}
	return low, nil
}

// resolveEventsPath returns the path whose events to show, or "" for all events. The path need not exist
// any more.
func resolveEventsPath(c *cli.Context, cl *client.Client) (string, error) {
	if !c.Args().Present() {
		return "", nil
	}
	f, err := childpath.Resolve(c.Context, cl, c.Args().First())
	return f.Path, err
}

// emitPastEvents calls emit for each event of a path after the position since, or for the latest hundred
// if since is empty. It returns the position of the last event.
func emitPastEvents(ctx context.Context, cl *client.Client, path, since string, emit func(apitype.Event) error) (last string, err error) {
	limit := connect.EventPageSize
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
