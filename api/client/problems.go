package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/selfware/selfware/view"
)

// Problems returns what is wrong with the cluster. Only a Stale client gets an answer without a quorum.
func (c *Client) Problems(ctx context.Context) (view.Overview, error) {
	r := request{method: http.MethodGet, path: "/v1/problems"}
	if !c.stale {
		r.query = url.Values{"fresh": {"true"}}
	}
	return call[view.Overview](ctx, c, r)
}

// DryRun returns what an action would stop and start. Nothing is done.
func (c *Client) DryRun(ctx context.Context, a view.Action) (view.Preview, error) {
	r := request{method: http.MethodPost, path: "/v1/dry-run", read: true}
	r.json(a)
	return call[view.Preview](ctx, c, r)
}
