package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/selfware/selfware/api"
)

// Reloadable lists the workers at and below a path that have the key reload, in start order. It fails if
// there is none.
func (c *Client) Reloadable(ctx context.Context, path string) ([]api.Reloadable, error) {
	return read[[]api.Reloadable](ctx, c, "/v1/reload", url.Values{"path": {path}})
}

// Reload makes one worker read its configuration again, and waits until it has, whatever Config.Timeout is. If
// the reload fails, the error has the code refused.
func (c *Client) Reload(ctx context.Context, path string) (api.Done, error) {
	r := request{method: http.MethodPost, path: "/v1/reload", keyless: true, patient: true}
	r.json(api.Reload{Path: path})
	return call[api.Done](ctx, c, r)
}
