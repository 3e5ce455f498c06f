package client

import (
	"context"
	"net/url"

	"github.com/selfware/selfware/api"
)

// Restart is like Verb for a restart, with all options. Ask.Rolling needs a cluster at level 2.
func (c *Client) Restart(ctx context.Context, ask api.Ask) (api.Done, error) {
	return postJSON[api.Done](ctx, c, "/v1/restart", ask)
}

// ForceDrain is like Drain, but moves all children at once, and stops those that fit on no other node. It also works on
// a node that is draining already. The cluster must be at level 2.
func (c *Client) ForceDrain(ctx context.Context, node string) (api.Done, error) {
	return postJSON[api.Done](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/drain", api.Drain{Force: true})
}

// Rebalance spreads instances that share a node over other nodes. It returns when the moves are planned. The cluster
// must be at level 2.
func (c *Client) Rebalance(ctx context.Context, ask api.Rebalance) (api.Rebalanced, error) {
	return postJSON[api.Rebalanced](ctx, c, "/v1/rebalance", ask)
}
