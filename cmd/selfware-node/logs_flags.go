package main

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
)

// maxLogLines is the largest value of -n. The API has the same limit.
const maxLogLines = 100_000

func logsCommand(follow cli.Flag) *cli.Command {
	return &cli.Command{
		Name: "logs", Usage: "print the output of children, whichever nodes they run on", Category: catLook, ArgsUsage: "PATH...",
		Description: "   A path is a child, a supervisor or a tree. The lines of several children are merged by time, each with its path.\n" +
			"   With --since, --run or --grep it prints all lines that fit, unless -n or --tail is given.",
		Flags: []cli.Flag{
			follow,
			&cli.IntFlag{Name: "lines", Aliases: []string{"n"}, Usage: "begin with the last `N` lines of each child", DefaultText: "as --tail says"},
			&cli.IntFlag{Name: "tail", Value: 100, Usage: "begin with this many `LINES` of each stream"},
			&cli.StringFlag{Name: "since", Usage: "print only lines since this `TIME`, such as 10m, 2d, 15:04 or 2026-11-04T03:00:00Z"},
			&cli.IntFlag{Name: "run", Usage: "print only run `N` of a job, or of another child on its node: 1 is the first, --run=-1 the last, --run=-2 the one before", DefaultText: "all"},
			&cli.StringFlag{Name: "grep", Usage: "print only lines that match this regular expression (`REGEXP`)"},
			&cli.BoolFlag{Name: "timestamps", Aliases: []string{"t"}, Usage: "print the time and source of each line, and where runs start and end; at a terminal this is the default"},
			&cli.StringFlag{Name: "stream", Value: "both", Usage: "`STREAM` to print: stdout, stderr or both"},
			&cli.StringFlag{Name: "node", Usage: "print what earlier runs of the child wrote on this `NODE`"},
			jsonFlag(),
		},
		Action: withClient(showLogs),
	}
}

// logOptionsFromFlags validates the flags of the logs command and converts them.
func logOptionsFromFlags(c *cli.Context) (opt client.LogOptions, err error) {
	opt = client.LogOptions{
		Follow: c.Bool("follow"), Tail: c.Int("tail"), Last: c.Int("lines"), Stream: c.String("stream"), Node: c.String("node"),
		Run: c.Int("run"), Grep: c.String("grep"), Details: true,
	}
	switch {
	case opt.Stream != "stdout" && opt.Stream != "stderr" && opt.Stream != "both":
		return opt, usagef("cannot use --stream %q: stdout, stderr or both", opt.Stream)
	case opt.Tail < 0:
		return opt, usagef("cannot use --tail %d: a number of lines, at least 0", opt.Tail)
	case opt.Last < 0 || opt.Last > maxLogLines:
		return opt, usagef("cannot use -n %d: a number of lines, from 0 to %d", opt.Last, maxLogLines)
	case c.IsSet("lines") && c.IsSet("tail"):
		return opt, usagef("cannot use both -n and --tail: -n counts the lines of a child, --tail those of each stream")
	case c.IsSet("run") && opt.Run == 0:
		return opt, usagef("cannot use --run 0: 1 is the first run, and --run=-1 the last")
	case opt.Tail == 0 || c.IsSet("lines") && opt.Last == 0:
		opt.Tail = -1 // no lines; 0 would mean the default
	}
	if _, err := regexp.Compile(opt.Grep); err != nil {
		return opt, usagef("cannot use --grep %q: %v; to find that very text, write '%s'", opt.Grep, err, regexp.QuoteMeta(opt.Grep))
	}
	opt.All = !c.IsSet("lines") && !c.IsSet("tail") && (c.IsSet("since") || c.IsSet("run") || c.IsSet("grep"))
	if c.IsSet("since") {
		opt.Since, err = parseSince(c.String("since"), time.Now())
	}
	return opt, err
}

// parseSince parses the value of --since, which is a duration before now or a point in time. A time
// without a zone is in the zone of now. A time of day means its most recent occurrence.
func parseSince(text string, now time.Time) (time.Time, error) {
	if d, err := time.ParseDuration(text); err == nil && d >= 0 {
		return now.Add(-d), nil
	}
	if days, ok := strings.CutSuffix(text, "d"); ok {
		if n, err := strconv.ParseUint(days, 10, 16); err == nil {
			return now.AddDate(0, 0, -int(n)), nil
		}
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05 -07:00", "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly} {
		if t, err := time.ParseInLocation(layout, strings.Replace(text, " ", "T", 1), now.Location()); err == nil {
			return t, nil
		}
	}
	for _, layout := range []string{time.TimeOnly, "15:04"} {
		if t, err := time.ParseInLocation(time.DateOnly+" "+layout, now.Format(time.DateOnly)+" "+text, now.Location()); err == nil {
			if t.After(now) {
				t = t.AddDate(0, 0, -1)
			}
			return t, nil
		}
	}
	return time.Time{}, usagef("cannot use --since %q: write how long ago, such as 10m or 2d, or a time, such as 15:04, 2026-11-04 or 2026-11-04T03:00:00Z", text)
}
