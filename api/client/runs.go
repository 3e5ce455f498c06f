package client

import (
	"context"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api"
)

// RunJob starts a run of a job, with more arguments if there are any. It does not wait for its end.
func (c *Client) RunJob(ctx context.Context, path string, args ...string) (api.JobRun, error) {
	return post[api.JobRun](ctx, c, "/v1/runs", api.RunJob{Path: path, Args: args})
}

// JobRun returns a run of a job by its number.
func (c *Client) JobRun(ctx context.Context, path string, number int) (api.JobRun, error) {
	return read[api.JobRun](ctx, c, "/v1/runs/"+strconv.Itoa(number), url.Values{"path": {path}})
}
