package logs

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/show"
)

const (
	// maxRequestLines is the API's limit for one answer.
	maxRequestLines = 10_000
	// requestOverlap is how far back each further question of logs --requests -f reaches, for nodes whose clocks differ.
	requestOverlap = 3 * time.Second
)

// showRequests prints the requests that nodes have accepted for the URLs at or below a path.
func showRequests(c *cli.Context, cl *client.Client, opt client.LogOptions) error {
	if c.NArg() != 1 || c.IsSet("run") || c.IsSet("stream") {
		return exit.Usagef("--requests takes one PATH, and cannot be used with --run or --stream")
	}
	if opt.Last > maxRequestLines {
		return exit.Usagef("cannot use -n %d with --requests: the limit is %d", opt.Last, maxRequestLines)
	}
	limit, since, pattern := 100, opt.Since, regexp.MustCompile(opt.Grep) // logOptionsFromFlags has checked it
	if c.IsSet("lines") {
		limit = opt.Last
	} else if opt.All {
		limit = maxRequestLines
	}
	for seen := make(map[site.Request]bool); ; limit = maxRequestLines {
		fetched := limit
		if opt.Follow || opt.Grep != "" {
			fetched = maxRequestLines
		}
		requests, err := cl.Requests(c.Context, c.Args().First(), opt.Node, since, fetched)
		if err != nil && c.Context.Err() == nil {
			return err
		}
		if len(requests) == maxRequestLines && len(seen) > 0 && !seen[requests[0]] {
			fmt.Fprintf(c.App.ErrWriter, "warning: requests may be missing: more than %d have arrived since the last ones were read\n", maxRequestLines)
		}
		earlier := seen
		seen = make(map[site.Request]bool, len(requests))
		for _, r := range requests {
			seen[r] = true
		}
		if n := len(requests); n > 0 && requests[n-1].Time.Add(-requestOverlap).After(since) {
			since = requests[n-1].Time.Add(-requestOverlap)
		}
		requests = slices.DeleteFunc(requests, func(r site.Request) bool { return earlier[r] || !pattern.MatchString(show.Request(r)) })
		if err := printRequests(c, requests[max(0, len(requests)-limit):]); err != nil || !opt.Follow || c.Context.Err() != nil {
			return err
		}
		wait.Sleep(c.Context, time.Second)
	}
}

func printRequests(c *cli.Context, requests []site.Request) (err error) {
	for i := 0; i < len(requests) && err == nil; i++ {
		if c.Bool("json") {
			err = json.NewEncoder(c.App.Writer).Encode(requests[i])
		} else {
			_, err = fmt.Fprintln(c.App.Writer, show.Request(requests[i]))
		}
	}
	return err
}
