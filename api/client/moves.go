package client

import (
	"context"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/view"
)

// Restart is like Verb for a restart, with all options.
func (c *Client) Restart(ctx context.Context, ask apitype.Ask) (apitype.Done, error) {
	return postJSON[apitype.Done](ctx, c, "/v1/restart", ask)
}

// ForceDrain is like Drain, but moves all children at once, and stops those that fit on no other node. It also works on
// a node that is draining already.
func (c *Client) ForceDrain(ctx context.Context, node string) (apitype.Done, error) {
	return c.Perform(ctx, view.Action{Operation: "drain", Target: node, Force: true})
}

// Rebalance spreads instances that share a node over other nodes. It returns when the moves are planned.
func (c *Client) Rebalance(ctx context.Context, ask apitype.Rebalance) (apitype.Rebalanced, error) {
	return postJSON[apitype.Rebalanced](ctx, c, "/v1/rebalance", ask)
}
