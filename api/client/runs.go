package client

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"strconv"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// RunJob starts a run of a job, with more arguments if there are any. It does not wait for its end.
func (c *Client) RunJob(ctx context.Context, path string, args ...string) (apitype.JobRun, error) {
	return c.StartRun(ctx, apitype.RunJob{Path: path, Args: args})
}

// JobRun returns a run of a job by its number.
func (c *Client) JobRun(ctx context.Context, path string, number int) (apitype.JobRun, error) {
	return getJSON[apitype.JobRun](ctx, c, "/v1/runs/"+strconv.Itoa(number), url.Values{"path": {path}})
}

// AttemptLog calls fn for each line of an attempt, with details, and returns when the attempt ends.
// After a lost connection it resumes where it was. If the node of the attempt is lost, it waits until
// ctx ends.
func (c *Client) AttemptLog(ctx context.Context, path string, a apitype.JobAttempt, fn func(apitype.LogLine) error) error {
	opt := LogOptions{Follow: true, All: true, Details: true, Node: a.Node, Epoch: a.Epoch}
	given := make(logPositions)
	err := c.retryStream(ctx, func(ctx context.Context) (bool, error) {
		before, at := maps.Clone(given), make(logPositions)
		l := logFollower{c: c, path: path, opt: opt, fn: func(line apitype.LogLine) error {
			switch {
			case line.Event == "end":
				return errAttemptOver
			case !at.advancePast(&line, before):
				return nil
			}
			given[line.Source] = at[line.Source]
			return fn(line)
		}}
		return l.streamOnce(ctx)
	})
	if errors.Is(err, errAttemptOver) {
		return nil
	}
	return err
}

var errAttemptOver = errors.New("the attempt has ended")

// logPositions records how far each source of a log was read, as a timestamp and the number of bytes
// read from the lines with that timestamp. Unlike an offset, this stays valid when older files are
// removed.
type logPositions map[string]struct {
	time    time.Time
	bytes   int
	partial bool
}

// advancePast moves the position past a line, and removes the part of the line that was read before. It
// reports whether anything is new.
func (at logPositions) advancePast(line *apitype.LogLine, before logPositions) bool {
	p, old := at[line.Source], before[line.Source]
	if !p.partial && !p.time.Equal(line.Time) {
		p.time, p.bytes = line.Time, 0
	}
	known := old.bytes - p.bytes
	p.bytes += len(line.Text)
	p.partial = line.Partial
	if !line.Partial {
		p.bytes++
	}
	at[line.Source] = p
	if !p.time.Equal(old.time) {
		return p.time.After(old.time)
	}
	line.Text = line.Text[min(max(known, 0), len(line.Text)):]
	return p.bytes > old.bytes
}
