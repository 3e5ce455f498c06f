package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/selfware/selfware/api"
)

// Usage returns what the children at and below a path use, by node. Without a path: all nodes and children.
func (c *Client) Usage(ctx context.Context, path string) ([]api.NodeUsage, error) {
	return read[[]api.NodeUsage](ctx, c, "/v1/usage", url.Values{"all": {"true"}, "path": {path}})
}

// Notify tells where problems are posted, and whether that works.
func (c *Client) Notify(ctx context.Context) (api.NotifyStatus, error) {
	return call[api.NotifyStatus](ctx, c, request{method: http.MethodGet, path: "/v1/notify"})
}

// SetNotify has the cluster post to a URL when a problem to act on begins and ends.
func (c *Client) SetNotify(ctx context.Context, to api.Notify) (api.Done, error) {
	r := request{method: http.MethodPut, path: "/v1/notify"}
	r.json(to)
	return call[api.Done](ctx, c, r)
}

// RemoveNotify ends that.
func (c *Client) RemoveNotify(ctx context.Context) (api.Done, error) {
	return call[api.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/notify"})
}

// TestNotify has the leader post a test message.
func (c *Client) TestNotify(ctx context.Context) (api.Done, error) {
	return call[api.Done](ctx, c, request{method: http.MethodPost, path: "/v1/notify/test", keyless: true, slow: true})
}
