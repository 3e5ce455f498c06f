package client

import (
	"context"
	"errors"
	"net/url"
	"strconv"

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
	err := c.Logs(ctx, path, opt, func(line apitype.LogLine) error {
		if line.Event == "end" {
			return errAttemptOver
		}
		return fn(line)
	})
	if errors.Is(err, errAttemptOver) {
		return nil
	}
	return err
}

var errAttemptOver = errors.New("the attempt has ended")
